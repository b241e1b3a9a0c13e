# @block docs/deploy/production.md yaml `fail-on-timeout`
