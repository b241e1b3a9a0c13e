package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.SyncState.Phase;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Columns that are NOT NULL without a default (rule R7). */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class RequiredColumnsTest {

    private static final String SCHEMA =
            "CREATE TABLE t (k TEXT PRIMARY KEY, a TEXT NOT NULL, b TEXT NOT NULL, c TEXT);";
    private static final String WITHOUT_B = SCHEMA.replace(" b TEXT NOT NULL,", "");

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    RequiredColumnsTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
    }

    @AfterEach
    void close() {
        try {
            // A refused version is fetched again, which can hide the fault but gives up the order.
            assertThat(world.running())
                    .allSatisfy(process -> assertThat(process.node().status().counters())
                            .containsEntry("corrosion.versions.rejected", 0L));
        } finally {
            cluster.close();
        }
    }

    @Test
    void writerEnforcesThemAndOthersMergeSingleColumns() {
        cluster.start(SCHEMA, a, b, c);
        assertThatThrownBy(() -> cluster.write(a, "INSERT INTO t (k, a) VALUES ('x', '1')"))
                .hasMessageContaining("NOT NULL constraint failed: t.b");

        cluster.write(a, "INSERT INTO t VALUES ('x', '1', '1', NULL)");
        cluster.write(b, "UPDATE t SET a = '2'");
        cluster.write(c, "UPDATE t SET c = '3'");

        cluster.assertEverywhere("SELECT * FROM t", "[x, 2, 1, 3]");
    }

    @Test
    void nodeThatCatchesUpGetsRowsWhoseValuesAreSpreadOverVersions() {
        cluster.start(SCHEMA, a, b, c);
        world.cutOff(c);
        cluster.write(a, "INSERT INTO t VALUES ('x', '1', '1', '1'), ('y', '1', '1', '1'), ('z', '1', '1', '1')");
        cluster.write(b, "UPDATE t SET a = '2'", "DELETE FROM t WHERE k = 'z'");
        cluster.write(a, "UPDATE t SET b = '3' WHERE k = 'x'");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT * FROM t", "[x, 2, 3, 1]", "[y, 2, 1, 1]");
        assertThat(c.process().node().status().warnings()).isEmpty();
    }

    @Test
    void rowOfAReleaseWithoutTheColumnIsHiddenAndReportedUntilItGetsAValue() {
        cluster.start(WITHOUT_B, a, b);
        cluster.start(SCHEMA.replace("b TEXT NOT NULL", "b TEXT"), c);
        cluster.healAndAgree();
        cluster.stop(b);
        cluster.start(SCHEMA, a);
        world.run(Duration.ofSeconds(10));
        cluster.start(WITHOUT_B, b); // a rollback
        cluster.write(b, "INSERT INTO t VALUES ('x', '1', '1'), ('y', '1', '1')", "UPDATE t SET c = '2'");
        cluster.healAndAgree();
        assertThat(a.process().node().query("SELECT * FROM t")).isEmpty();
        assertThat(a.process().node().status().warnings())
                .anyMatch(line -> line.contains("t hides 2 rows") && line.contains("NOT NULL constraint failed: t.b"));

        cluster.write(c, "UPDATE t SET b = '3' WHERE k = 'x'", "DELETE FROM t WHERE k = 'y'");

        cluster.assertEverywhere("SELECT k, a, c FROM t", "[x, 1, 2]");
        assertThat(a.process().node().status().warnings())
                .noneMatch(line -> line.contains("incomplete") || line.contains("hides"));
    }

    @Test
    void rollbackBringsARemovedColumnBack() {
        cluster.start(SCHEMA + "CREATE INDEX t_a ON t (a);", a, b, c);
        cluster.write(a, "INSERT INTO t VALUES ('x', '1', '1', '1')");
        cluster.start(WITHOUT_B, a);
        cluster.write(b, "UPDATE t SET b = '2'");

        cluster.start(SCHEMA + "CREATE INDEX t_a ON t (a);", a);

        cluster.assertEverywhere("SELECT * FROM t INDEXED BY t_a", "[x, 1, 2, 1]");
    }

    @Test
    void rowsWithoutANewRequiredColumnAreHiddenUntilItGetsADefault() {
        cluster.start(WITHOUT_B, a);
        cluster.write(a, "INSERT INTO t VALUES ('x', '1', '1')");

        cluster.start(SCHEMA, a);
        cluster.assertEverywhere("SELECT * FROM t");
        assertThat(a.process().node().status().warnings())
                .anyMatch(line -> line.contains("NOT NULL constraint failed: t.b"));

        cluster.start(SCHEMA.replace("b TEXT NOT NULL", "b TEXT NOT NULL DEFAULT 'b'"), a);
        cluster.assertEverywhere("SELECT k, a, b, c FROM t", "[x, 1, b, 1]");
    }

    @Test
    void releaseAfterALateRefusalWaitsForSlowSeedNodes() {
        cluster.start(WITHOUT_B, a, b);
        cluster.write(a, "INSERT INTO t VALUES ('x', '1', '1')");
        world.cutOff(b);
        cluster.start(SCHEMA, b);
        world.links.heal();
        assertThat(world.runUntil(() -> b.process().node().syncState().phase() == Phase.REJECTED, Scenario.CONVERGENCE))
                .isTrue();
        cluster.stop(b);

        world.cutOff(b);
        world.time.in(Duration.ofSeconds(2), world.links::heal);
        b.waitsAtStart = true;
        cluster.start(WITHOUT_B.replace("c TEXT", "c TEXT, d TEXT"), b);

        cluster.assertEverywhere("SELECT k, a, c FROM t", "[x, 1, 1]");
    }

    @Test
    void defaultCanBeRemovedOnceEachRowHasAValueOfItsOwn() {
        cluster.start(WITHOUT_B, a);
        cluster.write(a, "INSERT INTO t VALUES ('x', '1', '1')");
        String withDefault = SCHEMA.replace("b TEXT NOT NULL", "b TEXT NOT NULL DEFAULT ''");
        cluster.start(withDefault, a);
        cluster.start(SCHEMA, a);
        assertThat(a.process().node().status().warnings())
                .anyMatch(line -> line.contains("NOT NULL constraint failed: t.b"));

        cluster.start(withDefault, a);
        cluster.write(a, "UPDATE t SET b = '2'");
        cluster.start(SCHEMA, a);

        cluster.assertEverywhere("SELECT * FROM t", "[x, 1, 2, 1]");
    }
}
