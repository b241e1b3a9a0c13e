package dev.corrosion.discovery.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.mock;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.FakeCluster;
import dev.corrosion.discovery.ServiceStatus;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@NullUnmarked
class CorrosionServiceRegistryTests extends ServiceRegistryContract<CorrosionRegistration> {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static final HealthReport UNHEALTHY = new HealthReport(ServiceStatus.DOWN, "db DOWN");

    private FakeCluster cluster;
    private Corrosion node;
    private CorrosionServiceRegistry registry;

    @BeforeEach
    void createRegistry() throws SQLException {
        cluster = new FakeCluster();
        node = cluster.join(1, START);
        registry = Registrations.registry(node);
    }

    @AfterEach
    void close() throws SQLException {
        registry.close();
        cluster.close();
    }

    @Override
    CorrosionServiceRegistry registry() {
        return registry;
    }

    @Override
    CorrosionRegistration registration(String service, int port) {
        return Registrations.registration(node, service, port);
    }

    @Override
    List<Integer> selectablePorts(String service) {
        return cluster
                .query(Statement.of(
                        "SELECT port FROM services WHERE service = ? AND status = 'UP' ORDER BY port", service))
                .stream()
                .map(row -> Math.toIntExact(row.getLong("port")))
                .toList();
    }

    private String queryText(String sql) {
        List<Row> rows = cluster.query(Statement.of(sql));
        return rows.isEmpty() ? null : String.valueOf(rows.get(0).get(0));
    }

    private String status() {
        return queryText("SELECT status || ' ' || status_detail FROM services");
    }

    @Test
    void writesAllFieldsOfRegistration() {
        CorrosionRegistration all = registry.registration("orders")
                .instanceId("one")
                .namespace("test")
                .host("[fd00::1]")
                .port(8443)
                .scheme("https")
                .zone("a")
                .group("blue")
                .version("1.2")
                .weight(7)
                .tag("fast")
                .tag("new")
                .metadata("k", "v")
                .build();
        registry.register(all);

        Row row = cluster.query(Statement.of("SELECT * FROM services")).get(0);
        assertThat(List.of(
                        row.get("instance_id"),
                        row.get("namespace"),
                        row.get("service"),
                        row.get("service_group"),
                        row.get("node_id"),
                        row.get("node_started"),
                        row.get("host"),
                        row.get("port"),
                        row.get("secure"),
                        row.get("scheme"),
                        row.get("zone"),
                        row.get("version"),
                        row.get("weight"),
                        row.get("tags"),
                        row.get("metadata"),
                        row.get("status")))
                .containsExactly(
                        "one",
                        "test",
                        "orders",
                        "blue",
                        node.actorId().toString(),
                        START.toEpochMilli(),
                        "fd00::1",
                        8443L,
                        1L,
                        "https",
                        "a",
                        "1.2",
                        7L,
                        "[\"fast\",\"new\"]",
                        "{\"k\":\"v\"}",
                        "UP");
        assertThat(all.getUri()).hasToString("https://[fd00::1]:8443");
        assertThat(all.getHost()).isEqualTo("[fd00::1]");
        assertThat(all.getMetadata())
                .isEqualTo(Map.of(
                        "k",
                        "v",
                        "secure",
                        "true",
                        "weight",
                        "7",
                        "zone",
                        "a",
                        "group",
                        "blue",
                        "version",
                        "1.2",
                        "tags",
                        "fast,new"));
    }

    @Test
    void doesNotWriteUnchangedRows() {
        registry.register(registration("orders", 1));
        String first = queryText("SELECT updated_at FROM services");
        String machine = queryText("SELECT updated_at FROM machines");
        cluster.write(
                Statement.of("UPDATE services SET updated_at = 5"), Statement.of("UPDATE machines SET updated_at = 7"));

        registry.register(registration("orders", 1));
        registry.health(registration("orders", 1), HealthReport.UP);

        assertThat(first).isNotNull();
        assertThat(machine).isNotNull();
        assertThat(queryText("SELECT updated_at FROM services")).isEqualTo("5");
        assertThat(queryText("SELECT updated_at FROM machines")).isEqualTo("7");
    }

    @Test
    void writesRowOfMachine() {
        Row row = cluster.query(Statement.of("SELECT * FROM machines")).get(0);
        assertThat(List.of(
                        row.get("node_id"),
                        row.get("name"),
                        row.get("host"),
                        row.get("addresses"),
                        row.get("region"),
                        row.get("zone"),
                        row.get("version"),
                        row.get("metadata"),
                        row.get("started_at")))
                .containsExactly(
                        node.actorId().toString(),
                        "node",
                        "127.0.0.1",
                        "[\"10.0.0.1\"]",
                        "eu",
                        "a",
                        "1",
                        "{\"rack\":\"7\"}",
                        START.toEpochMilli());
    }

