package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.annotation.Order;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.event.TransactionalEventListenerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Listeners hear the events of a chain and those of its method in the order of their publication. */
@NullUnmarked
class ChainEventTests extends TransactionFixture {

    private static final int ROWS = 40;
    private static final String REFUSED = "refused";
    private static final Mono<?> REMOTE = Mono.empty().hide().subscribeOn(Schedulers.parallel());

    private final AnnotationConfigApplicationContext context =
            new AnnotationConfigApplicationContext(TransactionalEventListenerFactory.class, Listeners.class);
    private final Listeners heard = context.getBean(Listeners.class);

    static class Listeners {

        final List<String> beforeCommit = new ArrayList<>();
        final List<String> afterCommit = new ArrayList<>();
        final List<String> afterRollback = new ArrayList<>();

        @Order(1)
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(String event) {
            beforeCommit.add(event);
        }

        @TransactionalEventListener
        void afterCommit(String event) {
            afterCommit.add(event);
            if (event.equals(REFUSED)) {
                throw new IllegalStateException("refused by a test");
            }
        }

        @Order(2)
        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void afterRollback(String event) {
            afterRollback.add(event);
        }
    }

    @AfterEach
    void close() {
        context.close();
    }

    private Mono<?> published(String event) {
        return template.execute("INSERT INTO numbered (text) VALUES (?)", event)
                .doOnNext(result -> context.publishEvent(event));
    }

    @Test
    void eachWayToBlockKeepsTheOrderInEachPhase() {
        List<Consumer<Mono<?>>> ways = List.of(
                mono -> REMOTE.then(mono).block(),
                mono -> REMOTE.then(mono).block(FOR_EVER),
                mono -> REMOTE.then(mono).flux().blockFirst(),
                mono -> REMOTE.then(mono).flux().blockLast(),
                mono -> mono.block(FOR_EVER),
                mono -> REMOTE.then(template.queryOne(Long.class, "SELECT 1"))
                        .doOnNext(one -> REMOTE.then(mono).block())
                        .block());

        for (Consumer<Mono<?>> way : ways) {
            Runnable method = () -> {
                context.publishEvent("ordered");
                way.accept(published("created"));
                context.publishEvent("paid");
                way.accept(published("sent"));
            };
            committed(method);
            rolledBack(method);

            assertThat(List.of(heard.afterCommit, heard.beforeCommit, heard.afterRollback))
                    .allSatisfy(events -> assertThat(events).containsExactly("ordered", "created", "paid", "sent"))
                    .allSatisfy(List::clear);
        }
    }

    @Test
    void anOperatorThatOutlastsItsBlockKeepsTheOrder() {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        CompletableFuture<Boolean> paid = new CompletableFuture<>();
        Mono<?> slow = REMOTE.then(published("created")).doOnNext(result -> {
            created.complete(true);
            paid.join();
            context.publishEvent("sent");
        });

        committed(() -> {
            Mono.firstWithSignal(slow, Mono.fromFuture(created).publishOn(Schedulers.parallel()))
                    .block();
            context.publishEvent("paid");
            paid.complete(true);
        });

        assertThat(heard.afterCommit).containsExactly("created", "paid", "sent");
        assertThat(heard.beforeCommit).containsExactlyInAnyOrder("created", "paid", "sent");
    }

