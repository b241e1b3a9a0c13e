package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.sql.PlainSql;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node takes over the snapshot of a peer that has another schema. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class SnapshotInstallTest {

    private static final String ORDERS = "CREATE TABLE orders (id INTEGER PRIMARY KEY, text TEXT);";
    private static final String BILLS = "CREATE TABLE bills (id INTEGER PRIMARY KEY, text TEXT);";

    private final ScriptedCluster cluster;

    SnapshotInstallTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BILLS,
                "CREATE TABLE orders (id INTEGER PRIMARY KEY, text TEXT CHECK (text IS NOT 'x'));",
                "CREATE TABLE orders (id INTEGER PRIMARY KEY, text TEXT CHECK (length(text) < 10));",
                "CREATE TABLE orders (id INTEGER PRIMARY KEY);"
            })
    void isInstalledAlthoughTablesAreRebuilt(String schema) {
        fill();
        cluster.start(schema, cluster.b);
        takeSnapshot();

        assertThat(cluster.b.process().node().status().counters()).containsEntry("corrosion.snapshots.installed", 1L);
    }

    @Test
    void unplannedFailureEndsTheSimulation() throws SQLException {
        fill();
        cluster.start(ORDERS, cluster.b);
        PlainSql.execute(cluster.a.process().database().backdoor(), "CREATE TABLE __corrosion_transfer (planted)");

        assertThatThrownBy(this::takeSnapshot).rootCause().hasMessageContaining("already exists");
    }

    private void fill() {
        cluster.start(ORDERS, cluster.a);
        cluster.write(
                cluster.a,
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200)"
                        + " INSERT INTO orders SELECT i, hex(zeroblob(2000)) FROM n");
    }

    private void takeSnapshot() {
        cluster.b.process().node().corrosion().operations().snapshot(Optional.empty());
        cluster.world.run(Duration.ofSeconds(5));
    }
}
