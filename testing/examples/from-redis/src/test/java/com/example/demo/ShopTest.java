package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static services.Services.eventually;

import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;
import services.Services.Instance;
import services.Services;

class ShopTest {

    static Services services;
    static Instance first;
    static Instance second;

    final HttpClient browser = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .build();

    @BeforeAll
    static void start() throws Exception {
        services = new Services();
        first = services.start(Shop.class);
        first.url();
        second = services.start(Shop.class);
        second.url();
    }

    @AfterAll
    static void stop() {
        services.close();
    }

    @Test
    void nextRequestFindsTheSessionOnAnotherInstance() throws Exception {
        for (int i = 0; i < 20; i++) {
            send(first, "POST", "/login?seconds=1800&name=ann");
            assertThat(send(second, "GET", "/name")).isEqualTo("ann");
            send(second, "POST", "/login?seconds=1800&name=bob");
            assertThat(send(first, "GET", "/name")).isEqualTo("bob");
            send(first, "POST", "/logout");
            assertThat(send(second, "GET", "/name")).isEqualTo("nobody");
        }
        eventually().untilAsserted(() -> assertThat(second.get("/session-rows").body()).isEqualTo("0"));
    }

    @Test
    void logoutEndsAStreamOfAnotherInstance() throws Exception {
        send(first, "POST", "/login?seconds=1800&name=ann");
        HttpRequest request = HttpRequest.newBuilder(URI.create(second.url() + "/stream")).build();
        Iterator<String> lines = browser.send(request, HttpResponse.BodyHandlers.ofLines()).body()
                .filter(line -> line.startsWith("data:") || line.startsWith(":"))
                .iterator();
        assertThat(List.of(lines.next(), lines.next())).containsExactly("data:ann", ":");

        send(first, "POST", "/logout");

        eventually().until(() -> !lines.hasNext() || !lines.next().equals(":"));
        assertThat(lines.hasNext()).isFalse();
        assertThat(send(second, "GET", "/session-rows")).isEqualTo("0");
    }

    @Test
    void expiredSessionIsDeletedWithItsAttributes() throws Exception {
        send(first, "POST", "/login?seconds=10&name=ann");
        assertThat(send(second, "GET", "/session-rows")).isEqualTo("2");
        for (Instance instance : List.of(first, second)) {
            eventually().untilAsserted(() -> assertThat(instance.get("/session-rows").body()).isEqualTo("0"));
        }
    }

    @Test
    void schemaOfSpringSessionIsRefused() throws Exception {
        String schema = "org/springframework/session/jdbc/schema-sqlite.sql";
        assertThat(new ClassPathResource(schema).exists()).isTrue();
        try (Services alone = new Services()) {
            Instance refused = alone.start(Shop.class, "--corrosion.schema.locations=classpath:" + schema);
            eventually().until(() -> !refused.process().isAlive());
            assertThat(refused.log()).contains("UNIQUE");
        }
    }

    @Test
    void eventReachesAllInstancesAndOneThatStartsLater() throws Exception {
        first.get("/publish?topic=news&payload=Sale");
        for (Instance instance : List.of(first, second, services.start(Shop.class))) {
            eventually().untilAsserted(() -> assertThat(instance.log()).containsOnlyOnce("News: Sale"));
        }
    }

    @Test
    void eventEvictsThePriceEverywhere() throws Exception {
        Path tea = Files.writeString(services.directory().resolve("tea"), "100");
        first.get("/price?id=tea");
        second.get("/price?id=tea");
        Files.writeString(tea, "120");
        assertThat(second.get("/price?id=tea").body()).isEqualTo("100");

        first.get("/publish?topic=price-changed&payload=tea");

        for (Instance instance : List.of(first, second)) {
            eventually().untilAsserted(() -> assertThat(instance.get("/price?id=tea").body()).isEqualTo("120"));
        }
    }

    @Test
    void userOfACrashedInstanceLeavesTheList() throws Exception {
        Instance crashing = services.start(Shop.class);
        crashing.get("/seen?account=bob");
        first.get("/seen?account=ann");
        eventually().untilAsserted(() -> assertThat(second.log()).contains("Online: [ann, bob]"));

        crashing.process().destroyForcibly();

        eventually().pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
            first.get("/seen?account=ann");
            assertThat(second.log()).containsSubsequence("Online: [ann, bob]", "Online: [ann]");
        });
        assertThat(second.log()).containsOnlyOnce("Online: [ann, bob]");
    }

    private String send(Instance instance, String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(instance.url() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = browser.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }
}
