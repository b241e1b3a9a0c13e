package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.GreeterApplication.Greeting;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.reactive.function.client.WebClient;

/** Starts the application with a real node and uses every module. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
class GreeterApplicationTest {

    @Autowired
    GreeterApplication application;

    @Autowired
    WebClient.Builder clients;

    @Autowired
    JdbcClient jdbc;

    private String get(String path) {
        return clients.build()
                .get()
                .uri("http://greeter" + path)
                .retrieve()
                .bodyToMono(String.class)
                .block();
    }

    @Test
    void everyModuleWorks() {
        assertThat(get("/greeting")).isEqualTo("hi");
        assertThat(jdbc.sql("SELECT text FROM greetings").query(String.class).single())
                .isEqualTo("hi");
        await().untilAsserted(() -> assertThat(application.heard).contains(new Greeting("last", "hi")));

        jdbc.sql("INSERT INTO config (application, key, value) VALUES ('greeter', 'greeting', 'hello')")
                .update();
        await().untilAsserted(() -> assertThat(get("/greeting")).isEqualTo("hello"));

        assertThat(clients.build()
                        .post()
                        .uri("http://greeter/corrosion/v1/queries")
                        .header("Authorization", "Bearer token-of-the-test")
                        .contentType(MediaType.APPLICATION_JSON)
                        .bodyValue("\"SELECT text FROM greetings\"")
                        .retrieve()
                        .bodyToMono(String.class)
                        .block())
                .contains("[\"hello\"]");
        assertThat(get("/actuator/health")).contains("\"UP\"");
        assertThat(get("/actuator/corrosion")).contains("greetings");
    }
}
