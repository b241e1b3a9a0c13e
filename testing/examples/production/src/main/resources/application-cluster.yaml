# @block docs/deploy/cluster.md yaml `bootstrap`
