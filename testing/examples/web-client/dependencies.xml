<!-- @block docs/guides/rest-client.md xml `starter-webclient` -->
<!-- @shared test-libraries.xml -->
