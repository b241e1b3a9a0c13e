package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.registration.AbsentNodeReaper;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullUnmarked
class AbsentNodeReaperTests {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration REAP_AFTER = Duration.ofMinutes(5);

    private final MovableClock clock = new MovableClock();
    private FakeCluster cluster;
    private Corrosion remoteNode;
    private AbsentNodeReaper reaper;

    @BeforeEach
    void createNodeWithServiceAndCheck() throws SQLException {
        cluster = new FakeCluster();
        Corrosion localNode = cluster.join(1, START);
        remoteNode = cluster.join(2, START);
        String id = remoteNode.actorId().toString();
        // Written without a registry, which would restore deleted rows, as a running node does.
        cluster.write(ServiceRows.instance(remoteNode, "orders", "orders:1", 9000));
        cluster.write(Statement.of("INSERT INTO machines (node_id) VALUES (?)", id));
        cluster.write(
                Statement.of("INSERT INTO services (instance_id, service, node_id) VALUES ('mail:1', 'mail', ?)", id));
        cluster.write(
                Statement.of("INSERT INTO checks (instance_id, check_id, node_id) VALUES ('mail:1', 'tcp', ?)", id));
        reaper = new AbsentNodeReaper(localNode, REAP_AFTER, clock);
    }

    @AfterEach
    void close() throws SQLException {
        reaper.close();
        cluster.close();
    }

    @Test
    void keepsInstancesOfEurekaUntilTheirClientsHaveFoundAnotherAgent() {
        String id = remoteNode.actorId().toString();
        cluster.join(3, START);
        cluster.write(
                ServiceRows.set("orders:1", "source = 'eureka'"),
                Statement.of(
                        "INSERT INTO checks (instance_id, check_id, node_id, kind) VALUES ('eureka-api:default', ?, ?, 'agent')",
                        id,
                        id));
        cluster.state(remoteNode, Member.State.DOWN);
        reaper.check();

        advance(Duration.ofMinutes(19));
        reaper.check();
        assertThat(cluster.query(Statement.of("SELECT 1 FROM healthy_instances WHERE service = 'orders'")))
                .hasSize(1);

        advance(Duration.ofMinutes(1));
        reaper.check();
        assertThat(rows()).hasSize(1);
        assertThat(cluster.query(Statement.of("SELECT 1 FROM checks WHERE kind = 'agent'")))
                .hasSize(1);
    }

    private List<?> rows() {
        return cluster.query(Statement.of("SELECT node_id FROM services UNION ALL SELECT node_id FROM machines"
                + " UNION ALL SELECT node_id FROM checks"));
    }

    private void advance(Duration time) {
        clock.now = clock.now.plus(time);
        reaper.check();
    }

    @Test
    void deletesRowsOfAbsentNodeIncludingServicesRegisteredForOthers() {
        cluster.join(3, START);
        cluster.state(remoteNode, Member.State.DOWN);
        reaper.check();
        advance(REAP_AFTER.minusSeconds(1));
        assertThat(rows()).hasSize(4);

        advance(Duration.ofSeconds(1));

        assertThat(rows()).isEmpty();
    }

    @Test
    void keepsRowsWhileAloneUntilAnotherNodeJoins() {
        cluster.state(remoteNode, Member.State.DOWN);
        reaper.check();
        advance(Duration.ofMinutes(6));
        assertThat(rows()).hasSize(4);

        cluster.join(3, START);
        reaper.check();

        assertThat(rows()).isEmpty();
    }

    @Test
    void keepsRowsForSixHoursIfHalfOfClusterWentDownTogether() {
        cluster.join(3, START);
        Corrosion alsoLost = cluster.join(4, START);
        cluster.state(remoteNode, Member.State.DOWN);
        cluster.state(alsoLost, Member.State.DOWN);
        reaper.check();
        advance(Duration.ofHours(5));
        assertThat(rows()).hasSize(4);

        advance(Duration.ofHours(1));

        assertThat(rows()).isEmpty();
    }

    @Test
    void keepsRowsOfNodeThatReturnsInTime() {
        cluster.join(3, START);
        cluster.state(remoteNode, Member.State.DOWN);
        reaper.check();
        advance(REAP_AFTER.minusSeconds(1));
        cluster.state(remoteNode, Member.State.ALIVE);
        reaper.check();
        cluster.state(remoteNode, Member.State.DOWN);

        advance(REAP_AFTER.minusSeconds(1));

        assertThat(rows()).hasSize(4);
    }

