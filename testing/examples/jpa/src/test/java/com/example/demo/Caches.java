package com.example.demo;

import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;

/** Apart from the application's class, so that a test slice needs no cache. */
@Configuration
@EnableCaching
class Caches {}
