# @block docs/deploy/production.md yaml `PROMETHEUS_TOKEN`
