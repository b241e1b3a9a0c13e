package dev.corrosion.spring.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.ServerSentEvents;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.http.server.reactive.AbstractServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** HTTP clients of a WebFlux application that stop reading a large live result. */
@Tag("medium")
class StalledClientsTests {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int ROWS = 100;
    private static final int RESULT_BYTES = 2 << 20;
    private static final int CHANGES = 20;

    /** What the buffers of the system take, and the results that are on their way to them. */
    private static final int MAX_REQUESTED = 12;

    private static ConfigurableApplicationContext context;
    private static Application application;
    private static Corrosion node;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Application {

        final AtomicInteger sent = new AtomicInteger();
        final AtomicLong requested = new AtomicLong();
        final AtomicInteger ended = new AtomicInteger();
        final AtomicLong demand = new AtomicLong();
        private final ObjectProvider<CorrosionTemplate> template;

        Application(ObjectProvider<CorrosionTemplate> template) {
            this.template = template;
        }

        @Bean
        static CorrosionSchema schema() {
            return new CorrosionSchema("t", Nodes.SCHEMA);
        }

        @Bean
        static NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @GetMapping(
                path = "/all",
                produces = {"text/event-stream", "application/x-ndjson"})
        Flux<List<String>> all() {
            return template.getObject()
                    .live(String.class, "SELECT v FROM t ORDER BY id")
                    .doOnRequest(count -> requested.addAndGet(Math.min(count, Integer.MAX_VALUE)))
                    .doOnNext(rows -> sent.incrementAndGet())
                    .doFinally(signal -> ended.incrementAndGet());
        }

        @GetMapping(path = "/events", produces = "text/event-stream")
        Flux<ServerSentEvent<List<String>>> events() {
            return context.getBean(ServerSentEvents.class).of(all().startWith(Mono.just(List.of())));
        }

        @GetMapping(path = "/entity", produces = "text/event-stream")
        Mono<ResponseEntity<Flux<List<String>>>> entity() {
            return Mono.just(ResponseEntity.ok(all()));
        }

        @Bean
        RouterFunction<ServerResponse> routes() {
            return RouterFunctions.route()
                    .GET("/route", request -> ServerResponse.ok()
                            .contentType(MediaType.TEXT_EVENT_STREAM)
                            .body(all(), new ParameterizedTypeReference<List<String>>() {}))
                    .build();
        }

        @GetMapping(path = "/ids", produces = "text/event-stream")
        Flux<Long> ids() {
            return template.getObject()
                    .live(Long.class, "SELECT max(id) FROM t")
                    .map(ids -> ids.get(0));
        }

        @GetMapping(path = "/other", produces = "text/event-stream")
        Flux<String> other(ServerHttpResponse response) {
            return Flux.just("response of the server: " + (response instanceof AbstractServerHttpResponse))
                    .concatWith(Flux.never())
                    .doOnRequest(count -> demand.accumulateAndGet(count, Math::max));
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) {
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.REACTIVE)
                .run(
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--server.shutdown=immediate",
                        "--corrosion.node.data-directory=" + directory,
                        "--corrosion.cluster.port=0",
                        "--spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration");
        application = context.getBean(Application.class);
        node = context.getBean(Corrosion.class);
        Nodes.fill(node, ROWS, RESULT_BYTES / ROWS);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    private static Socket get(String path, String type) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(),
                context.getEnvironment().getRequiredProperty("local.server.port", Integer.class)));
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nAccept: " + type + "\r\n\r\n")
                        .getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    private static String lineWith(Socket socket, String text) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                .lines()
                .filter(line -> line.contains(text))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"/all, text/event-stream", "/all, application/x-ndjson", "/events, */*", "/entity, */*", "/route, */*"})
    void getFewResultsAndThenTheLatest(String path, String type) throws IOException {
        application.sent.set(0);
        application.requested.set(0);
        application.ended.set(0);
        try (Socket socket = get(path, type)) {
            await().until(() -> application.sent.get() > 0);
            for (int i = 1; i <= CHANGES; i++) {
                String value = path + type + i;
                node.write(Statement.of("UPDATE t SET v = ? WHERE id = 1", value));
                node.live(Statement.of("SELECT v FROM t ORDER BY id"))
                        .takeUntil(rows -> value.equals(rows.get(0).get(0)))
                        .blockLast();
            }

            lineWith(socket, path + type + CHANGES);
            assertThat(application.requested).hasValueLessThanOrEqualTo(MAX_REQUESTED);
        }
        await().untilAsserted(() -> assertThat(application.ended).hasValue(1));
    }

    @Test
    void mockServerSendsLiveStreams() {
        Flux<Long> ids = WebTestClient.bindToApplicationContext(context)
                .configureClient()
                .responseTimeout(PATIENCE)
                .build()
                .get()
                .uri("/ids")
                .exchange()
                .returnResult(Long.class)
                .getResponseBody();

        assertThat(ids.blockFirst(PATIENCE)).isEqualTo(ROWS);
    }

    @Test
    void otherResponsesAreAsBefore() throws IOException {
        try (Socket socket = get("/other", "text/event-stream")) {
            assertThat(lineWith(socket, "response of the server")).endsWith("true");
            await().untilAsserted(() -> assertThat(application.demand).hasValueGreaterThan(1));
        }
    }
}
