# @block docs/guides/gateway.md yaml `webflux:`
