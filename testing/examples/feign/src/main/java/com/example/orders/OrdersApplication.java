// @block docs/guides/feign.md java `@EnableFeignClients`
