<!-- @block docs/guides/feign.md xml `starter-restclient` -->
<!-- @shared test-libraries.xml -->
