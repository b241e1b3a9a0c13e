package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.sql.SkipTriggers;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests tokens with the scope application, by HTTP and in sessions. */
@NullUnmarked
class ApplicationTokenTests {

    private static final String SECRET = "0123456789abcdef-";
    private static final String SCHEMA = """
            CREATE TABLE config (key TEXT NOT NULL PRIMARY KEY, value TEXT);
            CREATE TABLE Traffic_Rules (service TEXT NOT NULL PRIMARY KEY, share REAL);
            CREATE TABLE notes (id INTEGER NOT NULL PRIMARY KEY, text TEXT);
            CREATE TABLE wishes (key TEXT NOT NULL PRIMARY KEY);
            CREATE TRIGGER granted AFTER INSERT ON wishes BEGIN INSERT INTO config VALUES (NEW.key, 'wished'); END;
            """;

    private static TestServer agent;
    private static CorrosionClient application;

    @BeforeAll
    static void start(@TempDir Path directory) {
        List<AccessToken> tokens = List.of(
                token("shop", Set.of(), Scope.APPLICATION),
                token("notes", Set.of("notes", "config"), Scope.APPLICATION),
                token("writer", Set.of(), Scope.WRITE),
                token("both", Set.of(), Scope.APPLICATION, Scope.WRITE));
        agent = TestServer.start(directory, new HttpApiOptions(tokens, true, HttpApiLimits.DEFAULT), SCHEMA);
        application = connect();
    }

    private static AccessToken token(String name, Set<String> tables, Scope... scopes) {
        return new AccessToken(name, SECRET + name, Set.of(scopes), tables);
    }

    private static CorrosionClient connect() {
        return CorrosionClient.connect(
                ClientOptions.of(List.of("http://127.0.0.1:" + agent.port())).withToken(SECRET + "shop"));
    }

    @AfterAll
    static void stop() {
        application.close();
        agent.close();
    }

    @BeforeEach
    void reset() {
        agent.corrosion.write(
                Statement.of("DELETE FROM notes"),
                Statement.of("DELETE FROM wishes"),
                Statement.of("DELETE FROM config"),
                Statement.of("DELETE FROM traffic_rules"),
                Statement.of("INSERT INTO config VALUES ('a', 'set')"));
    }

    private static HttpResponse<String> post(String token, String... statements) {
        String json = "[\"" + String.join("\", \"", statements) + "\"]";
        return agent.send(agent.request("/v1/transactions")
                .header("authorization", "Bearer " + SECRET + token)
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build());
    }

    private static List<Row> rows(String table) {
        return agent.corrosion.query(Statement.of("SELECT * FROM " + table));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            config        | INSERT INTO config VALUES ('b', 'x')
            config        | UPDATE main.[CONFIG] SET value = 'x'
            config        | UPDATE 'config' SET key = 'b'
            config        | DELETE FROM config
            config        | REPLACE INTO config VALUES ('a', 'x')
            config        | INSERT INTO config VALUES ('a', 'x') ON CONFLICT DO UPDATE SET value = 'x'
            config        | WITH notes AS (SELECT 'b', 'x') INSERT INTO config SELECT * FROM notes
            config        | INSERT INTO wishes VALUES ('b')
            Traffic_Rules | INSERT INTO traffic_rules VALUES ('stock', 0)
            """)
    void refusesTheWholeTransactionIfItChangesATableOfOperators(String table, String sql) {
        String reason = "token shop lacks the scope write, which changes of the table " + table + " need";
        String harmless = "INSERT INTO notes VALUES (1, 'a')";

        HttpResponse<String> response = post("shop", harmless, sql);
        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains(reason);
        assertThatThrownBy(() -> application.write(Statement.of(harmless), Statement.of(sql)))
                .isInstanceOf(WriteException.class)
                .hasMessageContaining(reason);

        assertThat(rows("config")).extracting(Row::values).containsExactly(List.of("a", "set"));
        assertThat(rows("traffic_rules")).isEmpty();
        assertThat(rows("notes")).isEmpty();
    }

    @Test
    void readsAllTablesAndWritesTheOthers() {
        var written = application.write(Statement.of("INSERT INTO notes SELECT 1, value FROM config RETURNING text"));

        assertThat(written.rowsAffectedBy()).containsExactly(1L);
        assertThat(application.query(Statement.of("SELECT * FROM config"))).hasSize(1);
        assertThat(application.live(Statement.of("SELECT key FROM config")).blockFirst())
                .hasSize(1);
        assertThat(application.status().actorId()).isEqualTo(agent.corrosion.actorId());
        assertThat(post("shop", "DELETE FROM notes").body()).containsOnlyOnce("rows_affected");
    }

    @Test
    void getsTheSameErrorsAsAWriter() {
        assertThat(post("shop", "DELETE FROM missing").body())
                .isEqualTo(post("writer", "DELETE FROM missing").body());
    }

    @Test
    void tablesRestrictItFurtherButGrantNothing() {
        assertThat(post("notes", "INSERT INTO notes VALUES (1, 'a')").statusCode())
                .isEqualTo(200);
        assertThat(post("notes", "DELETE FROM wishes").statusCode()).isEqualTo(403);
        assertThat(post("notes", "DELETE FROM config").statusCode()).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"writer", "both"})
    void scopeWriteKeepsItsRights(String token) {
        assertThat(post(token, "DELETE FROM config").statusCode()).isEqualTo(200);
        assertThat(rows("config")).isEmpty();
    }

    @Test
    void mayNotOperateTheNode() {
        assertThatThrownBy(() -> application.operations().collect()).hasMessageContaining("lacks the scope write");
        assertThatThrownBy(() -> application.write(SkipTriggers.STATEMENT, Statement.of("DELETE FROM notes")))
                .hasMessageContaining("read and write for all tables");
    }

    @Test
    void statementsLeftForADisconnectHaveTheSameLimits() {
        leave("INSERT INTO wishes VALUES ('b')");
        leave("DELETE FROM config", "INSERT INTO notes VALUES (1, 'gone')");

        await().until(() -> !rows("notes").isEmpty());
        assertThat(rows("config")).extracting(Row::values).containsExactly(List.of("a", "set"));
    }

    private static void leave(String... statements) {
        try (CorrosionClient client = connect()) {
            for (String sql : statements) {
                client.onDisconnect(sql, Statement.of(sql));
            }
            client.status();
        }
    }

    /** SQLite takes a text for a name where it expects one. */
    @Test
    void mayNotChangeTheMetadataOfReplication() {
        assertThat(post("shop", "DELETE FROM '__corrosion_meta' WHERE false").body())
                .contains("contains replication metadata");
    }
}
