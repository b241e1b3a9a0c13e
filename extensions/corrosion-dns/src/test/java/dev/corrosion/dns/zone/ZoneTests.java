package dev.corrosion.dns.zone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CatalogService;
import dev.corrosion.discovery.registration.TrafficRuleWriter;
import dev.corrosion.dns.Catalogue;
import dev.corrosion.dns.DnsClient;
import dev.corrosion.dns.DnsClient.Result;
import dev.corrosion.dns.message.RecordType;
import dev.corrosion.dns.server.DnsServer;
import dev.corrosion.dns.server.TestServers;
import dev.corrosion.test.TestCluster;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;

/** The names that are found, and their records. */
@NullUnmarked
class ZoneTests {

    private static TestCluster cluster;
    private static Catalogue catalogue;
    private static DnsServer server;
    private static DnsClient client;

    @BeforeAll
    static void start() {
        cluster = Catalogue.cluster(1);
        catalogue = new Catalogue(cluster.node(0).corrosion(), Catalogue.options());
        catalogue.register("db-1", "db", "10.0.0.1", 5432, "Primary", "v1.2");
        catalogue.register("db-2", "db", "10.0.0.2", 5432, "replica");
        catalogue.register("db-3", "db", "fd00::3", 5432, "replica");
        catalogue.register("a-1", "Order_Service", "10.0.0.4", 80);
        catalogue.register("b-1", "com.example.orders", "10.0.0.5", 80);
        catalogue.register("c-1", "named", "localhost", 80);
        catalogue.register("e-1", "jobs", "10.0.0.6", 0);
        catalogue.register("f-1", "last", "10.0.0.7", 80);
        server = TestServers.start(catalogue.follower::zone);
        client = new DnsClient(server.address().getPort());
        await().until(() -> !client.ask("A", "last.service.consul").answers().isEmpty()
                && client.ask("A", "named.service.consul").answers().toString().contains(" A "));
    }

