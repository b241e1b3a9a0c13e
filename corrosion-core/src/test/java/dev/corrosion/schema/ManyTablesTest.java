package dev.corrosion.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Row;
import dev.corrosion.crdt.Change;
import dev.corrosion.sql.PlainSql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;

/** Tests what each connection has to read of a file with many tables, and that the writer records without that. */
@Tag("medium")
class ManyTablesTest extends SchemaTestBase {

    ManyTablesTest(@TempDir Path directory) {
        super(directory);
    }

    private static String tables(int count, int columns, String prefix) {
        String rest = IntStream.range(0, columns)
                .mapToObj(i -> ", " + prefix + i + " TEXT")
                .collect(Collectors.joining());
        return IntStream.range(0, count)
                .mapToObj(i -> "CREATE TABLE t" + i + " (id INTEGER PRIMARY KEY" + rest + ");\n")
                .collect(Collectors.joining());
    }

    private Connection otherProgram() throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + file);
    }

    @Test
    void showsChangesOfAllTablesWithShortCompounds() throws SQLException {
        migrate(tables(300, 1, "c"));
        write(IntStream.range(0, 300)
                .mapToObj(i -> "INSERT INTO t" + i + " VALUES (1, 't" + i + "')")
                .toArray(String[]::new));

        assertThat(query("SELECT 1 FROM corrosion_changes WHERE val = \"table\""))
                .hasSize(300);
        try (Connection other = otherProgram()) {
            ((SQLiteConnection) other).setLimit(SQLiteLimits.SQLITE_LIMIT_COMPOUND_SELECT, 10);
            assertThat(PlainSql.texts(other, "SELECT val FROM corrosion_changes WHERE \"table\" = 't299'"))
                    .containsExactly("t299");
        }
    }

    @Test
    void showsChangesOfTablesThatOneStatementCannotName() {
        String name = "c".repeat(2000);
        migrate(tables(70, 30, name));
        write("INSERT INTO t69 (id, " + name + "29) VALUES (1, 'last')");

        assertThat(query("SELECT 1 FROM corrosion_changes WHERE val = 'last'")).hasSize(1);
        migrateDestructively(tables(1, 30, name));
        assertThat(query("SELECT name FROM sqlite_schema WHERE type = 'view'")).hasSize(1);
    }

    /** An earlier release would not know the further views, which would keep it from dropping a column. */
    @Test
    void showsChangesInOneViewIfItFits() {
        migrate(tables(70, 30, "c".repeat(100)));

        assertThat(query("SELECT name FROM sqlite_schema WHERE type = 'view'")).hasSize(1);
    }

    /** Temporary files may be on a disk that is full. */
    @Test
    void keepsRecordingTriggersInMemory() {
        migrate(tables(300, 10, "c"));

        database.write(writer -> {
                    assertThat(PlainSql.texts(writer, "PRAGMA temp.journal_mode"))
                            .containsExactly("memory");
                    assertThat(PlainSql.number(writer, "PRAGMA temp.cache_spill"))
                            .isGreaterThan(PlainSql.number(writer, "PRAGMA temp.page_count"));
                    return true;
                })
                .join();
    }

    @Test
    void showsKeysOfAllTypesAsTheyAre() {
        List<String> types = List.of("REAL", "INTEGER", "TEXT", "BLOB");
        migrate(types.stream()
                        .map(type -> "CREATE TABLE t_" + type + " (id " + type + " PRIMARY KEY);")
                        .collect(Collectors.joining())
                + "CREATE TABLE two (name TEXT, id INTEGER, PRIMARY KEY (name, id));");
        write(
                "INSERT INTO t_real VALUES (5)",
                "INSERT INTO t_integer VALUES (5)",
                "INSERT INTO t_text VALUES (5)",
                "INSERT INTO t_blob VALUES (x'05')",
                "INSERT INTO two VALUES ('a', 5)");

        assertThat(query("SELECT pk FROM corrosion_changes WHERE cid = -1 AND cl = '1' ORDER BY seq"))
                .extracting(row -> row.values().get(0))
                .containsExactly("[5.0]", "[5]", "[\"5\"]", "[\"05\"]", "[\"a\",5]");
    }

    @Test
    void keepsRecordingTriggersOutOfFile() {
        migrate(tables(1, 14, "c"));

        assertThat(query("SELECT 1 FROM sqlite_schema WHERE type = 'trigger' GROUP BY type"
                        + " HAVING sum(length(sql)) < 400"))
                .hasSize(1);
    }

    @Test
    void refusesWritesOfOtherProgramWhileOpenAndAfterwards() throws SQLException {
        migrate(tables(1, 2, "c"));
        write("INSERT INTO t0 (id) VALUES (1)");

        assertRefusesOtherProgram();
        database.close();
        assertRefusesOtherProgram();
    }

    private void assertRefusesOtherProgram() throws SQLException {
        try (Connection other = otherProgram()) {
            for (String sql : List.of(
                    "INSERT INTO t0 (id) VALUES (2)",
                    "REPLACE INTO t0 (id) VALUES (1)",
                    "UPDATE t0 SET c1 = 'x'",
                    "UPDATE t0 SET rowid = 5",
                    "DELETE FROM t0",
                    "ALTER TABLE t0 DROP COLUMN c1")) {
                assertThatThrownBy(() -> PlainSql.execute(other, sql), sql).isInstanceOf(SQLException.class);
            }
        }
    }

    @Test
    void recordsKeyThatIsSetUnderNameOfRowid() {
        migrate(tables(1, 1, "c"));
        write("INSERT INTO t0 VALUES (1, 'x')");

        write("UPDATE t0 SET ROWID = 2", "UPDATE t0 SET \"oid\" = 3", "UPDATE t0 SET (_rowid_, c0) = (4, 'y')");
        write("INSERT INTO t0 VALUES (4, 'z') ON CONFLICT DO UPDATE SET rowid = 5");

        assertThat(query("SELECT pk || val FROM corrosion_changes WHERE cid = 'c0'"))
                .extracting(row -> row.values().get(0))
                .containsExactly("[5]y");
        assertThat(query("SELECT 1 FROM corrosion_changes WHERE cl = 2")).hasSize(4);
    }

    @Test
    void recordsCellsInOrderOfColumns() {
        migrate(tables(1, 300, "c"));
        write("INSERT INTO t0 (id) VALUES (1)");

        write("UPDATE t0 SET c299 = 1, c17 = 1, c256 = 1, c3 = NULL, c0 = 1");

        assertThat(query("SELECT seq || cid FROM corrosion_changes WHERE db_version = 2 ORDER BY seq"))
                .extracting(row -> row.values().get(0))
                .containsExactly("0c0", "1c17", "2c256", "3c299");
    }

    @Test
    void migratesFileOfEarlierRelease() throws SQLException {
        migrate(tables(1, 0, "c"));
        write("INSERT INTO t0 VALUES (1)");
        List<Row> schema = schemaRows();
        database.close();
        try (Connection earlier = otherProgram()) {
            PlainSql.execute(
                    earlier,
                    List.of(
                            "DELETE FROM __corrosion_meta WHERE name = 'migration'",
                            "DELETE FROM __corrosion_column WHERE tbl = 0",
                            "DROP TRIGGER __corrosion_1_insert",
                            "CREATE TRIGGER __corrosion_insert_t0 AFTER INSERT ON t0 BEGIN SELECT RAISE(ABORT, 'old'); END"));
        }

        SchemaTestBase again = new SchemaTestBase(Objects.requireNonNull(file.getParent()));
        try {
            again.write("INSERT INTO t0 VALUES (2)");
            assertThat(again.query("SELECT 1 FROM corrosion_changes")).hasSize(2);
            assertThat(again.schemaRows()).isEqualTo(schema);
        } finally {
            again.close();
        }
    }

    /** The trigger ends the migration after its statements and before its number, as a kill could. */
    @Test
    void interruptedMigrationLeavesNothingAndRunsAgain() throws SQLException {
        String migrated = "SELECT count(*) FROM __corrosion_column WHERE tbl = 0";
        Path directory = Objects.requireNonNull(file.getParent());
        database.close();
        try (Connection earlier = otherProgram()) {
            PlainSql.execute(
                    earlier,
                    List.of(
                            "DELETE FROM __corrosion_meta WHERE name = 'migration'",
                            "DELETE FROM __corrosion_column WHERE tbl = 0",
                            "CREATE TRIGGER stop BEFORE INSERT ON __corrosion_meta WHEN NEW.name = 'migration'"
                                    + " BEGIN SELECT RAISE(FAIL, 'interrupted'); END"));
        }

        assertThatThrownBy(() -> new SchemaTestBase(directory)).hasStackTraceContaining("interrupted");

        try (Connection other = otherProgram()) {
            assertThat(PlainSql.number(other, migrated)).isZero();
            PlainSql.execute(other, "DROP TRIGGER stop");
        }
        new SchemaTestBase(directory).close();
        try (Connection other = otherProgram()) {
            assertThat(PlainSql.number(other, migrated)).isOne();
        }
    }

    @Test
    void recordsAfterFailedChangeOfSchema() {
        migrate(tables(1, 1, "c"));
        write("INSERT INTO t0 (id) VALUES (1)");

        assertThatThrownBy(() -> migrateDestructively("CREATE TABLE t0 (id INTEGER PRIMARY KEY, c0 TEXT NOT NULL)"))
                .hasMessageContaining("NOT NULL");
        write("UPDATE t0 SET c0 = 'x'");

        assertThat(changes()).extracting(Change::val).containsExactly("x");
    }

    @Test
    void recordsAfterOtherProgramHasChangedSchema() throws SQLException {
        migrate(tables(1, 1, "c"));
        write("INSERT INTO t0 (id) VALUES (1)");

        try (Connection other = otherProgram()) {
            PlainSql.execute(other, List.of("CREATE INDEX by_hand ON t0 (c0)", "VACUUM"));
        }
        write("UPDATE t0 SET c0 = 'x'");

        assertThat(changes()).extracting(Change::val).containsExactly("x");
    }
}
