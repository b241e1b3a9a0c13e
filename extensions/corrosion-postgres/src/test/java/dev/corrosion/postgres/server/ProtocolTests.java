package dev.corrosion.postgres.server;

import static dev.corrosion.postgres.server.RawClient.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests messages one by one, as drivers send them or by mistake might. */
@NullUnmarked
class ProtocolTests {

    private static final short NONE = 0;
    private static final byte[] SYNC = message('S');

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory, TestNode.limits(3, Duration.ofSeconds(1)));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static byte[] parse(String name, String sql) {
        return message('P', name, sql, NONE);
    }

    private static byte[] bind(String portal, String statement) {
        return message('B', portal, statement, NONE, NONE, NONE);
    }

    private static byte[] execute(String portal, int max) {
        return message('E', portal, max);
    }

    private static void awaitNoConnections() {
        await().until(() -> node.server.connections() == 0);
    }

    @Test
    void reportsSettingsAndKey() throws IOException {
        awaitNoConnections();
        try (RawClient client = new RawClient(node.port())) {
            client.startup(3 << 16, "user", "test", "TimeZone", "Asia/Tokyo", "options", "-c application_name=a\\ b");

            assertThat(client.answers())
                    .startsWith("R")
                    .contains(
                            "S server_version=17.0 (Corrosion)",
                            "S client_encoding=UTF8",
                            "S TimeZone=Asia/Tokyo",
                            "S application_name=a b",
                            "S session_authorization=test")
                    .endsWith("K", "Z I");
        }
    }

    @Test
    void runsAPreparedCopy() throws IOException {
        awaitNoConnections();
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(parse("", "COPY secret (id) FROM STDIN"), bind("", ""), execute("", 0));
            client.send(message('d', new byte[] {'7', '\n'}), message('c'), message('S'));

            assertThat(client.answers()).containsExactly("1", "2", "G", "C COPY 1", "Z I");
        }
    }

    @Test
    void skipsUntilSyncAfterError() throws IOException {
        awaitNoConnections();
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(
                    parse("", "SELECT missing FROM todo"),
                    bind("", ""),
                    message('D', 'P', ""),
                    execute("", 0),
                    message('S'),
                    parse("", "SELECT 1"),
                    bind("", ""),
                    execute("", 0),
                    SYNC);

            assertThat(client.answers()).containsExactly("E ERROR 42703 column \"missing\" does not exist", "Z I");
            assertThat(client.answers()).containsExactly("1", "2", "D 1", "C SELECT 1", "Z I");
        }
    }

    @Test
    void suspendsPortal() throws IOException {
        awaitNoConnections();
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(
                    parse("s", "VALUES (1), (2), (3)"),
                    bind("p", "s"),
                    execute("p", 2),
                    execute("p", 2),
                    message('C', 'P', "p"),
                    execute("p", 2),
                    SYNC);

            assertThat(client.answers())
                    .containsExactly(
                            "1",
                            "2",
                            "D 1",
                            "D 2",
                            "s",
                            "D 3",
                            "C SELECT 3",
                            "3",
                            "E ERROR 34000 portal \"p\" does not exist",
                            "Z I");
        }
    }

    @Test
    void statementsOfOneQueryAreOneTransaction() throws IOException {
        awaitNoConnections();
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(message('Q', "INSERT INTO todo (id) VALUES (901); INSERT INTO todo (id) VALUES (901)"));
            assertThat(client.answers())
                    .containsExactly(
                            "C INSERT 0 1",
                            "E ERROR 23505 duplicate key value violates unique constraint on todo.id",
                            "Z I");

            client.send(message('Q', "SELECT count(*) FROM todo WHERE id = 901"));
            assertThat(client.answers()).containsExactly("T 1", "D 0", "C SELECT 1", "Z I");

            client.send(message('Q', " ; "));
            assertThat(client.answers()).containsExactly("I", "Z I");
        }
    }

    @Test
    void failedTransactionIgnoresAllButItsEnd() throws IOException {
        awaitNoConnections();
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(
                    message('Q', "BEGIN"),
                    message('Q', "SELECT * FROM nowhere"),
                    message('Q', "SELECT 1"),
                    message('Q', "COMMIT"));

            assertThat(client.answers()).containsExactly("C BEGIN", "Z T");
            assertThat(client.answers()).containsExactly("E ERROR 42P01 relation \"nowhere\" does not exist", "Z E");
            assertThat(client.answers())
                    .containsExactly(
                            "E ERROR 25P02 an earlier statement of the transaction has failed: send ROLLBACK", "Z E");
            assertThat(client.answers()).containsExactly("C ROLLBACK", "Z I");
        }
    }

    @Test
    void rollsBackIdleTransactionThatHasWritten() throws IOException {
        awaitNoConnections();
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(message('Q', "BEGIN; INSERT INTO todo (id) VALUES (902)"));
            assertThat(client.answers()).endsWith("Z T");

            // waits for the writer, and so for the end of the transaction
            node.corrosion.write(Statement.of("DELETE FROM todo WHERE id = 902"));
            client.send(message('Q', "SELECT 1"));

            assertThat(client.answers().get(0))
                    .startsWith("E ERROR 25P03 the transaction was rolled back because it was idle");
            client.send(message('Q', "ROLLBACK"));
            assertThat(client.answers()).containsExactly("C ROLLBACK", "Z I");
        }
    }

    @Test
    void refusesFunctionCallAndOldProtocol() throws IOException {
        awaitNoConnections();
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(message('F', 1, NONE, NONE, NONE));
            assertThat(client.answers())
                    .containsExactly("E ERROR 0A000 function calls are not supported: use SELECT", "Z I");
        }
        try (RawClient client = new RawClient(node.port())) {
            client.startup(2 << 16, "user", "test");
            assertThat(client.answers())
                    .containsExactly("E FATAL 0A000 clients must use version 3.0 of the protocol, not 2.0", "closed");
        }
    }

    @Test
    void negotiatesNewerVersionOfProtocol() throws IOException {
        awaitNoConnections();
        try (RawClient client = new RawClient(node.port())) {
            client.startup((3 << 16) + 2, "user", "test", "_pq_.unknown", "1");

            assertThat(client.answers()).startsWith("v", "R").endsWith("Z I");
        }
    }

    @Test
    void answersEncryptionRequestsWithoutTls() throws IOException {
        awaitNoConnections();
        try (RawClient client = new RawClient(node.port())) {
            client.send(new byte[] {0, 0, 0, 8, 4, (byte) 0xd2, 0x16, 0x30}); // GSSENCRequest
            assertThat(client.read()).isEqualTo('N');
            client.send(new byte[] {0, 0, 0, 8, 4, (byte) 0xd2, 0x16, 0x2f}); // SSLRequest
            assertThat(client.read()).isEqualTo('N');
        }
    }

    @Test
    void endsConnectionOfOtherProtocols() throws IOException {
        awaitNoConnections();
        try (RawClient client = new RawClient(node.port())) {
            client.send("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(client.answer())
                    .isEqualTo(
                            "E FATAL 08P01 the first message has an impossible length: this port is for clients of PostgreSQL");
        }
    }

    @Test
    void endsConnectionThatSendsNoStartupMessage() throws IOException {
        awaitNoConnections();
        try (RawClient client = new RawClient(node.port())) {
            assertThat(client.read()).isEqualTo(-1); // after the timeout
        }
    }

    @Test
    void refusesConnectionsBeyondLimit() throws IOException {
        awaitNoConnections();
        try (RawClient first = RawClient.connect(node.port());
                RawClient second = RawClient.connect(node.port());
                RawClient third = RawClient.connect(node.port());
                RawClient fourth = new RawClient(node.port())) {
            fourth.startup(3 << 16, "user", "test");

            assertThat(fourth.answer()).startsWith("E FATAL 53300 too many connections: the limit is 3");
            for (RawClient client : List.of(first, second, third)) {
                client.send(message('Q', "SELECT 1"));
                assertThat(client.answers()).contains("D 1");
            }
        }
    }

    @Test
    void boundsMessagesAndStatements() throws IOException {
        awaitNoConnections();
        try (RawClient client = RawClient.connect(node.port())) {
            for (int i = 0; i < 5; i++) {
                client.send(parse("s" + i, "SELECT 1"), SYNC);
                assertThat(client.answers()).containsExactly("1", "Z I");
            }
            client.send(parse("s5", "SELECT 1"), SYNC);
            assertThat(client.answers().get(0)).startsWith("E ERROR 54000 the connection has 5 prepared statements");

            client.send(message('Q', "SELECT '" + "x".repeat(70_000) + "'"));
            assertThat(client.answer()).startsWith("E FATAL 54000 a message of 70");
        }
    }

    @Test
    void cancelNeedsSecret() throws IOException {
        awaitNoConnections();
        String endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";
        try (RawClient client = RawClient.connect(node.port())) {
            client.send(message('Q', endless));
            cancel(client.processId, client.secret + 1);
            assertThat(client.hasAnswer()).isFalse();
            await().until(
                            () -> { // a request that comes too early has no effect
                                cancel(client.processId, client.secret);
                                return client.hasAnswer();
                            });

            assertThat(client.answers()).containsExactly("E ERROR 57014 the client cancelled the statement", "Z I");
        }
    }

    private static void cancel(int processId, int secret) throws IOException {
        try (RawClient canceller = new RawClient(node.port())) {
            canceller.send(new dev.corrosion.postgres.type.PgBuffer()
                    .writeInt(16)
                    .writeInt(80_877_102)
                    .writeInt(processId)
                    .writeInt(secret)
                    .toByteArray());
            assertThat(canceller.read()).isEqualTo(-1);
        }
    }
}
