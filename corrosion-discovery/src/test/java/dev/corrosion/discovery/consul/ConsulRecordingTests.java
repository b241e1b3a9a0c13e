package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replays requests, and compares the answers with those of a real Consul, which {@code src/test/consul/record.py} has
 * recorded. Each allowance below is among the differences in docs/reference/consul-api.md.
 */
@NullUnmarked
class ConsulRecordingTests {

    private static final JsonMapper JSON = new JsonMapper();

    /** Consul's own service, and the checks of membership. */
    private static final Set<String> BUILT_IN = Set.of("consul", "serfHealth", "standing");

    /** Indexes, and entries that either side adds by itself. */
    private static final Set<String> IGNORED = Set.of(
            "CreateIndex",
            "ModifyIndex",
            "ContentHash",
            "Namespace",
            "Datacenter",
            "NodeMeta",
            "secure",
            "lan_ipv4",
            "wan_ipv4",
            "consul");

    static Stream<Named<List<JsonNode>>> sequences() throws IOException {
        String file = System.getProperty("consul.recording");
        try (InputStream in = new GZIPInputStream(
                file == null
                        ? ConsulRecordingTests.class.getResourceAsStream("/consul/answers.jsonl.gz")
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
    void answersAsConsulWithFurtherSeeds(List<JsonNode> steps, @TempDir Path directory) throws Exception {
        answersAsConsul(steps, directory);
    }

    @ParameterizedTest
    @MethodSource("firstSequence")
    void answersAsConsul(List<JsonNode> steps, @TempDir Path directory) throws Exception {
        try (TestConsulAgent agent = new TestConsulAgent(directory)) {
            String change = "";
            for (JsonNode step : steps) {
                String path = step.get("path")
                        .asString()
                        .replace("NODE", agent.node.actorId().toString());
                String body = step.get("body").isNull() ? "" : step.get("body").toString();
                boolean reads = step.get("method").asString().equals("GET");
                change = reads ? change : path + " " + body;
                boolean unknown = path.contains("/deregister/") && !isKnown(agent, path);
                HttpResponse<String> answer = reads ? agent.get(path) : agent.put(path, body);
                String where = "seed " + step.get("seed") + ": " + path + " after " + change;
                // Consul 1.7 answers many invalid requests with 500, and the removal of something unknown with 200.
                int status = step.get("status").asInt();
                assertThat(answer.statusCode())
                        .as("%s: %s", where, answer.body())
                        .isIn(unknown ? List.of(404) : status == 500 ? List.of(400, 404) : List.of(status));
                if (reads && status == 200) {
                    View view = new View(
                            path.startsWith("/v1/agent/"),
                            agent.registry.local().all().isEmpty());
                    assertThat(view.of(JSON.readTree(answer.body().replace(agent.instance(""), ""))))
                            .as("%s", where)
                            .isEqualTo(view.of(step.get("answer")));
                }
            }
        }
    }

    private static boolean isKnown(TestConsulAgent agent, String deregistration) throws Exception {
        String[] parts = URI.create(deregistration).getPath().split("/deregister/", 2);
        return JSON.readTree(agent.get(parts[0] + "s").body()).has(parts[1]);
    }

    /** What is compared of an answer. Absent, null and empty values are equal, and only tags have an order. */
    private record View(boolean ofAgent, boolean withoutInstances) {

        String of(JsonNode json) {
            if (json.isArray()) {
                return json.valueStream()
                        .filter(this::counts)
                        .map(this::of)
                        .sorted()
                        .toList()
                        .toString();
            }
            if (!json.isObject()) {
                return json.toString();
            }
            Map<String, String> fields = new TreeMap<>();
            json.forEachEntry((name, value) -> fields.put(name, field(json, name, value)));
            // The keys of catalog/services are names of services, which count even without tags.
            fields.entrySet()
                    .removeIf(field -> IGNORED.contains(field.getKey())
                            || (Character.isUpperCase(field.getKey().charAt(0))
                                    && Set.of("", "\"\"", "null", "[]", "{}").contains(field.getValue())));
            return fields.toString();
        }

        private boolean counts(JsonNode entry) {
            String check = entry.path("CheckID").asString("");
            return !BUILT_IN.contains(check) && !(withoutInstances && check.equals("_node_maintenance"));
        }

        private String field(JsonNode parent, String name, JsonNode value) {
            String text = value.isString() ? value.asString() : "";
            return switch (name) {
                case "Node" -> "";
                case "ID", "TaggedAddresses" -> parent.has("Node") ? "" : of(value);
                case "Address", "ServiceAddress" -> text.isEmpty() ? "127.0.0.1" : text;
                // In Consul, a check keeps the tags that its service had when the check was last changed.
                case "Tags", "ServiceTags" -> parent.has("CheckID") ? "" : value.toString();
                case "Output" -> ofAgent ? text.substring(0, Math.min(text.length(), 256)) : "";
                case "Notes" -> text.contains("no reason was provided") ? "" : text;
                default -> of(value);
            };
        }
    }
}
