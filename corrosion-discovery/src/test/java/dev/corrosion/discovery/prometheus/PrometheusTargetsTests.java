package dev.corrosion.discovery.prometheus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.http.ApiExtension.Permissions;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.test.TestCluster;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skyscreamer.jsonassert.JSONAssert;

@NullUnmarked
class PrometheusTargetsTests {

    private static final Permissions ALL = new Permissions() {
        @Override
        public void requireRead(String table) {}

        @Override
        public void requireWrite(String table) {
            throw ApiException.forbidden("writes to " + table);
        }
    };

    private static TestCluster cluster;
    private static Corrosion node;
    private static LiveCatalog catalog;
    private static PrometheusTargets targets;

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(1).schema(CatalogTables.SCHEMA.sql()).start();
        node = cluster.node(0).corrosion();
        insert("a", "orders", "10.0.0.7", 8080, "UP", "[\"blue\", \"v1\"]", "{\"rack-no.\": \"7\"}");
        insert(
                "b",
                "orders",
                "fd00::7",
                8080,
                "DOWN",
                "[\"blue\"]",
                "{\"management.port\": \"9090\", \"management.context-path\": \"/actuator\"}");
        insert("c", "jobs", "10.0.0.8", 0, "UP", "[]", "{}");
        insert("d", "db", "10.0.0.9", 5432, "UP", "[]", "{\"metrics-path\": \"probe\"}");
        catalog = LiveCatalog.complete(node);
        targets = new PrometheusTargets("default", catalog);
    }

    private static void insert(
            String id, String service, String host, int port, String status, String tags, String metadata) {
        node.write(Statement.of(
                "INSERT INTO services (instance_id, service, host, port, status, tags, metadata, node_id, node_started)"
                        + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
                id,
                service,
                host,
                port,
                status,
                tags,
                metadata,
                node.actorId().toString(),
                node.status().startedAt().toEpochMilli()));
    }

    @AfterAll
    static void stop() {
        catalog.close();
        cluster.close();
    }

    private String get(String query) {
        Map<String, List<String>> parameters = query.isEmpty()
                ? Map.of()
                : Arrays.stream(query.split("&"))
                        .map(parameter -> parameter.split("=", 2))
                        .collect(Collectors.groupingBy(
                                parts -> parts[0], Collectors.mapping(parts -> parts[1], Collectors.toList())));
        Map<String, String> first = parameters.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().get(0)));
        ApiResponse response =
                targets.answer(new Call("GET", "/v1/prometheus/targets", first, parameters, new byte[0], ALL));
        assertThat(response.headers()).containsEntry("content-type", "application/json");
        return new String(((ApiResponse.Content) response.body()).bytes(), StandardCharsets.UTF_8);
    }

    @Test
    void applicationWithManagementServerIsScrapedOnce() throws Exception {
        insert("e", "shop", "127.0.0.1", 8080, "UP", "[]", """
                {"management.port": "9090", "management.address": "127.0.0.2", "management.scheme": "https",
                 "management.context-path": "/"}""");
        insert("f", "shop-management", "127.0.0.2", 9090, "UP", "[]", "{\"management-server\": \"true\"}");
        try {
            await().until(() -> get("").contains("shop-management"));
            assertThat(get("")).containsOnlyOnce("127.0.0.2:9090");
            JSONAssert.assertEquals("""
                    [{"targets": ["127.0.0.2:9090"], "labels": {"__scheme__": "https", "__metrics_path__": "/prometheus"}}]
                    """, get("service=shop"), false);
        } finally {
            node.write(Statement.of("DELETE FROM services WHERE instance_id IN ('e', 'f')"));
            await().until(() -> !get("").contains("shop"));
        }
    }

    @Test
    void instancesHaveLabels() throws Exception {
        JSONAssert.assertEquals("""
                [{"targets": ["10.0.0.7:8080"], "labels": {
                  "__meta_corrosion_service": "orders",
                  "__meta_corrosion_instance": "a",
                  "__meta_corrosion_namespace": "default",
                  "__meta_corrosion_address": "10.0.0.7",
                  "__meta_corrosion_port": "8080",
                  "__meta_corrosion_tags": ",blue,v1,",
                  "__meta_corrosion_health": "passing",
                  "__meta_corrosion_node": "node-0",
                  "__meta_corrosion_node_id": "%s",
                  "__meta_corrosion_region": "",
                  "__meta_corrosion_metadata_rack_no_": "7",
                  "__meta_corrosion_metadata_secure": "false"}}]""".formatted(node.actorId()), get("tag=v1"), true);
    }

    @Test
    void metadataTellsWhereMetricsAre() {
        assertThat(get("service=orders&tag=BLUE"))
                .contains("[fd00::7]:9090", "\"__metrics_path__\":\"/actuator/prometheus\"", "critical");
        assertThat(get("service=db")).contains("10.0.0.9:5432", "\"__metrics_path__\":\"/probe\"");
    }

    @ParameterizedTest
    @CsvSource({
        "'', 3",
        "service=Orders, 2",
        "service=orders&service=db, 3",
        "tag=blue, 2",
        "tag=blue&tag=v1, 1",
        "healthy=true, 2",
        "healthy=, 2",
        "healthy=false, 3",
        "service=unknown, 0"
    })
    void filters(String query, int expected) {
        assertThat(get(query).split("\"targets\"", -1)).hasSize(expected + 1);
    }

    @Test
    void refusesOtherRequests() {
        assertThatThrownBy(() -> get("services=a")).hasMessageContaining("Unknown parameter services");
        assertThatThrownBy(() -> get("healthy=maybe")).hasMessageContaining("must be true or false");
        assertThatThrownBy(() -> targets.answer(
                        new Call("POST", "/v1/prometheus/targets", Map.of(), Map.of(), new byte[0], ALL)))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.status()).isEqualTo(405));
        assertThatThrownBy(() -> targets.answer(
                        new Call("GET", "/v1/prometheus/targetsX", Map.of(), Map.of(), new byte[0], ALL)))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.status()).isEqualTo(404));
    }
}
