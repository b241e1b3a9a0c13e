package dev.corrosion.discovery.eureka;

import static dev.corrosion.discovery.eureka.TestEurekaNode.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Replays requests, and compares the answers with those of a real Eureka server, which {@code src/test/eureka/record.py} has
 * recorded. Each allowance below is among the differences in docs/reference/eureka-api.md.
 */
@Tag("medium")
class EurekaRecordingTests {

    /** Times, and what only a delta needs. */
    private static final Pattern IGNORED = Pattern.compile(
            ".*/((registration|lastRenewal|eviction|serviceUp|lastUpdated)Timestamp|actionType|metadata(/@class)?)");

    static Stream<Named<List<JsonNode>>> sequences() throws IOException {
        String file = System.getProperty("eureka.recording");
        try (InputStream in = new GZIPInputStream(
                file == null
                        ? EurekaRecordingTests.class.getResourceAsStream("/eureka/answers.jsonl.gz")
                        : Files.newInputStream(Path.of(file)))) {
            Map<Integer, List<JsonNode>> bySeed = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(JSON::readTree)
                    .collect(Collectors.groupingBy(step -> step.get("seed").asInt()));
            return bySeed.entrySet().stream().map(seed -> Named.of("seed " + seed.getKey(), seed.getValue()));
        }
    }

    static Stream<Named<List<JsonNode>>> firstSequence() throws IOException {
        return sequences().limit(1);
    }

    static Stream<Named<List<JsonNode>>> furtherSequences() throws IOException {
        return sequences().skip(1);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("furtherSequences")
    void answersAsEurekaWithFurtherSeeds(List<JsonNode> steps, @TempDir Path directory) throws Exception {
        answersAsEureka(steps, directory);
    }

    @ParameterizedTest
    @MethodSource("firstSequence")
    void answersAsEureka(List<JsonNode> steps, @TempDir Path directory) throws Exception {
        try (TestEurekaNode agent = new TestEurekaNode(directory)) {
            String change = "";
            for (JsonNode step : steps) {
                String method = step.get("method").asString();
                String path = step.get("path").asString();
                String body = step.get("body").asString();
                Map<String, String> headers = new HashMap<>();
                step.get("headers").forEachEntry((name, value) -> headers.put(name, value.asString()));
                change = method.equals("GET") ? change : method + " " + path + " " + body;
                HttpResponse<byte[]> answer = agent.send(method, path, body, headers);
                String text = TestEurekaNode.text(answer);
                String where = path + " after " + change;
                assertThat(answer.statusCode())
                        .as("%s: %s", where, text)
                        .isEqualTo(step.get("status").asInt());
                String recorded = step.get("answer").asString();
                if (path.equals("apps/delta")) {
                    assertThat(String.valueOf(view(text).get("/applications/apps__hashcode"))
                                    .replace("\"", ""))
                            .as("%s", where)
                            .isEqualTo(recorded);
                } else if (!recorded.isEmpty()) {
                    assertThat(differences(view(text), view(recorded)))
                            .as("%s", where)
                            .isEmpty();
                }
            }
        }
    }

    private static List<String> differences(Map<String, String> here, Map<String, String> eureka) {
        TreeSet<String> paths = new TreeSet<>(here.keySet());
        paths.addAll(eureka.keySet());
        return paths.stream()
                .filter(path -> !String.valueOf(here.get(path)).equals(eureka.get(path)))
                .map(path -> path + " is " + here.get(path) + ", in Eureka " + eureka.get(path))
                .toList();
    }

    private static Map<String, String> view(String document) throws Exception {
        Map<String, String> values = Documents.flatten(document);
        values.keySet().removeIf(path -> IGNORED.matcher(path).matches());
        // Eureka leaves out an ID that the client has not given.
        values.entrySet()
                .removeIf(value -> value.getKey().endsWith("/instanceId")
                        && value.getValue().contains("127.0.0.3"));
        // Eureka's XML of a single instance has DOWN for every other status than UP.
        values.replaceAll((path, value) ->
                document.startsWith("<instance>") && path.endsWith("/status") && !value.equals("UP") ? "DOWN" : value);
        return values;
    }
}
