// @block docs/guides/rest-client.md java `record Instances`
