package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.spring.ConstraintViolationException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** A method with an open transaction makes or waits for writes that do not join it. */
@NullUnmarked
class SeparateWriteTests extends TransactionFixture {

    private static final Acknowledgement BRIEFLY = Acknowledgement.byNodes(1).within(Duration.ofMillis(1));

    private static final Duration DEADLOCK = Duration.ofMillis(100);

    /** The ways to write without joining. */
    enum Way {
        BEAN,
        REQUIRES_NEW,
        NOT_SUPPORTED,
        OTHER_THREAD
    }

    private void write(Way way, Statement statement) {
        Runnable call = () -> template.execute(statement).block();
        switch (way) {
            case BEAN -> node.write(statement);
            case REQUIRES_NEW -> within(PROPAGATION_REQUIRES_NEW, call);
            case NOT_SUPPORTED -> within(PROPAGATION_NOT_SUPPORTED, call);
            case OTHER_THREAD -> onOtherThread(call);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRollbackKeepsOnlyTheSeparateWrite(Way way) {
        assertThatThrownBy(() -> committed(() -> {
                    insert("d").block();
                    try {
                        template.execute(row("c", -1)).block();
                    } catch (ConstraintViolationException e) {
                        write(way, row("a", 0));
                        throw e;
                    }
                }))
                .isInstanceOf(ConstraintViolationException.class);

        assertThat(ids()).isEqualTo("a");
    }

    @ParameterizedTest
    @EnumSource
    void aCommitKeepsAllWritesAndShowsNoneEarlier(Way way) {
        committed(() -> {
            insert("a").block();
            jdbc.sql("INSERT INTO t VALUES ('b', 0)").update();
            write(way, row("c", 0));
            assertThat(committedIds()).isEqualTo("c");
            assertThat(ids()).isEqualTo("abc");
            insert("d").block();
        });

        assertThat(ids()).isEqualTo("abcd");
    }

    @Test
    void anInnerTransactionThatOnlyReadsCommitsNothing() {
        transaction.executeWithoutResult(status -> {
            insert("a").block();
            status.setRollbackOnly();
            within(PROPAGATION_REQUIRES_NEW, () -> assertThat(ids()).isEmpty());
        });

        assertThat(ids()).isEmpty();
    }

    @Test
    void reactiveChangesOfThreadDoNotWaitForTheMethod() {
        AtomicInteger attempts = new AtomicInteger();
        committed(() -> {
            insert("a").block();
            Mono.defer(() -> template.execute(row("b", attempts.getAndIncrement() - 1)))
                    .retryWhen(Retry.fixedDelay(1, Duration.ofMillis(1)))
                    .block();
            Mono.delay(Duration.ofMillis(1)).flatMap(tick -> insert("c")).block();
            Mono.zip(insert("d"), Mono.defer(() -> insert("e")).subscribeOn(Schedulers.boundedElastic()))
                    .block();
        });

        assertThat(ids()).isEqualTo("abcde");
    }

    @Test
    void aBackgroundWriteSurvivesTheRollback() {
        endDeadlocksAfter(DEADLOCK);
        rolledBack(() -> {
            assertThat(ids()).isEmpty();
            Mono.defer(() -> insert("a"))
                    .subscribeOn(Schedulers.boundedElastic())
                    .toFuture()
                    .join();
        });

        assertThat(ids()).isEqualTo("a");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OTHER_THREAD")
    void eachIncrementCounts(Way way) {
        insert("a").block();
        Runnable increment = () -> committed(() -> write(way, set("a", n("a") + 1)));

        Flux.range(0, 40)
                .flatMap(i -> Mono.fromRunnable(increment).subscribeOn(Schedulers.boundedElastic()), 8)
                .blockLast();

        assertThat(n("a")).isEqualTo(40);
    }

    @ParameterizedTest
    @EnumSource
    void incrementsOfOneRowAddUp(Way way) {
        insert("a").block();
        committed(() -> {
            template.execute("UPDATE t SET n = n + 1").block();
            write(way, Statement.of("UPDATE t SET n = n + 10"));
        });

        assertThat(n("a")).isEqualTo(11);
    }

    @Tag("medium")
    @ParameterizedTest
    @EnumSource
    void theTransactionDoesNotOverwriteALaterWrite(Way way) {
        endDeadlocksAfter(DEADLOCK);
        insert("a").block();
        for (Statement earlier : List.of(set("a", 1), set("a", 0), Statement.of("DELETE FROM t"))) {
            template.execute(set("a", 0)).block();
            Statement later = Statement.of("INSERT INTO t VALUES ('a', 2) ON CONFLICT DO UPDATE SET n = 2");

            assertThatThrownBy(() -> committed(() -> {
                        template.execute(earlier).block();
                        write(way, later);
                    }))
                    .isInstanceOf(ConcurrencyFailureException.class);

            assertThat(n("a")).isEqualTo(2);
        }
    }

    @Test
    void theTransactionDoesNotOverwriteALaterWriteThatChangedNothing() {
        insert("a").block();

        assertThatThrownBy(() -> committed(() -> {
                    template.execute(set("a", 1)).block();
                    node.write(set("a", 0));
                }))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(n("a")).isZero();
    }

    @Test
    void refusesASeparateWriteThatNeedsTheRowsOfTheTransaction() {
        committed(() -> {
            insert("a").block();
            assertThatThrownBy(() -> node.write(set("a", 1)))
                    .isInstanceOf(WriteException.class)
                    .hasMessageContaining("rows that the open transaction of this thread has written");
            assertThatThrownBy(() -> within(PROPAGATION_NOT_SUPPORTED, () -> template.execute(BRIEFLY, row("a", 2))
                            .block()))
                    .isInstanceOf(ConstraintViolationException.class);
        });

        assertThat(n("a")).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void theTransactionDoesNotCopyAValueThatWasWrittenLater(Way way) {
        endDeadlocksAfter(DEADLOCK);
        template.execute(row("a", 5)).block();

        assertThatThrownBy(() -> committed(() -> {
                    template.execute("INSERT INTO t SELECT 'copy', n FROM t WHERE id = 'a'")
                            .block();
                    write(way, set("a", 0));
                }))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(ids()).isEqualTo("a");
    }

    @Test
    void updatesWhoseOrderMattersAreNotSwapped() {
        template.execute(row("a", 100)).block();

        assertThatThrownBy(() -> committed(() -> {
                    template.execute("UPDATE t SET n = n * 2").block();
                    node.write(Statement.of("UPDATE t SET n = n + 10"));
                }))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(n("a")).isEqualTo(110);
    }

    @ParameterizedTest
    @EnumSource
    void theClockKeepsItsTimeInAReplay(Way way) {
        String now = "strftime('%Y-%m-%dT%H:%M:%fZ')";
        String seen = transaction.execute(status -> {
            String stored = template.returning(
                            String.class, Statement.of("INSERT INTO numbered VALUES (1, " + now + ") RETURNING text"))
                    .blockLast();
            await().until(() -> Instant.now().isAfter(Instant.parse(stored).plusMillis(2)));
            write(way, row("a", 0));
            return stored;
        });

        assertThat(template.queryOne(String.class, "SELECT text FROM numbered").block())
                .isEqualTo(seen);
    }

    /** The first write waits ahead of the second, for which the method waits. */
    @Test
    void aConflictingWriteOfAnotherThreadWaitsWhileAHarmlessOnePasses() {
        insert("a").block();
        CompletableFuture<?> conflicting = transaction.execute(status -> {
            long read =
                    jdbc.sql("SELECT n FROM t WHERE id = 'a'").query(Long.class).single();
            Statement increment = Statement.of("UPDATE t SET n = n + 10 WHERE id = 'a'");
            CompletableFuture<?>[] queued = new CompletableFuture<?>[1];
            CompletableFuture.runAsync(
                            () -> queued[0] = NodeInternals.of(node).submit(CallOrigin.APPLICATION, List.of(increment)),
                            task -> new Thread(task).start())
                    .join();
            onOtherThread(jdbc.sql("INSERT INTO t VALUES (?, 0)").param("b")::update);
            jdbc.sql("UPDATE t SET n = ? WHERE id = 'a'").param(read + 1).update();
            return queued[0];
        });
        conflicting.join();

        assertThat(n("a")).isEqualTo(11);
    }

    @Test
    void aFailingWriteOfAnotherThreadDoesNotHarmTheTransaction() {
        endDeadlocksAfter(DEADLOCK); // OR ROLLBACK ends the trial of the write
        committed(() -> {
            insert("a").block();
            assertThatThrownBy(
                            () -> write(Way.OTHER_THREAD, Statement.of("INSERT OR ROLLBACK INTO t VALUES ('b', -1)")))
                    .hasCauseInstanceOf(ConstraintViolationException.class);
        });

        assertThat(ids()).isEqualTo("a");
    }

    @Test
    void anInterruptDoesNotLoseTheCommit() {
        committed(() -> {
            insert("a").block();
            write(Way.BEAN, row("b", 0));
            Thread.currentThread().interrupt();
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(ids()).isEqualTo("ab");
    }

    @Test
    void whatASavepointHasUndoneCausesNoConflict() {
        committed(() -> {
            insert("a").block();
            assertThatThrownBy(() -> within(PROPAGATION_NESTED, () -> {
                        insert("b").block();
                        throw new IllegalStateException();
                    }))
                    .isInstanceOf(IllegalStateException.class);
            write(Way.REQUIRES_NEW, row("b", 1));
        });

        assertThat(ids()).isEqualTo("ab");
    }

    @Test
    void aMethodSeesItsOwnSeparateWrites() {
        committed(() -> {
            insert("a").block();
            assertThat(ids()).isEqualTo("a");
            node.write(row("b", 0));
            assertThat(ids()).isEqualTo("ab");
            within(PROPAGATION_REQUIRES_NEW, () -> {
                insert("c").block();
                write(Way.REQUIRES_NEW, row("d", 0));
                assertThat(ids()).isEqualTo("bcd");
            });
            assertThat(ids()).isEqualTo("abcd");
        });

        assertThat(ids()).isEqualTo("abcd");
    }

    @Test
    void whatDependsOnAnOutdatedReadIsNotStored() {
        endDeadlocksAfter(DEADLOCK);
        insert("a").block();
        List<Consumer<Statement>> writes = List.of(
                statement -> template.execute(statement).block(),
                statement -> write(Way.NOT_SUPPORTED, statement),
                statement -> write(Way.REQUIRES_NEW, statement),
                statement ->
                        jdbc.sql(statement.sql()).params(statement.parameters()).update());
        for (Consumer<Statement> write : writes) {
            long before = n("a");
            assertThatThrownBy(() -> committed(() -> {
                        long read = n("a");
                        write(Way.OTHER_THREAD, Statement.of("UPDATE t SET n = n + 10"));
                        write.accept(set("a", read + 1));
                    }))
                    .isInstanceOf(ConcurrencyFailureException.class)
                    .hasMessageContaining("SELECT n FROM t");

            assertThat(n("a")).isEqualTo(before + 10);
        }
    }

    @Test
    void anInnerTransactionDoesNotHideALostUpdate() {
        insert("a").block();
        Runnable increment = () -> template.execute(set("a", n("a") + 1)).block();

        assertThatThrownBy(() -> committed(() -> {
                    increment.run();
                    within(PROPAGATION_REQUIRES_NEW, increment);
                }))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(n("a")).isEqualTo(1);
    }

    @Test
    void aConflictWithinASavepointIsAConcurrencyFailure() {
        endDeadlocksAfter(DEADLOCK);
        assertThatThrownBy(() -> committed(() -> within(PROPAGATION_NESTED, () -> {
                    assertThat(ids()).isEmpty();
                    write(Way.OTHER_THREAD, row("a", 0));
                    insert("b").block();
                })))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(ids()).isEqualTo("a");
    }

    @Test
    void aSeparateWriteSucceedsAfterAConcurrencyFailure() {
        endDeadlocksAfter(DEADLOCK);
        assertThatThrownBy(() -> committed(() -> {
                    insert("a").block();
                    assertThat(ids()).isEqualTo("a");
                    write(Way.OTHER_THREAD, row("b", 0));
                    assertThatThrownBy(this::ids).isInstanceOf(ConcurrencyFailureException.class);
                    write(Way.REQUIRES_NEW, row("c", 0));
                }))
                .isInstanceOf(ConcurrencyFailureException.class);

        assertThat(ids()).isEqualTo("bc");
    }

    @Test
    void savepointsAndCaughtFailuresAreReplayed() {
        committed(() -> {
            insert("a").block();
            assertThatThrownBy(jdbc.sql("INSERT INTO t VALUES ('a', 1)")::update)
                    .hasMessageContaining("UNIQUE");
            assertThatThrownBy(() -> within(PROPAGATION_NESTED, () -> {
                        insert("b").block();
                        write(Way.REQUIRES_NEW, row("c", 0));
                        throw new IllegalStateException();
                    }))
                    .isInstanceOf(IllegalStateException.class);
            write(Way.OTHER_THREAD, row("d", 0));
        });

        assertThat(ids()).isEqualTo("acd");
    }

    @Test
    void aWriteThatHasFailedStaysUndone() {
        insert("a").block();
        committed(() -> {
            assertThatThrownBy(template.execute(row("a", 5))::block).isInstanceOf(ConstraintViolationException.class);
            node.write(Statement.of("DELETE FROM t"));
            insert("b").block();
        });

        assertThat(ids()).isEqualTo("b");
    }

    @Test
    void randomValuesAndParametersAreThoseOfTheFirstRun() {
        byte[] buffer = {1};
        GeneratedKeyHolder key = new GeneratedKeyHolder();
        String id = transaction.execute(status -> {
            String random = template.returning(
                            String.class, Statement.of("INSERT INTO t VALUES (hex(randomblob(8)), 0) RETURNING id"))
                    .blockLast();
            jdbc.sql("INSERT INTO numbered VALUES (random(), hex(?))")
                    .param(buffer)
                    .update(key);
            template.execute("UPDATE numbered SET text = text || hex(?)", (Object) buffer)
                    .block();
            buffer[0] = 2;
            write(Way.OTHER_THREAD, row("x", 0));
            return random;
        });

        assertThat(ids()).isEqualTo(id + "x");
        assertThat(template.queryOne(String.class, "SELECT text FROM numbered WHERE id = ?", key.getKey())
                        .block())
                .isEqualTo("0101");
    }

    @Test
    void aGeneratedKeyStaysBesideASeparateInsert() {
        Long key = transaction.execute(status -> {
            Long seen = template.returning(
                            Long.class, Statement.of("INSERT INTO numbered (text) VALUES ('joined') RETURNING id"))
                    .blockLast();
            write(Way.REQUIRES_NEW, Statement.of("INSERT INTO numbered (text) VALUES ('separate')"));
            return seen;
        });

        assertThat(template.query(String.class, "SELECT text FROM numbered WHERE id >= ? ORDER BY id", key)
                        .toIterable())
                .containsExactly("joined", "separate");
    }

    @Test
    void refusesASeparateWriteWhileAResultIsOpen() {
        committed(() -> {
            insert("a").block();
            try (Stream<String> open = jdbc.sql("SELECT id FROM t").query(String.class).stream()) {
                assertThatThrownBy(() -> node.write(row("b", 0))).hasMessageContaining("Close the result first");
                assertThat(open).containsExactly("a");
            }
            node.write(row("c", 0));
        });

        assertThat(ids()).isEqualTo("ac");
    }

    @Test
    void awaitingItsOwnWriteCommitsNothing() {
        rolledBack(() ->
                insert("a").flatMap(result -> template.await(result, FOR_EVER)).block());

        assertThat(ids()).isEmpty();
    }

    @Test
    @Tag("medium")
    void waitsForOtherNodes() {
        try (Corrosion peer = Corrosion.open(options("peer")
                .bootstrap(List.of("127.0.0.1:" + node.status().address().getPort()))
                .build())) {
            await().until(() -> node.syncState().isCurrent()
                    && node.members().blockFirst().stream()
                            .anyMatch(member -> member.id().equals(peer.actorId())));
            WriteResult last = transaction.execute(status -> {
                insert("a").block();
                within(PROPAGATION_NOT_SUPPORTED, () -> template.execute(
                                Acknowledgement.byNodes(1).within(FOR_EVER), row("b", 0))
                        .block()
                        .orThrow());
                insert("c").block();
                template.await(peer.write(row("d", 0)), FOR_EVER).block();
                insert("e").block();
                within(PROPAGATION_REQUIRES_NEW, () -> {
                    insert("h").block();
                    template.await(peer.write(row("f", 0)), FOR_EVER)
                            .subscribeOn(Schedulers.parallel())
                            .block();
                    template.execute("DELETE FROM t WHERE id = 'h'").block();
                });
                assertThat(peer.query(Statement.of("SELECT id FROM t"))).hasSize(3);
                return insert("g").block();
            });

            peer.await(last.actorId(), last.version(), FOR_EVER);
            assertThat(peer.query(Statement.of("SELECT id FROM t"))).hasSize(7);

            // The outer transaction does not take a received change for a write of its own thread.
            assertThatThrownBy(() -> committed(() -> {
                        long read = n("a");
                        within(PROPAGATION_REQUIRES_NEW, () -> {
                            insert("i").block();
                            template.await(peer.write(set("a", 10)), FOR_EVER).block();
                        });
                        template.execute(set("a", read + 1)).block();
                    }))
                    .isInstanceOf(ConcurrencyFailureException.class);

            endDeadlocksAfter(DEADLOCK);
            committed(() -> {
                insert("j").block();
                onOtherThread(template.await(peer.write(row("k", 0)), FOR_EVER)::block);
                assertThat(ids()).endsWith("jk");
            });
        }
    }

    @Test
    void anAwaitedTransactionOfAnotherThreadRunsAtTheIdleTimeout() {
        endDeadlocksAfter(DEADLOCK);
        committed(() -> {
            jdbc.sql("INSERT INTO t VALUES ('a', 0)").update();
            onOtherThread(() -> committed(() -> insert("b").block()));
        });

        assertThat(ids()).isEqualTo("ab");
    }

    /** The thread of a method that calls its own application by HTTP is runnable in the same way. */
    @Test
    void aMethodThatPollsDoesNotWaitForItself() {
        committed(() -> {
            insert("a").block();
            CompletableFuture<?> write = Mono.defer(() -> insert("b"))
                    .subscribeOn(Schedulers.boundedElastic())
                    .toFuture();
            while (!write.isDone()) {
                Thread.onSpinWait();
            }
        });

        assertThat(ids()).isEqualTo("ab");
    }
}
