// @block docs/guides/feign.md java `@GetExchange`
