package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.CorrosionServiceInstance;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.lifecycle.CorrosionOpener;
import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.client.RestClient;

/** The other beans of an application cannot tell that its node was reopened. */
@Tag("long")
@NullUnmarked
class BystanderTests {

    private final Path directory;

    BystanderTests(@TempDir Path directory) {
        this.directory = directory;
    }

    /** Behaves like the container of a message listener, or a poller. */
    static final class Consumer implements SmartLifecycle {
        final List<String> calls = new CopyOnWriteArrayList<>();
        private final boolean autoStartup;

        Consumer(boolean autoStartup) {
            this.autoStartup = autoStartup;
        }

        @Override
        public void start() {
            calls.add("start");
        }

        @Override
        public void stop() {
            calls.add("stop");
        }

        @Override
        public boolean isRunning() {
            return calls.size() % 2 == 1;
        }

        @Override
        public boolean isAutoStartup() {
            return autoStartup;
        }
    }

    @EnableScheduling
    @EnableAutoConfiguration
    static class App {
        final AtomicInteger ticks = new AtomicInteger();

        @Scheduled(fixedDelay = 10)
        void tick() {
            ticks.incrementAndGet();
        }

        @Bean
        ThreadPoolTaskExecutor executor() {
            return new ThreadPoolTaskExecutor();
        }

        @Bean
        Consumer turnedOff() {
            return new Consumer(true);
        }

        @Bean
        Consumer startedByHand() {
            return new Consumer(false);
        }

        @Bean
        static CorrosionSchema schema() {
            return new CorrosionSchema("t", "CREATE TABLE t (k INTEGER PRIMARY KEY, v /* @corrosion shared */);");
        }
    }

    private ConfigurableApplicationContext run(
            String name, WebApplicationType type, CorrosionOpener opener, String... properties) {
        return new SpringApplicationBuilder(App.class)
                .web(type)
                .initializers(context -> context.getBeanFactory().registerSingleton("opener", opener))
                .properties(
                        "spring.application.name=" + name,
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "corrosion.discovery.port=80",
                        "corrosion.discovery.hostname=127.0.0.1",
                        "corrosion.node.data-directory=" + directory.resolve(name),
                        "corrosion.cluster.port=0",
                        "corrosion.readiness.wait-for=synced")
                .properties(properties)
                .run();
    }

    @ParameterizedTest
    @ValueSource(strings = {"damage", "error"})
    void applicationGoesOnWhileItsNodeIsClosed(String cause) throws Exception {
        Semaphore openings = new Semaphore(1);
        CorrosionOpener held = options -> {
            openings.acquireUninterruptibly();
            return Corrosion.open(options);
        };
        try (var stock = run("stock", WebApplicationType.NONE, Corrosion::open);
                var orders = run(
                        "orders",
                        WebApplicationType.SERVLET,
                        held,
                        "management.server.port=0",
                        "management.server.address=127.0.0.1",
                        "corrosion.cluster.bootstrap=127.0.0.1:"
                                + stock.getBean(Corrosion.class)
                                        .status()
                                        .address()
                                        .getPort())) {
            Corrosion node = orders.getBean(Corrosion.class);
            ActorId before = node.actorId();
            orders.getBean("turnedOff", Consumer.class).stop();
            orders.getBean("startedByHand", Consumer.class).start();
            await().until(() -> nodesOf("stock", orders).size() == 1);
            List<Object> events = new CopyOnWriteArrayList<>();
            orders.addApplicationListener(events::add);

            try {
                breakNode(node, cause);
                await().until(openings::hasQueuedThreads);
                assertWorks(orders);
            } finally {
                openings.release(100);
            }

            await().ignoreExceptions()
                    .until(() -> nodesOf("orders", stock)
                                    .equals(List.of(node.actorId().toString()))
                            && node.syncState().isCurrent());
            assertThat(node.actorId().equals(before)).isEqualTo(cause.equals("error"));
            assertWorks(orders);
            assertThat(events)
                    .noneMatch(event -> event instanceof ApplicationContextEvent
                            || event instanceof WebServerInitializedEvent
                            || event instanceof InstanceRegisteredEvent);
        }
    }

    private void breakNode(Corrosion node, String cause) throws IOException {
        if (cause.equals("error")) {
            NodeContext parts =
                    (NodeContext) ReflectionTestUtils.getField(ReflectionTestUtils.getField(node, "node"), "context");
            parts.loop().execute(() -> {
                throw new InternalError("simulated");
            });
            return;
        }
        // Enough for a checkpoint, and more than the readers cache.
        node.write(
                Statement.of("INSERT INTO t SELECT key, zeroblob(800000) FROM json_each('[1, 2, 3, 4, 5, 6, 7, 8]')"));
        Path file = directory.resolve("orders/corrosion.db");
        await().ignoreExceptions().until(() -> {
            try (Connection other = DriverManager.getConnection("jdbc:sqlite:" + file)) {
                return PlainSql.number(other, "PRAGMA wal_checkpoint(TRUNCATE)") == 0;
            }
        });
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(2 << 20);
            bytes.write(new byte[64 << 10]);
        }
        assertThatThrownBy(() -> node.query(Statement.of("SELECT v FROM t"))).hasMessageContaining("damaged");
    }

    private static List<String> nodesOf(String service, ConfigurableApplicationContext caller) {
        return caller.getBean(DiscoveryClient.class).getInstances(service).stream()
                .map(instance -> ((CorrosionServiceInstance) instance).getNodeId())
                .toList();
    }

    private static void assertWorks(ConfigurableApplicationContext context) throws Exception {
        assertThat(context.getBean("turnedOff", Consumer.class).calls).containsExactly("start", "stop");
        assertThat(context.getBean("startedByHand", Consumer.class).calls).containsExactly("start");
        AtomicInteger ticks = context.getBean(App.class).ticks;
        ticks.set(0);
        await().until(() -> ticks.get() > 1);
        assertThat(context.getBean(ThreadPoolTaskExecutor.class).submit(() -> nodesOf("stock", context)))
                .succeedsWithin(Duration.ofMinutes(1))
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .hasSize(1);
        String port = context.getEnvironment().getProperty("local.management.port");
        assertThat(RestClient.create()
                        .get()
                        .uri("http://127.0.0.1:" + port + "/actuator/health/liveness")
                        .retrieve()
                        .body(String.class))
                .contains("UP");
    }
}
