package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/** The node of an instance of stock is lost, and nobody calls stock. */
@ExtendWith(PortChecks.class)
class RefusedInstanceTests {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final FakeCluster cluster = new FakeCluster();
    private final Corrosion caller = cluster.join(1, Instant.EPOCH);
    private final Corrosion lost = cluster.join(2, Instant.EPOCH);
    private final CorrosionDiscovery discovery =
            new CorrosionDiscovery(caller, new LiveStreams(), DiscoveryOptions.DEFAULT);

    /** Its port refuses connections. */
    private final Socket crashed = new Socket();

    RefusedInstanceTests() throws IOException, SQLException {
        crashed.bind(new InetSocketAddress(LOOPBACK, 0));
    }

    @AfterEach
    void close() throws IOException, SQLException {
        discovery.close();
        cluster.close();
        crashed.close();
    }

    private static void register(Corrosion node, String id, int port) {
        node.write(ServiceRows.instance(node, "stock", id, port), ServiceRows.set(id, "host = '127.0.0.1'"));
    }

    private ServerSocket strangerAtTheSamePort() throws IOException {
        int port = crashed.getLocalPort();
        crashed.close();
        return new ServerSocket(port, 50, LOOPBACK);
    }

    private void awaitNoInstance() {
        await().until(() -> discovery.instances("stock").isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "SUSPECT, '', 127.0.0.1",
        "DOWN, '', 127.0.0.1",
        "DOWN, '', localhost",
        "DOWN, client, 127.0.0.1",
        "LEFT, client, 127.0.0.1"
    })
    void isOutFromARefusalUntilItsNodeIsBack(Member.State state, String source, String host) throws IOException {
        register(lost, "a", crashed.getLocalPort());
        cluster.write(ServiceRows.set("a", "source = '" + source + "', host = '" + host + "'"));

        cluster.state(lost, state);

        awaitNoInstance();
        try (ServerSocket stranger = strangerAtTheSamePort()) {
            cluster.state(lost, Member.State.DOWN);
            cluster.write(ServiceRows.set("a", "weight = 2"));
            assertThat(discovery.instances("stock")).isEmpty();
            assertThat(discovery.instances(InstanceQuery.where("service = 'stock'")))
                    .isEmpty();
            assertThat(discovery.explain("stock").get(0).reason()).contains("refused a connection");

            cluster.state(lost, Member.State.ALIVE);
            await().until(() -> discovery.instances("stock").size() == 1);
            cluster.state(lost, Member.State.DOWN);
            stranger.accept().close();
            assertThat(discovery.instances("stock")).hasSize(1);
        }
    }

    @Test
    void isKeptAsLongAsItsPortIsOpen() throws IOException {
        try (ServerSocket running = new ServerSocket(0, 50, LOOPBACK)) {
            register(lost, "a", running.getLocalPort());
            register(lost, "b", crashed.getLocalPort());
            cluster.state(lost, Member.State.DOWN);

            await().untilAsserted(() -> assertThat(discovery.instances("stock"))
                    .map(ServiceInstance::getInstanceId)
                    .containsExactly("a"));
            running.accept().close();
        }
        awaitNoInstance();
    }

    /** Registers an instance of another program, with a check if a kind is given. */
    private void registerForeign(String id, int port, String source, String kind, String definition) {
        register(lost, id, port);
        cluster.write(ServiceRows.set(id, "source = '" + source + "'"));
        if (!kind.isEmpty()) {
            cluster.write(Statement.of(
                    "INSERT INTO checks (instance_id, check_id, kind, status, definition) VALUES (?, 'c', ?, 'PASSING', ?)",
                    id,
                    kind,
                    definition.replace("PORT", String.valueOf(port))));
        }
    }

    /** Waits for the second probe of an application, by which time all other ports have had their first. */
    private void loseNodeAndAwaitProbes() throws IOException {
        try (ServerSocket application = new ServerSocket(0, 50, LOOPBACK)) {
            register(lost, "z", application.getLocalPort());
            cluster.state(lost, Member.State.DOWN);
            application.accept().close();
            application.accept().close();
        }
    }

    /** MySQL blocks a host after 100 connections without a handshake. */
    @Test
    void doesNotConnectToAForeignServiceThatMayNotSpeakHttp() throws IOException {
        discovery.close();
        try (ServerSocketChannel database = ServerSocketChannel.open().bind(new InetSocketAddress(LOOPBACK, 0));
                LiveCatalog catalog = LiveCatalog.complete(caller)) {
            database.configureBlocking(false);
            int port = database.socket().getLocalPort();
            registerForeign("a", port, "api", "", "");
            registerForeign("b", port, "api", "tcp", "{\"host\":\"127.0.0.1\",\"port\":PORT}");
            registerForeign("c", port, "api", "http", "{\"url\":\"http://127.0.0.1/PORT\"}");
            registerForeign("d", port, "api", "http", "no JSON");
            registerForeign("e", port, "api", "http", "{\"url\":\"no URL:PORT\"}");
            registerForeign("f", port, "consul", "elsewhere", "{}");

            loseNodeAndAwaitProbes();

            assertThat(database.accept()).isNull();
            assertThat(standing(catalog)).isEqualTo(Standing.KEPT);
        }
    }

