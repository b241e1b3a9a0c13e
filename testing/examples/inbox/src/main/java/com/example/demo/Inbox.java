// @block README.md java `record Inbox`
