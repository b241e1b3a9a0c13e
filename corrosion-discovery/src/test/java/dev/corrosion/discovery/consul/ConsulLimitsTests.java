package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.OverloadedException;
import dev.corrosion.http.ApiResponse;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.test.StepVerifier;

/** What the API refuses, and how. */
@NullUnmarked
class ConsulLimitsTests {

    private TestConsulAgent agent;

    @BeforeEach
    void start(@TempDir Path directory) {
        agent = new TestConsulAgent(directory);
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    @Test
    void unsupportedRequestsAreNotAnsweredWith404() throws Exception {
        for (String path : List.of(
                "session/create",
                "catalog/register",
                "catalog/deregister",
                "txn",
                "event/fire/a",
                "agent/leave",
                "agent/check/other")) {
            assertRefused(agent.put("/v1/" + path, "{}"), "is not supported");
        }
        for (String path : List.of(
                "session/list",
                "query",
                "acl/tokens",
                "coordinate/nodes",
                "health/connect/a",
                "agent/health/service/name/a",
                "kv")) {
            assertRefused(agent.get("/v1/" + path), "is not supported");
        }
    }

    @Test
    void refusesRequestsThatWouldFillTheHeap() throws Exception {
        assertRefused(register("a", 200_000), "the maximum is 131072");
        assertRefused(agent.get("/v1/health/service/a?" + "tag=a&".repeat(65)), "at most 64 times");
        String filter = "/v1/agent/services?filter=ID+matches+";
        assertRefused(
                agent.get(filter + TestConsulAgent.encode("`(((a{1000}){1000}){1,1000}){1000,}`")), "too complex");
        assertThat(agent.get(filter + TestConsulAgent.encode("`\\w{8}(-\\w{4}){3}-\\w{12}`"))
                        .statusCode())
                .isEqualTo(200);
        for (int i = 0; i < 34; i++) {
            assertThat(register("a" + i, 120_000).statusCode()).isEqualTo(200);
        }
        assertRefused(register("b", 120_000), "would exceed 4 MiB");
        assertThat(register("a0", 120_000).statusCode()).isEqualTo(200);
        agent.awaitLookups();
        assertThat(agent.get("/v1/catalog/service/a0").body())
                .contains("x".repeat(120_000))
                .endsWith("}]");
    }

    @Test
    void unreadAnswersAreSharedOrRefused() {
        LargeResponses large = new LargeResponses(100_000);
        SerializedResponse first = SerializedResponse.of("a".repeat(100_000));
        SerializedResponse other = SerializedResponse.of("b".repeat(100_000));
        StepVerifier.create(((ApiResponse.Stream) large.body(first)).chunks(), 0)
                .then(() -> {
                    assertThat(large.body(first)).isInstanceOf(ApiResponse.Stream.class);
                    assertThatThrownBy(() -> large.body(other)).isInstanceOf(OverloadedException.class);
                })
                .thenCancel()
                .verify();
        assertThat(large.body(other)).isInstanceOf(ApiResponse.Stream.class);
    }

    private HttpResponse<String> register(String name, int tagLength) throws Exception {
        String body = "{\"Name\": \"" + name + "\", \"Tags\": [\"" + "x".repeat(tagLength) + "\"]}";
        return agent.send("PUT", "/v1/agent/service/register", body, TestConsulAgent.SECRET);
    }

    private static void assertRefused(HttpResponse<String> answer, String reason) {
        assertThat(answer.body()).contains(reason);
        assertThat(answer.statusCode()).isEqualTo(400);
    }
}
