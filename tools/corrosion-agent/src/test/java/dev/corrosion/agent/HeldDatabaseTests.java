package dev.corrosion.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.postgres.autoconfigure.PostgresServerLifecycle;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionAgentClientAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;

/** An agent holds named databases, and each way into it selects one or is refused. */
@Tag("long")
class HeldDatabaseTests {

    private static final String QUERY = "\"SELECT item FROM orders\"";

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;

    HeldDatabaseTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void clientsSelectADatabase() throws Exception {
        for (String folder : List.of("schema/shop", "schema/billing")) {
            Files.writeString(
                    Files.createDirectories(directory.resolve(folder)).resolve("orders.sql"),
                    "CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT);");
        }
        try (ConfigurableApplicationContext agent =
                run("holder", "--corrosion.database.held[0].name=shop", "--corrosion.database.held[1].name=billing")) {
            await().until(() -> send(agent, "GET", "/v1/ready", "").startsWith("200"));
            send(agent, "POST", "/v1/databases/shop/transactions", "[\"INSERT INTO orders (item) VALUES ('tea')\"]");

            assertThat(send(agent, "POST", "/v1/databases/shop/queries", QUERY)).contains("tea");
            assertThat(send(agent, "POST", "/v1/databases/billing/queries", QUERY))
                    .startsWith("200")
                    .doesNotContain("tea");
            assertThat(send(agent, "POST", "/v1/queries", QUERY)).contains("no such table");
            assertThat(send(agent, "POST", "/v1/databases/global/queries", QUERY))
                    .contains("no such table");
            assertThat(send(agent, "POST", "/v1/databases/other/queries", QUERY))
                    .startsWith("404")
                    .contains("only global, billing, shop");
            assertThat(send(agent, "GET", "/v1/databases/shop/catalog/services", ""))
                    .startsWith("404");
            assertThat(send(agent, "PUT", "/v1/databases/shop/schema/reload", ""))
                    .startsWith("200");
            Files.writeString(directory.resolve("schema/shop/notes.sql"), "CREATE TABLE notes (id TEXT PRIMARY KEY);");
            assertThat(send(agent, "PUT", "/v1/schema/reload?named=false", ""))
                    .startsWith("200")
                    .doesNotContain("notes");
            assertThat(send(agent, "PUT", "/v1/schema/reload", "")).contains("create the table notes");
            assertThat(send(agent, "GET", "/v1/metrics", "")).contains("database=\"shop\"", "database=\"global\"");

            assertThat(send(agent, "GET", "/corrosion/databases/shop/", "")).contains("<!doctype html>");
            assertThat(send(agent, "GET", "/corrosion/databases/shop/api/node", ""))
                    .contains("\"shownDatabase\":\"shop\"");
            assertThat(send(agent, "POST", "/corrosion/databases/shop/api/query", QUERY))
                    .contains("tea");
            assertThat(send(agent, "GET", "/corrosion/databases/other/api/node", ""))
                    .startsWith("404");

            assertThat(postgres(agent, "shop")).contains("tea");
            assertThat(postgres(agent, "billing")).contains("SELECT 0");
            assertThat(postgres(agent, "global")).contains("42P01");
            assertThat(postgres(agent, "shpo")).contains("3D000");

            usesAgent(agent, "shop").run(application -> {
                assertThat(application
                                .getBean(CorrosionTemplate.class)
                                .query(String.class, "SELECT item FROM orders")
                                .blockFirst())
                        .isEqualTo("tea");
                assertThat(application
                                .getBean(CorrosionDatabases.class)
                                .global()
                                .status()
                                .tables())
                        .contains("services");
            });
            usesAgent(agent, "other").run(application -> assertThat(application)
                    .getFailure()
                    .hasStackTraceContaining("does not hold the database other"));

            String seed = "--corrosion.cluster.bootstrap=127.0.0.1:"
                    + agent.getBean(Corrosion.class).status().address().getPort();
            try (ConfigurableApplicationContext plain = run("plain", seed)) {
                await().until(() -> postgres(plain, "shop").contains("3D000"));
                assertThat(postgres(plain, "anything")).contains("42P01");
            }
            try (ConfigurableApplicationContext copy =
                    run("copy", seed, "--corrosion.database.name=shop", "--corrosion.schema.locations=")) {
                assertThat(send(copy, "POST", "/v1/databases/shop/queries", QUERY))
                        .contains("tea");
                assertThat(send(
                                copy,
                                "PUT",
                                "/v1/agent/service/register",
                                "{\"Name\": \"db\", \"Address\": \"127.0.0.7\", \"Port\": 1}"))
                        .startsWith("200");
                await().until(() ->
                        send(agent, "GET", "/v1/catalog/services", "").contains("db"));
            }
        }
    }

    private ApplicationContextRunner usesAgent(ConfigurableApplicationContext agent, String database) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CorrosionAgentClientAutoConfiguration.class, CorrosionAutoConfiguration.class))
                .withPropertyValues("corrosion.agent=" + url(agent), "corrosion.database.name=" + database);
    }

    private ConfigurableApplicationContext run(String name, String... arguments) {
        List<String> all = new ArrayList<>(List.of(
                "--corrosion.http.port=0",
                "--corrosion.postgres.port=0",
                "--corrosion.cluster.port=0",
                "--corrosion.console.enabled=true",
                "--corrosion.node.data-directory=" + directory.resolve(name)));
        if (name.equals("holder")) {
            all.add("--corrosion.schema.locations=file:" + directory + "/schema/*.sql");
        }
        all.addAll(List.of(arguments));
        return AgentApplication.run(all.toArray(String[]::new));
    }

    private static String url(ConfigurableApplicationContext agent) {
        return "http://127.0.0.1:" + agent.getBean(HttpServerLifecycle.class).port();
    }

    /** Returns the status and the body of the response. */
    private String send(ConfigurableApplicationContext agent, String method, String path, String body)
            throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(url(agent) + path))
                        .header("Content-Type", "application/json")
                        .header(
                                "X-Corrosion-Token",
                                Files.readString(Path.of(
                                                agent.getEnvironment()
                                                        .getRequiredProperty("corrosion.node.data-directory"),
                                                "corrosion.db.token-console"))
                                        .strip())
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    /** Returns all that the server answers to a connection with one query. */
    private static String postgres(ConfigurableApplicationContext agent, String database) throws IOException {
        byte[] startup = ("user\0test\0database\0" + database + "\0\0").getBytes(StandardCharsets.UTF_8);
        byte[] query = "SELECT item FROM orders\0".getBytes(StandardCharsets.UTF_8);
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                agent.getBean(PostgresServerLifecycle.class).port())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.write(ByteBuffer.allocate(8 + startup.length)
                    .putInt(8 + startup.length)
                    .putInt(3 << 16)
                    .put(startup)
                    .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String greeting = answer(in);
            if (greeting.contains("FATAL")) {
                return greeting;
            }
            out.writeByte('Q');
            out.writeInt(4 + query.length);
            out.write(query);
            return answer(in);
        }
    }

    /** Reads up to an error, or until the server is ready for a query. */
    private static String answer(DataInputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        int type;
        do {
            type = in.readByte();
            text.append(new String(in.readNBytes(in.readInt() - 4), StandardCharsets.UTF_8));
        } while (type != 'Z' && type != 'E');
        return text.toString();
    }
}
