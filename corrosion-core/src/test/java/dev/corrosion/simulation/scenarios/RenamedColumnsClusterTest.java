package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Releases that call one column {@code telephone}, {@code phone} and {@code mobile} run side by side. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class RenamedColumnsClusterTest {

    private static final String ALL = "SELECT * FROM owners";

    private final ScriptedCluster cluster;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    RenamedColumnsClusterTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static String release(String name) {
        return "CREATE TABLE owners (id INTEGER PRIMARY KEY, " + name + " TEXT NOT NULL CHECK (" + name + " <> ''),"
                + (name.equals("telephone") ? "" : " -- @corrosion renamed-from telephone")
                + "\ncity TEXT); CREATE INDEX by_number ON owners (" + name + ");";
    }

    private static String text(List<Row> rows) {
        return rows.stream().map(row -> row.values().toString()).collect(Collectors.joining());
    }

    private AtomicReference<String> follow(Machine machine, String query) {
        AtomicReference<String> result = new AtomicReference<>("");
        machine.process().node().live(Statement.of(query)).subscribe(rows -> result.set(text(rows)), e -> {});
        return result;
    }

    private static long count(Machine machine, String counter) {
        return machine.process().node().status().counters().getOrDefault(counter, 0L);
    }

    @Test
    void rollsOutAndBackUnderWrites() {
        cluster.start(release("telephone"), a, b);
        cluster.write(a, "INSERT INTO owners VALUES (1, '01', 'Bonn'), (2, '02', 'Ulm')");
        cluster.start(release("phone"), b);
        cluster.start(release("mobile"), c);
        cluster.world.cutOff(b);
        cluster.write(b, "UPDATE owners SET phone = 'early'", "INSERT INTO owners VALUES (3, '03', NULL)");
        cluster.write(a, "UPDATE owners SET telephone = 'late' WHERE id = 1");
        cluster.write(c, "INSERT INTO owners VALUES (4, '04', NULL)");
        cluster.world.links.heal();
        cluster.world.run(Duration.ofSeconds(30));
        String[] rows = {"[1, late, Bonn]", "[2, early, Ulm]", "[3, 03, null]", "[4, 04, null]"};
        cluster.assertEverywhere(ALL, rows);

        cluster.start(release("telephone"), b, c);

        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT id, telephone, city FROM owners", rows);
    }

    @ParameterizedTest
    @CsvSource({"telephone, phone", "phone, telephone", "phone, mobile", "phone, phone"})
    void snapshotKeepsWritesOfBothSides(String there, String here) {
        cluster.start(release(there), a);
        cluster.write(a, "INSERT INTO owners VALUES (1, '01', 'Bonn'), (2, '02', 'Ulm'), (3, '03', 'Jena')");
        cluster.start(release(here), b);
        AtomicReference<String> live = follow(b, "SELECT " + here + " FROM owners ORDER BY id");
        cluster.world.cutOff(b);
        cluster.write(a, "DELETE FROM owners WHERE id = 3", "UPDATE owners SET " + there + " = 'a' WHERE id = 1");
        cluster.write(
                b, "INSERT INTO owners VALUES (4, '04', NULL)", "UPDATE owners SET " + here + " = 'b' WHERE id = 2");
        cluster.passRetention();

        cluster.world.links.heal();
        cluster.world.run(Duration.ofMinutes(2));
        b.process().node().corrosion().operations().snapshot(Optional.empty());
        cluster.world.run(Duration.ofSeconds(10));

        assertThat(count(b, "corrosion.snapshots.installed")).isPositive();
        cluster.assertEverywhere(ALL, "[1, a, Bonn]", "[2, b, Ulm]", "[4, 04, null]");
        cluster.write(a, "UPDATE owners SET " + there + " = 'later' WHERE id = 4");
        assertThat(live).hasValue("[a][b][later]");
    }

    /** 1000 rows are merged in sets. */
    @ParameterizedTest
    @CsvSource({"2, false", "1000, false", "2, true"})
    void subscriptionsFollowLocalName(int rows, boolean local) {
        cluster.start(release("telephone"), a, b);
        var unused = b.process().node().migrate(release("phone"));
        cluster.world.run(Duration.ofSeconds(2));
        AtomicReference<String> found = follow(b, "SELECT id FROM owners WHERE phone = 'x2'");
        AtomicReference<String> last = follow(b, "SELECT phone FROM owners WHERE id = " + rows);
        Machine writer = local ? b : a;

        cluster.write(
                writer,
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < " + rows
                        + ") INSERT INTO owners SELECT i, i, 'Ulm' FROM n");
        assertThat(last).hasValue("[" + rows + "]");
        cluster.write(writer, "UPDATE owners SET " + (local ? "phone" : "telephone") + " = 'x' || id");

        assertThat(found).hasValue("[2]");
        assertThat(last).hasValue("[x" + rows + "]");
    }

    @Test
    void rowsExpireAtRenamedColumn() {
        cluster.start("CREATE TABLE carts (id INTEGER PRIMARY KEY, until INT);", a, b);
        cluster.start(
                "CREATE TABLE carts (id INTEGER PRIMARY KEY, ends INT -- @corrosion renamed-from until\n"
                        + "-- @corrosion expires-at ends\n);",
                b);

        cluster.write(a, "INSERT INTO carts VALUES (1, 1000000001), (2, NULL)");
        cluster.world.run(Duration.ofMinutes(2));

        cluster.assertEverywhere("SELECT id FROM carts", "[2]");
    }
}
