package dev.corrosion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.corrosion.agent.AgentApplication;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.build.TestJvm;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.internal.DeliveryScheduler;
import dev.corrosion.spring.CorrosionDatabases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurationImportSelector;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.web.client.RestTemplate;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Discovery and configuration go on while the live queries or a statement of an application make no progress at all. */
@Tag("medium")
@NullUnmarked
class CostlyQueriesTests {

    private static final int USERS = 1000;
    private static final int MESSAGES = 400;
    private static final int CALLS = 12;

    /** More than a node has threads for the queries of applications. */
    private static final int TEXTS = 16;

    private static final String SCHEMA = """
            CREATE TABLE members (user INTEGER NOT NULL, room INTEGER NOT NULL, PRIMARY KEY (user, room));
            CREATE TABLE messages (id INTEGER PRIMARY KEY NOT NULL, room INTEGER);
            CREATE INDEX members_room ON members (room);
            CREATE INDEX messages_room ON messages (room);
            """;

    @TempDir
    Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void writeSchema() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("schema")).resolve("chat.sql"), SCHEMA);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable next : opened) {
            next.close();
        }
    }

    @Test
    void applicationFollowsChangesWhileItsOwnQueriesAreHeld() throws IOException {
        Instance caller = withNode("caller", "");
        String seed = "127.0.0.1:" + caller.node().status().address().getPort();
        Instance paused = withNode("paused", seed);
        Instance stopped = withNode("stopped", seed);
        awaitListed(caller, caller, paused, stopped);

        CompletableFuture<Void> release = new CompletableFuture<>();
        AtomicInteger held = new AtomicInteger();
        addMembers(caller.node());
        subscribe(USERS, user -> caller.node()
                .subscribe(inbox(user), SubscriptionOptions.DEFAULT)
                .contextWrite(DeliveryScheduler.context(Schedulers.immediate())) // on the thread that evaluates
                .doOnNext(event -> {
                    if (event instanceof SubscriptionEvent.RowChange) {
                        held.incrementAndGet();
                        release.join();
                    }
                }));
        opened.push(() -> release.complete(null));
        storeMessages(caller.node());
        await().until(() -> held.get() > 0);

        assertFollowsChanges(caller, paused, stopped);

        release.complete(null);
        await().untilAsserted(() -> assertThat(held).hasValue(MESSAGES));
    }

    @Test
    @Tag("long")
    void applicationFollowsChangesDuringAnEndlessStatementInItsNamedDatabase() throws IOException, SQLException {
        Instance caller = withNode("caller", "", "chat");
        Corrosion global = caller.context().getBean(CorrosionDatabases.class).global();
        String seed = "127.0.0.1:" + global.status().address().getPort();
        Instance paused = withNode("paused", seed);
        Instance stopped = withNode("stopped", seed);
        awaitListed(caller, caller, paused, stopped);

        try (Connection connection = caller.node().dataSource().getConnection();
                PreparedStatement insert = connection.prepareStatement(
                        "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n) INSERT INTO messages SELECT i, i FROM n WHERE i < 100")) {
            BusyWriter.occupy(connection); // from now on, however late the statement begins
            FutureTask<Integer> inserted = new FutureTask<>(insert::executeUpdate);
            new Thread(inserted).start();
            try {
                assertFollowsChanges(caller, paused, stopped);
                assertThat(inserted.isDone()).isFalse();
            } finally {
                await().until(() -> {
                    insert.cancel();
                    return inserted.isDone();
                });
            }
        }
    }

    @Test
    @Tag("long")
    void clientOfAgentFollowsChangesWhileQueriesOfAnotherNeverEnd() throws IOException {
        String agent = startAgent();
        Instance caller = start("--corrosion.agent=" + agent);
        Instance paused = start("--corrosion.agent=" + agent);
        Instance stopped = start("--corrosion.agent=" + agent);
        awaitListed(caller, caller, paused, stopped);

        Corrosion other = CorrosionClient.connect(ClientOptions.of(List.of(agent)));
        opened.push(other);
        addMembers(other);
        assertThat(other.explain(endless(0)).tier()).isEqualTo(2);
        assertThat(other.explain(endless(1)).tier()).isEqualTo(4);
        subscribe(TEXTS, text -> other.subscribe(endless(text), SubscriptionOptions.DEFAULT));
        other.write(message(0));

        assertFollowsChanges(caller, paused, stopped);
    }

    private void assertFollowsChanges(Instance caller, Instance paused, Instance stopped) {
        paused.context()
                .getBean(CorrosionServiceRegistry.class)
                .setStatus(paused.context().getBean(CorrosionRegistration.class), "OUT_OF_SERVICE");
        stopped.close();
        paused.node().write(Statement.of("INSERT INTO config (key, value) VALUES ('shop.open', 'yes')"));

        awaitListed(caller, caller);
        RestTemplate http = caller.context().getBean(RestTemplate.class);
        for (int i = 0; i < CALLS; i++) {
            http.postForLocation("http://orders/", null);
        }
        assertThat(caller.calls()).hasValue(CALLS);
        await().untilAsserted(() -> assertThat(caller.context().getEnvironment().getProperty("shop.open"))
                .isEqualTo("yes"));
        assertThat(failures).isEmpty();
    }

    private static void awaitListed(Instance caller, Instance... instances) {
        List<Integer> ports = Stream.of(instances).map(Instance::port).toList();
        DiscoveryClient discovery = caller.context().getBean(DiscoveryClient.class);
        ServiceInstanceListSupplier balanced = caller.context()
                .getBean(LoadBalancerClientFactory.class)
                .getInstance("orders", ServiceInstanceListSupplier.class);
        await().untilAsserted(() -> assertThat(
                        List.of(discovery.getInstances("orders"), balanced.get().blockFirst()))
                .allSatisfy(listed ->
                        assertThat(listed).map(ServiceInstance::getPort).hasSameElementsAs(ports)));
    }

    private static Statement inbox(int user) {
        return Statement.of(
                "SELECT m.id AS id" + (user % TEXTS)
                        + " FROM members b JOIN messages m ON m.room = b.room WHERE b.user = ?",
                user);
    }

    /** Costs nothing without messages, and compares each message with 10^12 combinations. Every other text is run again as a whole. */
    private static Statement endless(int text) {
        return Statement.of("SELECT m.id AS id" + text + " FROM messages m"
                + " CROSS JOIN members a CROSS JOIN members b CROSS JOIN members c CROSS JOIN members d"
                + " WHERE m.room + a.room + b.room + c.room + d.room < 0" + (text % 2 == 0 ? "" : " LIMIT 20"));
    }

    private static Statement message(int room) {
        return Statement.of("INSERT INTO messages VALUES (?1, ?1)", room);
    }

    private static void addMembers(Corrosion node) {
        node.write(Statement.of(
                "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT ?) INSERT INTO members SELECT i, i FROM n",
                USERS));
    }

    private static void storeMessages(Corrosion node) {
        for (int room = 0; room < MESSAGES; room++) {
            node.write(message(room));
        }
    }

    /** Subscribes to streams, and waits for the first result of each. */
    private void subscribe(int count, IntFunction<Flux<SubscriptionEvent>> streams) {
        AtomicInteger ready = new AtomicInteger();
        for (int i = 0; i < count; i++) {
            opened.push(streams.apply(i)
                    .ofType(SubscriptionEvent.EndOfQuery.class)
                    .subscribe(end -> ready.incrementAndGet(), failures::add)::dispose);
        }
        await().until(() -> ready.get() + failures.size() >= count);
        assertThat(failures).isEmpty();
    }

    /** Returns the URL of an agent. It has a process of its own, whose end also ends its queries. */
    private String startAgent() throws IOException {
        Path log = directory.resolve("log");
        Process agent = new ProcessBuilder(TestJvm.command(
                        AgentApplication.class.getName(),
                        "--logging.level.dev.corrosion=info",
                        "--corrosion.http.port=0",
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        opened.push(() -> agent.destroyForcibly().waitFor());
        await().until(() -> !agent.isAlive() || Files.readString(log).contains("Agent ready"));
        assertThat(Files.readString(log)).contains("Agent ready");
        return Files.readString(log).replaceFirst("(?s).*--agent (\\S+) status.*", "$1");
    }

    private Instance withNode(String name, String seed) throws IOException {
        return withNode(name, seed, "");
    }

    private Instance withNode(String name, String seed, String database) throws IOException {
        return start(
                "--corrosion.database.name=" + database,
                "--corrosion.node.data-directory=" + directory.resolve(name),
                "--corrosion.schema.locations="
                        + directory.resolve("schema/chat.sql").toUri(),
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=" + seed);
    }

    private Instance start(String... arguments) throws IOException {
        AtomicInteger calls = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            calls.incrementAndGet();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        opened.push(() -> server.stop(0));
        ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.config.name=none",
                        "spring.config.import=corrosion:",
                        "spring.application.name=orders",
                        "corrosion.schema.locations=",
                        "corrosion.discovery.ip-address=127.0.0.1",
                        "corrosion.discovery.port=" + server.getAddress().getPort())
                .run(arguments);
        opened.push(context);
        return new Instance(context, server, calls);
    }

    private record Instance(ConfigurableApplicationContext context, HttpServer server, AtomicInteger calls) {

        Corrosion node() {
            return context.getBean(Corrosion.class);
        }

        int port() {
            return server.getAddress().getPort();
        }

        void close() {
            context.close();
            server.stop(0);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(FewAutoConfigurations.class)
    static class App {

        @Bean
        @LoadBalanced
        RestTemplate http() {
            return new RestTemplate();
        }
    }

    /** Leaves out what the other tests of this module need, since it takes most of each start. */
    @EnableAutoConfiguration
    static class FewAutoConfigurations extends AutoConfigurationImportSelector {

        @Override
        protected AnnotationAttributes getAttributes(AnnotationMetadata metadata) {
            return super.getAttributes(AnnotationMetadata.introspect(FewAutoConfigurations.class));
        }

        @Override
        protected List<String> getCandidateConfigurations(
                AnnotationMetadata metadata, AnnotationAttributes attributes) {
            return super.getCandidateConfigurations(metadata, attributes).stream()
                    .filter(
                            name -> name.matches(
                                    ".*\\.(corrosion|boot\\.autoconfigure\\.context|cloud\\.(autoconfigure|client|commons|loadbalancer))\\..*"))
                    .toList();
        }
    }
}
