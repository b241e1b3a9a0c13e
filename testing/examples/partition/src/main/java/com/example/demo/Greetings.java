// @block docs/start/live-query.md java `class Greetings`
