package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import dev.corrosion.Acknowledgement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** What follows a joined call is in the transaction, until the next change of thread. */
@NullUnmarked
class ChainOperatorTests extends TransactionFixture {

    /** Unlike a delay, this always changes the thread. */
    private static final Mono<?> REMOTE = Mono.empty().hide().subscribeOn(Schedulers.parallel());

    private static final String INCREMENT = "UPDATE t SET n = n + 1";

    private Mono<?> afterInsert(String id, Runnable operator) {
        return REMOTE.then(insert(id)).doOnNext(result -> operator.run());
    }

    private static void afterCompletion(Consumer<Integer> listener) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                listener.accept(status);
            }
        });
    }

    @Test
    void jdbcUpdatesTheRowOfTheChain() {
        Mono<?> chain = afterInsert("a", jdbc.sql(INCREMENT)::update);

        rolledBack(chain::block);
        committed(chain::block);

        assertThat(n("a")).isEqualTo(1);
    }

    @Test
    void nestedBlocksUpdateTheRowOfTheChain() {
        Mono<?> update = template.execute(INCREMENT);

        committed(Mono.deferContextual(context -> afterInsert("a", () -> {
            update.block();
            update.block(FOR_EVER);
            REMOTE.then(update).block();
            REMOTE.then(update).contextWrite(context).block();
            update.contextWrite(context).toFuture().join();
        }))::block);

        assertThat(n("a")).isEqualTo(5);
    }

    /** A {@code @TransactionalEventListener} runs in this phase. */
    @Test
    void aListenerReadsAndBlocksOnAnUpdate() {
        committed(() -> {
            insert("a").block();
            afterCompletion(status -> {
                long read = jdbc.sql("SELECT n FROM t").query(Long.class).single();
                REMOTE.then(template.execute(set("a", read + 1)))
                        .doOnNext(result -> jdbc.sql(INCREMENT).update())
                        .block();
            });
        });

        assertThat(n("a")).isEqualTo(2);
    }

    @Test
    void operatorsOverlapNeitherEachOtherNorTheMethod() {
        insert("a").block();
        Runnable increment = () -> template.execute(set("a", n("a") + 1)).block();

        committed(() -> {
            session(new AtomicInteger());
            Flux.range(0, 20)
                    .doOnNext(i -> increment.run())
                    .flatMap(i -> afterInsert("row " + i, increment))
                    .doFinally(signal -> increment.run())
                    .blockLast();
            assertThat(n("a")).isEqualTo(41);
        });
    }

    @Test
    void anAwaitDoesNotHoldUpOtherCalls() {
        Mono<?> awaited = template.await(node.actorId(), 1, FOR_EVER)
                .doOnSuccess(nothing -> jdbc.sql(INCREMENT).update());
        Mono<?> write = template.queryOne(Long.class, "SELECT 1").map(one -> node.write(row("a", 0)));

        rolledBack(() -> {
            REMOTE.then(template.queryOne(Long.class, "SELECT 1"))
                    .then(Mono.when(awaited, awaited, write))
                    .block();
            assertThat(n("a")).isEqualTo(2);
        });

        assertThat(n("a")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAwaitBeforeTheChangeOfThreadDoesNotHoldUpOtherCalls(boolean timed) {
        Mono<?> write = template.queryOne(Long.class, "SELECT 1").map(one -> node.write(row("a", 0)));
        Mono<?> awaited = template.await(node.actorId(), 1, FOR_EVER);
        Mono<?> update = template.execute(INCREMENT);
        Mono<?> chain =
                timed ? Mono.when(awaited, update, REMOTE.then(write)) : Mono.when(REMOTE.then(write), awaited, update);

        committed(timed ? () -> chain.block(FOR_EVER) : chain::block);

        assertThat(n("a")).isEqualTo(1);
    }

    @Test
    void aCallOfAnotherMethodsChainJoinsThatMethod() {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<?> other =
                inThread(() -> committed(Mono.fromFuture(result).then(insert("b"))::block));
        await().until(() -> result.getNumberOfDependents() > 0);

        rolledBack(afterInsert("a", () -> result.complete(true))::block);
        other.join();

        assertThat(ids()).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache", "cacheInvalidateIf", "replay", "share", "shareNext"})
    void aRollbackKeepsTheWritesOfOtherSubscribersOfASharedResult(String operator) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        Mono<Long> read = Mono.fromFuture(answer).then(REMOTE).then(template.queryOne(Long.class, "SELECT 1"));
        Flux<Long> shared =
                switch (operator) {
                    case "cache" -> read.cache().flux();
                    case "cacheInvalidateIf" ->
                        read.cacheInvalidateIf(one -> false).flux();
                    case "replay" -> read.flux().cache();
                    case "share" -> read.flux().share();
                    default -> read.flux().shareNext().flux();
                };
        CompletableFuture<?> method = inThread(() -> rolledBack(shared::blockLast));
        await().until(() -> answer.getNumberOfDependents() > 0);
        CompletableFuture<?> other = shared.flatMap(one -> insert("b")).then().toFuture();

        answer.complete(true);
        CompletableFuture.allOf(method, other).join();

        assertThat(ids()).isEqualTo("b");
    }

    @Test
    void aRollbackKeepsTheWriteOfACallerThatAnOperatorWakes() {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<?> other = inThread(Mono.fromFuture(result).then(insert("b"))::block);
        await().until(() -> result.getNumberOfDependents() > 0);

        rolledBack(afterInsert("a", () -> result.complete(true))::block);
        other.join();

        assertThat(ids()).isEqualTo("b");
    }

    @Test
    void aSlowSourceDoesNotHoldUpCalls() {
        CompletableFuture<Boolean> inserted = new CompletableFuture<>();

        committed(Mono.when(afterInsert("a", () -> inserted.complete(true)), Mono.fromCallable(inserted::get))::block);

        assertThat(ids()).isEqualTo("a");
    }

    @Test
    void blocksDoNotSortTheSynchronizationsOfEarlierEvents() {
        AtomicInteger comparisons = new AtomicInteger();

        committed(() -> {
            for (int i = 0; i < 100; i++) {
                insert("row " + i).block();
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public int getOrder() {
                        comparisons.incrementAndGet();
                        return 0;
                    }
                });
            }
            assertThat(comparisons).hasValueLessThan(100);
        });
    }

    @Test
    void anAcknowledgementDoesNotHoldUpOtherCalls() {
        Mono<?> unanswered = template.execute(Acknowledgement.byNodes(1).within(FOR_EVER), row("b", 0));

        Mono<?> chain = REMOTE.then(insert("a")).then(Mono.firstWithSignal(unanswered.then(Mono.never()), insert("c")));

        committed(() -> within(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, chain::block));

        assertThat(ids()).contains("a", "c");
    }

    @Test
    @Tag("medium")
    void aCancelledOperatorHoldsUpNeitherTheChainNorTheCommit() {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        Mono<?> hanging = afterInsert("a", () -> {
            begun.complete(true);
            end.join();
        });

        committed(hanging.timeout(Mono.fromFuture(begun).publishOn(Schedulers.parallel()))
                .onErrorComplete()
                .then(insert("b"))::block);
        end.complete(true);

        assertThat(ids()).isEqualTo("ab");
    }

    @Test
    @Tag("medium")
    void theIdleTimeoutEndsTheWaitOfAnOperatorForAnotherBranch() {
        endDeadlocksAfter(Duration.ofMillis(100));
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        Mono<?> shared = Mono.fromFuture(begun).then(REMOTE).then(insert("b")).cache();

        committed(Mono.when(shared, afterInsert("a", () -> {
            begun.complete(true);
            shared.block();
        }))::block);

        assertThat(ids()).isEqualTo("ab");
    }

    @Test
    void listenersOfOperatorsRunAlsoAfterBlockFirst() {
        List<String> seen = new ArrayList<>();

        committed(afterInsert("a", () -> afterCompletion(status -> seen.add(committedIds())))
                .flux()
                .publishOn(Schedulers.parallel())::blockFirst);

        assertThat(seen).containsExactly("a");
    }

    /** Such as a session of MyBatis, or a connection from the pool of another database. */
    private static Object session(AtomicInteger open) {
        if (!TransactionSynchronizationManager.hasResource(open)) {
            Object session = open.incrementAndGet();
            TransactionSynchronizationManager.bindResource(open, session);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void suspend() {
                    TransactionSynchronizationManager.unbindResource(open);
                }

                @Override
                public void resume() {
                    TransactionSynchronizationManager.bindResource(open, session);
                }

                @Override
                public void beforeCompletion() {
                    assertThat(TransactionSynchronizationManager.unbindResource(open))
                            .isEqualTo(session);
                    open.decrementAndGet();
                }
            });
        }
        return TransactionSynchronizationManager.getResource(open);
    }

    @Test
    void operatorsShareTheirSessionButNotWithAnInnerTransaction() {
        AtomicInteger open = new AtomicInteger();
        List<Object> sessions = new ArrayList<>();
        Runnable use = () -> sessions.add(session(open));
        Runnable twice = () -> {
            use.run();
            within(PROPAGATION_REQUIRES_NEW, use);
        };

        committed(() -> {
            afterInsert("a", use).then(afterInsert("b", twice)).block();
            use.run();
            afterInsert("c", twice).block();
        });

        assertThat(sessions).containsExactly(1, 1, 2, 2, 2, 3);
        assertThat(open).hasValue(0);
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @Test
    void jdbcIsOutsideAfterAFurtherChangeOfThread() {
        committed(() -> assertThat(REMOTE.then(insert("a"))
                        .publishOn(Schedulers.boundedElastic())
                        .map(result ->
                                jdbc.sql("SELECT id FROM t").query(String.class).list())
                        .block())
                .isEmpty());
    }

    @Test
    void aReadOnlyTransactionKeepsItsSnapshotAndLetsAnOperatorWrite() {
        insert("a").block();
        transaction.setReadOnly(true);
        Mono<Long> read = REMOTE.then(template.queryOne(Long.class, "SELECT n FROM t"));

        committed(() -> assertThat(read.doOnNext(n -> jdbc.sql(INCREMENT).update())
                        .then(read)
                        .block())
                .isZero());

        assertThat(n("a")).isEqualTo(1);
    }
}
