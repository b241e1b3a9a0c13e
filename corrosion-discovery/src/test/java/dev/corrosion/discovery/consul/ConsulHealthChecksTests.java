package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.http.ApiRequest;
import dev.corrosion.http.ApiResponse;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mockito.Mockito;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Clients that judge instances by their checks, each in its own way, while nodes fail. */
@NullUnmarked
class ConsulHealthChecksTests {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final JsonMapper JSON = new JsonMapper();
    private static final ApiExtension.Permissions ALL = Mockito.mock(ApiExtension.Permissions.class);

    private final List<Corrosion> nodes = new ArrayList<>();
    private FakeCluster cluster;

    @BeforeEach
    void registerOneInstanceOnEachOfThreeMachines() throws SQLException {
        cluster = new FakeCluster();
        for (String name : List.of("a", "b", "c")) {
            Corrosion node = cluster.join(nodes.size() + 1, START);
            nodes.add(node);
            cluster.write(
                    Statement.of(
                            "INSERT INTO machines (node_id, name) VALUES (?, ?)",
                            node.actorId().toString(),
                            "machine-" + name),
                    ServiceRows.instance(node, "web", name, 80),
                    ServiceRows.set(name, "host = '127.0.0.1'"));
        }
    }

    @AfterEach
    void close() throws SQLException {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "LEFT"})
    void reportsAbsentMachineAsConsulDoes(Member.State state) {
        cluster.state(nodes.get(2), state);

        assertThat(get("health/state/critical").findValuesAsString("CheckID"))
                .containsExactlyInAnyOrder("serfHealth", "standing");
        assertThat(get("health/state/any?filter=CheckID == serfHealth").findValuesAsString("Status"))
                .containsExactly("passing", "passing", "critical");
        assertThat(get("health/node/machine-c?filter=Status == critical").findValuesAsString("CheckID"))
                .containsExactlyInAnyOrder("serfHealth", "standing");
        assertThat(statuses(get("health/service/web"), "serfHealth")).containsExactly("passing", "passing", "critical");
        assertThat(statuses(get("health/service/web"), "standing")).containsExactly("passing", "passing", "critical");
        assertAllClientsCall("a", "b");
    }

    @Test
    void dropsInstanceOfDeadAgentAtOnce() {
        cluster.write(
                ServiceRows.set("c", "source = 'api'"),
                Statement.of("INSERT INTO checks (instance_id, check_id, status) VALUES ('c', 'ttl', 'PASSING')"));
        cluster.state(nodes.get(2), Member.State.DOWN);

        assertAllClientsCall("a", "b");
    }

    @Test
    void keepsInstancesOfAnotherNodeWithTheSameName() {
        cluster.write(Statement.of("UPDATE machines SET name = 'machine-b' WHERE name = 'machine-c'"));
        cluster.state(nodes.get(2), Member.State.DOWN);

        assertThat(get("health/state/critical?filter=CheckID == serfHealth").findValuesAsString("Node"))
                .containsExactly(nodes.get(2).actorId().toString());
        assertAllClientsCall("a", "b");
    }

    @Test
    void dropsInstancesOfEarlierRunAndOfForgottenNode() {
        cluster.join(2, START.plusSeconds(1));
        assertAllClientsCall("a", "c");

        cluster.removeMember(nodes.get(2));
        assertAllClientsCall("a");
    }

    @Test
    void keepsLastResortWhileThisNodeMayBeCutOff() {
        cluster.state(nodes.get(1), Member.State.DOWN);
        cluster.state(nodes.get(2), Member.State.DOWN);
        assertThat(statuses(get("health/state/any"), "serfHealth")).containsExactly("passing", "critical", "critical");
        assertAllClientsCall("a");

        cluster.write(ServiceRows.instance(nodes.get(1), "stock", "only", 80));
        assertThat(fabio()).containsExactly("a", "only");

        cluster.write(Statement.of("DELETE FROM services WHERE instance_id IN ('a', 'only')"));
        assertAllClientsCall("b", "c");
        assertThat(statuses(get("health/service/web"), "standing")).containsExactly("warning", "warning");
    }

    @Test
    void keepsInstanceWithLeaseWhoseAgentIsDead() {
        cluster.write(
                ServiceRows.set("c", "source = 'eureka'"),
                Statement.of("INSERT INTO checks (instance_id, check_id, status) VALUES ('c', 'eureka', 'PASSING')"));
        cluster.state(nodes.get(2), Member.State.DOWN);

        assertThat(traefik()).containsExactly("a", "b", "c");
    }

    @Test
    void returnsUnhealthyLastResortAsPassing() {
        cluster.write(
                Statement.of("UPDATE services SET status = 'DOWN', status_detail = ?", CatalogTables.UNHEALTHY + "db"));

        assertThat(consulTemplate()).containsExactly("a", "b", "c");
        assertThat(get("health/service/web?passing").findValuesAsString("Output"))
                .contains("KEPT", "unhealthy: db");
        assertThat(statuses(get("health/service/web"), "service:a")).containsExactly("critical");
    }

    private void assertAllClientsCall(String... ids) {
        assertThat(fabio()).as("Fabio").containsExactly(ids);
        assertThat(traefik()).as("Traefik").containsExactly(ids);
        assertThat(consulTemplate()).as("consul-template").containsExactly(ids);
    }

    /** One passing check of an instance is enough, unless a node with the name of its node has failed. */
    private List<String> fabio() {
        JsonNode checks = get("health/state/any");
        List<JsonNode> failed = checks.valueStream()
                .filter(check -> has(check, "CheckID", "serfHealth") && has(check, "Status", "critical"))
                .map(check -> check.get("Node"))
                .toList();
        return checks.valueStream()
                .filter(check -> !has(check, "ServiceID", "") && has(check, "Status", "passing"))
                .filter(check -> !failed.contains(check.get("Node")))
                .map(check -> check.get("ServiceID").asString())
                .distinct()
                .toList();
    }

    private List<String> traefik() {
        return withChecks(get("health/service/web"), Set.of("passing", "warning"));
    }

    private List<String> consulTemplate() {
        return withChecks(get("health/service/web?passing"), Set.of("passing"));
    }

    private static List<String> withChecks(JsonNode entries, Set<String> accepted) {
        return entries.valueStream()
                .filter(entry -> accepted.containsAll(entry.findValuesAsString("Status")))
                .map(entry -> entry.at("/Service/ID").asString())
                .toList();
    }

    private static List<String> statuses(JsonNode answer, String id) {
        return answer.findParents("CheckID").stream()
                .filter(check -> has(check, "CheckID", id))
                .map(check -> check.get("Status").asString())
                .toList();
    }

    private static boolean has(JsonNode check, String field, String value) {
        return check.get(field).asString().equals(value);
    }

    private JsonNode get(String lookup) {
        String[] parts = lookup.split("[?=]", 3);
        Map<String, String> query = new HashMap<>();
        if (parts.length > 1) {
            query.put(parts[1], parts.length > 2 ? parts[2] : "");
        }
        Corrosion node = nodes.get(0);
        try (LiveCatalog catalog = LiveCatalog.complete(node)) {
            ConsulAgentApi api = new ConsulAgentApi(node, new ForeignRegistry(node), "default", "dc1", catalog);
            ApiResponse response =
                    api.answer(new Call("GET", "/v1/" + parts[0], query, ApiRequest.each(query), new byte[0], ALL));
            api.stop();
            return JSON.readTree(((ApiResponse.Content) response.body()).bytes());
        }
    }
}