    @Test
    void anEventThatArrivesDuringTheCommitIsHeardOnce() {
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        CompletableFuture<Boolean> committing = new CompletableFuture<>();
        Mono<?> slow = REMOTE.then(published("created")).doOnNext(result -> {
            created.complete(true);
            committing.join();
            context.publishEvent("sent");
        });

        committed(() -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public int getOrder() {
                    return HIGHEST_PRECEDENCE;
                }

                @Override
                public void beforeCommit(boolean readOnly) {
                    committing.complete(true);
                }
            });
            Mono.firstWithSignal(slow, Mono.fromFuture(created).publishOn(Schedulers.parallel()))
                    .block();
        });

        assertThat(heard.afterCommit).containsExactly("created", "sent");
        assertThat(heard.beforeCommit).containsExactlyInAnyOrder("created", "sent");
    }

    @Test
    void innerTransactionsKeepTheOrderAndTheirOwnEvents() {
        committed(() -> {
            REMOTE.then(published("created"))
                    .doOnNext(result -> {
                        within(PROPAGATION_REQUIRES_NEW, () -> context.publishEvent("inner of chain"));
                        context.publishEvent("checked");
                    })
                    .block();
            within(PROPAGATION_REQUIRES_NEW, () -> context.publishEvent("inner of method"));
            REMOTE.then(published("packed")).block();
            context.publishEvent("paid");
        });

        assertThat(heard.afterCommit)
                .containsExactly("inner of chain", "inner of method", "created", "checked", "packed", "paid");
    }

    /** Spring sorts all synchronizations for each savepoint, so a batch would take quadratic time. */
    @Test
    void theEventsOfABatchAddNoWorkToItsSavepoints() {
        List<String> rows = List.of("a", "b", "c", "d");
        List<Integer> listed = new ArrayList<>();

        committed(() -> rows.forEach(row -> {
            within(PROPAGATION_NESTED, REMOTE.then(published(row))::block);
            listed.add(TransactionSynchronizationManager.getSynchronizations().size());
        }));

        assertThat(listed).containsOnly(listed.get(0));
        assertThat(heard.beforeCommit).isEqualTo(rows);
        assertThat(heard.afterCommit).isEqualTo(rows);
    }

    /** Runs a batch whose chain registers a synchronization for each row. Returns how many Spring has after each row. */
    private List<Integer> batch(IntFunction<TransactionSynchronization> ofRow, Runnable atEnd) {
        List<Integer> listed = new ArrayList<>();
        committed(() -> {
            for (int row = 0; row < ROWS; row++) {
                Runnable register = register(ofRow.apply(row));
                within(PROPAGATION_NESTED, REMOTE.then(published("row")).doOnNext(result -> register.run())::block);
                listed.add(
                        TransactionSynchronizationManager.getSynchronizations().size());
            }
            atEnd.run();
        });
        return listed;
    }

    /** Like an eviction from a transaction-aware cache, it has no callback for savepoints. */
    private record Callback(int row, List<String> phases) implements TransactionSynchronization {

        @Override
        public void flush() {
            phases.add("flush " + row);
        }

        @Override
        public void beforeCompletion() {
            phases.add("beforeCompletion " + row);
            if (row == ROWS - 2) {
                throw new IllegalStateException("refused by a test");
            }
        }

        @Override
        public void afterCommit() {
            phases.add("afterCommit " + row);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Callback callback && callback.row == row;
        }

        @Override
        public int hashCode() {
            return row;
        }
    }

    @Test
    void theCallbacksOfABatchAddNoWorkToItsSavepointsAndRunOnceInTheirOrder() {
        List<String> phases = new ArrayList<>();

        List<Integer> listed = batch(row -> new Callback(row, phases), () -> {
            register(new Callback(ROWS - 1, phases)).run();
            within(PROPAGATION_REQUIRES_NEW, () -> {});
            await().pollInSameThread()
                    .until(
                            () -> { // the last task may end after its block has returned
                                phases.clear();
                                TransactionSynchronizationUtils.triggerFlush();
                                return phases.size() >= ROWS;
                            });
            assertThat(TransactionSynchronizationManager.getSynchronizations())
                    .hasAtLeastOneElementOfType(Callback.class);
        });

        assertThat(listed.subList(ROWS / 2, ROWS)).containsOnly(listed.get(ROWS / 2));
        assertThat(phases)
                .isEqualTo(Stream.of("flush ", "beforeCompletion ", "afterCommit ")
                        .flatMap(phase -> IntStream.range(0, ROWS).mapToObj(row -> phase + row))
                        .toList());
    }

    @Test
    void theCallbacksOfABatchThatFollowSavepointsOrSuspensionsHearOfThem() {
        Set<Integer> told = new HashSet<>();

        batch(
                row -> row % 2 == 0
                        ? new TransactionSynchronization() {
                            @Override
                            public void savepoint(Object savepoint) {
                                told.add(row);
                            }
                        }
                        : new TransactionSynchronization() {
                            @Override
                            public void suspend() {
                                told.add(row);
                            }
                        },
                () -> await().pollInSameThread().until(() -> {
                    within(PROPAGATION_NESTED, () -> {});
                    within(PROPAGATION_REQUIRES_NEW, () -> {});
                    return told.size() == ROWS;
                }));
    }

    @Test
    void aListenerThatFailsAfterTheCommitHearsTheNextEvent() {
        committed(() -> REMOTE.then(published(REFUSED)).then(published("next")).block());

        assertThat(heard.afterCommit).containsExactly(REFUSED, "next");
    }

    @Test
    void aSynchronizationThatTheChainAndTheMethodRegisterRunsOnce() {
        List<String> phases = new ArrayList<>();
        Runnable register = register(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                phases.add("before");
            }

            @Override
            public void afterCommit() {
                phases.add("after");
            }
        });

        committed(() -> {
            REMOTE.then(insert("a")).doOnNext(result -> register.run()).block();
            register.run();
        });

        assertThat(phases).containsExactly("before", "after");
    }

    private static Runnable register(TransactionSynchronization synchronization) {
        return () -> TransactionSynchronizationManager.registerSynchronization(synchronization);
    }

    @Test
    void aBlockBindsNothingToTheThread() {
        committed(() -> {
            Map<Object, Object> before = Map.copyOf(TransactionSynchronizationManager.getResourceMap());
            REMOTE.then(published("created")).block();
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEqualTo(before);
        });
    }

    /** Tests of applications open such a scope, and end it without calling the synchronizations. */
    @Test
    void aScopeThatIsOnlyClearedLeavesNothingOnTheThread() {
        TransactionSynchronizationManager.initSynchronization();
        try {
            insert("a").block();
        } finally {
            TransactionSynchronizationManager.clearSynchronization();
        }

        committed(REMOTE.then(published("created"))::block);

        assertThat(heard.afterCommit).containsExactly("created");
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }
}
