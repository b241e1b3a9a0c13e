package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Utf16ConversionTest {

    private static final List<String> CONTENT = List.of(
            "CREATE TABLE plain (a, \"b \"\"c\"\"\" TEXT DEFAULT 'ü', shown AS (quote(a)), kept AS (a) STORED)",
            "INSERT INTO plain (rowid, a) VALUES (7, 'Zürich 😀'), (9, 1), (10, 1.5), (11, x'00ff'), (12, NULL),"
                    + " (13, '')",
            "CREATE TABLE auto (id INTEGER PRIMARY KEY AUTOINCREMENT, rowid TEXT CHECK (rowid <> 'never'))",
            "INSERT INTO auto VALUES (1, 'one'), (50, 'gone')",
            "DELETE FROM auto WHERE id = 50",
            "CREATE TABLE keyed (k TEXT COLLATE NOCASE PRIMARY KEY, v) WITHOUT ROWID",
            "INSERT INTO keyed VALUES ('\uE000', 1), ('😀', 2), ('b', 9007199254740993)",
            "CREATE INDEX i ON plain (a) WHERE a IS NOT NULL",
            "CREATE VIEW seen AS SELECT a FROM plain",
            "CREATE TRIGGER noted AFTER INSERT ON plain BEGIN INSERT INTO auto (rowid) VALUES (unknown_function());"
                    + " END",
            "PRAGMA user_version = 42");

    private static final List<String> QUESTIONS = List.of(
            "SELECT rowid, typeof(a), quote(a), quote(\"b \"\"c\"\"\"), quote(shown), quote(kept) FROM plain ORDER"
                    + " BY rowid",
            "SELECT id, rowid FROM auto",
            "SELECT name, seq FROM sqlite_sequence",
            "SELECT k, typeof(v), v FROM keyed ORDER BY v",
            "SELECT type, name, tbl_name, sql FROM sqlite_schema ORDER BY type, name",
            "PRAGMA user_version");

    private final Path directory;
    private final Path file;

    Utf16ConversionTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.file = directory.toRealPath().resolve("app.db");
    }

    private void make(String encoding, List<String> content) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA encoding = '" + encoding + "'");
            for (String sql : content) {
                statement.execute(sql);
            }
        }
    }

    private static List<String> ask(Path database) throws SQLException {
        List<String> answers = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement statement = connection.createStatement()) {
            for (String question : QUESTIONS) {
                try (ResultSet row = statement.executeQuery(question)) {
                    while (row.next()) {
                        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                            answers.add(row.getString(i));
                        }
                    }
                }
            }
        }
        return answers;
    }

    private static String encoding(Path database) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("PRAGMA encoding")) {
            return row.getString(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16le", "UTF-16be"})
    void convertsOnOpenAndKeepsTheOldFile(String encoding) throws SQLException {
        make(encoding, CONTENT);
        List<String> before = ask(file);
        assertThat(before).contains("'Zürich 😀'", "9007199254740993", "42");
        for (int i = 0; i < 2; i++) {
            Database.open(file, DatabaseOptions.DEFAULTS, connection -> {}).close();
            assertThat(encoding(file)).isEqualTo("UTF-8");
            assertThat(ask(file)).isEqualTo(before);
        }
        Path kept = directory.resolve("app.db.utf-16");
        assertThat(encoding(kept)).isEqualTo(encoding);
        assertThat(ask(kept)).isEqualTo(before);
    }

    @Test
    void reportsAFailedConversionAndKeepsTheFile() throws SQLException {
        make("UTF-16", List.of("CREATE VIRTUAL TABLE found USING fts5 (text)", "INSERT INTO found VALUES ('words')"));
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> Database.open(file, DatabaseOptions.DEFAULTS, connection -> {}))
                    .isInstanceOf(CorrosionException.class)
                    .hasMessageContaining("it has virtual tables")
                    .hasMessageContaining("sqlite3 " + file + " .dump | sqlite3 new.db");
        }
        assertThat(encoding(file)).startsWith("UTF-16");
        assertThat(Files.exists(directory.resolve("app.db.utf-8"))).isFalse();
    }

    @Test
    void rejectsACopyWithUtf16FromAPeer() throws SQLException {
        make("UTF-16", CONTENT);
        assertThatThrownBy(() -> DatabaseBackup.openExclusive(file))
                .hasMessageContaining("its text encoding is" + " UTF-16");
    }
}
