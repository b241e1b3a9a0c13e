<!-- @block docs/guides/feign.md xml `starter-openfeign` -->
<!-- @block docs/guides/feign.md xml `dependencyManagement` -->
<!-- @shared test-libraries.xml -->
