package dev.corrosion.simulation.scenarios;

import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a row shows in a column that its writer did not have (rule A1). */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class UnwrittenCellsTest {

    private static final String WITHOUT = "CREATE TABLE t (k TEXT PRIMARY KEY, a TEXT);";

    private final ScriptedCluster cluster;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    UnwrittenCellsTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static String with(String column) {
        return WITHOUT.replace("a TEXT", "a TEXT, " + column);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CURRENT_TIMESTAMP", "(random())"})
    void varyingDefaultIsOnlyForNewRows(String varying) {
        cluster.start(WITHOUT, a);
        cluster.write(a, "INSERT INTO t VALUES ('old', '1')");
        cluster.start(with("at TEXT"), a, b);

        cluster.start(with("at TEXT DEFAULT " + varying), a, b, c);
        cluster.write(c, "INSERT INTO t (k) VALUES ('new')");
        cluster.write(a, "UPDATE t SET a = '2'");

        cluster.assertEverywhere("SELECT k, a, at IS NULL FROM t", "[old, 2, 1]", "[new, 2, 0]");
    }

    @Test
    void rollbackInventsNoValues() {
        String timed = with("at TEXT DEFAULT CURRENT_TIMESTAMP");
        cluster.start(timed, a, b);
        cluster.write(a, "INSERT INTO t VALUES ('first', '1', 'long ago')");
        cluster.start(WITHOUT, a);
        cluster.write(a, "INSERT INTO t VALUES ('second', '1')");

        cluster.start(timed, a, c);

        cluster.assertEverywhere("SELECT k, at FROM t", "[first, long ago]", "[second, null]");
    }

    @Test
    void constantDefaultsApplyInAllTheirForms() {
        cluster.start(WITHOUT, a);
        cluster.write(a, "INSERT INTO t VALUES ('old', '1')");

        cluster.start(
                with(
                        "b DEFAULT -1.5e1, c DEFAULT (('x')), d DEFAULT x'41', e DEFAULT name, f DEFAULT (CAST(1 AS TEXT))"),
                a,
                b);

        cluster.assertEverywhere("SELECT b, c, hex(d), e, f FROM t", "[-15.0, x, 41, name, 1]");
    }

    @Test
    void stoppedRequirementLeavesTheDefaultOfOtherApplications() {
        cluster.start(WITHOUT, a);
        cluster.write(a, "INSERT INTO t VALUES ('old', '1')");
        cluster.start(with("n INTEGER DEFAULT 0"), a);
        cluster.start("", b);

        cluster.start(with("n INTEGER NOT NULL"), c);
        cluster.stop(c);

        cluster.assertEverywhere("SELECT k, n FROM t", "[old, 0]");
    }
}
