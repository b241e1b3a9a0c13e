package dev.corrosion.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.build.TestJvm;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.postgres.autoconfigure.PostgresServerLifecycle;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Types;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs an agent with unusual digits, case rules and charset, in a process of its own, since constants are built only once. */
@Tag("long")
class LocaleTests {

    @ParameterizedTest
    @CsvSource({"ar, SA", "tr, TR"})
    void answersAlikeInEveryLocale(String language, String country, @TempDir Path directory) throws Exception {
        Files.writeString(
                directory.resolve("items.sql"),
                "create table ITEMS (ID integer primary key not null, TITLE text default 'çığ');");
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(TestJvm.command(
                        "-Duser.language=" + language,
                        "-Duser.country=" + country,
                        "-Dfile.encoding=ISO-8859-1",
                        LocaleTests.class.getName(),
                        directory.toString()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor())
                    .as("%s", Files.readString(log, ISO_8859_1))
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws Exception {
        try (var agent = AgentApplication.run(
                "--corrosion.http.port=0",
                "--corrosion.postgres.port=0",
                "--corrosion.cluster.port=0",
                "--corrosion.node.data-directory=" + Path.of(arguments[0], "data"),
                "--corrosion.schema.locations=file:" + arguments[0] + "/*.sql")) {
            checkDiscovery(agent.getBean(HttpServerLifecycle.class).port());
            checkMetadata(agent.getBean(Corrosion.class));
            checkPostgres(agent.getBean(PostgresServerLifecycle.class).port());
        }
    }

    private static void checkDiscovery(int port) throws Exception {
        http(port, "PUT", "/v1/agent/service/register", "{\"Name\":\"BILLING\",\"Port\":4711,\"Tags\":[\"çığ\"]}");
        await().untilAsserted(() -> assertThat(http(port, "GET", "/v1/health/service/billing?passing", ""))
                .contains("\"Port\":4711", "çığ"));
    }

    private static void checkMetadata(Corrosion node) throws Exception {
        try (Connection connection = node.dataSource().getConnection();
                ResultSet columns = connection.getMetaData().getColumns(null, null, "ITEMS", "ID");
                ResultSet keys = connection.getMetaData().getPrimaryKeys(null, null, "ITEMS")) {
            assertThat(columns.next()).isTrue();
            assertThat(columns.getInt("data_type")).isIn(Types.INTEGER, Types.BIGINT);
            assertThat(columns.getInt("ordinal_position")).isEqualTo(1);
            assertThat(keys.next()).isTrue();
            assertThat(keys.getString("COLUMN_NAME")).isEqualTo("ID");
        }
    }

    private static void checkPostgres(int port) throws Exception {
        assertThat(postgres(port, "begin; insert into items (id) values (42); commit"))
                .contains("INSERT 0 1", "COMMIT");
        assertThat(postgres(port, "SELECT TITLE, ID::BIGINT + 0.5 FROM ITEMS")).contains("çığ", "42.5", "SELECT 1");
        assertThat(postgres(port, "SELECT port FROM healthy_instances WHERE service = 'billing'"))
                .contains("4711");
        assertThat(postgres(port, "SELECT data_type FROM INFORMATION_SCHEMA.COLUMNS WHERE lower(table_name) = 'items'"))
                .contains("bigint", "SELECT 2");
        assertThat(postgres(port, "SELECT now()")).containsPattern("[0-9]{4}-[0-9]{2}-[0-9]{2}");
    }

    private static String http(int port, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString(UTF_8))
                .body();
    }

    /** Returns the messages that answer a simple query. */
    private static String postgres(int port, String sql) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            send(out, "", "\0\3\0\0user\0test\0\0");
            DataInputStream in = new DataInputStream(socket.getInputStream());
            untilReady(in);
            send(out, "Q", sql + "\0");
            return untilReady(in);
        }
    }

    private static String untilReady(DataInputStream in) throws Exception {
        StringBuilder messages = new StringBuilder();
        byte type;
        do {
            type = in.readByte();
            messages.append(new String(in.readNBytes(in.readInt() - Integer.BYTES), UTF_8));
        } while (type != 'Z');
        return messages.toString();
    }

    private static void send(DataOutputStream out, String type, String body) throws Exception {
        byte[] bytes = body.getBytes(UTF_8);
        out.writeBytes(type);
        out.writeInt(Integer.BYTES + bytes.length);
        out.write(bytes);
    }
}
