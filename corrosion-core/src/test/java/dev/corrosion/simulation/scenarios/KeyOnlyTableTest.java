package dev.corrosion.simulation.scenarios;

import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A table that has only its key in one release, and a column more in the next. */
@ExtendWith(LogsDisabled.class)
class KeyOnlyTableTest {

    private static final String FIRST = "CREATE TABLE t (k TEXT PRIMARY KEY);";
    private static final String SECOND = "CREATE TABLE t (k TEXT PRIMARY KEY, v);";

    @Test
    void firstReleaseSeesAndPassesOnRowsOfTheSecond(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            cluster.start(SECOND, cluster.a);
            cluster.start(FIRST, cluster.b);
            cluster.write(cluster.a, "INSERT INTO t VALUES ('x', 1), ('y', 2)", "UPDATE t SET v = 3 WHERE k = 'y'");
            cluster.assertEverywhere("SELECT k FROM t", "[x]", "[y]");

            cluster.stop(cluster.a);
            cluster.start(SECOND, cluster.c);
            cluster.start(SECOND, cluster.b);

            cluster.assertEverywhere("SELECT k, v FROM t", "[x, 1]", "[y, 3]");
        }
    }
}
