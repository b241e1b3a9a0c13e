// @block docs/guides/feign.md java `@FeignClient("stock")`
