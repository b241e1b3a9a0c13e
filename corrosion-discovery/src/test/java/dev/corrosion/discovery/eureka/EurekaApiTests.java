package dev.corrosion.discovery.eureka;

import static dev.corrosion.discovery.eureka.TestEurekaNode.JSON;
import static dev.corrosion.discovery.eureka.TestEurekaNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.OverloadedException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryOptions;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.spring.LiveStreams;
import java.io.ByteArrayInputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cloud.client.ServiceInstance;
import tools.jackson.databind.JsonNode;

/** What a single node does beyond the answers that {@link EurekaRecordingTests} compares with Eureka's. */
@Tag("medium")
class EurekaApiTests {

    private static final Map<String, String> XML = Map.of("Content-Type", "application/xml");

    private Path directory;
    private TestEurekaNode agent;

    @BeforeEach
    void start(@TempDir Path temporary) {
        directory = temporary;
        agent = new TestEurekaNode(directory);
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    private List<Row> writes() {
        return agent.node.query(Statement.of("SELECT max(db_version) FROM corrosion_changes"));
    }

    @Test
    void showsRegistrationsToOtherCallers() {
        agent.register(
                "SHOP",
                "a:orders:8443",
                Map.of(
                        "vipAddress", "orders,shop",
                        "securePort", Map.of("$", "8443", "@enabled", true),
                        "metadata", Map.of("zone", "north", "weight", "3", "rack", "7")));
        agent.register("SHOP", "starting", Map.of("vipAddress", "orders", "status", "STARTING"));

        try (CorrosionDiscovery discovery =
                new CorrosionDiscovery(agent.node, new LiveStreams(), DiscoveryOptions.DEFAULT)) {
            assertThat(discovery.instances("orders")).hasSize(1);
            ServiceInstance instance = discovery.instances("orders").get(0);
            assertThat(instance.getInstanceId()).isEqualTo("a:orders:8443");
            assertThat(instance.getUri()).hasToString("https://127.0.0.2:8443");
            assertThat(instance.getMetadata())
                    .isEqualTo(Map.of("zone", "north", "weight", "3", "rack", "7", "secure", "true"));

            agent.status("PUT", "apps/shop/a:orders:8443/status?value=OUT_OF_SERVICE");
            await().until(() -> discovery.instances("orders").isEmpty());
        }
    }

    @Test
    void listsInstancesOfOthersAsUpOnlyIfTheyShouldBeCalled() {
        for (String id : List.of("up", "failing", "out")) {
            agent.node.write(ServiceRows.instance(agent.node, "orders", id, 8443));
        }
        agent.node.write(
                ServiceRows.instance(agent.node, "orders", "without-port", 0),
                Statement.of("UPDATE services SET secure = 1, zone = 'north', tags = '[\"a\",\"b\"]', host = '::1',"
                        + " metadata = '{\"management.port\":\"9000\"}'"),
                Statement.of("UPDATE services SET status = 'OUT_OF_SERVICE' WHERE instance_id = 'out'"),
                Statement.of("INSERT INTO checks (instance_id, check_id) VALUES ('failing', 'disk')"));

        assertThat(agent.statuses()).isEqualTo(Map.of("up", "UP", "failing", "DOWN", "out", "OUT_OF_SERVICE"));
        JsonNode instance = agent.get("apps/ORDERS/up").get("instance");
        assertThat(instance.get("securePort").toString()).isEqualTo("{\"$\":8443,\"@enabled\":\"true\"}");
        assertThat(instance.get("hostName").asString()).isEqualTo("[::1]");
        assertThat(instance.get("vipAddress").asString()).isEqualTo("orders");
        assertThat(instance.get("healthCheckUrl").asString()).isEqualTo("https://[::1]:9000/actuator/health");
        assertThat(instance.at("/metadata/zone").asString()).isEqualTo("north");
        assertThat(instance.at("/metadata/tags").asString()).isEqualTo("a,b");
        assertThat(text(agent.send("DELETE", "apps/ORDERS/up", "", Map.of()))).contains("was not registered through");
        assertThat(agent.status("PUT", "apps/ORDERS/up")).isEqualTo(404);
    }

    /** APISIX takes 100 for a missing weight. */
    @Test
    void listsAllWeightsOfServiceOnceTheyDiffer() {
        agent.register("orders", "leased", Map.of());
        agent.node.write(
                ServiceRows.instance(agent.node, "orders", "light", 80),
                ServiceRows.instance(agent.node, "orders", "heavy", 80));
        agent.awaitCatalog();
        assertThat(agent.get("apps/orders").findValuesAsString("weight")).isEmpty();

        agent.node.write(ServiceRows.set("heavy", "weight = 3"));
        agent.awaitCatalog();
        assertThat(agent.get("apps/orders").findValuesAsString("weight")).containsExactly("3", "1", "1");
        assertThat(agent.get("apps/delta").findValuesAsString("weight")).containsExactlyInAnyOrder("3", "1", "1");

        agent.node.write(Statement.of("DELETE FROM services WHERE instance_id = 'heavy'"));
        agent.awaitCatalog();
        assertThat(agent.get("apps/orders").findValuesAsString("weight")).isEmpty();
    }

    @Test
    void addsNoWeightToServiceThatUsesOnlyEureka() {
        agent.register("orders", "canary", Map.of("metadata", Map.of("weight", "10")));
        agent.register("orders", "usual", Map.of());

        assertThat(agent.get("apps/orders").findValuesAsString("weight")).containsExactly("10");
    }

    @Test
    void hidesTheFieldsOfConsul() {
        agent.node.write(
                ServiceRows.instance(agent.node, "orders", "a", 80),
                ServiceRows.set("a", "metadata = json_object('consul-fields', '{}', 'rack', '7')"));
        agent.awaitCatalog();

        assertThat(agent.get("apps/orders/a").at("/instance/metadata").propertyNames())
                .containsExactlyInAnyOrder("rack", "secure");
    }

    @Test
    void keepsEqualIdsOfDifferentApplicationsApart() {
        agent.register("orders", "host", Map.of());
        agent.register("stock", "host", Map.of());
        agent.register("stock", "host~0", Map.of());

        assertThat(agent.status("DELETE", "apps/stock/host")).isEqualTo(200);

        assertThat(agent.status("GET", "apps/orders/host")).isEqualTo(200);
        assertThat(agent.status("GET", "apps/stock/host")).isEqualTo(404);
        assertThat(agent.status("GET", "apps/stock/host~0")).isEqualTo(200);
    }

    @Test
    void writesNothingForHeartbeatsAndAnswersThemWhileTheWriterIsHeld() throws Exception {
        agent.register("orders", "a", Map.of());
        List<Row> written = writes();
        assertThat(agent.register("orders", "a", Map.of()).statusCode()).isEqualTo(204);

        try (Connection holder = agent.node.dataSource().getConnection();
                java.sql.Statement statement = holder.createStatement()) {
            BusyWriter.occupy(holder);
            statement.execute("DELETE FROM machines");
            for (int i = 0; i < 4; i++) {
                agent.pass(Duration.ofSeconds(30));
                assertThat(agent.status("PUT", "apps/orders/a?status=UP&lastDirtyTimestamp=1000"))
                        .isEqualTo(200);
            }
            holder.rollback();
        }

        assertThat(agent.statuses()).containsExactly(entry("a", "UP"));
        assertThat(writes()).isEqualTo(written);
    }

    @Test
    void removesInstanceAtTheEndOfItsLeaseAndAnswersItsHeartbeatWithoutBody() {
        agent.register("orders", "usual", Map.of());
        agent.register(
                "orders", "tight", Map.of("leaseInfo", Map.of("renewalIntervalInSecs", 10, "durationInSecs", 10)));

        agent.pass(Duration.ofSeconds(20));
        assertThat(agent.statuses()).containsOnlyKeys("usual", "tight");
        agent.pass(Duration.ofSeconds(70));
        assertThat(agent.statuses()).containsOnlyKeys("usual");
        agent.pass(Duration.ofSeconds(1));

        assertThat(agent.statuses()).isEmpty();
        assertThat(agent.node.query(Statement.of("SELECT 1 FROM checks"))).isEmpty();
        HttpResponse<byte[]> heartbeat = agent.send("PUT", "apps/orders/usual", "", Map.of());
        assertThat(heartbeat.statusCode()).isEqualTo(404);
        assertThat(heartbeat.body()).isEmpty();
    }

    @Test
    void keepsInstancesThroughSuspensionAndRestartForOneLease() {
        agent.register("orders", "running", Map.of());
        agent.register("orders", "dead", Map.of());
        agent.suspend(Duration.ofHours(1));
        agent.pass(Duration.ofSeconds(10));
        agent.close();
        agent = new TestEurekaNode(directory);

        agent.pass(Duration.ofSeconds(60));
        assertThat(agent.healthy()).containsExactly("dead", "running");
        assertThat(agent.status("PUT", "apps/orders/running")).isEqualTo(200);
        agent.pass(Duration.ofSeconds(60));

        assertThat(agent.healthy()).containsExactly("running");
    }

    @Test
    void doesNotBringBackInstanceThatOthersHaveTakenOutDuringSuspension() {
        agent.register("orders", "dead", Map.of());
        agent.suspend(Duration.ofSeconds(100));
        CatalogWrite write = new CatalogWrite();
        InstanceRows.expire(
                write,
                InstanceRows.key(
                        "default",
                        new Instance.Name("orders", "dead"),
                        agent.node.actorId().toString()),
                false);
        write.commit(agent.node);

        agent.pass(Duration.ofSeconds(2));

        assertThat(agent.statuses()).isEmpty();
    }

    @Test
    void restoresRowThatWasChangedBySql() {
        agent.register("orders", "a", Map.of());
        agent.node.write(Statement.of("UPDATE services SET status = 'DOWN', port = 1"));

        agent.pass(Duration.ZERO);

        assertThat(agent.node
                        .query(Statement.of("SELECT port FROM healthy_instances"))
                        .get(0)
                        .getLong("port"))
                .isEqualTo(8080);
    }

    @Test
    void keepsAnyMetadataAsText() throws Exception {
        List<String> pieces = List.of(
                "<",
                ">",
                "&",
                "\"",
                "'",
                "]]>",
                "\\",
                "/",
                ":",
                " ",
                "\r",
                "\n",
                "\0",
                "\u0001",
                "\uFFFF",
                "é",
                "服",
                "🚀",
                "\u2028",
                "$",
                "@",
                "_",
                "-",
                ".",
                "1",
                "a",
                "xml",
                "metadata",
                "instance",
                "&amp;");
        Random random = new Random(1);
        for (int round = 0; round < 40; round++) {
            Map<String, String> metadata =
                    new HashMap<>(Map.of("$", "text", "@enabled", "attribute", "metadata", "nested"));
            for (int i = 0; i < 8; i++) {
                metadata.put(join(pieces, random), join(pieces, random));
            }
            metadata.put("zone", join(pieces, random));
            String id = join(pieces, random).strip() + "i";
            Map<String, ?> fields = Map.of("metadata", metadata, "vipAddress", join(pieces, random), "hostName", id);
            assertThat(agent.register("orders", id, fields).statusCode()).isEqualTo(204);
            List<Row> written = writes();
            agent.pass(Duration.ZERO);
            assertThat(writes()).as("a row that is intact is not written again").isEqualTo(written);

            JsonNode listed = agent.get("apps/orders").at("/application/instance/0");
            assertThat(listed.get("instanceId").asString()).isEqualTo(id);
            assertThat(listed.get("metadata")).isEqualTo(JSON.valueToTree(metadata));
            String xml = text(agent.send("GET", "apps/orders", "", Map.of()));
            assertThat(Documents.flatten(xml).keySet())
                    .filteredOn(path -> path.contains("]/metadata/"))
                    .hasSameSizeAs(metadata.keySet());
            Map<?, ?> application =
                    InstanceFields.object(Format.XML.read(xml.getBytes(StandardCharsets.UTF_8)), "application");
            metadata.replaceAll((key, value) -> value.replaceAll("[\0\u0001\uFFFF]", "\uFFFD"));
            assertThat(InstanceFields.read(InstanceFields.object(application, "instance"), 0)
                            .metadata())
                    .isEqualTo(metadata);
            agent.node.write(Statement.of("DELETE FROM services"));
        }
    }

    private static String join(List<String> pieces, Random random) {
        return random.ints(1 + random.nextInt(4), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    }

    @Test
    void readsBodiesAsEditorsSaveThem() {
        String json = JSON.writerWithDefaultPrettyPrinter()
                .writeValueAsString(Map.of("instance", TestEurekaNode.instance("orders", "é", Map.of("port", 81))))
                .replace("\n", "\r\n");
        String xml =
                "<instance>\r\n <instanceId>é</instanceId><app>orders</app><hostName>a</hostName><ipAddr>127.0.0.2</ipAddr>"
                        + "<port>81</port><metadata class=\"java.util.Collections$EmptyMap\"/>\r\n"
                        + "<dataCenterInfo><name>MyOwn</name></dataCenterInfo></instance>";
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Map.of("application/json;charset=UTF-8", json, "text/xml", xml).forEach((type, body) -> {
                HttpResponse<byte[]> answer = agent.send(
                        "POST", "v2/apps/orders", ("\uFEFF" + body).getBytes(charset), Map.of("Content-Type", type));

                assertThat(answer.statusCode())
                        .as("%s: %s", charset, text(answer))
                        .isEqualTo(204);
                assertThat(agent.get("/apps/orders/%C3%A9")
                                .at("/instance/port/$")
                                .asInt())
                        .isEqualTo(81);
                assertThat(agent.status("DELETE", "apps/orders/%C3%A9")).isEqualTo(200);
            });
        }
    }

    @Test
    void refusesInvalidRegistrationsWithTheReason() throws Exception {
        Map<String, String> many = IntStream.range(0, 65).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "v"));
        Map.<String, Map<String, ?>>of(
                        "65 entries; the maximum is 64", Map.of("metadata", many),
                        "of 'k' has 513 characters", Map.of("metadata", Map.of("k", "v".repeat(513))),
                        "instanceId has 257 characters", Map.of("instanceId", "i".repeat(257)),
                        "the maximum is 131072", Map.of("other", "x".repeat(140_000)),
                        "port must be a whole number", Map.of("port", 65_536),
                        "must be MyOwn, Amazon or Netflix", Map.of("dataCenterInfo", Map.of("name", "Cellar")),
                        "Field k must be a text", Map.of("metadata", Map.of("k", List.of())))
                .forEach((reason, fields) -> refused(agent.register("orders", "a", fields), reason));
        Path file = Files.writeString(directory.resolve("entity"), "content");
        String entity =
                "<!DOCTYPE instance [<!ENTITY e SYSTEM '" + file.toUri() + "'>]><instance><app>&e;</app></instance>";

