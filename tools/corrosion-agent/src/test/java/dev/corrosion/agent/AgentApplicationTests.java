package dev.corrosion.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.dns.autoconfigure.DnsServerLifecycle;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests the agent with the settings of an operator. */
@NullUnmarked
class AgentApplicationTests {

    @TempDir
    Path directory;

    private ConfigurableApplicationContext agent;

    @BeforeEach
    void start() throws Exception {
        Files.writeString(directory.resolve("todo.sql"), "CREATE TABLE todo (id TEXT PRIMARY KEY, title TEXT);");
        agent = AgentApplication.run(
                "--corrosion.agent=http://127.0.0.1:1", // set for the command line and applications
                "--corrosion.http.port=0",
                "--corrosion.console.enabled=true",
                "--corrosion.dns.port=0",
                "--corrosion.cluster.port=0",
                "--corrosion.node.data-directory=" + directory.resolve("data"),
                "--corrosion.schema.locations=file:" + directory + "/*.sql");
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    private HttpResponse<String> send(String method, String path) throws Exception {
        return send(method, path, "");
    }

    private HttpResponse<String> send(String method, String path, String body) throws Exception {
        int port = agent.getBean(HttpServerLifecycle.class).port();
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .header("Content-Type", "application/json")
                                .header(
                                        "X-Corrosion-Token",
                                        Files.readString(directory.resolve("data/corrosion.db.token-console"))
                                                .strip())
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void servesHealthMetricsAndCatalogue() throws Exception {
        assertThat(send("GET", "/v1/health").statusCode()).isEqualTo(200);
        assertThat(send("GET", "/v1/metrics").body())
                .contains("corrosion_writes_total", "jvm_memory_used_bytes", "corrosion_commit");
        assertThat(send("POST", "/v1/metrics").statusCode()).isEqualTo(405);
        assertThat(send("GET", "/v1/catalog/nodes").body())
                .contains("\"" + HostName.find().orElseThrow() + "\"");
    }

    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // the client that every JDK has; the server is that of this test
    @Test
    void servicesAreFoundByDnsAndPrometheus() throws Exception {
        send("PUT", "/v1/agent/service/register", """
                {"ID": "db-1", "Name": "db", "Address": "10.0.0.7", "Port": 5432}""");
        assertThat(send("GET", "/v1/prometheus/targets").body()).contains("\"targets\":[\"10.0.0.7:5432\"]");

        int port = agent.getBean(DnsServerLifecycle.class).port();
        DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "com.sun.jndi.dns.DnsContextFactory",
                Context.PROVIDER_URL,
                "dns://127.0.0.1:" + port)));
        await().ignoreExceptionsInstanceOf(NameNotFoundException.class)
                .untilAsserted(() -> assertThat(dns.getAttributes("db.service.consul", new String[] {"SRV"})
                                .get("SRV")
                                .get())
                        .isEqualTo("1 1 5432 0a000007.addr.consul."));
        assertThat(send("GET", "/v1/metrics").body()).contains("corrosion_dns_responses_total{code=\"NOERROR\"} ");
    }

    @Test
    void clientsOfEurekaAndConsulFindEachOther() throws Exception {
        send("PUT", "/v1/agent/service/register", """
                {"Name": "db", "Address": "127.0.0.7", "Port": 5432, "Meta": {"zone": "a"}}""");
        send("POST", "/eureka/apps/ORDERS", """
                {"instance": {"app": "ORDERS", "vipAddress": "orders", "hostName": "127.0.0.8", "ipAddr": "127.0.0.8",
                "securePort": {"$": 8443, "@enabled": true}, "metadata": {"zone": "b"}, "dataCenterInfo": {"name": "MyOwn"}}}""");

        await().untilAsserted(() -> {
            assertThat(send("GET", "/eureka/vips/db").body())
                    .contains("<status>UP</status>", "<port enabled=\"true\">5432</port>", "<zone>a</zone>");
            assertThat(send("GET", "/v1/health/service/orders?passing").body())
                    .contains("\"Port\":8443", "\"zone\":\"b\"", "\"secure\":\"true\"");
        });
    }

    @Test
    void isNamedAfterItsHostUnlessItHasAName() {
        assertThat(agent.getBean(Corrosion.class).status().name())
                .isEqualTo(HostName.find().orElseThrow());
        assertThat(agent.getBean(CorrosionOptions.class).application()).isNullOrEmpty();
        assertThat(agent.getEnvironment().getProperty("spring.application.name"))
                .isEqualTo("agent");
        for (String property : List.of("corrosion.node.name", "spring.application.name")) {
            agent.close();
            agent = AgentApplication.run(
                    "--" + property + "=edge",
                    "--corrosion.http.port=0",
                    "--corrosion.cluster.port=0",
                    "--corrosion.node.data-directory=" + directory.resolve(property));
            assertThat(agent.getBean(Corrosion.class).status().name()).isEqualTo("edge");
        }
    }

    @Test
    void servesConsole() throws Exception {
        assertThat(send("GET", "/corrosion").statusCode()).isEqualTo(302);
        assertThat(send("GET", "/corrosion/").body()).contains("<title>Corrosion</title>");
        assertThat(send("GET", "/corrosion/api/node").body())
                .contains(
                        "\"name\":\"" + HostName.find().orElseThrow(),
                        "\"views\":[\"config\",\"services\"]",
                        "\"readOnly\":\"");
        assertThat(send("GET", "/corrosion/api/rows?table=todo").body()).contains("\"columns\":[\"id\",\"title\"]");
        assertThat(send("GET", "/corrosions").statusCode()).isEqualTo(404);
    }

    @Test
    void reloadsSchemaWithoutRestart() throws Exception {
        Corrosion node = agent.getBean(Corrosion.class);
        node.write(Statement.of("INSERT INTO todo VALUES ('1', 'milk')"));
        Path added = directory.resolve("note.sql");

        Files.writeString(added, "CREATE TABLE note (id TEXT PRIMARY KEY);\nCREATE TABEL other;");
        HttpResponse<String> refused = send("PUT", "/v1/schema/reload");
        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains("note.sql").contains("line 2");

        Files.writeString(added, "CREATE TABLE note (id TEXT PRIMARY KEY);");
        assertThat(send("PUT", "/v1/schema/reload").body()).isEqualTo("{\"steps\":[\"create the table note\"]}");
        node.write(Statement.of("INSERT INTO note VALUES ('1')"));
        assertThat(node.query(Statement.of("SELECT title FROM todo"))).hasSize(1);
    }
}
