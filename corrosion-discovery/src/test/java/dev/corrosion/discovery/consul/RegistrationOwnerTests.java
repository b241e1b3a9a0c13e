package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.internal.FileMode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;

/** The node that an instance is registered with is its source of truth, whatever happens to the tables. */
@Tag("medium")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class RegistrationOwnerTests {

    private static final String REGISTER = "/v1/agent/service/register";
    private static final String PASSING = "/v1/health/service/web?passing";
    private static final String WEB = """
            {"Name": "web", "Port": 80, "TaggedAddresses": {"wan": {"Address": "127.0.0.9", "Port": 1}},
             "Check": {"TTL": "1h", "Status": "passing"}}""";

    @TempDir
    Path directory;

    private TestConsulAgent agent;

    @BeforeEach
    void start() throws Exception {
        agent = new TestConsulAgent(directory);
        agent.put(REGISTER, WEB);
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    @Test
    void survivesDeletionOfRowsBeforeRegistryStarts() throws Exception {
        agent.put("/v1/agent/check/warn/service:web", "");
        agent.put("/v1/agent/service/maintenance/web?enable=true&reason=disk", "");
        agent.put("/v1/agent/maintenance?enable=true&reason=kernel", "");
        agent.put(REGISTER, "{\"Name\": \"gone\"}");
        agent.put("/v1/agent/service/deregister/gone", "");
        restart("DELETE FROM services", "DELETE FROM checks");
        assertThat(column("SELECT service FROM services")).containsExactly("web");
        assertThat(column("SELECT status FROM checks")).containsExactly("WARNING");
        assertThat(agent.get("/v1/health/service/web").body()).contains("\"disk\"", "\"kernel\"", "127.0.0.9");
    }

    @Test
    void survivesRestoreOfDatabaseWithNewIdentity() throws Exception {
        String before = agent.instance("web");
        agent.node.backup(directory.resolve("backup"));
        agent.put(REGISTER, "{\"Name\": \"later\"}");
        agent.close();
        Files.move(directory.resolve("backup"), directory.resolve("data.db"), StandardCopyOption.REPLACE_EXISTING);
        restart();
        assertThat(agent.instance("web")).isNotEqualTo(before);
        assertThat(column("SELECT instance_id FROM services")).contains(agent.instance("web"), agent.instance("later"));
    }

    @Test
    void adoptsRowsOfVersionWithoutFiles() throws Exception {
        agent.close();
        Path registrations = directory.resolve("data.db-registrations");
        if (FileMode.isSupported(registrations)) {
            assertThat(Files.getPosixFilePermissions(registrations))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
        FileSystemUtils.deleteRecursively(registrations);
        restart();
        restart("DELETE FROM services");
        assertThat(column("SELECT port FROM services")).containsExactly("80");
        // That version runs again, after a rollback.
        agent.put(REGISTER, "{\"Name\": \"gone\"}");
        restart(
                "DELETE FROM services WHERE service = 'gone'",
                "UPDATE services SET port = 81, node_started = node_started + 1");
        assertThat(column("SELECT port FROM services")).containsExactly("81");
    }

    @Test
    void replacesDamagedFileByRows(CapturedOutput output) throws Exception {
        agent.close();
        Files.writeString(directory.resolve("data.db-registrations/log"), "{", StandardCharsets.UTF_8);
        restart();
        assertThat(column("SELECT service FROM services")).containsExactly("web");
        assertThat(output).contains("is damaged");
        assertThat(agent.node.status().warnings()).singleElement().asString().contains("registrations", "is damaged");
        restart();
        assertThat(agent.node.status().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsMaintenanceOfNodeAndWarnsIfLogIsEmptyOrMissingAfterCrash(boolean missing) throws Exception {
        agent.put("/v1/agent/maintenance?enable=true&reason=kernel", "");
        agent.close();
        Path registrations = directory.resolve("data.db-registrations");
        FileSystemUtils.deleteRecursively(registrations); // a crash leaves no other file
        Files.createDirectory(registrations);
        if (!missing) {
            Files.createFile(registrations.resolve("log"));
        }
        restart();
        assertThat(column("SELECT status_detail FROM services")).containsExactly("node maintenance: kernel");
        assertThat(agent.node.status().warnings()).singleElement().asString().contains("registrations", "is damaged");
    }

    @Test
    void restoresAlteredRows() {
        String rows =
                "SELECT host || s.status || s.node_id || check_id || c.status FROM services s JOIN checks c USING (instance_id)";
        List<String> wanted = column(rows);
        for (String change : List.of(
                "UPDATE services SET host = '127.0.0.8', status = 'DOWN', node_id = 'x'",
                "UPDATE checks SET status = 'CRITICAL'",
                "DELETE FROM checks",
                "DELETE FROM services",
                "INSERT INTO checks (instance_id, check_id) SELECT instance_id, 'other' FROM services")) {
            agent.node.write(Statement.of(change));
            await().until(() -> column(rows).equals(wanted));
        }
    }

    @Test
    void servesAndChecksWhileTransactionHoldsWriter() throws Exception {
        String index = agent.get(PASSING).headers().firstValue("x-consul-index").orElseThrow();
        CompletableFuture<HttpResponse<String>> watch;
        DataSourceOptions endless = new DataSourceOptions(Duration.ofDays(1), Duration.ofDays(1), Duration.ofDays(1));
        try (ServerSocket port = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
                Connection holder = agent.node.dataSource(endless).getConnection();
                var statement = holder.createStatement()) {
            BusyWriter.occupy(holder);
            statement.executeUpdate("INSERT INTO machines (node_id) VALUES ('holder')");
            watch = agent.getLater(PASSING + "&index=" + index);
            assertAccepted(
                    REGISTER,
                    "{\"Name\": \"db\", \"Check\": {\"Interval\": \"1s\", \"TCP\": \"127.0.0.1:" + port.getLocalPort()
                            + "\"}}");
            assertAccepted("/v1/agent/check/pass/service:web", "");
            assertAccepted("/v1/agent/check/fail/service:web", "");
            await().until(() ->
                    agent.get("/v1/agent/checks?filter=Status==passing").body().contains("service:db"));
            assertThat(agent.get("/v1/catalog/services").body()).isEqualTo("{\"web\":[]}");
            holder.commit(); // fails if the writer was taken from it
        }
        assertThat(watch.get().body()).isEqualTo("[]");
        await().until(() -> column("SELECT service FROM services").contains("db"));
    }

    @Test
    void acceptsIdOfCatalogueAndLeavesEqualIdOfOtherNode() throws Exception {
        agent.node.write(Statement.of(
                "INSERT INTO services (instance_id, node_id, source) VALUES ('web@other', 'other', 'api')"));
        String id = agent.instance("web");
        assertAccepted(REGISTER, "{\"Name\": \"web\", \"ID\": \"" + id + "\"}");
        assertAccepted("/v1/agent/check/register", "{\"Name\": \"c\", \"TTL\": \"1h\", \"ServiceID\": \"" + id + "\"}");
        assertAccepted("/v1/agent/service/maintenance/" + id + "?enable=true", "");
        assertThat(agent.get("/v1/agent/service/" + id).statusCode()).isEqualTo(200);
        assertThat(agent.put("/v1/agent/service/deregister/web@other", "").statusCode())
                .isEqualTo(404);
        assertThat(agent.put("/v1/agent/service/deregister/" + id, "").statusCode())
                .isEqualTo(200);
        assertThat(column("SELECT instance_id FROM services")).containsExactly("web@other");
    }

    private void assertAccepted(String path, String body) throws Exception {
        HttpResponse<String> answer = agent.send("PUT", path, body, TestConsulAgent.SECRET);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    private void restart(String... meanwhile) {
        agent.close();
        agent = new TestConsulAgent(
                directory, node -> Stream.of(meanwhile).forEach(sql -> node.write(Statement.of(sql))));
        agent.awaitLookups();
    }

    private List<String> column(String sql) {
        return agent.node.query(Statement.of(sql)).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }
}
