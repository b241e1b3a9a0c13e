package dev.corrosion.simulation.scenarios;

import static dev.corrosion.named.ExistingTables.REFUSE;
import static dev.corrosion.simulation.scenarios.Shop.forgotten;
import static dev.corrosion.simulation.scenarios.Shop.read;
import static dev.corrosion.simulation.scenarios.Shop.warnings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.SyncState;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.DiskDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the node of a named database answers and expires rows, and that the advice of each failed start leads to a running node. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class NamedDatabaseTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, until -- @corrosion expires-at until\n);";
    private static final String KEYS = "SELECT k FROM t";
    private static final String ENTRIES = "SELECT id FROM named_database_holders";

    private final Shop shop;
    private final World world;
    private final Machine a;
    private final Machine b;

    NamedDatabaseTest(@TempDir Path directory) {
        shop = new Shop(directory, SCHEMA);
        world = shop.world;
        a = shop.a;
        b = shop.b;
    }

    @AfterEach
    void close() {
        shop.close();
    }

    private void put(Machine machine, String key, int seconds) {
        shop.write(
                machine,
                "INSERT INTO t VALUES ('" + key + "', " + shop.in(seconds)
                        + ") ON CONFLICT DO UPDATE SET until = excluded.until");
    }

    private boolean expires(Machine machine) {
        put(machine, "brief", 0);
        shop.run(30);
        return !read(machine, KEYS).contains("brief");
    }

    private void startBoth() {
        shop.startGlobal(shop.agent);
        shop.start(a, REFUSE);
        put(a, "lease", 86_400);
        shop.start(b, REFUSE);
        shop.run(3);
    }

    /** Stops a machine, and returns its databases without their other files, as a restore brings them. */
    private List<Machine.Backup> backUp(Machine machine) {
        shop.cluster.stop(machine);
        return machine.backUp().stream()
                .filter(copy -> copy.file().endsWith("corrosion.db"))
                .toList();
    }

    private static void restoreNamed(Machine machine, List<Machine.Backup> backup) throws IOException {
        Path file = machine.file(Shop.NAME);
        Files.createDirectories(file.getParent());
        assertThat(file.getParent()).isEmptyDirectory();
        Files.write(
                file,
                backup.stream()
                        .filter(copy ->
                                Objects.requireNonNull(copy.file().getParent()).endsWith(Shop.NAME))
                        .findFirst()
                        .orElseThrow()
                        .content());
    }

    @ParameterizedTest
    @ValueSource(strings = {"both", "named", "named beside an empty global one", "named, whose port alone is blocked"})
    void restoredFirstHolderDoesNotExpireWhatALaterOneHasRenewed(String restored) throws IOException {
        a.seeds = List.of();
        b.seeds = List.of("127.0.0.1:" + a.address.getPort());
        shop.start(a, REFUSE);
        put(a, "lease", 30);
        List<Machine.Backup> backup = backUp(a);
        shop.start(a, REFUSE);
        put(a, "lease", 86_400);
        shop.start(b, REFUSE);
        shop.run(3);
        shop.cluster.stop(a);
        if (restored.equals("both")) {
            a.restore(backup);
        } else {
            Machine.wipe(
                    Objects.requireNonNull((restored.contains("empty") ? a.file() : a.file(Shop.NAME)).getParent()));
            restoreNamed(a, backup);
        }
        world.links.block(a.namedAddress);
        if (!restored.contains("alone")) {
            world.cutOff(a);
        }
        shop.start(a, REFUSE);
        shop.run(130);
        assertThat(read(a, KEYS)).containsExactly("lease");

        world.links.heal();
        shop.cluster.stop(b);
        shop.start(b, REFUSE);
        shop.run(10);

        assertThat(expires(a)).isTrue();
        assertThat(read(a, KEYS)).containsExactly("lease");
        assertThat(read(b, KEYS)).containsExactly("lease");
    }

    @Test
    void onlyHolderExpiresRowsAlsoAfterRestart() {
        a.seeds = List.of();
        shop.start(a, REFUSE);
        assertThat(world.time.now()).isLessThan(Duration.ofSeconds(1).toNanos());
        assertThat(expires(a)).isTrue();

        shop.start(a, REFUSE);

        assertThat(expires(a)).isTrue();
    }

    @Test
    void scalingFromTwoToOneDoesNotStopExpiry() {
        startBoth();
        shop.cluster.stop(b);
        shop.run(1);

        shop.start(a, REFUSE);

        assertThat(expires(a)).isTrue();
        assertThat(read(a.process(), ENTRIES)).hasSize(1);
    }

    @Test
    void holderThatWasStoppedLaterCountsUntilItIsForgotten() {
        startBoth();
        a.crash(1);
        put(b, "lease", 100_000);
        // Without a wait, the message that b has left is still on its way when a starts.
        NodeInternals.of(b.named().process().node().corrosion()).limitHandOver(Duration.ZERO);
        NodeInternals.of(b.process().node().corrosion()).limitHandOver(Duration.ZERO);
        shop.cluster.stop(b);

        shop.start(a, REFUSE);
        shop.run(70);
        assertThat(expires(a)).isFalse();
        assertThat(read(a.process(), ENTRIES)).hasSize(2);

        a.forget = forgotten(warnings(a).stream()
                .filter(warning -> warning.contains("may have newer writes"))
                .findFirst()
                .orElseThrow());
        shop.start(a, REFUSE);
        shop.run(40);
        assertThat(expires(a)).isTrue();
        assertThat(read(a.process(), ENTRIES)).hasSize(1);
    }

    @Test
    void currentHoldersRemoveEntriesOfAbsentOnesAndRestoreTheirOwn() {
        startBoth();
        List<String> before = read(a.process(), ENTRIES);
        shop.cluster.write(a, "DELETE FROM named_database_holders");
        assertThat(read(a.process(), ENTRIES + " WHERE has_data")).hasSize(2).doesNotContainAnyElementsOf(before);

        before = read(a.process(), ENTRIES);
        shop.cluster.write(
                a, "INSERT INTO named_database_holders VALUES ('shop', 'x', '0', 'gone', '127.0.0.1', 1, 1)");
        assertThat(read(a.process(), ENTRIES)).hasSize(3);
        shop.run(61);

        assertThat(read(a.process(), ENTRIES)).hasSize(2).doesNotContain("x").isNotEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Start one of them", "restore a backup", "forget="})
    void adviceForAbsentHoldersWorks(String advice) throws IOException {
        shop.startGlobal(shop.agent);
        shop.start(a, REFUSE);
        put(a, "lease", 86_400);
        List<Machine.Backup> backup = backUp(a);

        String refusal = shop.refusal(b, REFUSE);
        assertThat(refusal)
                .contains(
                        "none of its holders is running",
                        advice,
                        "" + b.file(Shop.NAME).getParent());
        switch (advice) {
            case "restore a backup" -> restoreNamed(b, backup);
            case "forget=" -> b.forget = forgotten(refusal);
            default -> shop.start(a, REFUSE);
        }
        shop.start(b, REFUSE);

        assertThat(read(b, KEYS)).hasSize(advice.equals("forget=") ? 0 : 1);
    }

    @Test
    void adviceForABlockedPortWorks() {
        shop.startGlobal(shop.agent);
        shop.start(a, REFUSE);
        put(a, "lease", 86_400);
        world.links.block(b.namedAddress);
        assertThat(shop.refusal(b, REFUSE)).contains("has not got the data", "corrosion.database.port");

        world.links.heal();
        shop.start(b, REFUSE);

        assertThat(read(b, KEYS)).containsExactly("lease");
    }

    @Test
    void adviceForDamagedHoldersWorks() throws SQLException {
        shop.startGlobal(shop.agent);
        shop.start(a, REFUSE);
        shop.start(b, REFUSE);
        put(a, "lease", 86_400);
        shop.cluster.stop(b);
        b.wipe();
        shop.cluster.stop(a);
        try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + a.file(Shop.NAME))) {
            PlainSql.execute(file, "CREATE TABLE local AS SELECT 1");
        }
        DiskDamage.zeroLeaf(a.file(Shop.NAME), "local");
        shop.start(a, REFUSE);

        String refusal = shop.refusal(b, REFUSE);
        assertThat(refusal).contains("are damaged", "forget=");
        b.forget = forgotten(refusal);
        shop.start(b, REFUSE);
        shop.run(10);
        shop.start(a, REFUSE);
        shop.run(10);

        assertThat(read(b, KEYS)).containsExactly("lease");
        assertThat(a.named().process().node().syncState().isReady()).isTrue();
    }

    @Test
    void adviceForAnUnreachedClusterWorks() {
        a.failsAlone = true;
        assertThat(shop.refusal(a, REFUSE)).contains("before the global one is synced", "corrosion.cluster.bootstrap");

        shop.startGlobal(shop.agent);

        shop.start(a, REFUSE);
    }

    @Test
    void firstInstanceOfAStoppedClusterBeginsAfterTheTimeout() {
        shop.startGlobal(shop.agent, a);
        shop.cluster.stop(a);
        shop.cluster.stop(shop.agent);

        shop.start(a, REFUSE);

        assertThat(expires(a)).isFalse();
    }

    @Test
    void agentRefusesClientsUntilAHolderReturns() {
        shop.startGlobal(shop.agent);
        shop.start(a, REFUSE);
        put(a, "lease", 86_400);
        shop.cluster.stop(a);
        b.isHeld = true;
        shop.begin(b, REFUSE);
        shop.run(30);
        assertThat(b.named().process().node().corrosion().syncState().phase()).isEqualTo(SyncState.Phase.JOINING);
        assertThat(warnings(b)).anyMatch(warning -> warning.contains("forget="));

        shop.start(a, REFUSE);

        assertThat(shop.outcome(b)).isNull();
        assertThat(read(b, KEYS)).containsExactly("lease");
        assertThat(warnings(b)).noneMatch(warning -> warning.contains("forget="));
    }
}
