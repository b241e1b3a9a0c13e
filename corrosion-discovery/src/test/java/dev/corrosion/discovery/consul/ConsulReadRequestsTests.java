package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skyscreamer.jsonassert.JSONAssert;
import org.skyscreamer.jsonassert.JSONCompareMode;

/** Requests of typical Consul clients, and the fields that they read from the responses. */
@NullUnmarked
class ConsulReadRequestsTests {

    private static TestConsulAgent agent;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new TestConsulAgent(directory);
        agent.put("/v1/agent/service/register", """
                {"ID": "web-1", "Name": "web", "Address": "10.0.0.7", "Port": 443, "Tags": ["blue", "v1"],
                 "Meta": {"secure": "true", "zone": "z1"}, "Check": {"Name": "alive", "TTL": "1h", "Status": "passing"}}""");
        agent.put("/v1/agent/service/register", """
                {"ID": "web-2", "Name": "web", "Address": "10.0.0.8", "Port": 80, "Tags": ["blue"]}""");
    }

    /** The tests share one agent. */
    @AfterEach
    void removeRowsOfTest() {
        agent.node.write(Statement.of("DELETE FROM services WHERE source = ''"));
        agent.awaitLookups();
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    @Test
    void supportsPrometheusServiceDiscovery() throws Exception {
        assertResponse(
                "/v1/agent/self", "{Config: {Datacenter: dc1, NodeID: '" + agent.node.actorId() + "'}, Meta: {}}");
        assertResponse("/v1/catalog/services?stale=&wait=120000ms", "{web: [blue, v1]}");
        assertResponse(
                "/v1/health/service/web?stale=&tag=v1&wait=120000ms",
                "[{Node: {Address: '127.0.0.1', Datacenter: dc1, TaggedAddresses: {lan: '127.0.0.1'}},"
                        + " Service: {ID: '" + agent.instance("web-1") + "', Address: '10.0.0.7', Port: 443},"
                        + " Checks: [{CheckID: standing, Status: passing}, {CheckID: serfHealth, Status: passing},"
                        + " {Name: alive, Status: passing, ServiceName: web, ServiceTags: [blue, v1]}]}]");
    }

    @Test
    void metadataContainsSecureAndZoneForSpringCloud() throws Exception {
        assertResponse(
                "/v1/health/service/web?passing=true&consistent",
                "[{Service: {Meta: {secure: 'true', zone: z1}}}, {Service: {Meta: {secure: 'false'}}}]");
        // Spring applications store these values in columns.
        agent.node.write(Statement.of("INSERT INTO services (instance_id, service, host, port, secure, zone, version,"
                + " service_group, status) VALUES ('a', 'jvm', '10.0.0.9', 8443, 1, 'z2', '2.0', 'g', 'UP')"));
        agent.awaitLookups();
        String metadata = "{secure: 'true', zone: z2, version: '2.0', group: g}";
        assertResponse("/v1/health/service/jvm", "[{Service: {Meta: " + metadata + "}}]");
        assertResponse("/v1/catalog/service/jvm", "[{ServiceMeta: " + metadata + "}]");
    }

    @Test
    void returnsChecksByServiceStateAndNode() throws Exception {
        agent.put("/v1/agent/service/maintenance/web-2?enable=true&reason=new%20disk", "");
        String alive = "{CheckID: 'service:web-1', ServiceID: '" + agent.instance("web-1") + "', Status: passing}";
        String maintenance = "{CheckID: '_service_maintenance:" + agent.instance("web-2") + "', Status: critical}";
        String node = "{CheckID: standing, ServiceID: '', Status: passing},"
                + " {CheckID: serfHealth, ServiceID: '', Status: passing}";
        assertResponse("/v1/health/checks/web", "[" + alive + ", " + maintenance + "]");
        assertResponse("/v1/health/state/any", "[" + node + ", " + alive + ", " + maintenance + "]");
        assertResponse("/v1/health/state/critical", "[" + maintenance + "]");
        assertResponse("/v1/health/state/passing?filter=ServiceName%20is%20not%20empty", "[" + alive + "]");
        assertResponse("/v1/health/node/" + agent.node.actorId(), "[" + node + ", " + alive + ", " + maintenance + "]");
        assertResponse("/v1/agent/checks", "{'_service_maintenance:web-2': {Name: 'Service Maintenance Mode'}}");
        agent.put("/v1/agent/maintenance?enable=true", "");
        assertResponse("/v1/health/service/web?passing", "[]");
        agent.put("/v1/agent/maintenance?enable=false", "");
        assertResponse("/v1/health/service/web?passing", "[{}]");
        agent.put("/v1/agent/service/maintenance/web-2?enable=false", "");
        assertResponse("/v1/health/service/web?passing", "[{}, {}]");
    }

    @Test
    void returnsNodesLikeConsulServers() throws Exception {
        String address = "127.0.0.1:" + agent.node.status().address().getPort();
        assertResponse("/v1/status/peers", "['" + address + "']");
        assertThat(agent.get("/v1/status/leader").body()).isEqualTo("\"" + address + "\"");
        assertResponse("/v1/catalog/datacenters", "[dc1]");
        assertResponse("/v1/agent/members", "[{Addr: '127.0.0.1', Status: 1}]");
        assertResponse("/v1/catalog/nodes", "[{ID: '" + agent.node.actorId() + "', Address: '127.0.0.1', Meta: {}}]");
        assertResponse(
                "/v1/catalog/node/" + agent.node.actorId(),
                "{Node: {Address: '127.0.0.1'}, Services: {'" + agent.instance("web-1")
                        + "': {Service: web, Port: 443}}}");
        assertThat(agent.get("/v1/catalog/node/unknown").body()).isEqualTo("null");
        assertResponse("/v1/agent/service/web-1", "{ID: 'web-1', Service: web, Meta: {zone: z1}}");
        assertThat(agent.get("/v1/agent/service/unknown").statusCode()).isEqualTo(404);
        assertResponse("/v1/agent/services?filter=Port==80%20and%20Datacenter==dc1", "{'web-2': {Port: 80}}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "tag=blue | 2",
                "tag=BLUE&tag=v1 | 1",
                "tag=blue&tag=v2 | 0",
                "near=_agent&dc=dc1&pretty&cached&token=x | 2",
                "node-meta=rack:7 | 0",
                "filter=Service.Meta.zone == z1 or \"v1\" in Service.Tags | 1",
                "filter=Service.Port == 80 and Node.Datacenter == dc1 | 1",
                "filter=Service.Kind != `connect-proxy` | 2",
                "filter=Service.Connect.Native == false and Service.PeerName is empty | 2",
                "filter=Service.Connect.Native == true or Service.SocketPath != `` | 0",
                "filter=Service.Proxy.DestinationServiceName != web and Service.Proxy.LocalServicePort == 0 | 2",
                "filter=Service.Proxy.MeshGateway.Mode == local or Service.Proxy.Expose.Checks == true | 0",
                "filter=Service.Proxy.TransparentProxy.OutboundListenerPort == 0 | 2",
                "filter=Service.Proxy.Upstreams is empty and Service.Ports is empty | 2",
                "filter=Service.Proxy.Upstreams.DestinationName == db | 0",
                "filter=Node.PeerName == `` and Node.Partition == default and Checks.PeerName == `` | 2",
                "filter=Service.Locality.Zone == z1 or Node.Locality.Region == north | 0",
                "filter=Checks is empty | 0"
            })
    void appliesQueryParameters(String query, int expected) throws Exception {
        assertThat(agent.get("/v1/health/service/web?" + encode(query)).body().split("\"Node\":\\{", -1))
                .hasSize(expected + 1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "health/service/web?peer=x | Unknown parameter peer",
                "catalog/service/web?passing | Unknown parameter passing",
                "health/service/web?passing=maybe | Invalid passing 'maybe'; it must be true or false",
                "health/service/web?dc=dc2 | The only datacenter is dc1",
                "health/service/web?near=web | Only near=_agent",
                "health/service/web?partition=blue | Partitions are not supported",
                "health/service/nobody?filter=Service.Colour == red | Unknown field Service.Colour",
                "health/service/nobody?filter=Service.Proxy.Colour == red | Unknown field Service.Proxy.Colour",
                "catalog/services?filter=ServiceName | Invalid filter at character 12",
                "health/service/web?wait=soon | must be a duration",
                "health/service/web?index=first | must be a whole number",
                "health/state/well | must be one of [any, critical, passing, warning]",
                "kv/config/app | The key-value store is not supported"
            })
    void rejectsUnsupportedRequests(String request, String message) throws Exception {
        String[] parts = request.split("\\?", 2);
        HttpResponse<String> answer = agent.get("/v1/" + parts[0] + (parts.length > 1 ? "?" + encode(parts[1]) : ""));
        assertThat(answer.body()).contains(message);
        assertThat(answer.statusCode()).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({
        "catalog/service/web, ServiceConnect.Native == false and ServiceProxy.Mode == `` and PeerName == ``",
        "catalog/services, ServiceProxy.Upstreams is empty and ServiceSocketPath is empty",
        "catalog/nodes, PeerName is empty",
        "catalog/node/NODE, Connect.Native != true and Proxy.DestinationServiceID is empty",
        "health/state/any, PeerName is empty and ExposedPort == 0",
        "agent/services, Connect.Native == false and Proxy.Upstreams is empty",
        "agent/checks, ExposedPort == 0"
    })
    void filtersByFieldsThatAnswersOmit(String route, String filter) throws Exception {
        String path = "/v1/" + route.replace("NODE", agent.node.actorId().toString());

        assertThat(agent.get(path + "?filter=" + TestConsulAgent.encode(filter)).body())
                .isEqualTo(agent.get(path).body());
    }

    @Test
    void toleratesInvalidRows() throws Exception {
        agent.node.write(Statement.of("INSERT INTO services (instance_id, service, host, port, tags, metadata, status)"
                + " VALUES ('odd', 'web', '', 'many', 'none', '[', 'UP')"));
        agent.awaitLookups();
        assertResponse("/v1/catalog/services", "{web: [blue, v1]}");
        assertThat(agent.get("/v1/health/service/web").body()).contains("\"ID\":\"odd\"", "\"ID\":\"web-1@");
        assertThat(agent.get("/v1/health/service/web?passing").body()).doesNotContain("odd");
    }

    /** Encodes the names and values of a query string. */
    private static String encode(String query) {
        return Arrays.stream(query.split("&"))
                .map(parameter -> parameter.split("=", 2))
                .map(parts -> parts[0] + (parts.length > 1 ? "=" + TestConsulAgent.encode(parts[1]) : ""))
                .collect(Collectors.joining("&"));
    }

    private void assertResponse(String path, String expected) throws Exception {
        HttpResponse<String> answer = agent.get(path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        JSONAssert.assertEquals(expected, answer.body(), JSONCompareMode.LENIENT);
    }
}
