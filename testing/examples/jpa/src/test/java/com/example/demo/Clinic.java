package com.example.demo;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The reader's application around the classes of the page. */
@SpringBootApplication
class Clinic {}
