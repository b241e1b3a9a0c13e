package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tombstone collection by a node that is alone, and in a cluster that has lost a node with some of its versions. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class LoneNodeTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, v);";

    private final ScriptedCluster cluster;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    LoneNodeTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clusterOfOneCollectsAndGrows(boolean isItsOwnSeed) {
        a.seeds = isItsOwnSeed ? List.of("127.0.0.1:" + a.address.getPort()) : List.of();
        cluster.start(SCHEMA, a);
        insert(a, "kept");

        assertThat(collects(a)).isTrue();

        cluster.start(SCHEMA, b, c);
        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT k FROM t", "[kept]");
    }

    @Test
    void lastNodeCollectsWhenTheOthersHaveLeft() {
        cluster.start(SCHEMA, a, b, c);
        insert(b, "gone");
        insert(b, "kept");
        cluster.stop(b);
        cluster.stop(c);
        cluster.write(a, "DELETE FROM t WHERE k = 'gone'");

        assertThat(collects(a)).isTrue();
        assertThat(collects(a)).as("after the others are forgotten").isTrue();

        cluster.start(SCHEMA, b, c);
        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT k FROM t", "[kept]");
    }

    @Test
    void nodeWhoseSeedsDoNotAnswerWaitsForThem() {
        cluster.start(SCHEMA, c);

        assertThat(collects(c)).isFalse();
    }

    @Test
    void nodeThatIsCutOffDoesNotCollect() {
        cluster.start(SCHEMA, a, b, c);
        cluster.stop(b);
        cluster.world.cutOff(c);

        assertThat(collects(c)).isFalse();
        cluster.start(SCHEMA, c);
        assertThat(collects(c)).as("after a restart").isFalse();
    }

    @Test
    void survivorWithoutSeedsCollectsAfterRestart() {
        a.seeds = List.of();
        cluster.start(SCHEMA, a, b);
        insert(b, "kept");
        b.crash(1);

        assertThat(collects(a)).as("while it may be cut off").isFalse();
        cluster.start(SCHEMA, a);
        assertThat(collects(a)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatHasCollectedAloneJoinsCluster(boolean clusterHasCollected) {
        cluster.start(SCHEMA, a, b);
        insert(b, "of a former member");
        cluster.stop(b);
        b.wipe();
        cluster.start(SCHEMA, b);
        if (clusterHasCollected) {
            assertThat(collects(a)).isTrue();
        }
        c.seeds = List.of();
        cluster.start(SCHEMA, c);
        insert(c, "of the lone node");
        assertThat(collects(c)).isTrue();

        c.seeds = null;
        cluster.start(SCHEMA, c);
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k FROM t", "[of a former member]", "[of the lone node]");
    }

    @Test
    void versionThatNobodyHasDoesNotStopCollection() {
        cluster.start(SCHEMA, a, b, c);
        insert(c, "kept");
        // Too large for a broadcast: the others hear of it, and would have to fetch it.
        cluster.world.write(c, "INSERT INTO t VALUES ('lost', zeroblob(4000000)), ('too', zeroblob(4000000))");
        cluster.world.runUntil(() -> a.process().node().status().missingVersions() > 0, Duration.ofSeconds(5));
        c.crash(1);
        cluster.passRetention();

        assertThat(a.process().node().status().missingVersions()).isPositive();
        assertThat(collects(a)).isTrue();
    }

    private void insert(Machine machine, String key) {
        cluster.write(machine, "INSERT INTO t (k) VALUES ('" + key + "')");
    }

    private boolean collects(Machine machine) {
        cluster.write(machine, "INSERT INTO t (k) VALUES ('brief')", "DELETE FROM t WHERE k = 'brief'");
        assertThat(cluster.tombstones(machine)).isPositive();
        cluster.passRetention();
        return cluster.tombstones(machine) == 0;
    }
}
