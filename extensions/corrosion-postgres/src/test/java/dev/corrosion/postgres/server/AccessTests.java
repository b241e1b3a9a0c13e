package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PSQLException;

/** Tests access with tokens. */
@NullUnmarked
class AccessTests {

    private static final String SECRET = "0123456789abcdef";

    private static final String CONFIG = """
            CREATE TABLE config (key TEXT NOT NULL PRIMARY KEY, value TEXT);
            CREATE TABLE wishes (key TEXT NOT NULL PRIMARY KEY);
            CREATE TRIGGER granted AFTER INSERT ON wishes BEGIN INSERT INTO config VALUES (NEW.key, 'wished'); END;
            """;

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        List<AccessToken> tokens = List.of(
                token("shop", Set.of(Scope.APPLICATION), Set.of()),
                token("admin", Set.of(Scope.READ, Scope.WRITE), Set.of()),
                token("reader", Set.of(Scope.READ), Set.of()),
                token("writer", Set.of(Scope.WRITE), Set.of()),
                token("todo", Set.of(Scope.READ, Scope.WRITE), Set.of("todo")));
        node = new TestNode(
                directory,
                new PostgresOptions("127.0.0.1", 0, null, false, PostgresLimits.DEFAULT, tokens),
                TestNode.SCHEMA + CONFIG);
        node.corrosion.write(Statement.of("INSERT INTO todo (id, title) VALUES (1, 'milk')"));
    }

    private static AccessToken token(String name, Set<Scope> scopes, Set<String> tables) {
        return new AccessToken(name, SECRET + name, scopes, tables);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Connection connect(String user) throws SQLException {
        return node.connect("user", user, "password", SECRET + user);
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (java.sql.Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static AbstractThrowableAssert<?, ? extends Throwable> assertRefused(Connection connection, String sql) {
        return assertThatThrownBy(() -> execute(connection, sql))
                .isInstanceOfSatisfying(
                        PSQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("42501"));
    }

    @Test
    void adminMayDoEverything() throws SQLException {
        try (Connection connection = connect("admin")) {
            execute(connection, "INSERT INTO secret (id, word) VALUES (1, 'x')");
            execute(connection, "SELECT * FROM secret");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO config VALUES ('a', 'x')",
                "COPY public.config FROM STDIN",
                "INSERT INTO wishes VALUES ('b')",
                "BEGIN; SAVEPOINT s; INSERT INTO wishes VALUES ('c') RETURNING key; RELEASE s; COMMIT"
            })
    void applicationMayNotChangeTheConfiguration(String sql) throws SQLException {
        try (Connection connection = connect("shop")) {
            assertRefused(connection, sql)
                    .hasMessageContaining("lacks the scope write, which changes of the table config need");

            assertThat(TestNode.answer(connection, "SELECT count(*) FROM config"))
                    .isEqualTo("0");
            execute(connection, "SELECT * FROM todo FOR UPDATE");
            execute(connection, "INSERT INTO secret (id) VALUES (77) RETURNING id; DELETE FROM secret WHERE id = 77");
        }
    }

    @Test
    void unknownUserAndWrongPasswordGetTheSameError() {
        String error =
                "FATAL: wrong password or unknown user \"%s\": the user is the name of an access token, and the password is the token";

        assertThatThrownBy(() -> node.connect("user", "admin", "password", SECRET))
                .hasMessage(error.formatted("admin"))
                .isInstanceOfSatisfying(
                        PSQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("28P01"));
        assertThatThrownBy(() -> node.connect("user", "nobody", "password", SECRET))
                .hasMessage(error.formatted("nobody"))
                .isInstanceOfSatisfying(
                        PSQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("28P01"));
    }

    @Test
    void scopesHold() throws SQLException {
        try (Connection reader = connect("reader");
                Connection writer = connect("writer")) {
            execute(reader, "SELECT * FROM todo");
            assertRefused(reader, "INSERT INTO todo (id) VALUES (2)").hasMessageContaining("lacks the scope write");

            execute(writer, "UPDATE todo SET title = 'milk'");
            assertRefused(writer, "SELECT * FROM todo").hasMessageContaining("lacks the scope read");
            assertRefused(writer, "UPDATE todo SET title = 'changed' RETURNING title");
            execute(writer, "DELETE FROM todo WHERE title IN (SELECT word FROM secret)");
            assertThatThrownBy(() -> execute(writer, "UPDATE todo SET weight = title::float8"))
                    .hasMessageNotContaining("milk");
            assertRefused(writer, "LISTEN \"SELECT * FROM todo\"");
            assertRefused(writer, "COPY (SELECT * FROM todo) TO STDOUT");
        }
        assertThat(node.corrosion
                        .query(Statement.of("SELECT title FROM todo"))
                        .get(0)
                        .values())
                .containsExactly("milk");
    }

    @Test
    void tablesHold() throws SQLException {
        try (Connection connection = connect("todo")) {
            execute(connection, "UPDATE todo SET title = 'milk' WHERE id = 1");
            try (java.sql.Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT title FROM todo")) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getString(1)).isEqualTo("milk");
            }
            assertRefused(connection, "SELECT * FROM secret").hasMessageContaining("has no access to table secret");
            assertRefused(connection, "SELECT title FROM todo WHERE EXISTS (SELECT 1 FROM secret)");
            execute(connection, "DELETE FROM todo WHERE id IN (SELECT id FROM todo WHERE id = ANY ('{8,9}'))");
            assertRefused(connection, "DELETE FROM secret");
            assertRefused(connection, "UPDATE todo SET title = word FROM secret");
            assertRefused(connection, "DELETE FROM todo RETURNING (SELECT max(word) FROM secret)");
            assertRefused(connection, "WITH todo AS (TABLE secret) SELECT * FROM todo");
            assertRefused(connection, "WITH secret AS (SELECT 1) SELECT * FROM public.secret");
            assertRefused(connection, "EXPLAIN DELETE FROM secret");
            assertRefused(connection, "COPY secret FROM STDIN");
            assertRefused(connection, "DELETE FROM todo USING secret");
            assertRefused(connection, "INSERT INTO todo (id) SELECT id FROM secret");
            assertRefused(
                    connection,
                    "INSERT INTO todo (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET title = (SELECT word FROM secret)");
            assertRefused(connection, "SELECT * FROM unnest(ARRAY(SELECT word FROM secret))");
            assertRefused(connection, "SELECT 1 LIMIT (SELECT count(*) FROM \"SECRET\")");
            assertRefused(connection, "SELECT * FROM __corrosion_meta");
            assertRefused(connection, "SELECT 'secret'::regclass::oid");
            assertRefused(connection, "SELECT * FROM information_schema.columns");
            assertRefused(connection, "LISTEN \"SELECT * FROM secret\"");
            assertRefused(connection, "COPY (SELECT * FROM secret) TO STDOUT");
            assertRefused(connection, "SELECT relname FROM pg_class").hasMessageContaining("pg_class");
            assertThat(connection.isValid(5)).isTrue();
        }
    }

    @Test
    void otherAddressesNeedTokensOrCertificates() {
        PostgresOptions options = new PostgresOptions("0.0.0.0", 0, null, false, PostgresLimits.DEFAULT, List.of());

        assertThatThrownBy(() -> PostgresServer.start(node.corrosion, options))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("set corrosion.http.tokens");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN",
                "BEGIN ISOLATION LEVEL REPEATABLE READ",
                "START TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ WRITE",
                "BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE"
            })
    void readerNeverWaitsForTheWriter(String begin) throws SQLException {
        try (Connection holder = node.corrosion
                        .dataSource(DataSourceOptions.defaults().withIdleTimeout(Duration.ofDays(1)))
                        .getConnection();
                Connection reader = connect("reader")) {
            BusyWriter.occupy(holder);
            execute(holder, "DELETE FROM todo");
            execute(reader, begin);
            execute(reader, "SAVEPOINT s");
            execute(reader, "SELECT * FROM todo ");
            execute(reader, "SAVEPOINT t");
            for (String refused : List.of(
                    "DELETE FROM todo",
                    "WITH x AS (SELECT 1) DELETE FROM todo RETURNING id",
                    "LOCK TABLE todo",
                    "SELECT * FROM todo FOR UPDATE",
                    "BEGIN IMMEDIATE")) {
                assertThatThrownBy(() -> execute(reader, refused), refused)
                        .isInstanceOfSatisfying(SQLException.class, e -> assertThat(e.getSQLState())
                                .isIn("42501", "42601", "0A000"));
                execute(reader, "ROLLBACK TO t");
            }
            execute(reader, "COMMIT");
        }
    }
}
