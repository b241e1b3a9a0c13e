package dev.corrosion.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Tests that nothing is left of a stream whose client disconnects before it has received anything. */
@NullMarked
class AbandonedStreamTests {

    private record Post(String path, String json) implements ApiRequest {

        @Override
        public String method() {
            return "POST";
        }

        @Override
        public Map<String, String> query() {
            return Map.of();
        }

        @Override
        public String header(String name) {
            return name.equals("host") ? "localhost" : "application/json";
        }

        @Override
        public boolean hasCertificate() {
            return true;
        }

        @Override
        public Mono<byte[]> body(long maxBytes) {
            return Mono.just(json.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static Corrosion open(Path directory) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema("CREATE TABLE todo (id INTEGER NOT NULL PRIMARY KEY);")
                .host("127.0.0.1")
                .port(0)
                .build());
    }

    private static ApiResponse.Stream stream(HttpApi api, Post request) {
        ApiResponse response = Objects.requireNonNull(api.handle(request).block());
        assertThat(response.status()).isEqualTo(200);
        return (ApiResponse.Stream) response.body();
    }

    @Test
    void subscriptionEnds(@TempDir Path directory) {
        try (Corrosion node = open(directory);
                HttpApi api = new HttpApi(node, HttpApiOptions.DEFAULT)) {
            ApiResponse.Stream stream = stream(api, new Post("/v1/subscriptions", "\"SELECT id FROM todo\""));
            assertThat(node.status().subscriptions()).anyMatch(query -> query.subscribers() == 1);

            stream.abandon();

            await().untilAsserted(() ->
                    assertThat(node.status().subscriptions()).allMatch(query -> query.subscribers() == 0));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1/subscriptions", "/v1/updates/todo"})
    void placeIsFree(String path, @TempDir Path directory) {
        HttpApiLimits limits = HttpApiLimits.DEFAULT;
        HttpApiLimits one = new HttpApiLimits(
                limits.bodyBytes(), limits.statements(), limits.requests(), 1, limits.rows(), limits.queryTimeout());
        try (Corrosion node = open(directory);
                HttpApi api = new HttpApi(node, new HttpApiOptions(HttpApiOptions.DEFAULT.tokens(), false, one))) {
            for (int i = 0; i < 3; i++) {
                stream(api, new Post(path, "\"SELECT id FROM todo\"")).abandon();
            }
        }
    }
}
