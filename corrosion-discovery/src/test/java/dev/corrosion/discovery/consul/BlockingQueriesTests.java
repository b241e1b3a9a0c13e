package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Blocking queries, sent like those of Prometheus, consul-template, Traefik and Consul's Go library. */
@NullUnmarked
class BlockingQueriesTests {

    private static final String WEB = "{\"ID\": \"%s\", \"Name\": \"web\", \"Port\": 80, \"Tags\": [\"blue\"]}";

    private TestConsulAgent agent;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        agent = new TestConsulAgent(directory);
        register("web-1");
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    @Test
    void respondsOnlyWhenResultChanges() throws Exception {
        List<CompletableFuture<HttpResponse<String>>> watches = new ArrayList<>();
        for (String path : List.of(
                "/v1/health/service/web?passing=1&stale",
                "/v1/health/service/web?tag=blue",
                "/v1/catalog/service/web?stale=",
                "/v1/catalog/services?stale=",
                "/v1/health/checks/web?ns=default",
                "/v1/health/state/any?cached")) {
            watches.add(agent.getLater(path + "&wait=600000ms&index=" + index(agent.get(path))));
        }
        CompletableFuture<HttpResponse<String>> other =
                agent.getLater("/v1/health/service/db?index=" + index(agent.get("/v1/health/service/db")));
        agent.put(
                "/v1/agent/service/register",
                WEB.formatted("web-2")
                        .replace("blue", "green\", \"blue")
                        .replace("}", ", \"Check\": {\"TTL\": \"1h\"," + " \"Status\": \"passing\"}}"));
        for (CompletableFuture<HttpResponse<String>> watch : watches) {
            assertThat(watch.get().statusCode()).isEqualTo(200);
            assertThat(watch.get().body()).containsAnyOf("web-2", "green");
        }
        assertThat(other).isNotDone();
    }

    @Test
    void respondsWithSameIndexAfterTimeout() throws Exception {
        HttpResponse<String> first = agent.get("/v1/catalog/services");
        long begun = System.nanoTime();
        HttpResponse<String> second = agent.get("/v1/catalog/services?wait=300ms&index=" + index(first));
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(250));
        assertThat(index(second)).isEqualTo(index(first));
        assertThat(second.body()).isEqualTo(first.body());
    }

    @Test
    void respondsImmediatelyToUnknownIndex() throws Exception {
        for (String unknownIndex : List.of("1", "9999999999999999")) {
            HttpResponse<String> answer = agent.get("/v1/catalog/services?index=" + unknownIndex);
            assertThat(answer.headers().firstValue("X-Consul-KnownLeader")).contains("true");
            assertThat(answer.headers().firstValue("X-Consul-LastContact")).contains("0");
            assertThat(index(agent.get("/v1/catalog/services?wait=50ms&index=" + index(answer))))
                    .isEqualTo(index(answer));
        }
    }

    @Test
    void waitsWithoutThreadsAndCompletesRequestsOnShutdown() throws Exception {
        String index = index(agent.get("/v1/health/service/web"));
        int threads = Thread.activeCount();
        List<CompletableFuture<HttpResponse<String>>> watches = new ArrayList<>();
        // More than the maximum number of concurrent requests.
        for (int i = 1; i <= 300; i++) {
            watches.add(agent.getLater("/v1/health/service/web?index=" + index));
            int begun = i;
            if (begun % 50 == 0) {
                await().until(() -> agent.api.waiting() == begun);
            }
        }
        assertThat(agent.get("/v1/status/leader").body()).startsWith("\"127.0.0.1:");
        assertThat(Thread.activeCount() - threads).isLessThan(100);
        agent.api.stop();
        for (CompletableFuture<HttpResponse<String>> watch : watches) {
            assertThat(watch.get().statusCode()).isEqualTo(503);
        }
        assertThat(agent.get("/v1/health/service/web?index=" + index).statusCode())
                .isEqualTo(503);
        agent.api.start();
        CompletableFuture<HttpResponse<String>> next = agent.getLater("/v1/health/service/web?index=" + index);
        await().until(() -> agent.api.waiting() == 1);
        register("web-3");
        assertThat(next.get().body()).contains("web-3");
    }

    @Test
    void watchesAgentServiceByContentHash() throws Exception {
        String path = "/v1/agent/service/web-1";
        HttpResponse<String> first = agent.get(path);
        String hash = first.headers().firstValue("X-Consul-ContentHash").orElseThrow();
        assertThat(first.body()).contains("\"ContentHash\":\"" + hash + "\"");
        CompletableFuture<HttpResponse<String>> watch = agent.getLater(path + "?hash=" + hash);
        await().until(() -> agent.api.waiting() == 1);
        agent.put("/v1/agent/service/register", WEB.formatted("web-1").replace("blue", "green"));
        assertThat(watch.get().body()).contains("green");
    }

    private void register(String id) throws Exception {
        assertThat(agent.put("/v1/agent/service/register", WEB.formatted(id)).statusCode())
                .isEqualTo(200);
    }

    private static String index(HttpResponse<String> response) {
        assertThat(response.statusCode()).isEqualTo(200);
        return response.headers().firstValue("X-Consul-Index").orElseThrow();
    }
}
