package dev.corrosion.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import dev.corrosion.store.sqlite.rewrite.TimeRoutines;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs translated statements that change rows. */
class WritesTest {

    private Connection database;
    private SqlTranslator translator;

    @BeforeEach
    void open() throws SQLException {
        database = DriverManager.getConnection("jdbc:sqlite::memory:");
        new SqlFunctions().install(database);
        TimeRoutines.install(database);
        try (Statement statement = database.createStatement()) {
            statement.execute(
                    "CREATE TABLE notes (id TEXT PRIMARY KEY, size INTEGER DEFAULT 7, at TIMESTAMP, active BOOLEAN)");
            statement.execute("CREATE TABLE sizes (id TEXT PRIMARY KEY, size INTEGER)");
        }
        translator = new SqlTranslator(SchemaTables.read(database));
    }

    @AfterEach
    void close() throws SQLException {
        database.close();
    }

    private List<String> run(String sql, Object... parameters) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (PreparedStatement statement = database.prepareStatement(
                translator.plan(sql, ZoneOffset.UTC, List.of()).statement().sql())) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            if (statement.execute()) {
                ResultSet row = statement.getResultSet();
                while (row.next()) {
                    StringBuilder text = new StringBuilder();
                    for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                        text.append(i == 1 ? "" : "|").append(row.getObject(i));
                    }
                    rows.add(text.toString());
                }
            }
        }
        return rows;
    }

    @Test
    void insertsUpdatesAndDeletes() throws SQLException {
        assertThat(
                        run(
                                "INSERT INTO notes VALUES ('a', 1, '2026-03-01 10:00+02', true), ('b', '2', NULL, 'f') RETURNING id, at, active"))
                .containsExactly("a|2026-03-01T08:00:00.000000000Z|1", "b|null|0");
        run("INSERT INTO public.notes (id, size) VALUES ($1, DEFAULT)", "c");
        run(
                "INSERT INTO notes AS n (id, size) VALUES ('a', 5) ON CONFLICT (id) DO UPDATE SET size = n.size + excluded.size WHERE n.size < 10");
        run("INSERT INTO notes (id) SELECT id FROM notes ON CONFLICT DO NOTHING");
        run("INSERT INTO notes (id) VALUES ('a') ON CONFLICT ON CONSTRAINT notes_pkey DO NOTHING");
        assertThat(run("SELECT id, size FROM notes ORDER BY id")).containsExactly("a|6", "b|2", "c|7");

        run("INSERT INTO sizes VALUES ('a', 60), ('c', 70)");
        run("UPDATE notes n SET size = s.size, active = NOT n.active FROM sizes s WHERE s.id = n.id");
        assertThat(run("UPDATE notes AS n SET active = false WHERE n.id = 'b' RETURNING *"))
                .containsExactly("b|2|null|0");
        assertThat(run("UPDATE notes AS n SET active = false WHERE n.id = 'b' RETURNING n.id, size + 1"))
                .containsExactly("b|3");
        assertThat(run("INSERT INTO notes (id) VALUES ('b') ON CONFLICT (id) DO UPDATE SET active = true RETURNING *"))
                .containsExactly("b|2|null|1");
        run("UPDATE notes SET (size, active) = (3, true) WHERE id = 'b'");
        assertThat(run("SELECT id, size, active FROM notes ORDER BY id"))
                .containsExactly("a|60|0", "b|3|1", "c|70|null");

        assertThat(run("DELETE FROM notes USING sizes s WHERE s.id = notes.id AND s.size > 65 RETURNING notes.id"))
                .containsExactly("c");
        run("WITH old AS (SELECT 'a' AS id) DELETE FROM notes WHERE id IN (SELECT id FROM old)");
        assertThat(run("SELECT count(*) FROM notes")).containsExactly("1");
    }

    @Test
    void convertsSelectedValuesForTheirColumns() throws SQLException {
        run(
                "INSERT INTO notes (id, at, size) SELECT 'a', '2026-03-01 10:00+02', 2.5 UNION ALL SELECT $1, NULL, '3'",
                "b");
        run(
                "INSERT INTO notes (id, at) SELECT size, date '2026-03-02' FROM notes WHERE id = 'a' ON CONFLICT DO NOTHING");
        assertThat(run("SELECT id, size, at FROM notes ORDER BY id"))
                .containsExactly(
                        "3|7|2026-03-02T00:00:00.000000000Z", "a|3|2026-03-01T08:00:00.000000000Z", "b|3|null");
        assertThat(translator
                        .plan("INSERT INTO notes (size, at) SELECT $1, $2", ZoneOffset.UTC, List.of())
                        .statement()
                        .parameters())
                .containsExactly(PgType.INT8, PgType.TIMESTAMPTZ);
    }

    @Test
    void bindsArraysAndPatterns() throws SQLException {
        run("INSERT INTO notes (id) VALUES ('a_b'), ('axb'), ('[c')");
        assertThat(run("SELECT id FROM notes WHERE id = ANY($1)", "[\"axb\",\"x\"]"))
                .containsExactly("axb");
        assertThat(run("SELECT id FROM notes WHERE id <> ALL($1)", new Object[] {null}))
                .isEmpty();
        assertThat(run("SELECT id FROM notes WHERE id LIKE $1", "a\\_%")).containsExactly("a_b");
        assertThat(run("SELECT id FROM notes WHERE id LIKE $1", "[_")).containsExactly("[c");
        assertThat(run("SELECT id FROM notes WHERE id ILIKE $1 ORDER BY id LIMIT $2", "A%", 1))
                .containsExactly("a_b");
    }

    @Test
    void refusesANumberThatSqliteWouldMakeAReal() {
        assertThatThrownBy(() -> run("INSERT INTO notes (id, size) VALUES ('x', 9223372036854775807 + 1)"))
                .satisfies(e -> {
                    PgException raised = RaisedErrors.find(e.getMessage());
                    assertThat(raised)
                            .isNotNull()
                            .extracting(PgException::sqlState)
                            .isEqualTo("22003");
                });
    }

    @Test
    void findsTimesWithAnIndex() throws SQLException {
        run("SELECT 1");
        try (Statement statement = database.createStatement()) {
            statement.execute("CREATE INDEX notes_at ON notes (at)");
        }
        translator = new SqlTranslator(SchemaTables.read(database));
        assertThat(
                        run("EXPLAIN SELECT id FROM notes WHERE at >= now() - interval '1 hour' AND at < '2026-03-01T00:00:00Z'")
                                .toString())
                .contains("notes_at (at>? AND at<?)");
        assertThat(run("EXPLAIN SELECT id FROM notes ORDER BY at DESC LIMIT 5").toString())
                .contains("notes_at (at>? AND at<?)")
                .doesNotContain("SCAN");
    }
}
