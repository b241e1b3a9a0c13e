package dev.corrosion.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.SchemaPlan;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.Share;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.ProgressHandler;

/** Tests schemas with many tables, and tables with many columns. */
@Tag("medium")
class LargeSchemaTest extends SchemaTestBase {

    /** Instructions of SQLite's virtual machine between two calls of the progress handler. */
    private static final int STEP = 100;

    LargeSchemaTest(@TempDir Path directory) {
        super(directory);
    }

    private static String table(String name, int columns) {
        return IntStream.range(0, columns)
                .mapToObj(i -> ", column_" + i + (i % 3 == 0 ? " INTEGER" : " TEXT"))
                .collect(Collectors.joining("", "CREATE TABLE " + name + " (id TEXT PRIMARY KEY", ");\n"));
    }

    private static String tables(int count, int columns) {
        return IntStream.range(0, count).mapToObj(i -> table("t" + i, columns)).collect(Collectors.joining());
    }

    /** Returns the number of SQLite instructions that a migration takes, including its searches of the schema. */
    private long instructions(String schema) {
        AtomicLong steps = new AtomicLong();
        database.write(c -> {
                    ProgressHandler.setHandler(c, STEP, new ProgressHandler() {
                        @Override
                        protected int progress() {
                            steps.incrementAndGet();
                            return 0;
                        }
                    });
                    return true;
                })
                .join();
        migrate(schema);
        database.write(c -> {
                    ProgressHandler.clearHandler(c);
                    return true;
                })
                .join();
        return steps.get() * STEP;
    }

    private long schemaBytes(String table) {
        return (long) query("SELECT sum(length(sql)) FROM sqlite_schema WHERE tbl_name = '" + table + "'")
                .get(0)
                .values()
                .get(0);
    }

    @Test
    void migratesLargeSchemasInAlmostLinearTime() {
        long first = instructions(tables(50, 100));
        long second = instructions(tables(100, 100));
        long none = instructions(tables(100, 100));

        assertThat(first).isLessThan(2_000_000);
        assertThat(second).isLessThan(5 * first / 2);
        assertThat(none).isLessThan(first / 10);
    }

    @Test
    void limitsSchemaTextOfWideTables() {
        migrate(table("narrow", 100) + table("wide", 200));

        assertThat(schemaBytes("narrow")).isLessThan(20_000);
        assertThat(schemaBytes("wide")).isLessThan(2 * schemaBytes("narrow") + 1);
        assertThat(query("SELECT 1 FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = 'wide'"))
                .hasSize(3);
    }

    /** Wide tables have different triggers, which must record the same changes. */
    @Test
    void recordsSameChangesInWideAndNarrowTables() {
        String columns = "id TEXT PRIMARY KEY, i INTEGER, t TEXT, r REAL, n NUMERIC, a, b BLOB, s TEXT COLLATE NOCASE";
        String more = IntStream.range(0, 50).mapToObj(i -> ", x" + i).collect(Collectors.joining());
        migrate("CREATE TABLE narrow (" + columns + "); CREATE TABLE wide (" + columns + more + ")");

        for (String statement : List.of(
                "INSERT INTO # (id, i, t, r, n, a, b, s) VALUES ('x', 5, '5', 5.0, 5, 5, x'35', 'a')",
                "INSERT INTO # (id) VALUES ('y')",
                "UPDATE # SET i = 5.0, t = '05', r = 5, n = '5', a = 5.0, b = '5', s = 'A'",
                "UPDATE # SET i = 5, t = '05', r = 5.5, n = 6, a = 0.0, b = NULL, s = 'A' WHERE id = 'x'",
                "UPDATE # SET a = -0.0, t = '5.0' WHERE id = 'x'",
                "UPDATE # SET id = 'z', s = 'b', a = 'a' WHERE id = 'x'",
                "UPDATE # SET id = 'x' WHERE id = 'z'",
                "DELETE FROM # WHERE id = 'y'",
                "INSERT INTO # (id, t) VALUES ('x', 'again') ON CONFLICT DO UPDATE SET t = excluded.t, i = i + 1",
                "INSERT OR REPLACE INTO # (id, t) VALUES ('x', 'anew')",
                "UPDATE # SET s = 'last'")) {
            write(statement.replace("#", "narrow"));
            write(statement.replace("#", "wide"));
            assertThat(recorded("wide")).as(statement).isEqualTo(recorded("narrow"));
        }
        assertThatThrownBy(() -> write("UPDATE wide SET t = 'fine', s = CAST(x'ff' AS TEXT)"))
                .hasMessageContaining("the column s of the replicated table wide is not valid UTF-8");
        assertThatThrownBy(() -> write("UPDATE wide SET id = CAST(x'ff' AS TEXT)"))
                .hasMessageContaining("the column id of the replicated table wide is not valid UTF-8");
    }

    private List<String> recorded(String table) {
        return changes().stream()
                .filter(change -> change.table().equals(table) && !change.cid().startsWith("x"))
                .filter(change -> !Share.isShare(change.cid())) // which has the version as its column version
                .map(LargeSchemaTest::describe)
                .sorted()
                .toList();
    }

    private static String describe(Change change) {
        Object value = change.val() instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : change.val();
        return HexFormat.of().formatHex(change.pk()) + " " + change.cid() + " " + value + " " + change.colVersion()
                + " " + change.cl();
    }

    @Test
    void addsColumnToWideTable() {
        migrate(table("t", 40));
        write("INSERT INTO t (id, column_1) VALUES ('x', 'a')");

        SchemaPlan applied = migrate(table("t", 41));

        assertThat(applied.toString()).isEqualTo("add the column column_40 to the table t");
        write("UPDATE t SET column_40 = 'b', column_1 = 'a'");
        assertThat(changes())
                .filteredOn(change -> change.dbVersion() == 2)
                .extracting(Change::cid)
                .containsExactly("column_40");
    }
}
