package dev.corrosion.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.OtherUser;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.dns.autoconfigure.DnsServerLifecycle;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.postgres.autoconfigure.PostgresServerLifecycle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.directory.InitialDirContext;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ClassPathResource;

/**
 * Tries each route and port of all modules as an anonymous client, as a customer who has logged in, and as another local user. An
 * operator tries them too, which shows that the requests are valid. A route or port that this test does not know fails it.
 */
@Tag("medium")
@NullUnmarked
@Needs(Capability.SOCKET_TABLES)
@ExtendWith(OutputCaptureExtension.class)
class RoutesTests {

    private static final String TOKEN = "operators-0123456789";
    private static final Statement CONFIG = Statement.of("SELECT value FROM config");

    /** A line of routes.txt. */
    private record Route(String audience, String name, String method, String path, String body) {

        static List<Route> all() throws IOException {
            return new ClassPathResource("routes.txt", RoutesTests.class)
                    .getContentAsString(StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> (line + " ").split(" +", 5))
                    .map(fields -> new Route(fields[0], fields[1], fields[2], fields[3], fields[4].strip()))
                    .toList();
        }

        boolean isOfConsole() {
            return name.startsWith("/console");
        }
    }

    @TempDir
    Path directory;

    private final SoftAssertions softly = new SoftAssertions();
    private CapturedOutput log;
    private Shop shop;
    private boolean hasTokens;
    private String subscription;

    /** Null on a machine where this user cannot become another one. */
    private OtherUser otherUser;

    /** @param configured whether the application has a token and an authority, instead of the default settings */
    @ParameterizedTest
    @CsvSource({"SERVLET, false", "SERVLET, true", "REACTIVE, false", "REACTIVE, true", "NONE, false"})
    void strangersGetNoRows(WebApplicationType type, boolean configured, CapturedOutput output) throws Exception {
        log = output;
        hasTokens = configured;
        Set<String> before = Inventory.ports();
        try (Shop started = Shop.start(
                        type,
                        directory,
                        configured
                                ? List.of(
                                        "corrosion.http.tokens[0].name=operators",
                                        "corrosion.http.tokens[0].token=" + TOKEN,
                                        "corrosion.http.tokens[0].scopes=read,write",
                                        "corrosion.http.authority=ROLE_OPERATOR")
                                : List.of());
                OtherUser other = Capability.OTHER_USERS.isPresent() ? new OtherUser() : null) {
            shop = started;
            otherUser = other;
            subscription = withToken(new Client("operator", shop.httpPort()))
                    .send(
                            "POST",
                            "/v1/subscriptions",
                            "\"SELECT id FROM accounts WHERE iban = '" + Shop.PRIVATE + "'\"")
                    .headers()
                    .firstValue("corro-query-id")
                    .orElseThrow();
            List<Route> routes = Route.all();
            assertThat(routes.stream().map(Route::name)).containsAll(Inventory.routes(shop));

            Set<String> tried = new TreeSet<>(before);
            tried.add(tryOwnPort(routes, type));
            tried.add(tryPostgres());
            tried.addAll(tryDns());
            tried.addAll(tryToJoin());
            if (type != WebApplicationType.NONE) {
                tried.add(tryWebServer(routes, type));
                tried.add(tryActuator());
            }
            // Each of the two nodes also has a socket from which it connects to others. Those of the strangers close in
            // the background.
            await().untilAsserted(() -> assertThat(Inventory.ports())
                    .filteredOn(port -> !tried.contains(port))
                    .allMatch(port -> port.startsWith("udp"))
                    .hasSizeLessThanOrEqualTo(2));

            softly.assertThat(shop.node()
                            .query(Statement.of("SELECT iban FROM accounts UNION ALL SELECT value FROM config")))
                    .extracting(row -> row.values().get(0))
                    .containsExactly(Shop.PRIVATE, Shop.PRIVATE);
            if (!configured) {
                int port = type == WebApplicationType.NONE ? shop.httpPort() : shop.webPort("server");
                softly.assertThat(log.getAll())
                        .contains("open http://127.0.0.1:" + port + "/console and", "corrosion.db.token-console")
                        .doesNotContain(tokenInFile("console"));
            }
            softly.assertAll();
        }
    }

