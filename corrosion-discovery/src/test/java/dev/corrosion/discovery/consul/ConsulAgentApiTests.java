package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.corrosion.Statement;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryOptions;
import dev.corrosion.discovery.foreign.CheckKind;
import dev.corrosion.discovery.foreign.ServiceCheck;
import dev.corrosion.discovery.foreign.Thresholds;
import dev.corrosion.spring.LiveStreams;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skyscreamer.jsonassert.JSONAssert;
import org.skyscreamer.jsonassert.JSONCompareMode;

/** Registration of services through Consul's agent API. */
@NullUnmarked
class ConsulAgentApiTests {

    private static final String WEB = """
            {"ID": "web-1", "Name": "web", "Address": "10.0.0.7", "Port": 8080, "Tags": ["blue", "v1"],
             "Meta": {"zone": "z1"}, "Weights": {"Passing": 3, "Warning": 1}, "EnableTagOverride": false,
             "Check": {"TTL": "1m30s", "Status": "passing", "Args": null, "GRPC": "",
                       "DeregisterCriticalServiceAfter": "90m"}}""";

    private TestConsulAgent agent;

    @BeforeEach
    void start(@TempDir Path directory) {
        agent = new TestConsulAgent(directory);
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    @Test
    void registersFindsAndDeregistersService() throws Exception {
        assertThat(put("/v1/agent/service/register", WEB).statusCode()).isEqualTo(200);
        // Right after the start, the node is not in the table of members yet.
        await().until(() -> !get("/v1/health/service/web?passing=true").body().equals("[]"));
        JSONAssert.assertEquals(
                "[{Service: {ID: '" + agent.instance("web-1") + "', Service: web, Address: '10.0.0.7', Port: 8080,"
                        + " Tags: [blue, v1], Meta: {zone: z1}, Weights: {Passing: 3}},"
                        + " Checks: [{CheckID: standing, Status: passing}, {CheckID: serfHealth, Status: passing},"
                        + " {CheckID: 'service:web-1', Status: passing}]}]",
                get("/v1/health/service/web?passing").body(),
                JSONCompareMode.LENIENT);
        JSONAssert.assertEquals("{web: [blue, v1]}", get("/v1/catalog/services").body(), JSONCompareMode.STRICT);
        JSONAssert.assertEquals(
                "[{ServiceName: web, ServiceAddress: '10.0.0.7', ServicePort: 8080}]",
                get("/v1/catalog/service/web?tag=blue").body(),
                JSONCompareMode.LENIENT);
        assertThat(get("/v1/catalog/service/web?tag=green").body()).isEqualTo("[]");
        JSONAssert.assertEquals(
                "{'web-1': {ID: 'web-1', Service: web}}",
                get("/v1/agent/services").body(),
                JSONCompareMode.LENIENT);
        assertThat(put("/v1/agent/service/deregister/web-1", "").statusCode()).isEqualTo(200);
        assertThat(put("/v1/agent/service/deregister/web-1", "").statusCode()).isEqualTo(404);
        assertThat(get("/v1/health/service/web").body()).isEqualTo("[]");
    }

    @Test
    void statusFollowsReportsAndMaintenance() throws Exception {
        put("/v1/agent/service/register", WEB);
        await().until(() -> countPassing() == 1);
        assertThat(put("/v1/agent/check/fail/service:web-1?note=disk%20full", "")
                        .statusCode())
                .isEqualTo(200);
        assertThat(countPassing()).isZero();
        JSONAssert.assertEquals(
                "{'service:web-1': {Status: critical, Output: 'disk full', ServiceID: 'web-1', Type: ttl}}",
                get("/v1/agent/checks").body(),
                JSONCompareMode.LENIENT);
        put("/v1/agent/check/update/service:web-1", "{\"Status\": \"passing\", \"Output\": \"fine\"}");
        assertThat(countPassing()).isEqualTo(1);
        put("/v1/agent/service/maintenance/web-1?enable=true", "");
        assertThat(countPassing()).isZero();
        put("/v1/agent/check/pass/service:web-1", "");
        assertThat(countPassing()).isZero();
        put("/v1/agent/service/maintenance/web-1?enable=false", "");
        assertThat(countPassing()).isEqualTo(1);
    }

    @Test
    void rejectsInvalidDefinitions() throws Exception {
        assertRejected("{", "not a JSON object");
        assertRejected("[]", "not a JSON object");
        assertRejected("{\"ID\": \"x\"}", "Field Name is missing");
        assertRejected("{\"Name\": \"x\", \"Port\": \"many\"}", "Port must be a whole number");
        assertRejected("{\"Name\": \"x\", \"Port\": 70000}", "from 0 to 65535");
        assertRejected("{\"Name\": \"x\", \"Tags\": \"blue\"}", "Tags must be a list");
        assertRejected("{\"Name\": \"x\", \"Check\": {\"TTL\": \"soon\"}}", "a duration such as 10s");
        assertRejected("{\"Name\": \"x\", \"Check\": {\"TTL\": \"1ms\"}}", "must be from PT1S");
        assertRejected("{\"Name\": \"x\", \"Check\": {\"HTTP\": \"http://h/\"}}", "must have an Interval");
        assertRejected("{\"Name\": \"x\", \"Check\": {\"Interval\": \"1s\"}}", "one of TTL, HTTP and TCP");
        assertRejected(
                "{\"Name\": \"x\", \"Check\": {\"HTTP\": \"file:///etc/passwd\", \"Interval\": \"1s\"}}",
                "http or https URL");
        assertRejected(
                "{\"Name\": \"x\", \"Check\": {\"Args\": [\"sh\"], \"Interval\": \"1s\"}}",
                "Checks with Args are not supported");
        assertRejected(
                "{\"Name\": \"x\", \"Sidecar\": {\"Port\": 1}}", "Unknown field Sidecar in a service definition");
        assertRejected(
                "{\"Name\": \"x\", \"Check\": {\"TTL\": \"9s\", \"OnFailure\": \"mail\"}}",
                "Unknown field OnFailure in a check definition");
        assertRejected("{\"Name\": \"x\", \"Partition\": \"blue\"}", "Partitions are not supported");
        assertRejected(
                "{\"Name\": \"x\", \"Connect\": {\"SidecarService\": {}}}", "Connect and Proxy are not supported");
        assertThat(agent.node.query(Statement.of("SELECT * FROM services"))).isEmpty();
        assertThat(get("/v1/agent/service/register").statusCode()).isEqualTo(405);
        assertThat(put("/v1/agent/check/register", "{}").statusCode()).isEqualTo(400);
    }

    @Test
    void keepsLocalityAndPorts() throws Exception {
        String ports = """
                [{"Name": "admin", "Port": 81, "Default": false}, {"Name": "http", "Port": 80, "Default": true}]""";
        String locality = "{\"Region\": \"eu\", \"Zone\": \"eu-1\"}";
        HttpResponse<String> answer = put("/v1/agent/service/register", """
                {"Name": "web", "Datacenter": "dc1", "Kind": "", "Ports": %s, "Locality": %s,
                 "Check": {"TTL": "1h", "Status": "passing", "Partition": "default", "Shell": "/bin/sh", "GRPCUseTLS": true}}""".formatted(ports, locality));

        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        String service = "{Port: 80, Ports: " + ports + ", Locality: " + locality + "}";
        JSONAssert.assertEquals(service, get("/v1/agent/service/web").body(), JSONCompareMode.LENIENT);
        JSONAssert.assertEquals(
                "[{Service: " + service + "}]",
                get("/v1/health/service/web?filter=Service.Ports.Name==admin").body(),
                JSONCompareMode.LENIENT);
        JSONAssert.assertEquals(
                "[{ServicePort: 80, ServicePorts: " + ports + ", ServiceLocality: " + locality + "}]",
                get("/v1/catalog/service/web?filter=ServiceLocality.Region==eu").body(),
                JSONCompareMode.LENIENT);
        try (CorrosionDiscovery discovery =
                new CorrosionDiscovery(agent.node, new LiveStreams(), DiscoveryOptions.DEFAULT)) {
            assertThat(discovery.instances("web").get(0).getMetadata())
                    .containsEntry("zone", "eu-1")
                    .doesNotContainKey("consul-fields");
        }
    }

    @Test
    void judgesRedirectItselfIfTheCheckSaysSo() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Location", "/login");
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().equals("/login") ? 200 : 302, -1);
            exchange.close();
        });
        server.start();
        try {
            HttpResponse<String> answer = put("/v1/agent/service/register", """
                    {"Name": "web", "Check": {"HTTP": "http://127.0.0.1:%s/", "Interval": "1s", "Status": "passing",
                     "DisableRedirects": true}}""".formatted(
                            server.getAddress().getPort()));

            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
            await().untilAsserted(
                            () -> assertThat(get("/v1/agent/checks").body()).contains("critical", ": 302"));
        } finally {
            server.stop(0);
        }
    }

    @Test
    void refusesByNameWhatItCannotHonour() throws Exception {
        Map<String, String> fields = Map.of(
                "'Kind': 'mesh-gateway'", "Services with Kind are not supported",
                "'socket_path': 'web.sock'", "Services with SocketPath are not supported",
                "'Check': {'grpc': '127.0.0.1:1', 'Interval': '1s'}", "Checks with GRPC are not supported",
                "'Check': {'TCP': '127.0.0.1:1', 'Interval': '1s', 'TCPUseTLS': true}", "TCPUseTLS is not supported",
                "'Check': {'TTL': '1h', 'Partition': 'blue'}", "Partitions are not supported",
                "'Ports': [{'Name': 'a', 'Port': 1}]", "Exactly one of Ports must be the Default",
                "'Ports': [{'Name': 'a', 'Port': 0, 'Default': true}]", "Each of Ports must have",
                "'Ports': [{'Name': 'a', 'Port': 1, 'Default': true}, {'Name': 'a', 'Port': 2}]",
                        "Each of Ports must have",
                "'Port': 2, 'Ports': [{'Name': 'a', 'Port': 1, 'Default': true}]", "Port differs from the default");
        for (Map.Entry<String, String> field : fields.entrySet()) {
            assertRejected(("{'Name': 'x', " + field.getKey() + "}").replace('\'', '"'), field.getValue());
        }
    }

    @Test
    void acceptsFieldNamesWithUnderscores() throws Exception {
        String body = """
                {"id": "db-1", "name": "db", "port": 5432, "enable_tag_override": true, "meta": {"My_Key": "a", "my_key": "b"},
                 "checks": [{"check_id": "db:http", "name": "ready", "http": "http://127.0.0.1:1/ready", "method": "HEAD",
                   "header": {"Host": ["db.example"]}, "interval": "1m30s", "timeout": "2m",
                   "success_before_passing": 2, "failures_before_critical": 3, "tls_skip_verify": true,
                   "deregister_critical_service_after": "1h30m"}]}""";
        assertThat(put("/v1/agent/service/register", body).statusCode()).isEqualTo(200);
        assertThat(agent.registry.local().all().get(0).service().address().metadata())
                .containsOnly(Map.entry("My_Key", "a"), Map.entry("my_key", "b"));
        ServiceCheck check =
                agent.registry.local().all().get(0).service().checks().get(0);
        assertThat(check.id()).isEqualTo("db:http");
        assertThat(check.name()).isEqualTo("ready");
        assertThat(check.thresholds()).isEqualTo(new Thresholds(2, 3, 3));
        assertThat(check.deregisterAfter()).isEqualTo(Duration.ofMinutes(90));
        assertThat(check.kind())
                .isEqualTo(new CheckKind.Http(
                        URI.create("http://127.0.0.1:1/ready"),
                        "HEAD",
                        Map.of("Host", "db.example"),
                        "",
                        new CheckKind.Tls("", true),
                        Duration.ofSeconds(90),
                        Duration.ofMinutes(2),
                        true));
    }

    @Test
    void requiresTokenWithPermission() throws Exception {
        assertThat(agent.send("PUT", "/v1/agent/service/register", WEB, TestConsulAgent.READER)
                        .statusCode())
                .isEqualTo(403);
        assertThat(agent.send("GET", "/v1/agent/services", "", "unknown-and-wrong-too")
                        .statusCode())
                .isEqualTo(401);
        assertThat(agent.send("GET", "/v1/agent/services", "", TestConsulAgent.READER)
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void defaultsToAddressOfNode() throws Exception {
        put(
                "/v1/agent/service/register",
                "{\"Name\": \"db\", \"Port\": 5432, \"Check\": {\"TCP\": \"[::1]:5432\"," + " \"Interval\": \"10s\"}}");
        assertThat(agent.node.query(Statement.of("SELECT host, port FROM services")))
                .singleElement()
                .satisfies(row -> assertThat(row.values()).containsExactly("127.0.0.1", 5432L));
        assertThat(agent.registry
                        .local()
                        .all()
                        .get(0)
                        .service()
                        .checks()
                        .get(0)
                        .kind()
                        .toString())
                .contains("host=::1, port=5432");
    }

    private int countPassing() throws Exception {
        return get("/v1/health/service/web?passing").body().split("\"Node\":\\{", -1).length - 1;
    }

    private void assertRejected(String body, String message) throws Exception {
        HttpResponse<String> response = put("/v1/agent/service/register", body);
        assertThat(response.body()).contains(message);
        assertThat(response.statusCode()).isEqualTo(400);
    }

    private HttpResponse<String> put(String path, String body) throws Exception {
        return agent.put(path, body);
    }

    private HttpResponse<String> get(String path) throws Exception {
        return agent.get(path);
    }
}
