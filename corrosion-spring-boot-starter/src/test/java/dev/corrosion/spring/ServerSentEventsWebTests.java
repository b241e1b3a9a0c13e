package dev.corrosion.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpStatus;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Server-sent events from a named database, on Tomcat and on Reactor Netty. */
@Tag("long")
@ParameterizedClass
@EnumSource(names = {"SERVLET", "REACTIVE"})
class ServerSentEventsWebTests {

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final ConfigurableApplicationContext context;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Application {

        final Sinks.Many<Integer> ticks = Sinks.many().multicast().directBestEffort();
        final AtomicInteger open = new AtomicInteger();
        private final CorrosionTemplate corrosion;
        private final ServerSentEvents events;
        private final ServerSentEvents ticked;

        Application(CorrosionTemplate corrosion, ServerSentEvents events, LiveStreams liveStreams) {
            this.corrosion = corrosion;
            this.events = events;
            this.ticked = new ServerSentEvents(liveStreams, ticks.asFlux());
        }

        @Bean
        static CorrosionSchema schema() {
            return new CorrosionSchema("t", "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, v TEXT);");
        }

        @Bean
        @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
        static NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }

        @GetMapping(path = "/rows/{id}", produces = "text/event-stream")
        Flux<ServerSentEvent<List<String>>> row(@PathVariable("id") int id) {
            Flux<List<String>> row = corrosion
                    .live(String.class, "SELECT v FROM t WHERE id = ?", id)
                    .doFirst(open::incrementAndGet)
                    .doFinally(signal -> open.decrementAndGet());
            return ticked.of(row);
        }

        @GetMapping(path = "/rows", produces = "text/event-stream")
        Flux<ServerSentEvent<List<String>>> rows() {
            return events.of(corrosion.live(String.class, "SELECT v FROM t"));
        }

        /** Unlike those of the template, the streams of a node end only after the web server. */
        @GetMapping(path = "/count", produces = "text/event-stream")
        Flux<ServerSentEvent<Object>> count() {
            Corrosion node = corrosion.corrosion();
            return events.of(node.live(Statement.of("SELECT v FROM t"))
                    .map(rows -> ServerSentEvent.builder(rows.size()).id("7").build()));
        }

        @GetMapping(path = "/refused", produces = "text/event-stream")
        Flux<ServerSentEvent<String>> refused() {
            return events.of(Flux.error(new ResponseStatusException(HttpStatus.FORBIDDEN)));
        }
    }

    ServerSentEventsWebTests(WebApplicationType stack, @TempDir Path directory) {
        context = new SpringApplicationBuilder(Application.class)
                .web(stack)
                .run(
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--server.shutdown=graceful",
                        "--spring.lifecycle.timeout-per-shutdown-phase=1h",
                        "--spring.mvc.async.request-timeout=1ms",
                        "--corrosion.node.data-directory=" + directory,
                        "--corrosion.cluster.port=0",
                        "--corrosion.database.name=rows",
                        "--spring.autoconfigure.exclude=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration");
    }

    @AfterEach
    void stop() {
        context.close();
    }

    private HttpResponse<Stream<String>> get(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
        return CLIENT.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofLines());
    }

    private static List<String> firstEvent(Stream<String> lines) {
        return lines.takeWhile(line -> !line.isEmpty()).toList();
    }

    @Test
    void clientsThatLeaveEndTheirQuietSubscriptions() throws Exception {
        Application application = context.getBean(Application.class);
        for (int id = 0; id < 200; id++) {
            try (Stream<String> lines = get("/rows/" + id).body()) {
                assertThat(firstEvent(lines)).contains("data:[]");
            }
        }

        await().untilAsserted(() -> {
            application.ticks.tryEmitNext(1);
            assertThat(application.open).hasValue(0);
        });
    }

    @Test
    void stopDoesNotWaitForOpenStreams() throws Exception {
        try (Stream<String> rows = get("/rows").body();
                Stream<String> count = get("/count").body()) {
            assertThat(firstEvent(rows)).contains("data:[]");
            assertThat(firstEvent(count)).containsExactlyInAnyOrder("id:7", "retry:1000", "data:0");

            CompletableFuture<Void> stop = CompletableFuture.runAsync(context::close);

            await().untilAsserted(() -> assertThat(stop).isCompleted());
        }
    }

    @Test
    void onlyRefusalsHaveStatusAtWhichBrowsersGiveUp() throws Exception {
        assertThat(get("/refused").statusCode()).isEqualTo(403);

        context.getBean(LiveStreams.class).stop();
        HttpResponse<Stream<String>> atStop = get("/rows");
        assertThat(atStop.statusCode()).isEqualTo(200);
        assertThat(atStop.headers().firstValue("Content-Type").orElseThrow()).startsWith("text/event-stream");
        assertThat(atStop.body()).isEmpty();
    }
}
