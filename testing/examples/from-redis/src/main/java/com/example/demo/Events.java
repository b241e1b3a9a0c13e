package com.example.demo;

// @block docs/guides/migrating-from-redis.md java `record Events(`
