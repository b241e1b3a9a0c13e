package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node that lacks most of the database installs a snapshot, whatever it has written, received or heard before its
 * first request. One machine has many rows, two others join.
 */
@ExtendWith(LogsDisabled.class)
@SuppressWarnings("FutureReturnValueIgnored") // the test waits for the written rows
@Tag("medium")
class JoiningTest {

    private static final int TRANSACTIONS = 40;
    private static final int ROWS = 100;
    private static final Duration RETENTION = Duration.ofSeconds(20);

    /** Maximum time until a node has all rows. */
    private static final Duration MAX_DURATION = Duration.ofSeconds(15);

    /** Less than the size of all rows, and more than that of a few writes. */
    private static final long SNAPSHOT_BYTES = 256 << 10;

    private static final Settings SETTINGS = new Settings(
            3,
            1,
            Duration.ZERO,
            Duration.ZERO,
            RETENTION,
            Duration.ofSeconds(1),
            Duration.ofHours(1),
            Long.MAX_VALUE - 1,
            SNAPSHOT_BYTES,
            0,
            CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
            0);

    private final World world;
    private final Machine full;
    private final Machine joining;
    private final Machine other;

    /** Whether requests of the joining node are dropped. */
    private boolean requestsDropped;

    private long written;

    JoiningTest(@TempDir Path directory) {
        PlantedBug questions = new PlantedBug() {
            @Override
            public int copies(Delivery delivery) {
                boolean dropped = requestsDropped
                        && delivery.kind() == Delivery.Kind.QUESTION
                        && delivery.from().equals(joining.address);
                return dropped ? 0 : 1;
            }
        };
        this.world = new World(1, SETTINGS, directory, questions, null);
        this.full = world.machines.get(0);
        this.joining = world.machines.get(1);
        this.other = world.machines.get(2);
        full.start();
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void installsSnapshotOnEmptyNode() {
        fill();
        joining.start();
        awaitCopy();
    }

    @Test
    void installsSnapshotAfterLocalWrites() {
        fill();
        cut(joining, full);
        joining.start();
        write(joining);
        world.run(Duration.ofSeconds(5));
        world.links.healLinks();
        awaitCopy();
        assertThat(accounts(full)).isEqualTo(TRANSACTIONS * ROWS + written);
    }

    @Test
    void installsSnapshotAfterMeetingAnotherNewNode() {
        fill();
        meetFirst();
        world.links.healLinks();
        awaitCopy();
    }

    @Test
    void installsSnapshotAfterReceivingChanges() {
        fill();
        meetFirst();
        requestsDropped = true;
        world.links.healLinks();
        for (int i = 0; i < 50; i++) {
            write(full);
            world.run(Duration.ofMillis(100));
        }
        assertThat(counter(joining, "corrosion.broadcast.frames"))
                .as("has received changes")
                .isGreaterThan(10L);
        requestsDropped = false;
        awaitCopy();
    }

    @Test
    void installsSnapshotAfterRejoining() {
        joining.start();
        write(full);
        write(joining);
        await("has the first rows", () -> accounts(joining) == written && accounts(full) == written);
        joining.leave();
        world.run(Duration.ofSeconds(2));
        fill();
        joining.start();
        awaitCopy();
    }

    @Test
    void installsSnapshotWhileFetchingFromAnotherNewNode() {
        fill();
        meetFirst();
        for (int i = 0; i < 500; i++) {
            write(other);
        }
        world.links.healLinks();
        awaitCopy();
    }

    @Test
    void installsSnapshotAfterRestartOfPeer() {
        fill();
        meetFirst();
        world.links.healLinks();
        await("asks for a copy", () -> counter(joining, "corrosion.traffic.sent{purpose=snapshot}") > 0);
        full.crash(1);
        world.run(Duration.ofSeconds(10));
        full.start();
        awaitRows();
        assertThat(counter(joining, "corrosion.versions.applied")).isLessThan(TRANSACTIONS);
    }

    @Test
    void installsSnapshotAfterTombstonesWereCollected() {
        other.start();
        write(full);
        full.process().node().write(List.of(Statement.of("DELETE FROM account")));
        written = 0;
        await("collects tombstones", () -> counter(full, "corrosion.tombstones.collected") > 0);
        other.leave();
        world.run(Duration.ofSeconds(1));
        other.wipe();
        fill();
        meetFirst();
        world.links.healLinks();
        awaitCopy();
    }

    /** Writes transactions of many rows, so that few versions have many bytes. */
    private void fill() {
        for (int i = 0; i < TRANSACTIONS; i++) {
            byte[] notes = new byte[100 * ROWS];
            new Random(i).nextBytes(notes);
            full.process()
                    .node()
                    .write(List.of(Statement.of(
                            "INSERT INTO account (id, owner, note) WITH RECURSIVE n(i) AS"
                                    + " (SELECT ? UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ?)"
                                    + " SELECT i, 'owner ' || i, substr(?, 1 + i % ? * 100, 100) FROM n",
                            i * ROWS, (i + 1) * ROWS, notes, ROWS)));
        }
        world.run(Duration.ofSeconds(1));
    }

    private void write(Machine machine) {
        written++;
        machine.process()
                .node()
                .write(List.of(Statement.of("INSERT INTO account (id, owner) VALUES (?, 'x')", 1_000_000 + written)));
    }

    /** Starts both new nodes, which reach only each other, and waits until they have exchanged a row. */
    private void meetFirst() {
        cut(joining, full);
        cut(other, full);
        joining.start();
        other.start();
        write(joining);
        write(other);
        await("have met", () -> accounts(joining) == 2 && accounts(other) == 2);
    }

    private void cut(Machine a, Machine b) {
        world.separate(a, b);
    }

    private long accounts(Machine machine) {
        List<Row> rows = machine.process().node().query("SELECT count(*) AS n FROM account");
        return rows.get(0).getLong("n");
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(world.runUntil(condition, Duration.ofMinutes(2))).as(what).isTrue();
    }

    private static long counter(Machine machine, String name) {
        Long value = machine.process().node().status().counters().get(name);
        assertThat(value).as(name).isNotNull();
        return value;
    }

    private void awaitRows() {
        long begun = world.time.now();
        await("has all rows", () -> accounts(joining) == TRANSACTIONS * ROWS + written);
        assertThat(Duration.ofNanos(world.time.now() - begun)).isLessThan(MAX_DURATION);
    }

    private void awaitCopy() {
        awaitRows();
        world.run(Duration.ofSeconds(1));
        assertThat(counter(joining, "corrosion.snapshots.installed")).isEqualTo(1);
    }
}
