package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.protocol.membership.StableHash;
import dev.corrosion.simulation.invariants.UniqueKeys;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The cases of generated keys that random faults seldom meet. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class KeyGeneratorTest {

    private static final Duration YEAR = Duration.ofDays(365);
    private static final int FIXED_SLOTS = 3072;

    private final ScriptedCluster cluster;
    private final World world;

    KeyGeneratorTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private WriteResult write(Machine machine) {
        CompletableFuture<WriteResult> written = machine.process()
                .node()
                .write(List.of(Statement.of("INSERT INTO account DEFAULT VALUES RETURNING id")));
        assertThat(world.runUntil(written::isDone, Duration.ofSeconds(1))).isTrue();
        return written.join();
    }

    private static long keyOf(WriteResult result) {
        return result.returned().get(0).get(0).getLong("id");
    }

    private long insert(Machine machine) {
        return keyOf(write(machine));
    }

    private static void setClock(Machine machine, Duration skew) {
        machine.skew = skew;
        machine.process().adjustClock();
    }

    @Test
    void keysGrowWithTimeWhileNodesAreCutOff() {
        cluster.start(World.SCHEMA, cluster.a, cluster.b);
        world.cutOff(cluster.a);
        List<Long> keys = new ArrayList<>();

        for (int i = 0; i < 10; i++) {
            keys.add(insert(world.machines.get(i % 2)));
            world.run(Duration.ofMillis(1));
        }

        assertThat(keys).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void theKeysOfAClientThatWaitsGrowWhateverTheClocksShow() {
        cluster.start(World.SCHEMA, cluster.a, cluster.b, cluster.c);
        setClock(cluster.a, YEAR);
        setClock(cluster.c, YEAR.multipliedBy(-60));
        List<Long> keys = new ArrayList<>();

        for (int i = 2; i < 11; i++) {
            WriteResult written = write(world.machines.get(i % 3));
            keys.add(keyOf(written));
            Machine next = world.machines.get((i + 1) % 3);
            CompletableFuture<Void> arrived =
                    next.process().node().await(written.actorId(), written.version(), Duration.ofSeconds(2));
            assertThat(world.runUntil(arrived::isDone, Duration.ofSeconds(1))).isTrue();
        }

        assertThat(keys).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aClockBeyondTheRangeUsesUpNoKeys() {
        cluster.start(World.SCHEMA, cluster.a);
        long before = insert(cluster.a);

        setClock(cluster.a, YEAR.multipliedBy(100));

        assertThat(insert(cluster.a)).isEqualTo(before + 4096);
    }

    @Test
    void aNodeThatCrashesContinuesAboveTheKeysThatItHasReceived() {
        cluster.start(World.SCHEMA, cluster.a, cluster.b);
        setClock(cluster.a, YEAR);
        long ahead = insert(cluster.a);
        cluster.write(cluster.a, "DELETE FROM account");
        world.close();

        cluster.b.start();

        assertThat(insert(cluster.b)).isGreaterThan(ahead);
    }

    /** The node that starts knows the other, which hears of it only later. */
    @Test
    void twoNodesWithOneSlotMakeDifferentKeysInTheSameTicks() {
        cluster.start(World.SCHEMA, cluster.a, cluster.b, cluster.c);
        long slot = insert(cluster.a) % 4096;
        ActorId actor = cluster.b.process().node().actorId();
        cluster.stop(cluster.b);
        world.cutOff(cluster.b);
        long start = cluster.a.process().clock().millis();
        while (Math.floorMod(StableHash.of(StableHash.of(actor), start + cluster.b.skew.toMillis()), FIXED_SLOTS)
                != slot) {
            cluster.b.skew = cluster.b.skew.plusMillis(1);
        }
        cluster.b.start();
        setClock(cluster.b, Duration.ZERO);
        UniqueKeys keys = new UniqueKeys(world, true);

        for (int round = 0; round < 2; round++) {
            keys.insert(cluster.a, 100, 0);
            keys.insert(cluster.b, 100, 0);
            world.run(Duration.ofSeconds(1));
            cluster.healAndAgree();
        }

        assertThat(keys.keys()).hasSize(400);
        assertThat(keys.keys())
                .as("the keys with spare slots")
                .filteredOn(key -> key % 4096 >= FIXED_SLOTS)
                .hasSize(300);
    }

    @Test
    void healthReportsKeysWithAnUnconfirmedSlot() {
        cluster.start(World.SCHEMA, cluster.a, cluster.b);
        world.cutOff(cluster.b);
        cluster.start(World.SCHEMA, cluster.b);
        cluster.c.seeds = List.of(World.seedNode(cluster.c));
        cluster.start(World.SCHEMA, cluster.c);
        world.run(Duration.ofSeconds(10));
        assertThat(world.machines).noneMatch(KeyGeneratorTest::warns);

        world.machines.forEach(this::insert);
        world.run(Duration.ofSeconds(10));
        assertThat(world.machines).filteredOn(KeyGeneratorTest::warns).containsExactly(cluster.b);

        world.links.heal();
        assertThat(world.runUntil(() -> !warns(cluster.b), Duration.ofMinutes(1)))
                .isTrue();
    }

    private static boolean warns(Machine machine) {
        return machine.process().node().status().warnings().stream()
                .anyMatch(warning -> warning.contains("unconfirmed slot"));
    }
}