    @AfterAll
    static void stop() {
        server.close();
        catalogue.close();
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({
        "db.service.consul, 10.0.0.1 10.0.0.2",
        "DB.Service.DC1.consul., 10.0.0.1 10.0.0.2",
        "db.service.dc1.dc.consul, 10.0.0.1 10.0.0.2",
        "replica.db.service.consul, 10.0.0.2",
        "primary.db.service.consul, 10.0.0.1",
        "v1.2.db.service.consul, 10.0.0.1",
        "_db._tcp.service.consul, 10.0.0.1 10.0.0.2",
        "_db._replica.service.consul, 10.0.0.2",
        "_db._tcp.consul, 10.0.0.1 10.0.0.2",
        "order-service.service.consul, 10.0.0.4",
        "order_service.service.consul, 10.0.0.4",
        "com-example-orders.service.consul, 10.0.0.5",
        "com.example.orders.service.consul, 10.0.0.5",
        "order.service.service.consul, 10.0.0.4",
        "node-0.node.consul, 127.0.0.1",
        "node-0.node.dc1.consul, 127.0.0.1",
        "0a000009.addr.consul, 10.0.0.9",
        "ns.consul, 127.0.0.1"
    })
    void findsAddresses(String name, String addresses) throws Exception {
        Result result = client.ask("A", name);
        assertThat(result.code()).isEqualTo("NoError");
        assertThat(result.answers().stream().map(answer -> answer.replaceAll(".* A ", "")))
                .containsExactlyInAnyOrder(addresses.split(" "));
    }

    @Test
    void servicesHavePortsAndAddresses() throws Exception {
        Result result = client.ask("SRV", "db.service.consul");
        assertThat(result.answers())
                .containsExactlyInAnyOrder(
                        "db.service.consul. SRV 1 1 5432 0a000001.addr.consul.",
                        "db.service.consul. SRV 1 1 5432 0a000002.addr.consul.",
                        "db.service.consul. SRV 1 1 5432 fd000000000000000000000000000003.addr.consul.");
        assertThat(result.more())
                .containsExactlyInAnyOrder(
                        "0a000001.addr.consul. A 10.0.0.1",
                        "0a000002.addr.consul. A 10.0.0.2",
                        "fd000000000000000000000000000003.addr.consul. AAAA fd00::3");
        assertThat(client.ask("SRV", "_db._primary.consul").answers())
                .containsExactly("_db._primary.consul. SRV 1 1 5432 0a000001.addr.consul.");
        assertThat(client.ask("SRV", "named.service.consul").answers())
                .containsExactly("named.service.consul. SRV 1 1 80 localhost.");
    }

    @Test
    void followsTrafficRules() {
        Corrosion node = cluster.node(0).corrosion();
        TrafficRuleWriter writer = new TrafficRuleWriter(node);
        try (writer) {
            for (int i = 1; i <= 3; i++) {
                catalogue.register("web-" + i, "web", "127.0.1." + i, 80);
            }
            cluster.node(0).write("INSERT INTO traffic_rules (instance, share) VALUES ('web-1', 0), ('web-2', 5)");

            await().untilAsserted(() -> assertThat(
                            client.ask("SRV", "web.service.consul").answers())
                    .containsExactlyInAnyOrder(
                            "web.service.consul. SRV 1 1 80 7f000102.addr.consul.",
                            "web.service.consul. SRV 1 19 80 7f000103.addr.consul."));
        }
    }

    @Test
    void otherTypes() throws Exception {
        assertThat(client.ask("AAAA", "db.service.consul").answers())
                .containsExactly("db.service.consul. AAAA fd00::3");
        assertThat(client.ask("ANY", "db.service.consul").answers())
                .hasSize(3)
                .allMatch(answer -> answer.matches(".* (A|AAAA) .*"));
        assertThat(client.ask("TXT", "primary.db.service.consul").answers())
                .containsExactly("primary.db.service.consul. TXT instance=db-1 rack=7 secure=false tags=Primary,v1.2"
                        + " weight=1");
        assertThat(client.ask("SOA", "consul").answers()).containsExactly("consul. SOA ns.consul. hostmaster.consul.");
        assertThat(client.ask("NS", "consul").answers()).containsExactly("consul. NS ns.consul.");
    }

    @Test
    void recordsOfServiceArePreparedAtTheFirstQuestionUnlessItHasHostNames() {
        CatalogService withAddresses = Mockito.mock(CatalogService.class);
        CatalogService withNames = Mockito.mock(CatalogService.class);
        Mockito.when(withAddresses.hasOnlyIpAddresses()).thenReturn(true);
        ZoneUpdater updater = new ZoneUpdater(Catalogue.options(), host -> List.of(), Clock.systemUTC());
        updater.services(Map.of("a", withAddresses, "b", withNames));
        Mockito.verify(withNames).candidates();
        Mockito.verify(withAddresses, Mockito.never()).candidates();

        updater.zone().find(List.of("a", "service", "consul"));
        updater.zone().find(List.of("a", "service", "consul"));
        Mockito.verify(withAddresses).candidates();
    }

    @Test
    void hostNameIsAliasWhileItsAddressIsUnknown() {
        Map<String, List<byte[]>> known = new HashMap<>();
        ZoneUpdater updater =
                new ZoneUpdater(Catalogue.options(), host -> known.getOrDefault(host, List.of()), Clock.systemUTC());
        updater.nodes(List.of(new Node("1", "a", "host.example", 0, Map.of())));
        List<String> name = List.of("a", "node", "consul");
        RecordEncoder encoder = new RecordEncoder(0);
        assertThat(updater.zone().find(name).ofType(RecordType.A))
                .singleElement()
                .satisfies(answer -> assertThat(answer.record())
                        .isEqualTo(encoder.reference(RecordType.CNAME, RecordEncoder.name("host.example"))));
        assertThat(updater.hostNames()).containsExactly("host.example");

        known.put("host.example", List.of(new byte[] {10, 0, 0, 1}));
        updater.hostChanged("host.example");
        assertThat(updater.zone().find(name).ofType(RecordType.A))
                .singleElement()
                .satisfies(answer -> assertThat(answer.record()).isEqualTo(encoder.address(new byte[] {10, 0, 0, 1})));
        assertThat(updater.zone().find(name).ofType(RecordType.CNAME)).isEmpty();
    }

    @Test
    void findsNamesOfAddresses() throws Exception {
        assertThat(client.ask("PTR", "2.0.0.10.in-addr.arpa").answers())
                .containsExactly("2.0.0.10.in-addr.arpa. PTR db.service.consul.");
        assertThat(client.ask("PTR", "3" + ".0".repeat(28) + ".0.d.f.ip6.arpa").answers())
                .hasSize(1)
                .allMatch(answer -> answer.endsWith(" PTR db.service.consul."));
        assertThat(client.ask("PTR", "1.0.0.127.in-addr.arpa").answers())
                .containsExactly("1.0.0.127.in-addr.arpa. PTR node-0.node.consul.");
        assertThat(client.ask("PTR", "9.9.9.9.in-addr.arpa").code()).isEqualTo("Refused");
    }

    /** Resolvers that look for IPv6 addresses first would stop at NXDOMAIN. */
    @ParameterizedTest
    @CsvSource({
        "AAAA, order-service.service.consul",
        "MX, db.service.consul",
        "A, consul",
        "A, service.consul",
        "A, node.dc1.consul",
        "A, dc1.consul",
        "A, _tcp.service.consul",
        "AAAA, 0a000009.addr.consul"
    })
    void knownNameWithoutRecordsOfThatType(String type, String name) throws Exception {
        assertThat(client.ask(type, name))
                .isEqualTo(new Result(
                        "NoError",
                        false,
                        client.ask(type, name).size(),
                        List.of(),
                        List.of("consul. SOA ns.consul. hostmaster.consul."),
                        List.of()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "unknown.service.consul",
                "other.db.service.consul",
                "jobs.service.consul",
                "db.service.dc2.consul",
                "db.consul",
                "node-1.node.consul",
                "0a0000.addr.consul",
                "-.service.consul",
                "Zürich.service.consul"
            })
    void unknownNames(String name) throws Exception {
        Result result = client.ask("A", name);
        assertThat(result.code()).isEqualTo("NXDomain");
        assertThat(result.authority()).containsExactly("consul. SOA ns.consul. hostmaster.consul.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"example.com", "consul.example.com", "notconsul", "."})
    void otherNamesAreRefused(String name) throws Exception {
        assertThat(client.ask("A", name).code()).isEqualTo("Refused");
    }
}
