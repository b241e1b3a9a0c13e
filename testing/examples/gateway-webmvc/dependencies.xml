<!-- @block docs/guides/gateway.md xml `server-webmvc` -->
<!-- @block docs/guides/gateway.md xml `dependencyManagement` -->
<!-- @shared test-libraries.xml -->
