// @block docs/guides/feign.md java `@ImportHttpServices`
