package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Increments with parameters, in triggers and where the latest write wins, on nodes that are cut off from each other. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class IncrementsClusterTest {

    private static final String SCHEMA = """
            CREATE TABLE totals (k TEXT PRIMARY KEY, n INTEGER NOT NULL, amount DECIMAL(10, 2));
            CREATE TABLE sales (id INTEGER PRIMARY KEY, k TEXT, amount DECIMAL(10, 2));
            CREATE TRIGGER sold AFTER INSERT ON sales BEGIN
                INSERT INTO totals VALUES (NEW.k, 1, NEW.amount)
                ON CONFLICT DO UPDATE SET n = n + 1, amount = amount + excluded.amount;
                INSERT INTO totals VALUES ('left', 1, 100 - NEW.amount)
                ON CONFLICT DO UPDATE SET amount = amount - NEW.amount;
            END;
            CREATE TABLE timed (
                -- @corrosion latest-write-wins
                k TEXT PRIMARY KEY, n INTEGER, s TEXT);""";

    @Test
    void addsUp(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            cluster.start(SCHEMA, cluster.a, cluster.b, cluster.c);
            cluster.world.cutOff(cluster.b);
            for (Machine machine : List.of(cluster.a, cluster.b)) {
                CompletableFuture<WriteResult> written = machine.process()
                        .node()
                        .write(List.of(
                                Statement.of(
                                        "INSERT INTO sales (id, k, amount) VALUES (?, 'tea', ?)",
                                        machine.number,
                                        new BigDecimal("0.10")),
                                Statement.of(
                                        "UPDATE totals SET amount = amount + :more WHERE k = :k",
                                        Map.of("more", new BigDecimal("1.01"), "k", "tea")),
                                Statement.of("DELETE FROM sales"),
                                Statement.of(
                                        "INSERT INTO timed VALUES ('x', ?1, 'a') ON CONFLICT DO UPDATE SET n = n + ?1",
                                        5),
                                Statement.of("UPDATE timed SET n = n + ?, s = ?", 2, "of " + machine.number),
                                Statement.of("UPDATE timed SET n = n + 0")));
                cluster.world.run(Duration.ofSeconds(1));
                assertThat(written).isCompleted();
            }
            cluster.healAndAgree();
            cluster.assertEverywhere("SELECT * FROM totals", "[tea, 2, 2.22]", "[left, 1, 99.8]");
            cluster.assertEverywhere("SELECT * FROM timed", "[x, 14, of " + cluster.b.number + "]");

            cluster.write(cluster.c, "REPLACE INTO timed VALUES ('x', 1, 'c')");
            cluster.write(cluster.a, "UPDATE timed SET n = n + 1");
            cluster.assertEverywhere("SELECT n FROM timed", "[2]");
        }
    }
}
