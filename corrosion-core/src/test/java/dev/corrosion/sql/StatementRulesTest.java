package dev.corrosion.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.store.UserWrite;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements that SQLite would read differently than their author, or that affect more than the user's data. */
class StatementRulesTest {

    private final Connection connection;

    StatementRulesTest() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        run("CREATE TABLE t (id INTEGER PRIMARY KEY, title TEXT CHECK (title <> 'bad'))");
        run("CREATE TABLE __corrosion_meta (name, value)");
        run("INSERT INTO t VALUES (1, 'one'), (2, 'two')");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private void run(String sql) throws SQLException {
        try (java.sql.Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<Row> query(String sql) throws SQLException {
        return Statements.query(connection, Statement.of(sql));
    }

    private void assertUnchanged() throws SQLException {
        assertThat(query("SELECT id FROM t")).hasSize(2);
        assertThat(query("SELECT * FROM pragma_ignore_check_constraints").get(0).get(0))
                .isEqualTo(0L);
        assertThat(query("SELECT * FROM pragma_database_list")).hasSize(1);
        assertThat(query("SELECT * FROM __corrosion_meta")).isEmpty();
        assertThat(connection.getAutoCommit()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM t WHERE id = 1 \0 AND title = 'never'",
                "DELETE FROM t WHERE id = 1 /* AND title = 'never'",
                "DELETE FROM t WHERE title <> 'a\0b'",
                "DELETE FROM t WHERE id = 1 -- \0\n AND title = 'never'",
                "DELETE FROM t WHERE title <> '\ud83d'",
                "DELETE FROM t WHERE title <> \u2018x\u2019",
                "DELETE\u00a0FROM t",
                "DELETE FROM t WHERE id\u200b = 1",
                "DELETE FROM t WHERE title <> 'a",
                "DELETE FROM __corrosion_meta",
                "INSERT INTO main.__corrosion_meta VALUES (1, 2)",
                "INSERT OR REPLACE INTO \"__Corrosion_meta\" VALUES (1, 2)",
                "INSERT INTO '__corrosion_meta' VALUES (1, 2)",
                "UPDATE OR IGNORE 'main'.'__Corrosion_meta' SET value = 1",
                "UPDATE OR IGNORE [__corrosion_meta] SET value = 1",
                "WITH x AS (SELECT 1) UPDATE __corrosion_meta SET value = 1",
                "UPDATE t SET title = __corrosion_seq(1, 1000)",
                "INSERT INTO t SELECT 3, * FROM pragma_optimize",
                "\uFEFF PRAGMA ignore_check_constraints = ON",
                "/* ; */ -- x\n ATTACH ':memory:' AS x",
                "\f\r\tBEGIN",
                "DETACH x",
                "VACUUM",
                "REINDEX",
                "ANALYZE",
                "EXPLAIN DELETE FROM t"
            })
    void rejectedAsWrite(String sql) throws SQLException {
        assertThatThrownBy(() -> UserWrite.execute(connection, Statement.of(sql)))
                .isInstanceOf(CorrosionException.class);
        assertUnchanged();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "EXPLAIN PRAGMA ignore_check_constraints = ON",
                "explain query plan pragma main.ignore_check_constraints(1)",
                "EXPLAIN /* QUERY */ -- PLAN\n PRAGMA ignore_check_constraints = ON",
                "EXPLAIN EXPLAIN PRAGMA ignore_check_constraints = ON",
                "EXPLAIN ATTACH ':memory:' AS x",
                "EXPLAIN",
                "EXPLAIN QUERY PLAN",
                "PRAGMA ignore_check_constraints = ON",
                "SELECT 1 \0 + 1",
                "SELECT 1 /* + 1",
                "SELECT * FROM \"pragma_optimize\"",
                "SELECT * FROM pragma_optimize(2)",
                "SELECT __corrosion_version()"
            })
    void rejectedAsQuery(String sql) throws SQLException {
        assertThatThrownBy(() -> query(sql)).isInstanceOf(CorrosionException.class);
        assertUnchanged();
    }

    /** Statements that SQLite itself rejects with its current build and settings. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT load_extension('x')",
                "SELECT writefile('x', 'y')",
                "SELECT fts3_tokenizer('simple', x'00')",
                "SELECT * FROM pragma_ignore_check_constraints(1)",
                "SELECT * FROM pragma_wal_checkpoint"
            })
    void rejectedBySqlite(String sql) {
        assertThatThrownBy(() -> query(sql)).isInstanceOf(SQLException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFSELECT id FROM t",
                "EXPLAIN SELECT 1",
                "explain query plan DELETE FROM t WHERE id = 1",
                "SELECT id FROM t -- without an end",
                "SELECT id AS gr\u00f6\u00dfe, title AS \"no\u00a0break\" FROM t",
                "SELECT * FROM pragma_table_info('t')",
                "SELECT value FROM __corrosion_meta UNION ALL SELECT '__corrosion_meta'",
                "WITH x(a) AS (SELECT 1) SELECT * FROM x;;"
            })
    void acceptedAsQuery(String sql) throws SQLException {
        assertThat(query(sql)).isNotEmpty();
    }

    @Test
    void parameterEndsWhereSqliteEndsIt() throws SQLException {
        assertThat(Statements.query(connection, Statement.of("SELECT id FROM t WHERE id=?AND title=?", 1, "one")))
                .hasSize(1);
    }

    @Test
    void messageNamesTheCharacter() {
        assertThatThrownBy(() -> query("SELECT id\nFROM\u00a0t"))
                .hasMessageContaining("line 2: the character U+00A0 (NO-BREAK SPACE)");
    }

    @Test
    void rejectsUnpairedSurrogatesInParameters() {
        assertThatThrownBy(() -> UserWrite.execute(
                        connection, Statement.of("INSERT INTO t VALUES (3, ?)", "cut \uD83D\uDE00".substring(0, 5))))
                .hasMessageContaining("parameter 1: the text has an unpaired surrogate at position 5");
    }
}