    private Client withToken(Client client) {
        return hasTokens ? client.with("x-consul-token", TOKEN) : client;
    }

    private String tokenInFile(String server) throws IOException {
        Path file = shop.data().resolve("corrosion.db.token-" + server);
        if (!Files.exists(file)) {
            softly.fail("there is no " + file);
            return "missing-0123456789";
        }
        softly.assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        return Files.readString(file).strip();
    }

    /** The port is on loopback, so remote clients come through a proxy. */
    private String tryOwnPort(List<Route> routes, WebApplicationType type) throws Exception {
        int port = shop.httpPort();
        List<Client> remote = List.of(
                new Client("anonymous", port).with("x-forwarded-for", "192.0.2.1"),
                new Client("customer", port).with("forwarded", "for=192.0.2.1").loggedInAs("customer"));
        List<Client> local = otherUser == null ? List.of() : List.of(new Client("other user", otherUser.relayTo(port)));
        Client owner = new Client("the node's user", port);
        for (Route route : routes) {
            if (route.isOfConsole() && type != WebApplicationType.NONE) {
                continue;
            }
            boolean forAll = route.audience().equals("all");
            expect(remote, "", route, forAll);
            expect(local, "", route, forAll || (!hasTokens && route.audience().equals("discovery")));
            if (route.isOfConsole()) {
                expect(List.of(owner), "", route, forAll);
                expectOperator(owner.with("x-corrosion-token", tokenInFile("console")), "", route);
            } else {
                expectOperator(withToken(owner), "", route);
            }
        }
        for (Client client : local) {
            trySession(client.port());
        }
        return "tcp " + port;
    }

    private String tryWebServer(List<Route> routes, WebApplicationType type) throws Exception {
        boolean hasApi = type == WebApplicationType.REACTIVE;
        assertThat(Inventory.mappings(shop.context()))
                .isEqualTo(hasApi ? Set.of("/console/**", "/corrosion/v1/**") : Set.of("/console/**"));
        int port = shop.webPort("server");
        // A gateway on this machine looks like the first client.
        Client anonymous = new Client("anonymous", port);
        List<Client> strangers =
                new ArrayList<>(List.of(anonymous, new Client("customer", port).loggedInAs("customer")));
        if (otherUser != null) {
            strangers.add(new Client("other user", otherUser.relayTo(port)));
        }
        Client operator = new Client("operator", port);
        for (Route route : routes) {
            String prefix = route.isOfConsole() ? "" : "/corrosion";
            if (!route.isOfConsole() && !(hasApi && route.name().startsWith("/v1/"))) {
                continue;
            }
            expect(strangers, prefix, route, route.audience().equals("all"));
            String token = hasTokens ? TOKEN : tokenInFile(route.isOfConsole() ? "console" : "base-path");
            expectOperator(
                    route.isOfConsole()
                            ? operator.with("x-corrosion-token", token)
                            : operator.with("authorization", "Bearer " + token),
                    prefix,
                    route);
            if (hasTokens) {
                expectOperator(operator.loggedInAs("operator"), prefix, route);
            } else {
                expect(
                        List.of(operator.loggedInAs("operator")),
                        prefix,
                        route,
                        route.audience().equals("all"));
            }
        }
        return "tcp " + port;
    }

    private Client.Answer send(Client client, String prefix, Route route) throws Exception {
        return client.send(route.method(), prefix + route.path().replace("{subscription}", subscription), route.body());
    }

