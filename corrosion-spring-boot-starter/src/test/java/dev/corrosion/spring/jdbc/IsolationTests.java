package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import dev.corrosion.Acknowledgement;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.dao.DuplicateKeyException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A transaction excludes the transactions and conflicting writes of other threads, up to its idle timeout. */
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class IsolationTests extends TransactionFixture {

    private static final Duration REMOTE_CALL = Duration.ofSeconds(5);

    private final List<CompletableFuture<?>> others = new ArrayList<>();
    private int markers;

    /** Starts work on another thread, and returns when it waits for the writer or has ended. */
    private void beside(Runnable work) {
        int before = waitingWrites();
        CompletableFuture<?> started = inThread(work);
        others.add(started);
        await().until(() -> started.isDone() || waitingWrites() > before);
    }

    /** Writes are tried in their order, so all that wait have had their chance when a later one has passed. */
    private void awaitTrials() {
        onOtherThread(() -> node.write(Statement.of("INSERT INTO numbered VALUES (?, '')", ++markers)));
    }

    private void awaitOthers() {
        others.forEach(CompletableFuture::join);
    }

    private void assertOnePayment(Runnable beforePayment) {
        AtomicInteger payments = new AtomicInteger();
        Runnable claim = () -> jdbc.sql("INSERT INTO t VALUES ('key', 0)").update();
        committed(() -> {
            claim.run();
            beside(() -> assertThatThrownBy(() -> committed(() -> {
                        claim.run();
                        payments.incrementAndGet();
                    }))
                    .isInstanceOf(DuplicateKeyException.class));
            beforePayment.run();
            payments.incrementAndGet();
        });
        awaitOthers();

        assertThat(payments).hasValue(1);
    }

    @Test
    @Tag("long")
    void aRequestThatArrivesTwicePaysOnce() {
        assertOnePayment(Mono.delay(REMOTE_CALL)::block);
    }

    @Test
    void aWaitForOtherNodesKeepsTheLock() {
        assertOnePayment(() -> {
            node.write(Acknowledgement.byNodes(1).within(Duration.ofMillis(1)), row("audit", 0));
            template.await(node.actorId(), 1000, Duration.ofMillis(50))
                    .onErrorComplete()
                    .block();
        });
    }

    @Test
    @Tag("long")
    void anOutboxSendsEachRowOnce() {
        template.execute(row("a", 0), row("b", 0)).block();
        List<String> sent = new ArrayList<>();

        committed(() -> {
            sent.addAll(
                    jdbc.sql("SELECT id FROM t WHERE n = 0").query(String.class).list());
            beside(() -> insert("c").block());
            Mono.delay(REMOTE_CALL).block();
            sent.forEach(id -> template.execute(set(id, 1)).block());
        });
        awaitOthers();

        assertThat(sent).containsExactly("a", "b");
        assertThat(List.of(n("a"), n("b"), n("c"))).containsExactly(1L, 1L, 0L);
    }

    @Test
    void aWriteDoesNotPassAnEarlierWriteOfItsThread() {
        committed(() -> {
            assertThat(ids()).isEmpty();
            for (String sql : List.of(
                    "INSERT INTO t VALUES ('a', 0)", "DELETE FROM t", "INSERT INTO numbered VALUES (0, 'unrelated')")) {
                beside(Mono.defer(() -> template.execute(sql)).subscribeOn(Schedulers.single())::block);
            }
            awaitTrials();
            assertThat(others).noneMatch(CompletableFuture::isDone);
        });
        awaitOthers();

        assertThat(ids()).isEmpty();
    }

    @Test
    void aWriteDoesNotPassAnEarlierWriteOfTheSameRow() {
        committed(() -> {
            assertThat(ids()).isEmpty();
            beside(() -> insert("a").block());
            beside(() -> template.execute("DELETE FROM t").block());
            awaitTrials();
        });
        awaitOthers();

        assertThat(ids()).isEmpty();
    }

    @Test
    void aWriteDoesNotClaimWhatTheTransactionHasClaimed() {
        insert("a").block();
        CompletableFuture<WriteResult> claim = new CompletableFuture<>();

        committed(() -> {
            template.execute(set("a", 1)).block();
            beside(() -> claim.complete(node.write(Statement.of("UPDATE t SET n = 2 WHERE n = 0"))));
            awaitTrials();
        });

        assertThat(claim.join().rowsAffected()).isZero();
    }

    @Test
    void aHarmlessWriteOfTheSameCellDoesNotFailTheTransaction() {
        insert("a").block();

        committed(() -> {
            template.execute(set("a", 5)).block();
            onOtherThread(() -> template.execute("UPDATE t SET n = max(n, 3)").block());
        });

        assertThat(n("a")).isEqualTo(5);
    }

    @Test
    void aWriteMustBeHarmlessForTheOuterTransactionToo() {
        insert("a").block();

        committed(() -> {
            long read = n("a");
            within(PROPAGATION_REQUIRES_NEW, () -> {
                insert("b").block();
                beside(() -> template.execute("UPDATE t SET n = n + 10 WHERE id = 'a'")
                        .block());
                awaitTrials();
            });
            template.execute(set("a", read + 1)).block();
        });
        awaitOthers();

        assertThat(n("a")).isEqualTo(11);
    }

    /** As with the defaults, the write timeout equals the idle timeout. It starts before the last call of the method. */
    @Test
    @Tag("long")
    void aDeadlockEndsBeforeTheAwaitedWorkTimesOut(CapturedOutput log) {
        Duration timeout = Duration.ofSeconds(3);
        stop();
        start(options("node").writeTimeout(timeout));
        use(node.dataSource(new DataSourceOptions(timeout, FOR_EVER, timeout)));

        committed(() -> {
            assertThat(ids()).isEmpty();
            within(PROPAGATION_REQUIRES_NEW, () -> {
                insert("a").block();
                beside(() -> insert("b").block());
                beside(() -> committed(insert("c")::block));
                Mono.delay(Duration.ofMillis(300)).then(insert("d")).block();
                awaitOthers();
                onOtherThread(() -> template.execute("DELETE FROM t").block()); // ends the conflict
            });
        });

        assertThat(ids()).isEqualTo("ad");
        assertThat(log.getAll()).containsOnlyOnce("wait after the commit");
    }

    @Test
    void harmlessWritesDoNotPostponeTheIdleTimeout() {
        endDeadlocksAfter(Duration.ofMillis(200));

        committed(() -> {
            insert("a").block();
            CompletableFuture<?> other = inThread(() -> committed(insert("b")::block));
            while (!other.isDone()) {
                awaitTrials();
            }
        });

        assertThat(ids()).isEqualTo("ab");
    }
}
