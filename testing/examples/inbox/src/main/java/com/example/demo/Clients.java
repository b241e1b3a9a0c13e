package com.example.demo;

// @block README.md java `class Clients`
