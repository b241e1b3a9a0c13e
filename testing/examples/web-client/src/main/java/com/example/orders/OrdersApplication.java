// @block docs/guides/rest-client.md java `WebClientCustomizer`