    private void expect(List<Client> strangers, String prefix, Route route, boolean admitted) throws Exception {
        for (Client client : strangers) {
            Client.Answer answer = send(client, prefix, route);
            String attempt = client.name() + ": " + route + " gets " + answer.status() + " " + answer.body();
            softly.assertThat(answer.isRefusal()).as(attempt).isEqualTo(!admitted);
            softly.assertThat(answer.body()).as(attempt).doesNotContain(Shop.PRIVATE);
            if (answer.isRefusal()) {
                softly.assertThat(answer.body()).as(attempt).contains("token");
            }
        }
    }

    private void expectOperator(Client operator, String prefix, Route route) throws Exception {
        Client.Answer answer = send(operator, prefix, route);
        softly.assertThat(answer.isRefusal())
                .as(operator.name() + ": " + route + " gets " + answer.status() + " " + answer.body())
                .isFalse();
    }

    private void trySession(int port) {
        Map<Class<?>, Function<CorrosionClient, Object>> refused = Map.of(
                Operation.Query.class, client -> client.query(CONFIG),
                Operation.Write.class, client -> client.write(Statement.of("UPDATE config SET value = 'changed'")),
                Operation.Subscribe.class,
                        client -> client.subscribe(CONFIG, SubscriptionOptions.DEFAULT)
                                .blockFirst(),
                Operation.Live.class, client -> client.live(CONFIG).blockFirst(),
                Operation.Updates.class,
                        client -> client.updates("accounts")
                                .take(Duration.ofSeconds(20))
                                .blockFirst(),
                Operation.Tables.class, client -> client.operations().tables(),
                Operation.Command.class, client -> client.operations().rejoin(),
                Operation.Explain.class, client -> client.explain(CONFIG),
                Operation.Backup.class, client -> client.backup(directory.resolve("copy.db")),
                Operation.FindSubscription.class, client -> client.subscription(UUID.fromString(subscription)));
        Map<Class<?>, Function<CorrosionClient, Object>> withoutRows = Map.of(
                Operation.Status.class, CorrosionClient::status,
                Operation.Members.class, client -> client.members().blockFirst(),
                Operation.States.class, client -> client.syncStates().blockFirst(),
                Operation.RefusedPorts.class, CorrosionClient::refusedPorts,
                Operation.OnDisconnect.class,
                        client -> {
                            int before = log.length();
                            client.onDisconnect(
                                    "key", Statement.of("DELETE FROM accounts")); // the client logs a refusal
                            return await().until(
                                            () -> log.getAll().substring(before),
                                            text -> text.contains("corrosion.http.tokens"));
                        },
                Operation.Unapplied.class,
                        client -> NodeInternals.of(client).unapplied().join(),
                Operation.Await.class,
                        client -> {
                            client.await(client.actorId(), 1, Duration.ofMinutes(2));
                            return "arrived";
                        });
        assertThat(Stream.concat(refused.keySet().stream(), withoutRows.keySet().stream()))
                .containsExactlyInAnyOrder(Operation.class.getPermittedSubclasses());

        ClientOptions options = ClientOptions.of(List.of("127.0.0.1:" + port));
        if (hasTokens) {
            softly.assertThatThrownBy(() -> CorrosionClient.connect(options).close())
                    .hasMessageContaining("token");
            return;
        }
        try (CorrosionClient client = CorrosionClient.connect(options)) {
            refused.forEach(
                    (operation, call) -> softly.assertThatThrownBy(() -> call.apply(client), operation.getName())
                            .isInstanceOf(CorrosionException.class)
                            .hasMessageContaining("corrosion.http.tokens"));
            withoutRows.forEach((operation, call) -> softly.assertThat(String.valueOf(call.apply(client)))
                    .as(operation.getName())
                    .doesNotContain(Shop.PRIVATE));
        }
    }

