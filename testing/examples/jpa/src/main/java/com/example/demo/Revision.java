package com.example.demo;

// @block docs/guides/porting-jpa.md java `class Revision {`
