package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@SpringBootTest(
        classes = InboxTest.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {"spring.application.name=stock", "server.address=127.0.0.1"})
class CallTest {

    @Test
    void callsAServiceByItsName(@Autowired RestClient.Builder builder) {
        await().atMost(Duration.ofMinutes(2)).ignoreException(IllegalStateException.class).untilAsserted(() -> {
            // @block README.md java `http://stock/level`
            assertThat(level).isEqualTo("42");
        });
    }
}

@RestController
class Stock {

    @GetMapping("/level")
    String level() {
        return "42";
    }
}
