package dev.corrosion.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Threads;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.RowMapper;
import dev.corrosion.spring.actuate.CorrosionHealthIndicator;
import dev.corrosion.spring.autoconfigure.lifecycle.CorrosionOpener;
import dev.corrosion.spring.internal.NodeFollower;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.streams.OwnJvm;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;
import reactor.core.publisher.Flux;

/** Throws an {@link Error} on the threads of an application's node. */
@Tag("medium")
@NullUnmarked
class ThreadErrorTests {

    private final Path directory;
    private final ApplicationContextRunner runner;

    ThreadErrorTests(@TempDir Path directory) {
        this.directory = directory;
        this.runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(CorrosionAutoConfiguration.class))
                .withBean(
                        CorrosionSchema.class,
                        () -> new CorrosionSchema("t", "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY);"))
                .withPropertyValues("corrosion.node.data-directory=" + directory, "corrosion.cluster.port=0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"durability", "loop", "quic", "pool"})
    void recoversFromAnyErrorOfTheNode(String thread) {
        recovers(thread, new InternalError("simulated"));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"writer", "durability", "quic", "subscribers", "shared", "other"})
    void recoversFromALackOfMemoryAnywhere(String thread) {
        recovers(thread, new OutOfMemoryError("simulated"));
    }

    private void recovers(String thread, Error error) {
        runner.run(context -> {
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            Object id = template.corrosion().actorId();
            AtomicReference<List<Long>> rows = new AtomicReference<>();
            template.live(Long.class, "SELECT id FROM t ORDER BY id").subscribe(rows::set);
            template.execute("INSERT INTO t VALUES (1)").block();

            executor(context, thread).execute(() -> {
                throw error;
            });

            await().ignoreExceptions()
                    .until(() ->
                            template.corrosion().status().warnings().toString().contains("was reopened"));
            template.execute("INSERT INTO t VALUES (2)").block();
            await().until(() -> List.of(1L, 2L).equals(rows.get()));
            assertThat(template.corrosion().actorId()).isEqualTo(id);
            assertThat(health(context)).isEqualTo(Status.UP);
            assertThat(isBroken(context)).isFalse();
        });
    }

    @Tag("long")
    @Test
    void livenessIsBrokenWhileTheNodeDoesNotOpen() {
        AtomicReference<Runnable> opening = new AtomicReference<>(() -> {});
        AtomicInteger attempts = new AtomicInteger();
        runner.withBean(CorrosionOpener.class, () -> options -> {
                    Runnable step = opening.get();
                    attempts.incrementAndGet();
                    step.run();
                    return Corrosion.open(options);
                })
                .run(context -> {
                    opening.set(() -> {
                        throw new CorrosionException("the disk is full");
                    });
                    executor(context, "loop").execute(() -> {
                        throw new InternalError("simulated");
                    });
                    await().until(() -> attempts.get() >= 3);
                    assertThat(health(context)).isEqualTo(Status.DOWN);
                    assertThat(isBroken(context)).isTrue();

                    opening.set(() -> {});
                    await().until(() -> !isBroken(context));
                    assertThat(health(context)).isEqualTo(Status.UP);
                });
    }

    /** Its first call lasts until it is interrupted. */
    static class SlowListener {

        final AtomicInteger calls = new AtomicInteger();
        final CountDownLatch interrupted = new CountDownLatch(1);

        @CorrosionListener("SELECT id FROM t")
        void rows(List<Long> ids) {
            try {
                if (calls.incrementAndGet() == 1) {
                    new CountDownLatch(1).await();
                }
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
        }
    }

    @Test
    void callThatOutlastsTheTimeoutIsInterruptedAndBreaksNoLiveness() {
        SlowListener listener = new SlowListener();
        List<Object> states = new CopyOnWriteArrayList<>();
        runner.withConfiguration(AutoConfigurations.of(CorrosionListenerAutoConfiguration.class))
                .withBean(SlowListener.class, () -> listener)
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=100ms")
                .run(context -> {
                    context.addApplicationListener(event -> {
                        if (event instanceof AvailabilityChangeEvent<?> change) {
                            states.add(change.getState());
                        }
                    });
                    await().until(() -> listener.calls.get() == 1);
                    executor(context, "loop").execute(() -> {
                        throw new InternalError("simulated");
                    });

                    await().until(() -> listener.calls.get() == 2 && listener.interrupted.getCount() == 0);
                    assertThat(states).doesNotContain(LivenessState.BROKEN);
                });
    }

    /** Only its asynchronous stop takes time. */
    static class SlowFollower implements NodeFollower {

        final CompletableFuture<Runnable> stopping = new CompletableFuture<>();
        final AtomicInteger starts = new AtomicInteger();
        private volatile boolean running;

        @Override
        public void start() {
            running = true;
            starts.incrementAndGet();
        }

        @Override
        public void stop() {
            running = false;
        }

        @Override
        public void stop(Runnable callback) {
            stop();
            if (!stopping.complete(callback)) {
                callback.run();
            }
        }

        @Override
        public boolean isRunning() {
            return running;
        }
    }

