package com.example.orders;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** The guide to testing says that its mock also answers a Feign client. */
@SpringBootTest
class MockTest {

    static HttpServer stock;

    @DynamicPropertySource
    static void startStock(DynamicPropertyRegistry properties) throws IOException {
        stock = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        stock.createContext("/level", exchange -> {
            byte[] body = "7 in stock".getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        stock.start();
        properties.add(
                "spring.cloud.discovery.client.simple.instances.stock[0].uri",
                () -> "http://127.0.0.1:" + stock.getAddress().getPort());
    }

    @AfterAll
    static void stopStock() {
        stock.stop(0);
    }

    @Test
    void feignClientCallsTheMock(@Autowired StockClient client) {
        assertThat(client.level()).isEqualTo("7 in stock");
    }
}
