package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.CorrosionTemplate;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;

@SpringBootTest(
        classes = InboxTest.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {"spring.application.name=inbox", "server.address=127.0.0.1"})
class InboxTest {

    @SpringBootApplication
    static class Application {}

    @Test
    void userGetsOnlyTheirOwnMessages(@LocalServerPort int port, @Autowired CorrosionTemplate corrosion)
            throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/inbox/first"))
                .build();
        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()) {
            Iterator<String> data = lines.filter(line -> line.startsWith("data:")).iterator();
            assertThat(data.next()).isEqualTo("data:[]");
            corrosion
                    .execute("INSERT INTO messages VALUES ('second', '1', 'private'), ('first', '2', 'hello')")
                    .block();
            assertThat(data.next()).isEqualTo("data:[\"hello\"]");
        }
    }
}
