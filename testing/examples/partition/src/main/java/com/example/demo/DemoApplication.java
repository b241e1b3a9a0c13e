// @block docs/start/two-services.md java `class DemoApplication`
