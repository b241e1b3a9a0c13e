package dev.corrosion.store.file;

import static dev.corrosion.store.TestDatabase.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.TestDatabase;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A closed database has its rows, and nothing of those that were deleted or overwritten. */
class UnusedSpaceTest {

    private static final Pattern MARK = Pattern.compile("<\\d{6}>");
    private static final String VALUES = "SELECT k || v FROM rowids UNION ALL SELECT k || v FROM keys";

    private final Path file;

    UnusedSpaceTest(@TempDir Path directory) {
        file = directory.resolve("test.db");
    }

    /** Without secure_delete, as an earlier release wrote its file. With it, the copies that rebalancing has left remain. */
    @ParameterizedTest
    @CsvSource({
        "OFF, 512, NONE",
        "OFF, 4096, NONE",
        "OFF, 65536, NONE",
        "OFF, 1024, INCREMENTAL",
        "FAST, 4096, NONE",
        "ON, 1024, NONE"
    })
    void closeLeavesOnlyTheRows(String secureDelete, int pageBytes, String autoVacuum) throws Exception {
        List<String> rows = fill(secureDelete, pageBytes, autoVacuum);
        Set<String> stored = marks(String.join("", rows));
        assertThat(marksInFile()).anyMatch(mark -> !stored.contains(mark));

        new TestDatabase(file).close();

        assertThat(marksInFile())
                .isNotEmpty()
                .filteredOn(mark -> !stored.contains(mark))
                .isEmpty();
        try (Connection connection = connect()) {
            assertThat(PlainSql.texts(connection, "PRAGMA integrity_check")).containsExactly("ok");
            assertThat(PlainSql.texts(connection, VALUES)).isEqualTo(rows);
        }
    }

    @Test
    void pageThatIsBothFreeAndInUseKeepsItsRows() throws Exception {
        List<String> rows = fill("OFF", 4096, "NONE");
        List<Integer> roots = roots();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        int trunk = (bytes.getInt(32) - 1) * 4096;
        assertThat(bytes.getInt(trunk + 4)).as("free pages").isPositive();
        Files.write(file, bytes.putInt(trunk + 8, roots.get(0)).array());

        assertThatThrownBy(() -> UnusedSpace.overwrite(file, roots, () -> false))
                .hasMessageContaining("contradict");

        try (Connection connection = connect()) {
            assertThat(PlainSql.texts(connection, VALUES)).isEqualTo(rows);
        }
    }

    @Test
    void pageThatHasLostCellsStaysForTheirRecovery() throws Exception {
        try (Connection connection = connect()) {
            run(connection, "CREATE TABLE few (v); INSERT INTO few VALUES ('<000001>'), ('<000002>')");
        }
        List<Integer> roots = roots();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        Files.write(file, bytes.putChar(4096 + 3, (char) 1).array());

        assertThatThrownBy(() -> UnusedSpace.overwrite(file, roots, () -> false))
                .hasMessageContaining("contradict");

        assertThat(marksInFile()).hasSize(2);
    }

    @Test
    void endsWhenItsTimeIsUp() throws Exception {
        new TestDatabase(file).close();
        List<Integer> roots = roots();

        assertThatThrownBy(() -> UnusedSpace.overwrite(file, roots, () -> true)).hasMessageContaining("too long");
    }

    /** Writes, overwrites and deletes small and large values in all kinds of trees, and returns the rows that are left. */
    private List<String> fill(String secureDelete, int pageBytes, String autoVacuum) throws SQLException {
        Random random = new Random(pageBytes);
        try (Connection connection = connect()) {
            run(connection, "PRAGMA page_size = " + pageBytes + "; PRAGMA auto_vacuum = " + autoVacuum);
            PlainSql.execute(connection, "PRAGMA secure_delete = " + secureDelete);
            run(connection, """
                    BEGIN;
                    CREATE TABLE rowids (k INTEGER PRIMARY KEY, v TEXT);
                    CREATE INDEX by_value ON rowids (v);
                    CREATE TABLE keys (k INTEGER PRIMARY KEY, v TEXT) WITHOUT ROWID;
                    CREATE TABLE tiny (k PRIMARY KEY) WITHOUT ROWID;
                    INSERT INTO tiny VALUES (0), (1)""");
            for (int i = 0; i < 4000; i++) {
                int length = 1 + random.nextInt(random.nextInt(100) == 0 ? pageBytes / 2 : 12);
                PlainSql.update(
                        connection,
                        "REPLACE INTO " + (random.nextBoolean() ? "rowids" : "keys") + " VALUES (?, ?)",
                        random.nextInt(2000) - 100,
                        ("<" + (100_000 + i) + ">").repeat(length));
            }
            run(connection, "DELETE FROM rowids WHERE k % 3 = 0 OR k > 1500; DELETE FROM keys WHERE k % 2; COMMIT");
            return PlainSql.texts(connection, VALUES);
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:sqlite:" + file);
    }

    private List<Integer> roots() throws SQLException {
        try (Connection connection = connect()) {
            return PlainSql.list(connection, "SELECT rootpage FROM sqlite_schema", row -> row.getInt(1));
        }
    }

    private Set<String> marksInFile() throws IOException {
        return marks(Files.readString(file, StandardCharsets.ISO_8859_1));
    }

    private static Set<String> marks(String text) {
        return MARK.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    }
}