    @Test
    void marksClientsWhileTheirAgentDoesNotAnswer() {
        cluster.join(3, START);
        writeClients();
        cluster.state(remoteNode, Member.State.DOWN);
        reaper.check();

        advance(Duration.ofSeconds(29));
        assertThat(clients()).containsExactly("api UP", "client UP");

        advance(Duration.ofSeconds(1));
        assertThat(clients()).containsExactly("api DOWN", "client DOWN");

        cluster.state(remoteNode, Member.State.ALIVE);
        try (AbsentNodeReaper ofAgent = new AbsentNodeReaper(remoteNode, REAP_AFTER, clock)) {
            ofAgent.check();
        }
        assertThat(clients()).containsExactly("api UP", "client UP");
    }

    @Test
    void removesClientsOfNodeThatHasLeft() {
        writeClients();
        cluster.state(remoteNode, Member.State.LEFT);
        reaper.check();

        advance(Duration.ofSeconds(29));
        assertThat(clients()).containsExactly("api UP", "client UP");

        advance(Duration.ofSeconds(1));
        assertThat(clients()).containsExactly("api DOWN");
    }

    @Test
    void keepsClientsOfReplacedAgentUntilTheyCouldUseTheNewOne() {
        writeClients();
        cluster.state(remoteNode, Member.State.LEFT);
        Corrosion replacement = unavailable(cluster.join(3, START.plusSeconds(1)));
        try (AbsentNodeReaper ofReplacement = new AbsentNodeReaper(replacement, REAP_AFTER, clock)) {
            for (int minute = 0; minute < 3; minute++) {
                advance(Duration.ofMinutes(1));
                ofReplacement.check();
            }
            doReturn(Optional.empty()).when(replacement).unavailable();
            ofReplacement.check();
            assertThat(clients()).containsExactly("api UP", "client UP");

            advance(Duration.ofSeconds(30));
            ofReplacement.check();
            assertThat(clients()).containsExactly("api DOWN");
        }
    }

    @Test
    void deletesNothingWithoutTheDataOfTheCluster() {
        cluster.removeMember(remoteNode);
        try (AbsentNodeReaper ofNewNode =
                new AbsentNodeReaper(unavailable(cluster.join(0, START)), Duration.ZERO, clock)) {
            ofNewNode.check();
        }
        assertThat(rows()).hasSize(4);
    }

    @Test
    void keepsClientsOfUnknownAgentOnlyForAWhile() {
        Statement called =
                Statement.of("SELECT 1 FROM service_instances WHERE source = 'client' AND standing = 'KEPT'");
        writeClients();
        cluster.write(Statement.of("UPDATE services SET status = 'DOWN', status_detail = 'unhealthy: db DOWN'"));
        cluster.join(3, START);
        cluster.removeMember(remoteNode);
        reaper.check();
        assertThat(cluster.query(called)).hasSize(1);

        advance(Duration.ofSeconds(30));
        assertThat(cluster.query(called)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, -3})
    void removesClientsOfLastRunWhateverTheClockWas(int days) {
        writeClients();
        Corrosion restarted = cluster.join(2, START.plus(Duration.ofDays(days)));
        try (AbsentNodeReaper ofAgent = new AbsentNodeReaper(restarted, REAP_AFTER, clock)) {
            advance(Duration.ofSeconds(29));
            ofAgent.check();
            assertThat(clients()).containsExactly("api UP", "client UP");

            advance(Duration.ofSeconds(1));
            ofAgent.check();
            assertThat(clients()).containsExactly("api DOWN");
        }
    }

    private static Corrosion unavailable(Corrosion node) {
        Corrosion copying = mock(Corrosion.class, delegatesTo(node));
        doReturn(Optional.of("it copies")).when(copying).unavailable();
        return copying;
    }

    private void writeClients() {
        for (String source : List.of(CatalogTables.CLIENT, CatalogTables.API)) {
            cluster.write(Statement.of(
                    "INSERT INTO services (instance_id, service, node_id, node_started, source, status)"
                            + " VALUES (?, ?, ?, ?, ?, 'UP')",
                    source,
                    source,
                    remoteNode.actorId().toString(),
                    remoteNode.status().startedAt().toEpochMilli(),
                    source));
        }
    }

    private List<String> clients() {
        return cluster
                .query(Statement.of(
                        "SELECT instance_id || ' ' || status AS row FROM services WHERE source <> '' ORDER BY 1"))
                .stream()
                .map(row -> row.getString("row"))
                .toList();
    }

    private static final class MovableClock extends Clock {
        private Instant now = START;

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public ZoneOffset getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }
}
