package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.build.BusyWriter;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tests extensions of the API whose responses wait for an event. */
@NullUnmarked
class ExtensionTests {

    private final Sinks.One<ApiResponse> event = Sinks.one();
    private final AtomicInteger waiting = new AtomicInteger();
    private final HttpClient client = HttpClient.newHttpClient();

    private final ApiExtension extension = new ApiExtension() {

        @Override
        public List<String> roots() {
            return List.of("/v1/other/");
        }

        @Override
        public ApiResponse answer(Call call) {
            return ApiResponse.json(200, String.valueOf(call.parameters().get("tag")));
        }

        @Override
        public Mono<ApiResponse> answerLater(Call call) {
            return call.path().endsWith("wait")
                    ? event.asMono()
                            .doOnSubscribe(s -> waiting.incrementAndGet())
                            .doFinally(s -> waiting.decrementAndGet())
                    : Mono.just(answer(call));
        }
    };

    @Test
    void waitingRequestsNeedNoPermitAndAreCancelledOnDisconnect(@TempDir Path directory) throws Exception {
        HttpApiLimits one = new HttpApiLimits(10_000, 5, 1, 1, 1000, Duration.ofSeconds(2));
        try (TestServer node = TestServer.start(directory);
                HttpApi api =
                        new HttpApi(node.corrosion, new HttpApiOptions(List.of(), true, one), List.of(extension));
                HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0))) {
            List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
            // The permit is released just after a request has begun to wait, so the next one may have to be repeated.
            for (int i = 1; i <= 5; i++) {
                answers.add(client.sendAsync(request(server, "wait"), BodyHandlers.ofString()));
                int begun = i;
                await().until(() -> {
                    if (answers.get(begun - 1).isDone()) {
                        assertThat(answers.get(begun - 1).join().statusCode()).isEqualTo(503);
                        answers.set(begun - 1, client.sendAsync(request(server, "wait"), BodyHandlers.ofString()));
                    }
                    return waiting.get() == begun;
                });
            }
            await().untilAsserted(
                            () -> assertThat(client.send(request(server, "tags?tag=a&tag=b"), BodyHandlers.ofString())
                                            .body())
                                    .isEqualTo("[a, b]"));
            answers.get(0).cancel(true);
            await().until(() -> waiting.get() == 4);
            event.tryEmitValue(ApiResponse.json(200, "\"now\""));
            assertThat(answers.get(4).join().body()).isEqualTo("\"now\"");
        }
    }

    @Test
    void isServedWhileTransactionsTakeAllPermitsAndThreads(@TempDir Path directory) throws Exception {
        int permits = 20;
        HttpApiLimits limits = new HttpApiLimits(10_000, 5, permits, 1, 1000, Duration.ofSeconds(2));
        try (TestServer node = TestServer.start(directory);
                HttpApi api =
                        new HttpApi(node.corrosion, new HttpApiOptions(List.of(), true, limits), List.of(extension));
                HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
                var holder = node.corrosion.dataSource().getConnection();
                var statement = holder.createStatement()) {
            String write = "DELETE FROM " + node.corrosion.status().tables().get(0);
            BusyWriter.occupy(holder);
            statement.executeUpdate(write);
            HttpRequest transaction = HttpRequest.newBuilder(
                            request(server, "").uri().resolve("/v1/transactions"))
                    .version(HttpClient.Version.HTTP_1_1)
                    .header("content-type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("[\"" + write + "\"]"))
                    .build();
            List<CompletableFuture<HttpResponse<String>>> writes = new ArrayList<>();
            for (int i = 0; i <= permits; i++) {
                writes.add(client.sendAsync(transaction, BodyHandlers.ofString()));
            }
            await().until(() -> writes.stream()
                    .anyMatch(answer -> answer.isDone() && answer.join().statusCode() == 503));
            assertThat(client.send(request(server, "tags?tag=a"), BodyHandlers.ofString())
                            .body())
                    .isEqualTo("[a]");
            HttpRequest health = HttpRequest.newBuilder(transaction.uri().resolve("/v1/health"))
                    .build();
            HttpRequest query = HttpRequest.newBuilder(transaction.uri().resolve("/v1/queries"))
                    .version(HttpClient.Version.HTTP_1_1)
                    .header("content-type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString("\"SELECT 1\""))
                    .build();
            assertThat(client.send(query, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
            assertThat(client.send(health, BodyHandlers.ofString()).statusCode())
                    .isEqualTo(200);
            holder.commit(); // fails if the answer had to wait until the writer was taken from it
        }
    }

    private static HttpRequest request(HttpServer server, String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.address().getPort() + "/v1/other/" + path))
                .build();
    }
}