    @Test
    void nodeStaysOpenUntilItsFollowersHaveStopped() {
        SlowFollower follower = new SlowFollower();
        runner.withBean(SlowFollower.class, () -> follower)
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=1h")
                .run(context -> {
                    executor(context, "loop").execute(() -> {
                        throw new InternalError("simulated");
                    });
                    await().until(() -> follower.stopping.isDone() || follower.starts.get() == 2);
                    assertThat(follower.starts).hasValue(1);
                    context.getBean(Corrosion.class).write(Statement.of("INSERT INTO t VALUES (1)"));

                    follower.stopping.join().run();
                    await().until(() -> follower.starts.get() == 2);
                });
    }

    @Tag("long")
    @Test
    void lostClassBreaksTheLiveness() throws Exception {
        OwnJvm.run(LostClass.class, directory);
    }

    static final class LostClass {

        private LostClass() {}

        static final class Lost {

            static final Object VALUE = allocate();

            private Lost() {}

            private static Object allocate() {
                throw new OutOfMemoryError("simulated");
            }
        }

        public static void main(String[] arguments) {
            new ThreadErrorTests(Path.of(arguments[0])).runner.run(context -> {
                for (int i = 0; i < 2; i++) {
                    executor(context, "loop")
                            .execute(() -> assertThat(Lost.VALUE).isNotNull());
                }
                await().atMost(Duration.ofMinutes(2)).until(() -> isBroken(context));
                assertThat(health(context)).isEqualTo(Status.DOWN);
            });
        }
    }

    @Test
    void streamsGoOnIfTheirMappingRunsOutOfMemory() {
        runner.run(context -> {
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            template.execute("INSERT INTO t VALUES (1)").block();
            AtomicInteger calls = new AtomicInteger();
            RowMapper<Long> mapper = row -> {
                if (calls.incrementAndGet() % 2 == 1) {
                    throw new OutOfMemoryError("simulated");
                }
                return row.getLong("id");
            };

            assertThat(template.live(mapper, "SELECT id FROM t").blockFirst(Duration.ofMinutes(2)))
                    .containsExactly(1L);
            assertThat(template.changes(mapper, "SELECT id FROM t").blockFirst(Duration.ofMinutes(2)))
                    .isNotNull();
        });
    }

    @Test
    void errorOfTheApplicationFailsOnlyItsStream() {
        runner.run(context -> {
            CorrosionTemplate template = context.getBean(CorrosionTemplate.class);
            template.execute("INSERT INTO t VALUES (1)").block();
            long shortages = Errors.shortages();
            String query = "SELECT id FROM t";
            List<Publisher<?>> streams = List.of(
                    template.queryOne(Long.class, query),
                    template.query(Long.class, query),
                    template.query(Long.class, query).collectList(),
                    template.execute("DELETE FROM t WHERE id = 2"),
                    template.live(Long.class, query),
                    template.changes(Long.class, query),
                    template.corrosion().live(Statement.of(query)),
                    template.corrosion().subscribe(Statement.of(query)),
                    template.corrosion().members());

            for (Publisher<?> stream : streams) {
                assertThatThrownBy(() -> Flux.from(stream)
                                .map(value -> new long[Integer.MAX_VALUE])
                                .blockFirst(Duration.ofSeconds(20)))
                        .as("stream %d", streams.indexOf(stream))
                        .hasRootCauseInstanceOf(OutOfMemoryError.class);
            }

            assertThat(Errors.shortages()).isEqualTo(shortages);
            assertThat(health(context)).isEqualTo(Status.UP);
        });
    }

    @Test
    void callOfTheTemplateFails() {
        Corrosion failing = (Corrosion) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Corrosion.class}, (proxy, method, arguments) -> {
                    throw new InternalError("simulated");
                });
        try (CorrosionTemplate template = new CorrosionTemplate(failing, new LiveStreams())) {
            assertThatThrownBy(() -> template.execute("DELETE FROM t").block(Duration.ofMinutes(2)))
                    .isInstanceOf(CorrosionException.class)
                    .hasCauseInstanceOf(InternalError.class);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task fails
    private static Executor executor(ApplicationContext context, String thread) {
        NodeContext node = (NodeContext) ReflectionTestUtils.getField(
                ReflectionTestUtils.getField(context.getBean(Corrosion.class), "node"), "context");
        return switch (thread) {
            case "writer" ->
                task -> node.database().writeInternal(connection -> {
                    task.run();
                    return true;
                });
            case "durability" -> node.database()::whenDurable;
            case "loop" -> node.loop()::execute;
            case "quic" -> (Executor) ReflectionTestUtils.getField(node.loop(), "executor");
            case "pool" -> node.host().newExecutor("subscriptions", 1, 1);
            case "subscribers" -> node.host().subscribers()::schedule;
            case "shared" -> Pool.elastic()::schedule;
            default -> task -> Threads.daemon("corrosion-other", task).start();
        };
    }

    private static Status health(ApplicationContext context) {
        return new CorrosionHealthIndicator(context.getBean(Corrosion.class))
                .health()
                .getStatus();
    }

    private static boolean isBroken(ApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getState(LivenessState.class) == LivenessState.BROKEN;
    }
}
