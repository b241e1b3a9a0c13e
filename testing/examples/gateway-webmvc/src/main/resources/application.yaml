# @block docs/guides/gateway.md yaml `webmvc:`
