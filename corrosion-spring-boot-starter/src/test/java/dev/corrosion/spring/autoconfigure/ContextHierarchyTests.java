package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.StubCorrosion;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Tests a node in a parent context with web servers in child contexts. */
@NullUnmarked // a null fails the test anyway
@Tag("medium")
class ContextHierarchyTests {

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(60);

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(CorrosionAutoConfiguration.class)
    static class Node {
        @Bean
        Corrosion corrosion() {
            StubCorrosion node = new StubCorrosion();
            node.results = Sinks.many().replay().all();
            node.results.tryEmitNext(List.of(Row.of(List.of("name"), "first")));
            return node;
        }
    }

    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
            })
    @RestController
    static class Web {
        private final CorrosionTemplate template;

        Web(CorrosionTemplate template) {
            this.template = template;
        }

        @GetMapping(path = "/names", produces = "text/event-stream")
        Flux<List<String>> names() {
            return template.live(String.class, "SELECT name FROM people");
        }
    }

    private static ConfigurableApplicationContext child(ConfigurableApplicationContext node, WebApplicationType type) {
        return new SpringApplicationBuilder(Web.class)
                .parent(node)
                .web(type)
                .properties(
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "server.shutdown=graceful",
                        "spring.lifecycle.timeout-per-shutdown-phase=" + SHUTDOWN_TIMEOUT)
                .run();
    }

    private static InputStream open(ConfigurableApplicationContext web) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + web.getEnvironment().getProperty("local.server.port") + "/names");
        InputStream stream = HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofInputStream())
                .body();
        assertThat(new String(stream.readNBytes(5), java.nio.charset.StandardCharsets.UTF_8))
                .isEqualTo("data:");
        return stream;
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    void openStreamsDoNotDelayClosingAChildContext(WebApplicationType type) throws Exception {
        try (ConfigurableApplicationContext node = new SpringApplicationBuilder(Node.class)
                .web(WebApplicationType.NONE)
                .run()) {
            ConfigurableApplicationContext first = child(node, type);
            try (InputStream stream = open(first)) {
                CompletableFuture<Void> closed = CompletableFuture.runAsync(first::close);

                assertThatCode(() -> closed.get(SHUTDOWN_TIMEOUT.toSeconds() / 3, TimeUnit.SECONDS))
                        .doesNotThrowAnyException();
                assertThat(stream.readAllBytes()).isNotEmpty();
            }
            try (ConfigurableApplicationContext second = child(node, type);
                    InputStream stream = open(second)) {
                assertThat(stream).isNotNull();
            }
        }
    }
}
