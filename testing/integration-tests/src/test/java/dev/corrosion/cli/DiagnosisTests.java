package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.jayway.jsonpath.JsonPath;
import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.console.Console;
import dev.corrosion.console.ConsoleOptions;
import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.spring.actuate.AgentHealthIndicator;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/** Tests that {@code status}, the console and the three kinds of health say the same. */
@Tag("medium")
@NullUnmarked
class DiagnosisTests {

    private static final String OPERATOR = "4b1f0c6f2d7a4e55";
    private static final String LIMITED = "9c2e7d1a5f3b8a60";

    @TempDir
    Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Corrosion node;
    private Console console;
    private HttpApi api;
    private HttpServer server;

    private void start(CorrosionOptions.Builder options, Member... members) {
        Corrosion real = Corrosion.open(options.database(directory.resolve("corrosion.db"))
                .schema(CatalogTables.SCHEMA.name(), CatalogTables.SCHEMA.sql())
                .port(0)
                .build());
        node = (Corrosion) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Corrosion.class},
                (proxy, method, arguments) -> method.getName().equals("status")
                        ? with(real.status(), List.of(members))
                        : method.invoke(real, arguments));
        List<AccessToken> tokens = List.of(
                new AccessToken("operator", OPERATOR, Set.of(Scope.READ), Set.of()),
                new AccessToken("limited", LIMITED, Set.of(Scope.READ), Set.of("machines")));
        console = new Console(node, Map.of(), new ConsoleOptions("/console", tokens, Set.of(), false));
        api = new HttpApi(
                node,
                new HttpApiOptions(tokens, false, HttpApiLimits.DEFAULT),
                List.of(),
                List.of(console.onPortOfApi()),
                Map.of());
        server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
        // The first connection loads classes, which takes longer on a busy machine than the command line waits.
        connect(OPERATOR).close();
    }

    @AfterEach
    void stop() {
        server.close();
        api.close();
        console.close();
        node.close();
    }

    @Test
    void allNameTroublesOfOthersAndStayUpWhileTheWriterIsHeld() throws Exception {
        start(
                CorrosionOptions.builder(),
                new Member(
                        new ActorId(new UUID(1, 2)),
                        "web-2",
                        "",
                        new InetSocketAddress("127.0.0.2", 7),
                        Member.State.DOWN,
                        1,
                        Instant.EPOCH,
                        null));
        instance("a1", "a", "UP", "");
        instance("a2", "A", "DOWN", "");
        instance("b0", "b", "OUT_OF_SERVICE", "maintenance");
        instance("b1", "b", "UP", "");
        instance("c1", "c", "OUT_OF_SERVICE", "");
        instance("c2", "c", "DOWN", CatalogTables.UNHEALTHY + "db DOWN");
        instance("c3", "c", "OUT_OF_SERVICE", "");
        instance("a3", "a", "UP", "");
        node.write(
                Statement.of("UPDATE services SET namespace = 'test' WHERE instance_id = 'b0'"),
                Statement.of("UPDATE services SET node_id = 'gone', source = 'api' WHERE instance_id = 'a3'"),
                Statement.of(
                        "INSERT INTO checks (instance_id, check_id, output) VALUES ('b1', 'service:b1', 'refused')"));

        try (Connection writer = node.dataSource().getConnection();
                var statement = writer.createStatement()) {
            BusyWriter.occupy(writer);
            statement.executeUpdate("DELETE FROM services");
            assertThat(commonFindings(0, 200))
                    .satisfiesExactly(
                            text -> assertThat(text)
                                    .isEqualTo(
                                            "problem Service b is OUT, so it cannot be called. A check is critical: service:b1: refused."),
                            text -> assertThat(text)
                                    .endsWith(
                                            "b in namespace test is OUT, so it cannot be called. It reports OUT_OF_SERVICE: maintenance."),
                            text -> assertThat(text).startsWith("warning Node web-2 (127.0.0.2, port 7) is down."),
                            text -> assertThat(text)
                                    .contains("warning Service c is KEPT", "db DOWN (one of 3 instances)"),
                            text -> assertThat(text).contains("not a member: a3.", "register them again"));
            writer.rollback();
        }
        assertThat(run("services").out()).contains("service:b1 critical: refused", "Its node is not a member");
    }

    @Test
    void nodeWithoutTheDataOfItsClusterSaysNothingAboutServices() throws Exception {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            start(CorrosionOptions.builder()
                    .bootstrap(List.of("127.0.0.1:" + silent.getLocalPort()))
                    .waitForSync(Duration.ofHours(1)));
            instance("b1", "b", "DOWN", "");

            assertThat(commonFindings(CorrosionCommand.PROBLEM, 503))
                    .contains("problem " + node.unavailable().orElseThrow())
                    .noneMatch(text -> text.contains("Service b"));
            assertThat(run("status").out()).doesNotContain("up to date", "The node works");
        }
    }

    @Test
    void statusOfNodeThatHasGivenUpOnItsSeedNodesIsNotWell() throws Exception {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            start(CorrosionOptions.builder()
                    .bootstrap(List.of("127.0.0.1:" + silent.getLocalPort()))
                    .waitForSync(Duration.ofMillis(50)));

            assertThat(await().until(() -> run("status").out(), out -> out.contains("UNCONNECTED")))
                    .contains("firewall")
                    .doesNotContain("All is well");
        }
    }

    @Test
    void memberIsNotReportedAsDownIfAnotherRunsAtItsAddress() {
        InetSocketAddress address = new InetSocketAddress("127.0.0.2", 7);
        start(
                CorrosionOptions.builder(),
                new Member(
                        new ActorId(new UUID(1, 2)), "web-2", "", address, Member.State.DOWN, 1, Instant.EPOCH, null),
                new Member(
                        new ActorId(new UUID(1, 3)), "web-2", "", address, Member.State.ALIVE, 1, Instant.EPOCH, null));
        assertThat(Diagnosis.current(node).findings(node.status())).isEmpty();

        Member formerSelf = new Member(
                new ActorId(new UUID(1, 4)),
                "web-1",
                "",
                node.status().address(),
                Member.State.DOWN,
                1,
                Instant.EPOCH,
                null);
        assertThat(Diagnosis.current(node).findings(with(node.status(), List.of(formerSelf))))
                .isEmpty();
    }

    @Test
    void missingVersionIsReportedOnlyWhileItsAuthorIsAMember() {
        try (Corrosion peer = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("peer.db"))
                .port(0)
                .build())) {
            start(CorrosionOptions.builder()
                    .bootstrap(List.of("127.0.0.1:" + peer.status().address().getPort())));
            await().until(() -> node.status().activity().sync().synced());
        }
        Member author = new Member(
                new ActorId(new UUID(1, 2)),
                "web-2",
                "",
                node.status().address(),
                Member.State.DOWN,
                1,
                Instant.EPOCH,
                null);
        Map<ActorId, NodeStatus.Versions> gap =
                Map.of(author.id(), new NodeStatus.Versions(3, List.of(new NodeStatus.Range(2, 2)), List.of()));

        assertThat(Diagnosis.current(node).findings(with(node.status(), List.of(author), gap)))
                .singleElement()
                .asString()
                .contains("has not received all changes");
        assertThat(Diagnosis.current(node).findings(with(node.status(), List.of(), gap)))
                .isEmpty();
    }

    @Test
    void allUseTheWordsOfSqlForTheStateOfAnInstance() throws Exception {
        start(CorrosionOptions.builder());
        instance("UP", "a", "UP", "");
        instance("SUSPECT", "b", "UP", "");
        instance("KEPT", "c", "DOWN", CatalogTables.UNHEALTHY + "db DOWN");
        instance("OUT", "d", "OUT_OF_SERVICE", "");
        // Its agent has restarted since.
        node.write(Statement.of("UPDATE services SET source = 'client', node_started = 1 WHERE service = 'b'"));

        List<String> findings = commonFindings(0, 200);
        for (Standing standing : Standing.values()) {
            String word = standing.name();
            Row row = node.query(Statement.of("SELECT * FROM service_instances WHERE instance_id = ?", word))
                    .get(0);
            String service = row.getString("service");

            assertThat(row.get("standing")).isEqualTo(word);
            assertThat(run("services").out()).containsPattern("(?m)^" + service + " .*:80 +" + word + " ");
            assertThat(JsonPath.<List<String>>read(
                            get("/console/api/instances?service=" + service, OPERATOR, 200), "rows[*].standing"))
                    .containsExactly(word);
            assertThat(JsonPath.<List<String>>read(
                            get("/console/api/services", OPERATOR, 200),
                            "rows[?(@." + word.toLowerCase(Locale.ROOT) + " == 1)].name"))
                    .containsExactly(service);
            if (standing != Standing.UP) {
                assertThat(findings).anyMatch(text -> text.contains("Service " + service + " is " + word));
            }
        }
    }

    @Test
    void allUseTheSameWordForTheStateOfTheNode() throws Exception {
        start(CorrosionOptions.builder());

        await().untilAsserted(() -> {
            Object sync =
                    new CorrosionHealthIndicator(node).health().getDetails().get("sync");
            assertThat(((Map<?, ?>) sync).get("state")).isEqualTo("STANDALONE");
            assertThat(run("status").out()).containsPattern("(?m)^data .* STANDALONE ");
            assertThat(JsonPath.<String>read(get("/console/api/node", OPERATOR, 200), "state"))
                    .isEqualTo("STANDALONE");
        });
    }

    @Test
    void namesTenServicesAndNoneToALimitedToken() throws Exception {
        start(CorrosionOptions.builder());
        for (int i = 0; i < 13; i++) {
            instance("i" + i, "payroll" + i, "DOWN", "");
        }
        assertThat(commonFindings(0, 200)).hasSize(11).last().asString().endsWith("that is UP: 3.");

        assertThat(get("/v1/health", LIMITED, 200)).contains("incomplete").doesNotContain("payroll");
        try (CorrosionClient client = connect(LIMITED)) {
            HealthIndicator health = new AgentHealthIndicator(client);
            await().untilAsserted(() ->
                    assertThat(findings(health)).singleElement().asString().contains("incomplete", "token limited"));
        }
    }

    private List<String> commonFindings(int exitCode, int httpStatus) {
        HealthIndicator ofNode = new CorrosionHealthIndicator(node);
        try (CorrosionClient client = connect(OPERATOR)) {
            await().untilAsserted(() -> {
                Result status = run("status");
                assertThat(status.status()).as(status.err()).isEqualTo(exitCode);
                assertThat(status.out()
                                .lines()
                                .filter(line -> line.matches("(PROBLEM|warning) .*"))
                                .map(line -> line.substring(0, 8).toLowerCase(Locale.ROOT) + line.substring(9))
                                .toList())
                        .isEqualTo(lines(JsonPath.read(get("/console/api/node", OPERATOR, 200), "attention")))
                        .isEqualTo(lines(JsonPath.read(get("/v1/health", OPERATOR, httpStatus), "diagnosis")))
                        .isEqualTo(findings(ofNode))
                        .isEqualTo(completeFindings(new AgentHealthIndicator(client)));
            });
        }
        return findings(ofNode);
    }

    private static List<String> completeFindings(HealthIndicator health) {
        return await().until(() -> findings(health), all -> !all.toString().contains("still running"));
    }

    private static List<String> findings(HealthIndicator indicator) {
        Health health = indicator.health();
        assertThat(health.getStatus()).isEqualTo(Status.UP);
        return lines((List<?>) health.getDetails().get("diagnosis"));
    }

    private static List<String> lines(List<?> findings) {
        return findings.stream()
                .map(finding -> (Map<?, ?>) finding)
                .map(finding -> finding.get("level") + " " + finding.get("text"))
                .toList();
    }

    private void instance(String id, String service, String status, String detail) {
        node.write(Statement.of(
                "INSERT INTO services (instance_id, service, status, status_detail, node_id, node_started, host, port)"
                        + " VALUES (?, ?, ?, ?, ?, 9e15, '127.0.0.1', 80)",
                id,
                service,
                status,
                detail,
                node.actorId()));
    }

    private record Result(int status, String out, String err) {}

    private Result run(String command) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = CorrosionCommand.create()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(command, "--agent=" + address(), "--token=" + OPERATOR);
        return new Result(status, out.toString(), err.toString());
    }

    private CorrosionClient connect(String token) {
        return CorrosionClient.connectForDiagnostics(
                ClientOptions.of(List.of(address())).withToken(token));
    }

    private String get(String path, String token, int status) throws Exception {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(address() + path))
                        .header("Authorization", "Bearer " + token)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(status);
        return response.body();
    }

    private String address() {
        return "http://127.0.0.1:" + server.address().getPort();
    }

    private static NodeStatus with(NodeStatus s, List<Member> members) {
        return with(s, members, s.versions());
    }

    private static NodeStatus with(NodeStatus s, List<Member> members, Map<ActorId, NodeStatus.Versions> versions) {
        return new NodeStatus(
                s.actorId(),
                s.name(),
                s.address(),
                s.startedAt(),
                s.database(),
                s.databaseBytes(),
                s.security(),
                members,
                s.tables(),
                versions,
                s.subscriptions(),
                s.counters(),
                s.problems(),
                s.warnings(),
                s.verifications(),
                s.activity(),
                s.certificates(),
                NodeStatus.UNKNOWN_SOFTWARE);
    }
}