        refused(agent.send("POST", "apps/orders", entity, XML), "a DOCTYPE is not allowed");
        refused(agent.send("POST", "apps/orders", "<a>".repeat(10_000), XML), "nested more than");
        refused(agent.send("POST", "apps/orders", "{}", Map.of("Content-Type", "text/plain")), "Content-Type");
        assertThat(agent.statuses()).isEmpty();
    }

    private static void refused(HttpResponse<byte[]> answer, String reason) {
        assertThat(text(answer)).contains(reason);
        assertThat(answer.statusCode()).isEqualTo(400);
    }

    @Test
    void limitsTheRegistryByTheHeapAndServesNothingAfterFreeingIt() {
        agent.register("orders", "a", Map.of());
        agent.register("orders", "b", Map.of());
        Listing listing = new Listing("default", InstantSource.system(), 32 << 10);
        listing.requireRoom();
        try (LiveCatalog catalog = LiveCatalog.complete(agent.node)) {
            listing.update(catalog.current());
            assertThatThrownBy(listing::requireRoom).hasMessageContaining("the 2 instances that fit");

            listing.clear();
            assertThatThrownBy(() -> listing.document(new Listing.Kept(false, Format.JSON)))
                    .isInstanceOf(OverloadedException.class);
            listing.update(catalog.current());
            assertThat(listing.application("orders")).hasSize(2);
        }
    }

    @Test
    void takesTokenAsPassword() {
        agent.register("orders", "a", Map.of());
        Map<String, String> reader = Map.of("Authorization", TestEurekaNode.basic(TestEurekaNode.READER));

        assertThat(agent.send("GET", "apps", "", reader).statusCode()).isEqualTo(200);
        assertThat(agent.send("PUT", "apps/orders/a", "", reader).statusCode()).isEqualTo(403);
        assertThat(agent.send("DELETE", "apps/orders/a", "", reader).statusCode())
                .isEqualTo(403);
        for (String wrong : List.of(TestEurekaNode.basic("wrong"), "Basic !", "Digest x")) {
            assertThat(agent.send("GET", "apps", "", Map.of("Authorization", wrong))
                            .statusCode())
                    .isEqualTo(401);
        }
    }

    @Test
    void sendsLargeListsPlainAndCompressed() throws Exception {
        agent.node.write(IntStream.range(0, 300)
                .mapToObj(i -> ServiceRows.instance(agent.node, "service-" + i % 7, "i" + i, 80))
                .toArray(Statement[]::new));
        Random random = new Random(1);
        agent.node.write(IntStream.range(0, 300)
                .mapToObj(i -> {
                    byte[] incompressible = new byte[1500];
                    random.nextBytes(incompressible);
                    return Statement.of(
                            "UPDATE services SET metadata = json_object('k', hex(?)) WHERE instance_id = ?",
                            incompressible,
                            "i" + i);
                })
                .toArray(Statement[]::new));
        assertThat(agent.statuses()).hasSize(300);

        for (int i = 0; i < 2; i++) {
            HttpResponse<byte[]> compressed = agent.send("GET", "apps", "", Map.of("Accept-Encoding", "gzip, deflate"));
            assertThat(compressed.headers().firstValue("Content-Encoding")).contains("gzip");
            assertThat(new GZIPInputStream(new ByteArrayInputStream(compressed.body())).readAllBytes())
                    .isEqualTo(agent.send("GET", "apps", "", Map.of()).body());
        }
    }

    @Test
    void refusesClientsUntilItHasRegistryIfNoSeedNodeAnswers() throws Exception {
        agent.close();
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Corrosion node = Corrosion.open(TestEurekaNode.options(directory.resolve("new"))
                    .bootstrap(List.of("127.0.0.1:" + silent.getLocalPort()))
                    .waitForSync(Duration.ofMillis(200))
                    .build());
            agent = new TestEurekaNode(node, true, true, List.of());
            assertThat(agent.status("GET", "apps")).isEqualTo(503);
            agent.awaitCatalog();

            assertThat(text(agent.send("GET", "apps/delta", "", Map.of()))).contains("has not reached another member");
            assertThat(agent.register("orders", "a", Map.of()).statusCode()).isEqualTo(503);
            agent.suspend(Readiness.WAIT_FOR_CLUSTER);
            assertThat(agent.status("GET", "apps")).isEqualTo(503);
            assertThat(agent.register("orders", "a", Map.of()).statusCode()).isEqualTo(204);
            assertThat(agent.statuses()).containsOnlyKeys("a");

            try (TestEurekaNode restarted = new TestEurekaNode(node, false, true, List.of())) {
                assertThat(text(restarted.send("GET", "apps", "", Map.of()))).contains("may be out of date");
                restarted.suspend(Readiness.WAIT_FOR_SYNC);
                assertThat(restarted.statuses()).containsOnlyKeys("a");
            }
        }
    }
}
