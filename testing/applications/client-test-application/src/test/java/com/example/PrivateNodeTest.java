package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;

/** With the test starter, an application that uses an agent has a private node in its tests. */
@SpringBootTest
class PrivateNodeTest {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void writesWithoutAnAgent(@Autowired Corrosion corrosion) {
        corrosion.write(Statement.of("INSERT INTO notes VALUES ('a')"));
        assertThat(corrosion.query(Statement.of("SELECT id FROM notes"))).hasSize(1);
    }
}
