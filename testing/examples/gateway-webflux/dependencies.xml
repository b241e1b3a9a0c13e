<!-- @block docs/guides/gateway.md xml `server-webflux` -->
<!-- @block docs/guides/gateway.md xml `dependencyManagement` -->
<!-- @shared test-libraries.xml -->