    @Test
    void writesHealthWithDetail() {
        CorrosionRegistration registration = registration("orders", 1);
        registry.register(registration, UNHEALTHY);
        assertThat(status()).isEqualTo("DOWN db DOWN");
        registry.health(registration, HealthReport.UP);
        assertThat(status()).isEqualTo("UP ");
    }

    /** Replaces the registry with one whose writes pass through the action that is set at that time. */
    private AtomicReference<UnaryOperator<Supplier<WriteResult>>> interceptWrites() {
        AtomicReference<UnaryOperator<Supplier<WriteResult>>> around = new AtomicReference<>(write -> write);
        registry.close();
        registry = Registrations.registry(mock(
                Corrosion.class,
                call -> call.getMethod().getName().equals("write")
                        ? around.get()
                                .apply(() -> node.write((Statement[]) call.getRawArguments()[0]))
                                .get()
                        : delegatesTo(node).answer(call)));
        return around;
    }

    @Test
    void retriesAHealthThatCouldNotBeWritten() {
        var around = interceptWrites();
        registry.register(registration("orders", 1));
        AtomicInteger attempts = new AtomicInteger();
        around.set(write -> {
            if (attempts.incrementAndGet() < 4) {
                throw new CorrosionException("the disk is full");
            }
            return write;
        });

        registry.health(registration("orders", 1), UNHEALTHY);

        await().until(() -> "DOWN db DOWN".equals(status()));
    }

    @Test
    void answersForTheStatusWhileAWriteWaits() {
        var around = interceptWrites();
        CorrosionRegistration registration = registration("orders", 1);
        registry.register(registration);
        CompletableFuture<Map<String, String>> meanwhile = new CompletableFuture<>();
        around.set(write -> {
            meanwhile
                    .completeAsync(() -> registry.getStatus(registration))
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join();
            return write;
        });

        registry.setStatus(registration, "OUT_OF_SERVICE");

        assertThat(meanwhile.join()).containsEntry("status", "UP").containsEntry("overriddenStatus", "OUT_OF_SERVICE");
    }

    @Test
    void leavesNoRowIfTheAnswerToARegistrationIsLost() {
        var around = interceptWrites();
        around.set(write -> () -> {
            assertThat(write.get()).isNotNull();
            throw new CorrosionException("timed out");
        });

        assertThatThrownBy(() -> registry.register(registration("orders", 1))).hasMessage("timed out");
        around.set(write -> write);

        await().until(() -> status() == null);
    }

    @Test
    void statusOverrideLastsUntilCancelled() {
        CorrosionRegistration registration = registration("orders", 1);
        registry.register(registration);
        registry.setStatus(registration, "OUT_OF_SERVICE");

        registry.health(registration, UNHEALTHY);
        registry.health(registration, HealthReport.UP);
        registry.deregisterAll(List.of(registration), false, Duration.ZERO);
        assertThat(status()).isNull();
        registry.register(registration, HealthReport.UP);
        assertThat(status()).isEqualTo("OUT_OF_SERVICE set by an operator");
        assertThat(registry.<Map<String, String>>getStatus(registration))
                .containsEntry("status", "OUT_OF_SERVICE")
                .containsEntry("overriddenStatus", "OUT_OF_SERVICE");

        registry.setStatus(registration, "CANCEL_OVERRIDE");
        assertThat(status()).isEqualTo("UP ");
        assertThat(registry.<Map<String, String>>getStatus(registration))
                .containsEntry("status", "UP")
                .containsEntry("overriddenStatus", "UNKNOWN");
    }

    @Test
    void statusCanBeSetWhileDeregisteredTemporarily() {
        CorrosionRegistration registration = registration("orders", 1);
        registry.register(registration);
        registry.deregisterAll(List.of(registration), false, Duration.ZERO);
        registry.setStatus(registration, "OUT_OF_SERVICE");
        registry.register(registration);
        assertThat(selectablePorts("orders")).isEmpty();
    }

    @Test
    void upOverridesOutOfServiceButNotDown() {
        CorrosionRegistration registration = registration("orders", 1);
        registry.register(registration, new HealthReport(ServiceStatus.OUT_OF_SERVICE, "x"));
        registry.setStatus(registration, "UP");
        assertThat(status()).isEqualTo("UP ");
        registry.health(registration, UNHEALTHY);
        assertThat(status()).isEqualTo("DOWN db DOWN");
    }

