package dev.corrosion.spring.autoconfigure.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.TableUpdate;
import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveEvent;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.Subscription;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

/** Tests the streams of an application whose context is paused, or whose node takes a new actor ID. */
class RenewedStreamsTests {

    private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, v INTEGER NOT NULL);";
    private static final String QUERY = "SELECT id, v FROM t ORDER BY id";

    record Item(long id, long v) {}

    private final Path directory;
    private final ApplicationContextRunner runner;
    private final List<Object> ends = new CopyOnWriteArrayList<>();

    RenewedStreamsTests(@TempDir Path directory) {
        this.directory = directory;
        this.runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CorrosionAutoConfiguration.class))
                .withBean(CorrosionSchema.class, () -> new CorrosionSchema("t", SCHEMA))
                .withPropertyValues("corrosion.node.data-directory=" + directory, "corrosion.cluster.port=0");
    }

    private <T> void follow(Flux<T> stream, Consumer<T> action) {
        stream.subscribe(action, ends::add, () -> ends.add("completed"));
    }

    /** Does what a node does when it has found its copy, and waits for the next one. */
    private static void renew(ConfigurableApplicationContext context) {
        Corrosion node = context.getBean(Corrosion.class);
        Object before = ReflectionTestUtils.getField(node, "node");
        NodeSupervisor supervisor = context.getBean(NodeSupervisor.class);
        ReflectionTestUtils.setField(node, "needsNewId", true);
        await().until(() -> ReflectionTestUtils.getField(node, "node") != before
                && supervisor.phase() == NodeSupervisor.Phase.OPEN);
    }

    @Test
    void streamsGoOnUntilTheApplicationStops() {
        runner.run(context -> {
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            template.execute("INSERT INTO t VALUES (1, 1)").block();
            AtomicReference<List<Item>> live = new AtomicReference<>();
            List<Change<Item>> changes = new CopyOnWriteArrayList<>();
            List<TableUpdate.Type> updates = new CopyOnWriteArrayList<>();
            follow(template.updates("t"), update -> updates.add(update.type()));
            follow(template.live(Item.class, QUERY), live::set);
            follow(template.changes(Item.class, QUERY), changes::add);
            await().until(() -> live.get() != null && changes.size() == 1);

            renew(context.getSourceApplicationContext());
            template.execute("UPDATE t SET v = 2").block();

            await().untilAsserted(() -> {
                assertThat(ends).isEmpty();
                assertThat(live).hasValue(List.of(new Item(1, 2)));
                assertThat(changes)
                        .containsExactly(
                                new Change<>(SubscriptionEvent.Type.INSERT, new Item(1, 1), null),
                                new Change<>(SubscriptionEvent.Type.UPDATE, new Item(1, 2), new Item(1, 1)));
                assertThat(updates).contains(TableUpdate.Type.ANY);
            });
            context.stop();
            await().untilAsserted(() -> assertThat(ends).containsExactly("completed", "completed", "completed"));
        });
    }

    @Test
    void streamsOfTheNodeItselfFail() {
        runner.run(context -> {
            Corrosion corrosion = context.getBean(Corrosion.class);
            follow(corrosion.subscribe(Statement.of(QUERY)), event -> {});
            follow(
                    corrosion
                            .updates("t") // an application may pass its beans in the context
                            .contextWrite(values -> values.put(LiveStreams.class, context.getBean(LiveStreams.class))),
                    update -> {});

            renew(context.getSourceApplicationContext());

            await().untilAsserted(
                            () -> assertThat(ends).hasSize(2).hasOnlyElementsOfType(SubscriptionLostException.class));
        });
    }

    /** Rows change while the context is paused, and slow subscribers are anywhere in their events when it happens. */
    @Tag("medium")
    @Test
    void subscribersEqualTheirQueryAfterPauses() {
        runner.run(context -> {
            ConfigurableApplicationContext source = context.getSourceApplicationContext();
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            Random random = new Random(1);
            write(template.corrosion(), random);
            List<Copy> copies = new ArrayList<>();
            for (int pause = 0; pause < 3; pause++) {
                for (SubscriptionOptions options :
                        List.of(SubscriptionOptions.DEFAULT, SubscriptionOptions.DEFAULT.durable())) {
                    copies.add(template.subscribe(Item.class, Statement.of(QUERY), options)
                            .subscribeWith(new Copy()));
                }
                copies.forEach(copy -> copy.request(1L + random.nextInt(400)));
                await().until(() -> copies.stream().noneMatch(copy -> copy.rows.isEmpty()));
                write(template.corrosion(), random);
                source.pause();
                try (Corrosion other = Corrosion.open(CorrosionOptions.builder()
                        .database(directory.resolve("corrosion.db"))
                        .host("127.0.0.1")
                        .port(0)
                        .schema("t", SCHEMA)
                        .build())) {
                    write(other, random);
                }
                source.restart();
            }
            write(template.corrosion(), random);

            List<Item> expected =
                    template.query(Item.class, QUERY).collectList().block();
            await().untilAsserted(() -> {
                copies.forEach(copy -> copy.request(200));
                assertThat(ends).isEmpty();
                assertThat(copies).allSatisfy(copy -> assertThat(copy.rows.values())
                        .containsExactlyInAnyOrderElementsOf(expected));
            });
        });
    }

    private static void write(Corrosion node, Random random) {
        node.write(IntStream.range(0, 200)
                .mapToObj(i -> random.nextInt(4) == 0
                        ? Statement.of("DELETE FROM t WHERE id = ?", random.nextInt(200))
                        : Statement.of(
                                "INSERT INTO t VALUES (?, ?) ON CONFLICT DO UPDATE SET v = excluded.v",
                                random.nextInt(200),
                                random.nextInt(5)))
                .toArray(Statement[]::new));
    }

    /** Keeps rows by their ID, and requires that each change fits them. */
    private final class Copy extends BaseSubscriber<LiveEvent<Item>> {

        final Map<Long, Item> rows = new ConcurrentHashMap<>();

        @Override
        protected void hookOnSubscribe(Subscription subscription) {}

        @Override
        protected void hookOnNext(LiveEvent<Item> event) {
            assertThat(Thread.currentThread().getName())
                    .as("not the thread that requests")
                    .startsWith("corrosion-");
            if (event instanceof LiveEvent.Existing<Item> row) {
                assertThat(rows.put(row.rowId(), row.value())).isNull();
            } else if (event instanceof LiveEvent.Changed<Item> changed) {
                Change<Item> change = changed.change();
                if (change.type() == SubscriptionEvent.Type.DELETE) {
                    assertThat(rows.remove(changed.rowId())).isEqualTo(change.value());
                } else {
                    assertThat(rows.put(changed.rowId(), change.value())).isEqualTo(change.old());
                }
            }
        }

        @Override
        protected void hookOnError(Throwable failure) {
            ends.add(failure);
        }

        @Override
        protected void hookOnComplete() {
            ends.add("completed");
        }
    }
}
