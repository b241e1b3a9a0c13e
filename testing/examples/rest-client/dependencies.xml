<!-- @block docs/guides/rest-client.md xml `starter-restclient` -->
<!-- @shared test-libraries.xml -->
