// @block docs/guides/testing.md java `class GreetingsTest`