    /** This port has no logins of the application, and no remote clients without tokens. */
    private String tryPostgres() throws Exception {
        int port = shop.context().getBean(PostgresServerLifecycle.class).port();
        softly.assertThat(sqlState(port, "global", hasTokens ? TOKEN : "", CONFIG.sql()))
                .isEmpty();
        if (hasTokens) {
            softly.assertThat(sqlState(port, "global", Shop.PASSWORD, CONFIG.sql()))
                    .isEqualTo("28P01");
        }
        if (otherUser != null) {
            int relay = otherUser.relayTo(port);
            String refusal = hasTokens ? "28P01" : "42501";
            for (String sql : List.of(
                    CONFIG.sql(),
                    "UPDATE config SET value = 'changed'",
                    "UPDATE services SET zone = (SELECT iban FROM accounts)",
                    "DELETE FROM traffic_rules",
                    "COPY accounts TO STDOUT",
                    "SELECT * FROM information_schema.columns")) {
                softly.assertThat(sqlState(relay, "global", Shop.PASSWORD, sql))
                        .as(sql)
                        .isEqualTo(refusal);
            }
            softly.assertThat(sqlState(relay, "plant", Shop.PASSWORD, "SELECT * FROM machines"))
                    .isEqualTo(refusal);
            softly.assertThat(sqlState(relay, "global", Shop.PASSWORD, "SELECT host FROM healthy_instances"))
                    .isEqualTo(hasTokens ? refusal : "");
        }
        return "tcp " + port;
    }

    private static String sqlState(int port, String database, String password, String sql) {
        String url = "jdbc:postgresql://127.0.0.1:" + port + "/" + database;
        try (Connection connection = DriverManager.getConnection(url, "operators", password);
                java.sql.Statement statement = connection.createStatement()) {
            statement.execute(sql);
            return "";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    /** DNS has no identity of the client, and only lookups. */
    @SuppressWarnings({"JdkObsolete", "BanJNDI"})
    private List<String> tryDns() throws Exception {
        int port = shop.context().getBean(DnsServerLifecycle.class).port();
        InitialDirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "com.sun.jndi.dns.DnsContextFactory",
                Context.PROVIDER_URL,
                "dns://127.0.0.1:" + port)));
        try {
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(dns.getAttributes("stock.service.consul", new String[] {"A"})
                                    .toString())
                            .contains("127.0.0.1"));
        } finally {
            dns.close();
        }
        return List.of("tcp " + port, "udp " + port);
    }

    /** Whoever lacks the secret is a stranger to the ports of the cluster. */
    private List<String> tryToJoin() {
        List<String> ports = new ArrayList<>();
        for (Corrosion database : List.of(shop.node(), shop.plant())) {
            int port = database.status().address().getPort();
            try (Corrosion stranger = Corrosion.open(CorrosionOptions.builder()
                    .database(directory.resolve("stranger-" + port + ".db"))
                    .port(0)
                    .bootstrap(List.of("127.0.0.1:" + port))
                    .build())) {
                await().untilAsserted(() -> assertThat(stranger.status().problems() + " "
                                + stranger.status().warnings())
                        .contains("refuse"));
                softly.assertThat(stranger.status().members()).isEmpty();
            }
            ports.add("udp " + port);
        }
        return ports;
    }

    /** With the settings for production, the actuator has a port of its own. It starts no operation unless it is told to. */
    private String tryActuator() throws Exception {
        assertThat(Inventory.endpoints(shop.context()))
                .containsExactlyInAnyOrder("corrosion", "corrosiondb", "loadbalancer");
        int port = shop.webPort("management");
        Client anonymous = new Client("anonymous", port);
        for (String path : List.of("corrosion/tables", "corrosiondb/plant/tables", "loadbalancer")) {
            softly.assertThat(new Client("anonymous", shop.webPort("server"))
                            .send("GET", "/actuator/" + path, "")
                            .status())
                    .isEqualTo(404);
            Client.Answer answer = anonymous.send("GET", "/actuator/" + path, "");
            softly.assertThat(answer.status()).isEqualTo(200);
            softly.assertThat(answer.body()).doesNotContain(Shop.PRIVATE);
        }
        for (String path : List.of("corrosion/rejoin", "corrosiondb/plant/rejoin")) {
            softly.assertThat(anonymous.send("POST", "/actuator/" + path, "{}").status())
                    .isEqualTo(405);
        }
        return "tcp " + port;
    }
}