    /** A service on UDP, such as statsd, refuses TCP while it runs. */
    @Test
    void keepsAForeignServiceWithoutATcpPortUntilACallerIsRefused() throws IOException {
        registerForeign("a", crashed.getLocalPort(), "api", "", "");

        loseNodeAndAwaitProbes();

        assertThat(discovery.instances("stock"))
                .map(ServiceInstance::getInstanceId)
                .contains("a");
        discovery.reportRefusal(discovery.instances("stock").get(0));
        awaitNoInstance();
    }

    @Test
    void checksAForeignServiceWithAnHttpCheckOfItsPort() {
        registerForeign("a", crashed.getLocalPort(), "api", "http", "{\"url\":\"http://localhost:PORT/health\"}");
        try (LiveCatalog catalog = LiveCatalog.complete(caller)) {
            cluster.state(lost, Member.State.LEFT);

            await().until(() -> standing(catalog) == Standing.OUT);
        }
    }

    @Test
    void staysOutWhenTheClusterShrinksSoThatItsNodeIsKept() throws IOException {
        Corrosion third = cluster.join(3, Instant.EPOCH);
        register(lost, "a", crashed.getLocalPort());
        cluster.state(lost, Member.State.SUSPECT);
        awaitNoInstance();
        cluster.state(lost, Member.State.DOWN);

        cluster.state(third, Member.State.LEFT);

        assertThat(cluster.query(Statement.of("SELECT 1 FROM healthy_instances WHERE standing = 'KEPT'")))
                .hasSize(1);
        assertThat(discovery.instances("stock")).isEmpty();
    }

    @Test
    void leavesAloneWhatDoesNotDependOnTheLostNode() {
        register(caller, "of-live-node", crashed.getLocalPort());
        register(lost, "leased", crashed.getLocalPort());
        register(lost, "a", crashed.getLocalPort());
        cluster.write(ServiceRows.set("leased", "source = 'eureka'"));

        cluster.state(lost, Member.State.DOWN);

        await().untilAsserted(() -> assertThat(discovery.explain("stock"))
                .map(one -> one.instance().getStanding())
                .containsExactly(Standing.OUT, Standing.UP, Standing.UP));
    }

    @Test
    void isNotTakenFromAnotherRegistryThatStillListsIt() {
        register(lost, "a", crashed.getLocalPort());
        cluster.write(ServiceRows.set("a", "metadata = json_object('corrosion-process', 'p')"));
        List<ServiceInstance> listed = List.of(new DefaultServiceInstance(
                "a", "stock", "127.0.0.1", crashed.getLocalPort(), false, Map.of("corrosion-process", "p")));

        cluster.state(lost, Member.State.DOWN);

        awaitNoInstance();
        assertThat(new InstanceMerger(discovery, false).merge("stock", listed)).isEmpty();
    }

    @Test
    @Tag("medium")
    void staysOutAfterARestartOfTheCaller() throws IOException {
        try (TestCluster nodes = CatalogClusters.start(2)) {
            TestNode orders = nodes.node(0);
            TestNode stock = nodes.node(1);
            File file = new File(orders.corrosion().status().database() + "-refused");
            register(stock.corrosion(), "a", crashed.getLocalPort());
            nodes.awaitConverged(Duration.ofMinutes(2));
            try (LiveCatalog catalog = LiveCatalog.complete(orders.corrosion())) {
                nodes.isolate(stock);
                await().until(() -> standing(catalog) == Standing.OUT && file.exists());
            }
            nodes.kill(orders);

            ServerSocket stranger = strangerAtTheSamePort();
            nodes.start(orders);

            try (stranger;
                    LiveCatalog catalog = LiveCatalog.complete(orders.corrosion())) {
                catalog.loaded().block();
                assertThat(standing(catalog)).isEqualTo(Standing.OUT);
                nodes.heal();
                await().until(() -> standing(catalog) == Standing.UP && !file.exists());
            }
        }
    }

    private static Standing standing(LiveCatalog catalog) {
        return catalog.current()
                .namespace("default")
                .service("stock")
                .instances()
                .get(0)
                .standing();
    }
}
