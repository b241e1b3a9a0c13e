package com.example.demo;

// @block docs/guides/jdbc.md java `class Discounts`
