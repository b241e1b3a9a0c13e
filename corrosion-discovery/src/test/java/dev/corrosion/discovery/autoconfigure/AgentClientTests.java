package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.build.Capability;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.build.Needs;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.PortChecks;
import dev.corrosion.discovery.ServiceRows;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.catalog.Port;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.PositionSupport;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.EarlyAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests applications without a node, which register through an agent and discover others through it. */
@Tag("medium")
@NullUnmarked
class AgentClientTests {

    private static final String TOKEN = "k3J9-0123456789-xQ7";

    @TempDir
    Path directory;

    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

    @AfterEach
    void close() {
        for (int i = contexts.size() - 1; i >= 0; i--) {
            contexts.get(i).close();
        }
    }

    /** Notes the SQL that counts as the application's, from the creation of its node or client. */
    private static final class Observed implements BeanPostProcessor, PositionSupport.Observer {
        private final List<String> statements = new CopyOnWriteArrayList<>();
        private final List<Long> versions = new CopyOnWriteArrayList<>();

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof Corrosion corrosion) {
                support(corrosion).observe(this);
            }
            return bean;
        }

        @Override
        public CompletableFuture<?> beforeSql() {
            statements.add(StackWalker.getInstance().walk(frames -> frames.map(Object::toString)
                    .filter(frame -> frame.startsWith("dev.corrosion.discovery"))
                    .limit(3)
                    .toList()
                    .toString()));
            return NONE.beforeSql();
        }

        @Override
        public void written(ActorId actor, long version) {
            versions.add(version);
        }
    }

    private static PositionSupport support(Corrosion corrosion) {
        return NodeInternals.of(corrosion);
    }

    private final List<Observed> observed = new ArrayList<>();

    private ConfigurableApplicationContext run(WebApplicationType type, String... properties) {
        Observed observer = new Observed();
        observed.add(observer);
        ConfigurableApplicationContext context = new SpringApplicationBuilder(TestApplications.App.class)
                .initializers(starting -> starting.getBeanFactory().addBeanPostProcessor(observer))
                .properties("corrosion.read-your-writes=false") // it would replace the observer
                .web(type)
                .properties(
                        "server.port=0",
                        "spring.main.banner-mode=off",
                        "corrosion.discovery.deregister-delay=0",
                        "corrosion.agent-token=" + TOKEN,
                        "corrosion.cluster.port=0")
                .properties(properties)
                .run();
        contexts.add(context);
        return context;
    }

    private ConfigurableApplicationContext agent(int port) {
        return agent(port, "127.0.0.1");
    }

    private ConfigurableApplicationContext agent(int port, String host) {
        return run(
                WebApplicationType.NONE,
                "spring.application.name=agent",
                "corrosion.discovery.register=false",
                "corrosion.http.port=" + port,
                "corrosion.http.tokens[0].name=applications",
                "corrosion.http.tokens[0].token=" + TOKEN,
                "corrosion.http.tokens[0].scopes=application",
                "corrosion.cluster.host=" + host,
                "corrosion.node.data-directory=" + directory);
    }

    private ConfigurableApplicationContext orders(int agent) {
        return run(
                WebApplicationType.NONE,
                "spring.application.name=orders",
                "corrosion.discovery.port=8080",
                "corrosion.agent-timeout=1h", // no stop may wait for it
                "corrosion.agent=http://127.0.0.1:" + agent);
    }

    private static int port(ConfigurableApplicationContext agent) {
        return agent.getBean(HttpServerLifecycle.class).port();
    }

    private static DiscoveryClient discovery(ConfigurableApplicationContext context) {
        return context.getBean(DiscoveryClient.class);
    }

    @Test
    void registersWhileItIsConnected() {
        ConfigurableApplicationContext agent = agent(0);
        ConfigurableApplicationContext orders = orders(port(agent));

        assertThat(orders.getBean(Corrosion.class)).isInstanceOf(CorrosionClient.class);
        await().untilAsserted(() -> {
            assertThat(discovery(orders).getInstances("orders")).hasSize(1);
            assertThat(discovery(agent).getInstances("orders"))
                    .isEqualTo(discovery(orders).getInstances("orders"));
        });

        CorrosionServiceRegistry registry = orders.getBean(CorrosionServiceRegistry.class);
        CorrosionRegistration registration = orders.getBean(CorrosionRegistration.class);
        registry.setStatus(registration, "OUT_OF_SERVICE");
        await().until(() -> discovery(agent).getInstances("orders").isEmpty());
        registry.setStatus(registration, "UP");
        await().until(() -> discovery(agent).getInstances("orders").size() == 1);

        orders.getBean(CorrosionClient.class).close(); // like the end of the process, without deregistering
        await().untilAsserted(() ->
                assertThat(discovery(agent).getInstances("orders")).isEmpty());
    }

    @Test
    void discoveryMakesNoPositionAndNoRequestWait() throws IOException, SQLException {
        Path schema = Files.writeString(
                directory.resolve("notes.sql"), "CREATE TABLE notes (id INTEGER NOT NULL PRIMARY KEY);");
        ConfigurableApplicationContext agent = agent(0);
        ConfigurableApplicationContext orders = orders(port(agent));
        ConfigurableApplicationContext stock = run(
                WebApplicationType.NONE,
                "spring.application.name=stock",
                "corrosion.discovery.port=8081",
                "corrosion.schema.locations=" + schema.toUri(),
                "corrosion.cluster.host=127.0.0.1",
                "corrosion.cluster.bootstrap=127.0.0.1:"
                        + agent.getBean(Corrosion.class).status().address().getPort(),
                "corrosion.node.data-directory=" + directory.resolve("stock"));
        await().until(() -> discovery(orders).getServices().size() == 2
                && discovery(stock).getServices().size() == 2);

        for (int i = 1; i <= 2; i++) {
            assertThat(observed.get(i).statements).isEmpty();
            assertThat(observed.get(i).versions).isEmpty();

            WriteResult write = contexts.get(i)
                    .getBean(Corrosion.class)
                    .write(Statement.of("UPDATE services SET updated_at = ?", i));

            assertThat(observed.get(i).statements).isNotEmpty();
            assertThat(observed.get(i).versions).containsExactly(write.version());
            PositionSupport other = support(contexts.get(3 - i).getBean(Corrosion.class));
            other.awaited(write.actorId(), write.version(), Duration.ofMinutes(2))
                    .join();
            assertThat(other.awaited(write.actorId(), write.version(), Duration.ZERO))
                    .as("without asking again")
                    .isCompleted();
        }
        assertThat(support(orders.getBean(Corrosion.class))
                        .awaited(stock.getBean(Corrosion.class).actorId(), 1_000_000, Duration.ZERO))
                .failsWithin(Duration.ofMinutes(2))
                .withThrowableThat()
                .withCauseInstanceOf(AwaitTimeoutException.class);

        PositionSupport client = support(orders.getBean(Corrosion.class));
        DataSourceOptions patient = DataSourceOptions.defaults().withIdleTimeout(Duration.ofHours(1));
        try (Connection blocking =
                agent.getBean(Corrosion.class).dataSource(patient).getConnection()) {
            blocking.setAutoCommit(false);
            blocking.createStatement().execute("UPDATE services SET updated_at = 3");
            WriteResult write = stock.getBean(Corrosion.class).write(Statement.of("INSERT INTO notes VALUES (1)"));
            await().until(() -> client.unapplied().join().getOrDefault(write.actorId(), 0L) >= write.version());
            blocking.rollback();
        }
        await().until(() -> client.unapplied().join().isEmpty());
    }

    @Test
    void staysRegisteredWhileAgentRestarts() {
        ConfigurableApplicationContext first = agent(0);
        int port = port(first);
        ConfigurableApplicationContext orders = orders(port);
        await().until(() -> discovery(orders).getInstances("orders").size() == 1);

        first.close();
        ConfigurableApplicationContext second = agent(port);

        assertThat(discovery(second).getInstances("orders")).hasSize(1);
        Corrosion node = second.getBean(Corrosion.class);
        String started = String.valueOf(node.status().startedAt().toEpochMilli());
        await().untilAsserted(() -> assertThat(node.query(Statement.of("SELECT node_started FROM services")))
                .extracting(row -> row.getString("node_started"))
                .containsExactly(started));
        assertThat(discovery(orders).getInstances("orders")).hasSize(1);
    }

    @Test
    @Tag("long")
    void staysRegisteredWhenItLeavesAgentThatCannotWrite(@TempDir Path other) {
        ConfigurableApplicationContext first = agent(0);
        Corrosion bad = first.getBean(Corrosion.class);
        ConfigurableApplicationContext second = run(
                WebApplicationType.NONE,
                "corrosion.discovery.register=false",
                "corrosion.http.port=0",
                "corrosion.cluster.bootstrap=127.0.0.1:"
                        + bad.status().address().getPort(),
                "corrosion.node.data-directory=" + other);
        Corrosion healthy = second.getBean(Corrosion.class);
        run(
                WebApplicationType.NONE,
                "spring.application.name=orders",
                "corrosion.discovery.port=8080",
                "corrosion.agent=http://127.0.0.1:" + port(first) + ",http://127.0.0.1:" + port(second));
        Statement nodes = Statement.of("SELECT node_id FROM services");
        await().until(() -> healthy.query(nodes).size() == 1);
        CompletableFuture<?> gap =
                healthy.live(nodes).filter(List::isEmpty).next().toFuture();

        FailingDisk.fail(bad);
        healthy.write(Statement.of("UPDATE services SET updated_at = 1"));
        await().untilAsserted(() -> assertThat(healthy.query(nodes))
                .extracting(row -> row.get(0))
                .containsExactly(healthy.actorId().toString()));
        FailingDisk.repair(bad);

        await().until(() -> bad.syncState().isCurrent() && bad.query(nodes).equals(healthy.query(nodes)));
        assertThat(gap).isNotDone();
    }

    @Test
    void isDeregisteredOnceAgentRunsAgain() {
        ConfigurableApplicationContext first = agent(0);
        int port = port(first);
        ConfigurableApplicationContext orders = orders(port);
        await().until(() -> discovery(first).getInstances("orders").size() == 1);

        first.close();
        await().until(() ->
                orders.getBean(CorrosionClient.class).connection().agent().isEmpty());
        AvailabilityChangeEvent.publish(orders, ReadinessState.REFUSING_TRAFFIC);
        ConfigurableApplicationContext second = agent(port);

        await().untilAsserted(() ->
                assertThat(discovery(second).getInstances("orders")).isEmpty());
    }

    @Test
    @Needs(Capability.LOOPBACK_NETWORK)
    void followsAddressOfItsHostWithItsManagementServer() {
        ConfigurableApplicationContext first = agent(0, "127.0.0.2");
        int port = port(first);
        run(
                WebApplicationType.SERVLET,
                "spring.application.name=orders",
                "management.server.port=0",
                "corrosion.discovery.preferred-networks=127.0.0.0/8",
                "corrosion.agent=http://127.0.0.1:" + port);

        first.close();
        Corrosion moved = agent(port, "127.0.0.3").getBean(Corrosion.class);

        Statement hosts = Statement.of("SELECT host FROM service_instances WHERE standing = 'UP'");
        await().until(() -> moved.query(hosts).size() == 2);
        await().untilAsserted(() -> assertThat(moved.query(hosts))
                .extracting(row -> row.getString("host"))
                .containsOnly("127.0.0.3"));
    }

    /** The application has never found the port closed. It does not check the port either, since the instance is foreign. */
    @Test
    @ExtendWith(PortChecks.class)
    void leavesOutWhatHasRefusedItsAgent() {
        ConfigurableApplicationContext agent = agent(0);
        Corrosion node = agent.getBean(Corrosion.class);
        ConfigurableApplicationContext running = orders(port(agent));
        node.write(Statement.of("INSERT INTO services (instance_id, service, node_id, host, port, status, source)"
                + " VALUES ('a', 'stock', 'lost', '127.0.0.1', 1, 'UP', 'api')"));
        await().until(() -> !discovery(agent).getInstances("stock").isEmpty()
                && !discovery(running).getInstances("stock").isEmpty());

        agent.getBean(LiveCatalog.class).reportRefusal(new Port("lost", "127.0.0.1", 1));

        CorrosionClient client = running.getBean(CorrosionClient.class);
        await().until(() -> !client.refusedPorts().ports().isEmpty());
        ConfigurableApplicationContext restarted = orders(port(agent));
        assertThat(discovery(restarted).getInstances("stock")).isEmpty();
        assertThat(EarlyAgent.query(
                        Binder.get(restarted.getEnvironment()),
                        restarted,
                        Statement.of("SELECT 1 FROM healthy_instances WHERE service = 'stock'")))
                .isEmpty();
        await().until(() -> discovery(running).getInstances("stock").isEmpty());

        node.write(ServiceRows.set("a", "node_id = 'other'"));
        await().until(() -> client.refusedPorts().ports().isEmpty()
                && !discovery(restarted).getInstances("stock").isEmpty());
    }

    @Test
    void failsInsteadOfWaitingIfAskedTo() {
        ConfigurableApplicationContext agent = agent(0);
        CorrosionClient client = orders(port(agent)).getBean(CorrosionClient.class);
        CorrosionClient impatient = client.withoutWaiting();
        assertThat(impatient.query(Statement.of("SELECT 1 AS one"))).hasSize(1);

        agent.close();
        await().until(() -> client.connection().agent().isEmpty());

        assertThatExceptionOfType(CorrosionException.class)
                .isThrownBy(() -> impatient.query(Statement.of("SELECT 1")))
                .withMessageContaining("no agent answers");
    }

    @Test
    void usesTemplateAndListenersLikeNode() {
        ConfigurableApplicationContext orders = orders(port(agent(0)));
        CorrosionTemplate template = orders.getBean(CorrosionTemplate.class);

        template.execute("INSERT INTO machines (node_id, name) VALUES ('1', 'first')")
                .block();

        assertThat(template.query(String.class, "SELECT name FROM machines WHERE node_id = '1'")
                        .collectList()
                        .block())
                .containsExactly("first");
        assertThatExceptionOfType(CorrosionException.class)
                .isThrownBy(() -> template.execute("INSERT INTO traffic_rules (service, share) VALUES ('stock', 0)")
                        .block())
                .withMessageContaining("lacks the scope write, which changes of the table traffic_rules need");
    }
}
