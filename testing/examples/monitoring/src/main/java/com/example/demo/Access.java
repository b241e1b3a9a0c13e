package com.example.demo;

// @block docs/deploy/production.md java `EndpointRequest`