    @Test
    void rejectsStatusOfUnregisteredInstance() {
        assertThatThrownBy(() -> registry.setStatus(registration("orders", 1), "UP"))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void initialStatusLastsUntilAnotherIsSet() {
        CorrosionRegistration registration = registry.registration("orders")
                .port(1)
                .initialStatus(ServiceStatus.STARTING)
                .build();
        registry.register(registration);
        registry.health(registration, HealthReport.UP);
        assertThat(status()).startsWith("STARTING");
        registry.setStatus(registration, "UP");
        assertThat(status()).isEqualTo("UP ");
    }

    @Test
    void restoresRowsDeletedByOtherNodes() {
        registry.register(registration("orders", 1));
        cluster.write(Statement.of("DELETE FROM services"), Statement.of("DELETE FROM machines"));

        await().untilAsserted(() -> assertThat(selectablePorts("orders")).containsExactly(1));
        // A restoration that was running during the deletion leaves the machine to the next one.
        await().until(() -> "1".equals(queryText("SELECT count(*) FROM machines")));
    }

    /** Also covers a node that was started before its network was available and had a loopback address. */
    @Test
    void updatesHostWhenNodeAddressChangesUnlessConfigured() {
        registry.register(registry.registration("orders").port(1).build());
        registry.register(
                registry.registration("stock").port(2).host("stock.example").build());
        cluster.changeHost(node, "10.0.0.7");

        await().untilAsserted(() -> assertThat(
                        queryText("SELECT group_concat(host, ' ') FROM (SELECT host FROM services ORDER BY service)"))
                .isEqualTo("10.0.0.7 stock.example"));
        assertThat(queryText("SELECT host || ' ' || cluster_address FROM machines"))
                .isEqualTo("10.0.0.7 10.0.0.7:1");
    }

    @Test
    void restoresEditedRowAndLeavesNoneBehind() {
        for (String edit : List.of("registered_at = 7", "port = 9", "node_id = 'x'", "status = 'DOWN'")) {
            registry.register(registration("orders", 1));
            cluster.write(Statement.of("UPDATE services SET " + edit));
            registry.restoreRows();
            assertThat(selectablePorts("orders")).as(edit).containsExactly(1);

            registry.deregister(registration("orders", 1));
            assertThat(status()).as(edit).isNull();
        }
    }

    @Test
    void keepsRowAsDownIfConfigured() {
        CorrosionRegistration registration = registration("orders", 1);
        registry.register(registration);
        registry.deregisterAll(List.of(registration), true, Duration.ZERO);
        registry.close();
        assertThat(status()).startsWith("DOWN");
    }

    @Test
    void sharesInstanceIdWithOtherNode() {
        Corrosion other = cluster.join(2, START);
        CorrosionServiceRegistry otherRegistry = Registrations.registry(other);
        otherRegistry.register(
                otherRegistry.registration("orders").instanceId("one").port(2).build());
        CorrosionRegistration same =
                registry.registration("orders").instanceId("one").port(1).build();

        registry.register(same);
        assertThat(selectablePorts("orders")).containsExactly(1, 2);

        otherRegistry.deregister(
                otherRegistry.registration("orders").instanceId("one").port(2).build());
        assertThat(selectablePorts("orders")).containsExactly(1);
    }

    @Test
    void deletesRowsOfEarlierRunOnStart() {
        Corrosion restarted = cluster.join(3, START.plusSeconds(1));
        cluster.write(Statement.of(
                "INSERT INTO services (instance_id, node_id, node_started) VALUES ('old', ?, ?), ('other', 'x', 1)",
                restarted.actorId().toString(),
                START.toEpochMilli()));
        Registrations.registry(restarted);
        assertThat(queryText("SELECT group_concat(instance_id) FROM services")).isEqualTo("other");
    }

    @Test
    void restoresRowsWhenItsNodeRestartsWithCorrectedClock() {
        AtomicReference<Corrosion> run = new AtomicReference<>(cluster.join(3, START.plus(Duration.ofDays(3))));
        CorrosionServiceRegistry surviving = Registrations.registry(
                mock(Corrosion.class, call -> delegatesTo(run.get()).answer(call)));
        surviving.register(surviving.registration("orders").port(1).build());

        run.set(cluster.join(3, START));
        cluster.write(Statement.of("DELETE FROM services"));
        surviving.restoreRows();

        assertThat(selectablePorts("orders")).containsExactly(1);
        surviving.close();
    }

    @Test
    void doesNotRestoreRowsDeletedByLaterRun() {
        registry.register(registration("orders", 1));
        CorrosionServiceRegistry laterRun = Registrations.registry(cluster.join(1, START.plusSeconds(1)));
        registry.restoreRows();
        assertThat(selectablePorts("orders")).isEmpty();
        laterRun.close();
    }
}
