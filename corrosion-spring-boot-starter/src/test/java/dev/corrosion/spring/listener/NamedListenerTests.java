package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import dev.corrosion.spring.actuate.ListenerMetrics;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionHealthAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import dev.corrosion.spring.autoconfigure.TestIsolation;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Tests listeners that go on after a restart, and share their changes, with real nodes. */
@Tag("medium")
class NamedListenerTests {

    private static final String ORDERS = "SELECT id, total FROM orders";

    private final Path directory;

    NamedListenerTests(@TempDir Path directory) {
        this.directory = directory;
    }

    private ApplicationContextRunner runner(String node) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        PropertyPlaceholderAutoConfiguration.class,
                        CorrosionAutoConfiguration.class,
                        CorrosionListenerAutoConfiguration.class))
                .withBean(CorrosionSchema.class, () -> new CorrosionSchema("orders", """
                        CREATE TABLE orders (id TEXT NOT NULL PRIMARY KEY, total INTEGER NOT NULL DEFAULT 0);"""))
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory.resolve(node),
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0",
                        "corrosion.listener.first-retry=10ms",
                        "corrosion.listener.last-retry=20ms",
                        "corrosion.listener.max-attempts=3");
    }

    record Order(String id, long total) {}

    static class Mailer {

        final BlockingQueue<Change<Order>> mailed = new LinkedBlockingQueue<>();
        final Set<String> ids = ConcurrentHashMap.newKeySet();
        volatile boolean failing;

        @CorrosionListener(value = ORDERS, name = "mailer", delivery = Delivery.ONE_INSTANCE)
        void mail(Change<Order> change, DeliveryContext context) {
            if (failing) {
                throw new IllegalStateException("no mail server");
            }
            ids.add(context.id());
            mailed.add(change);
        }
    }

    static class Cache {

        final BlockingQueue<Change<Order>> changes = new LinkedBlockingQueue<>();

        @CorrosionListener(value = ORDERS, name = "cache")
        void put(Change<Order> change) {
            changes.add(change);
        }
    }

    private static void write(CorrosionTemplate template, String id, long total) {
        template.execute("INSERT INTO orders VALUES (?, ?) ON CONFLICT DO UPDATE SET total = excluded.total", id, total)
                .block();
    }

    private static Change<Order> next(BlockingQueue<Change<Order>> changes) throws InterruptedException {
        return Objects.requireNonNull(changes.poll(2, TimeUnit.MINUTES), "no change");
    }

    private static Change<Order> inserted(String id, long total) {
        return new Change<>(SubscriptionEvent.Type.INSERT, new Order(id, total), null);
    }

    @Test
    void sharedListenerGoesOnAfterARestart() {
        runner("a").withBean(Mailer.class).run(context -> {
            Mailer mailer = context.getBean(Mailer.class);
            write(context.getBean(CorrosionTemplate.class), "1", 5);
            assertThat(next(mailer.mailed)).isEqualTo(inserted("1", 5));
        });
        runner("a").withBean(Mailer.class).run(context -> {
            Mailer mailer = context.getBean(Mailer.class);
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            write(template, "2", 6);
            assertThat(next(mailer.mailed)).isEqualTo(inserted("2", 6));
            write(template, "1", 7);
            assertThat(next(mailer.mailed))
                    .isEqualTo(new Change<>(SubscriptionEvent.Type.UPDATE, new Order("1", 7), new Order("1", 5)));
            assertThat(mailer.ids).hasSize(2);
        });
    }

    @Test
    void latestStateOfARowThatChangesOftenIsDelivered() {
        runner("a").withBean(Mailer.class).run(context -> {
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            Mailer mailer = context.getBean(Mailer.class);
            for (int round = 1; round <= 5; round++) {
                for (int i = 0; i < 30; i++) {
                    write(template, "1", 100L * round + i);
                }
                long last = 100L * round + 29;
                await().until(() ->
                        mailer.mailed.stream().anyMatch(change -> change.value().total() == last));
            }
        });
    }

    @Test
    void twoInstancesShareTheChanges() {
        runner("a").withBean(Mailer.class).run(one -> {
            String seed = "corrosion.cluster.bootstrap=127.0.0.1:"
                    + one.getBean(Corrosion.class).status().address().getPort();
            runner("b").withBean(Mailer.class).withPropertyValues(seed).run(two -> {
                Corrosion node = two.getBean(Corrosion.class);
                await().until(() -> node.query(Statement.of("SELECT node FROM corrosion_listeners"))
                                .size()
                        == 2);
                for (int i = 0; i < 100; i++) {
                    write(two.getBean(CorrosionTemplate.class), "order " + i, i);
                }
                Mailer first = one.getBean(Mailer.class);
                Mailer second = two.getBean(Mailer.class);
                await().until(() -> first.mailed.size() + second.mailed.size() >= 100);
                assertThat(first.ids).doesNotContainAnyElementsOf(second.ids);
                assertThat(first.mailed.size() + second.mailed.size()).isEqualTo(100);
            });
        });
    }

    static class SomeTotals {
        final BlockingQueue<Long> mailed = new LinkedBlockingQueue<>();

        @CorrosionListener(
                value = ORDERS + " WHERE total IN (?)",
                parameters = "#{'${totals}'.split(',')}",
                name = "mailer",
                delivery = Delivery.ONE_INSTANCE)
        void mail(Change<Order> change) {
            mailed.add(change.value().total());
        }
    }

    /** Lists of different lengths give the bound queries different texts. */
    @Tag("long")
    @Test
    void instancesWithDifferentParametersEachGetTheirRows() {
        runner("a").withBean(SomeTotals.class).withPropertyValues("totals=1,0").run(one -> {
            String seed = "corrosion.cluster.bootstrap=127.0.0.1:"
                    + one.getBean(Corrosion.class).status().address().getPort();
            runner("b")
                    .withBean(SomeTotals.class)
                    .withPropertyValues(seed, "totals=2,3,0")
                    .run(two -> {
                        Statement accepted = Statement.of(
                                "SELECT 1 FROM corrosion_listeners a JOIN corrosion_listeners b ON instr(a.accepted, b.run)");
                        await().until(() ->
                                two.getBean(Corrosion.class).query(accepted).size() == 2);
                        for (int i = 0; i < 40; i++) {
                            write(two.getBean(CorrosionTemplate.class), "order " + i, i % 4);
                        }
                        BlockingQueue<Long> first = one.getBean(SomeTotals.class).mailed;
                        BlockingQueue<Long> second = two.getBean(SomeTotals.class).mailed;

                        await().until(() -> first.size() + second.size() >= 40);
                        assertThat(first).containsOnly(0L, 1L);
                        assertThat(second).containsOnly(0L, 2L, 3L);
                        assertThat(first.size() + second.size()).isEqualTo(40);
                    });
        });
    }

    @Test
    void givenUpChangesAreStoredAndDeliveredAgainBySql() {
        runner("a").withBean(Mailer.class).run(context -> {
            Mailer mailer = context.getBean(Mailer.class);
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            Corrosion node = context.getBean(Corrosion.class);
            Statement failed = Statement.of(
                    "SELECT listener, row_key, change, content, error, attempts FROM corrosion_failed_deliveries");
            mailer.failing = true;
            write(template, "tea", 5);
            await().until(() -> !node.query(failed).isEmpty());
            assertThat(node.query(failed))
                    .extracting(Row::values)
                    .containsExactly(List.of(
                            "mailer",
                            "tea",
                            "INSERT",
                            "{\"id\":\"tea\",\"total\":5}",
                            "java.lang.IllegalStateException: no mail server",
                            3L));

            assertThat(node.status().warnings())
                    .singleElement()
                    .asString()
                    .startsWith("changes that listener mailer has given up after failures: 1.");

            mailer.failing = false;
            template.execute("UPDATE corrosion_failed_deliveries SET retry = 1").block();

            assertThat(next(mailer.mailed)).isEqualTo(inserted("tea", 5));
            await().until(() -> node.query(failed).isEmpty());
        });
    }

    @Test
    void anyRowIsDeliveredAgainBySql() {
        runner("a").withBean(Mailer.class).run(context -> {
            Mailer mailer = context.getBean(Mailer.class);
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            write(template, "tea", 5);
            assertThat(next(mailer.mailed)).isEqualTo(inserted("tea", 5));

            template.execute(
                            "INSERT INTO corrosion_failed_deliveries (listener, row_key, retry) VALUES ('mailer', 'tea', 1)")
                    .block();

            assertThat(next(mailer.mailed).value()).isEqualTo(new Order("tea", 5));
        });
    }

    @Test
    void namedListenerOfEachInstanceGoesOnAfterARestart() {
        runner("a").withBean(Cache.class).run(context -> {
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            // Before that, a restart begins anew.
            await().until(() -> Files.exists(directory.resolve("a").resolve("corrosion.db-listener-cache")));
            write(template, "1", 5);
            write(template, "2", 5);
            Cache cache = context.getBean(Cache.class);
            assertThat(List.of(next(cache.changes), next(cache.changes)))
                    .containsExactlyInAnyOrder(inserted("1", 5), inserted("2", 5));
            assertThat(context.getBean(Corrosion.class).status().tables()).containsExactly("orders");
        });
        runner("a").run(context -> context.getBean(CorrosionTemplate.class)
                .execute("DELETE FROM orders WHERE id = '1'")
                .block());
        runner("a").withBean(Cache.class).run(context -> {
            Cache cache = context.getBean(Cache.class);
            assertThat(next(cache.changes))
                    .isEqualTo(new Change<>(SubscriptionEvent.Type.DELETE, new Order("1", 5), null));
            write(context.getBean(CorrosionTemplate.class), "3", 5);
            assertThat(next(cache.changes)).isEqualTo(inserted("3", 5));
        });
    }

    static class NewMailer {

        final BlockingQueue<Change<Order>> mailed = new LinkedBlockingQueue<>();

        @CorrosionListener(value = ORDERS, name = "new", delivery = Delivery.ONE_INSTANCE, startFrom = StartFrom.NOW)
        void mail(Change<Order> change) {
            mailed.add(change);
        }
    }

    static class CatchingUpMailer extends Mailer {
        @Override
        @CorrosionListener(
                value = ORDERS,
                name = "mailer",
                delivery = Delivery.ONE_INSTANCE,
                startFrom = StartFrom.EXISTING_ROWS)
        void mail(Change<Order> change, DeliveryContext context) {
            super.mail(change, context);
        }
    }

    @Test
    void firstDeploymentDeliversOldRowsOrSkipsThemAsItIsTold() {
        runner("a").run(context -> write(context.getBean(CorrosionTemplate.class), "old", 1));

        runner("a").withBean(CatchingUpMailer.class).withBean(NewMailer.class).run(context -> {
            write(context.getBean(CorrosionTemplate.class), "new", 2);
            assertThat(next(context.getBean(NewMailer.class).mailed)).isEqualTo(inserted("new", 2));
            await().until(() -> context.getBean(Mailer.class).mailed.size() == 2);
        });
    }

    static class LargeOrders {
        final BlockingQueue<Change<Order>> mailed = new LinkedBlockingQueue<>();

        @CorrosionListener(
                value = ORDERS + " WHERE total >= ${least}",
                name = "${listener:large}",
                delivery = Delivery.ONE_INSTANCE)
        void mail(Change<Order> change) {
            mailed.add(change);
        }
    }

    private ApplicationContextRunner largeOrders(String... properties) {
        return runner("a")
                .withBean(LargeOrders.class)
                .withPropertyValues("spring.application.name=shop", "least=10")
                .withPropertyValues(properties);
    }

    private static void assertRefused(ApplicationContextRunner runner, String rows) {
        runner.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("InvalidListenerException")
                .hasStackTraceContaining(rows)
                .hasStackTraceContaining("startFrom = StartFrom.NOW"));
    }

    @Test
    void newRenamedOrWidenedListenerWithOldRowsFailsTheStart() {
        largeOrders().run(context -> {
            for (int total : List.of(1, 2, 3, 20)) {
                write(context.getBean(CorrosionTemplate.class), "order " + total, total);
            }
            assertThat(next(context.getBean(LargeOrders.class).mailed)).isEqualTo(inserted("order 20", 20));
        });
        runner("a").run(context -> write(context.getBean(CorrosionTemplate.class), "waiting", 30));

        assertRefused(largeOrders("listener=renamed"), "2 existing rows");
        assertRefused(largeOrders("spring.application.name=renamed"), "2 existing rows");
        assertRefused(largeOrders("least=0"), "3 existing rows");
        assertRefused(largeOrders("least=0"), "3 existing rows");

        // Neither a query without further rows is refused, nor one that has run before.
        largeOrders("least=25").run(context -> {
            assertThat(next(context.getBean(LargeOrders.class).mailed)).isEqualTo(inserted("waiting", 30));
            write(context.getBean(CorrosionTemplate.class), "left out", 15);
        });
        largeOrders().run(context -> assertThat(next(context.getBean(LargeOrders.class).mailed))
                .isEqualTo(inserted("left out", 15)));
    }

    @Tag("long")
    @Test
    void oldRowsThatArriveAfterTheStartShowInHealth() throws IOException {
        runner("a").run(context -> write(context.getBean(CorrosionTemplate.class), "old", 1));

        try (DatagramSocket silentSeed = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            runner("b")
                    .withConfiguration(AutoConfigurations.of(CorrosionHealthAutoConfiguration.class))
                    .withBean(Mailer.class)
                    .withPropertyValues(
                            "corrosion.cluster.bootstrap=127.0.0.1:" + silentSeed.getLocalPort(),
                            "corrosion.readiness.wait-for=nothing",
                            "corrosion.readiness.timeout=1h")
                    .run(late -> {
                        CorrosionHealthIndicator health = late.getBean(CorrosionHealthIndicator.class);
                        String seed = "corrosion.cluster.bootstrap=127.0.0.1:"
                                + late.getBean(Corrosion.class)
                                        .status()
                                        .address()
                                        .getPort();
                        runner("a").withPropertyValues(seed).run(withData -> await().untilAsserted(
                                        () -> assertThat(health.health().toString())
                                                .startsWith("DOWN")
                                                .contains("1 existing row:")));
                        assertThat(late.getBean(Mailer.class).mailed).isEmpty();
                    });
        }
    }

    @Test
    void deletionWhileNoInstanceRunsHasZeroInPrimitiveFields() {
        runner("a").withBean(Mailer.class).run(context -> {
            write(context.getBean(CorrosionTemplate.class), "tea", 5);
            next(context.getBean(Mailer.class).mailed);
        });
        runner("a").run(context -> context.getBean(CorrosionTemplate.class)
                .execute("DELETE FROM orders")
                .block());

        runner("a").withBean(Mailer.class).run(context -> assertThat(next(context.getBean(Mailer.class).mailed))
                .isEqualTo(new Change<>(SubscriptionEvent.Type.DELETE, new Order("tea", 0), null)));
    }

    @EnableScheduling
    static class Reports {
        @Scheduled(cron = "0 0 4 * * *")
        @OncePerCluster("report")
        void create() {}
    }

    /** A test framework among the callers would exempt the application. */
    private static void outsideOfTheTest(Runnable start) {
        CompletableFuture.runAsync(start, task -> new Thread(task).start()).join();
    }

    @Test
    void unregisteredInstanceMustSayWhetherItTakesSharedWork() {
        outsideOfTheTest(this::startUnregisteredInstances);
    }

    private void startUnregisteredInstances() {
        ApplicationContextRunner laptop = runner("a").withPropertyValues("corrosion.discovery.register=false");
        for (Class<?> work : List.of(Mailer.class, Reports.class)) {
            laptop.withBean(work).run(context -> assertThat(context)
                    .getFailure()
                    .hasStackTraceContaining("corrosion.discovery.register is false")
                    .hasStackTraceContaining("corrosion.listener.enabled=true"));
        }
        for (String enabled : List.of("true", "false")) {
            laptop.withBean(Mailer.class)
                    .withBean(Reports.class)
                    .withPropertyValues("corrosion.listener.enabled=" + enabled)
                    .run(context -> assertThat(context).hasNotFailed());
        }
        laptop.withBean(Cache.class).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void unregisteredInstanceTakesSharedWorkInATestAndInDevelopmentMode() {
        ApplicationContextRunner laptop = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CorrosionAutoConfiguration.class, CorrosionListenerAutoConfiguration.class))
                .withBean(Reports.class)
                .withPropertyValues("corrosion.discovery.register=false", "corrosion.node.data-directory=" + directory);

        outsideOfTheTest(() -> laptop.withPropertyValues("corrosion.development-mode=true", "corrosion.cluster.port=0")
                .run(context -> assertThat(context).hasNotFailed()));
        ApplicationContextRunner inTest =
                runner("a").withBean(Reports.class).withPropertyValues("corrosion.discovery.register=false");
        inTest.run(context -> assertThat(context).hasNotFailed());
        outsideOfTheTest(
                () -> inTest.withInitializer(context -> new TestIsolation(context.getEnvironment(), getClass()))
                        .run(context -> assertThat(context).hasNotFailed()));
    }

    @Test
    void secondApplicationHasItsOwnFailuresAndThePlainNameInItsMeters() {
        runner("a")
                .withBean(Mailer.class)
                .withPropertyValues("spring.application.name=shop")
                .run(context -> {
                    write(context.getBean(CorrosionTemplate.class), "tea", 1);
                    next(context.getBean(Mailer.class).mailed);
                });
        CatchingUpMailer failing = new CatchingUpMailer();
        failing.failing = true;
        runner("a")
                .withBean(CatchingUpMailer.class, () -> failing)
                .withPropertyValues("spring.application.name=billing")
                .run(context -> {
                    Corrosion node = context.getBean(Corrosion.class);
                    SimpleMeterRegistry meters = new SimpleMeterRegistry();
                    new ListenerMetrics(
                                    node,
                                    context.getBean(CorrosionListeners.class).sharedCalls())
                            .bindTo(meters);
                    await().until(() -> meters.get("corrosion.listener.failed")
                                    .tag("listener", "mailer")
                                    .gauge()
                                    .value()
                            == 1);
                    assertThat(node.status().warnings())
                            .anyMatch(warning -> warning.contains("listener billing/mailer"));
                });
    }

    static class FromNowEverywhere {
        @CorrosionListener(value = ORDERS, startFrom = StartFrom.NOW)
        void mail(Change<Order> change) {}
    }

    static class WithoutName {
        @CorrosionListener(value = ORDERS, delivery = Delivery.ONE_INSTANCE)
        void mail(Change<Order> change) {}
    }

    static class WithoutKey {
        @CorrosionListener(value = "SELECT total FROM orders", name = "totals", delivery = Delivery.ONE_INSTANCE)
        void mail(Change<Long> change) {}
    }

    static class WholeResult {
        @CorrosionListener(value = ORDERS, name = "all", delivery = Delivery.ONE_INSTANCE)
        void mail(List<Order> orders) {}
    }

    static class SameName extends Mailer {
        @CorrosionListener(value = ORDERS, name = "mailer", delivery = Delivery.ONE_INSTANCE)
        void again(Change<Order> change) {}
    }

    private void assertFailure(Class<?> listener, String reason) {
        runner("a").withBean(listener).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("InvalidListenerException")
                .hasStackTraceContaining(reason));
    }

    @Test
    void invalidListenerFailsTheStart() {
        assertFailure(FromNowEverywhere.class, "startFrom need delivery = ONE_INSTANCE");
        assertFailure(WithoutName.class, "needs a name");
        assertFailure(WithoutKey.class, "primary key [id] of orders, but the result has only [total]");
        assertFailure(WholeResult.class, "Change<T>");
        assertFailure(SameName.class, "its name 'mailer' is also that of");
    }
}
