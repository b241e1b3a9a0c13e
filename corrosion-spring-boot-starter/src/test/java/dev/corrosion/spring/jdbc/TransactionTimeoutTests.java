package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Timeouts cut off the calls of the template in a transaction. */
@NullUnmarked
class TransactionTimeoutTests extends TransactionFixture {

    private static final Duration SHORT = Duration.ofMillis(300);

    private static final String ENDLESS =
            "WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";

    /** Runs the work while a transaction with an open result holds the writer. */
    private void whileAnotherWrites(Runnable work) {
        TransactionTemplate holder = new TransactionTemplate(transaction.getTransactionManager());
        CompletableFuture<Void> holding = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> other = CompletableFuture.runAsync(
                () -> holder.executeWithoutResult(status -> jdbc.sql("SELECT 1").query(row -> {
                    holding.complete(null);
                    done.join();
                })),
                task -> new Thread(task).start());
        holding.join();
        try {
            work.run();
        } finally {
            done.complete(null);
            other.join();
        }
    }

    @Test
    void theQueryTimeoutEndsAQueryButNotItsTransaction() {
        stop();
        start(options("node").queryTimeout(SHORT));

        for (boolean readOnly : List.of(false, true)) {
            transaction.setReadOnly(readOnly);
            committed(() -> {
                assertThatThrownBy(template.queryOne(Long.class, ENDLESS)::block)
                        .hasMessageContaining("did not finish within 300 ms");
                node.write(row("a" + readOnly, 0));
                if (readOnly) {
                    assertThat(template.queryOne(Long.class, "SELECT 1").block())
                            .isOne();
                } else {
                    insert("b").block();
                }
            });
        }

        stop();
        start();
        assertThat(ids()).isEqualTo("afalseatrueb");
    }

    @Test
    void theWriteTimeoutEndsAWaitingAndARunningWrite() {
        stop();
        start(options("node").writeTimeout(SHORT));

        whileAnotherWrites(() -> assertThatThrownBy(() -> committed(insert("a")::block))
                .hasMessageContaining("writer was not available"));
        assertThatThrownBy(() -> committed(template.execute("INSERT INTO t (id) " + ENDLESS)::block))
                .hasMessageContaining("timeout");

        assertThat(ids()).isEmpty();
    }

    @Test
    void theWriteTimeoutEndsASeparateWriteOfTheMethod() {
        stop();
        start(options("node").writeTimeout(SHORT));
        endDeadlocksAfter(SHORT);

        committed(() -> {
            assertThat(ids()).isEmpty();
            assertThatThrownBy(() -> node.write(Statement.of("INSERT INTO t (id) " + ENDLESS)))
                    .hasMessageContaining("timeout");
        });
    }

    @Test
    void theCallersTimeoutEndsAWaitingWrite() {
        whileAnotherWrites(() -> committed(() -> {
            assertThatThrownBy(() -> insert("a").block(SHORT)).hasMessageContaining("Timeout on blocking read");
            assertThatThrownBy(() -> insert("b").then(insert("c")).block(SHORT))
                    .hasMessageContaining("Timeout on blocking read");
            assertThatThrownBy(insert("d").timeout(SHORT)::block).hasCauseInstanceOf(TimeoutException.class);
            assertThatThrownBy(Flux.just("f", "g")
                            .concatMap(this::insert)
                            .collectList()
                            .timeout(SHORT)::block)
                    .hasCauseInstanceOf(TimeoutException.class);
        }));

        insert("e").block();
        assertThat(ids()).isEqualTo("e");
    }

    @Test
    void theCallersTimeoutEndsAQuery() {
        committed(() -> {
            insert("a").block();
            assertThatThrownBy(() -> template.query(Long.class, ENDLESS).blockLast(SHORT))
                    .hasMessageContaining("Timeout on blocking read");
            assertThatThrownBy(template.queryOne(Long.class, ENDLESS).timeout(SHORT)::block)
                    .hasCauseInstanceOf(TimeoutException.class);
            node.write(row("b", 0));
        });

        assertThat(ids()).isEqualTo("ab");
    }

    @Test
    @Tag("medium")
    void theTimeoutOfTheTransactionEndsAWaitingWriteAndAQuery() {
        transaction.setTimeout(1);

        whileAnotherWrites(() -> assertThatThrownBy(() -> committed(insert("a")::block))
                .isInstanceOf(TransactionTimedOutException.class));
        assertThatThrownBy(() -> committed(insert("b").then(template.queryOne(Long.class, ENDLESS))::block))
                .isInstanceOf(TransactionTimedOutException.class);

        assertThat(ids()).isEmpty();
    }

    @Test
    void whatFollowsACallWithATimeoutIsInTheTransaction() {
        List<String> events = new ArrayList<>();
        TransactionSynchronization listener = new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                events.add("before " + committedIds());
            }

            @Override
            public void afterCompletion(int status) {
                events.add("after " + committedIds());
            }
        };
        Mono<?> chain = insert("a").then(insert("b")).doOnSuccess(result -> {
            jdbc.sql("INSERT INTO t VALUES ('c', 0)").update();
            within(TransactionDefinition.PROPAGATION_REQUIRED, () -> insert("d").block(FOR_EVER));
            within(TransactionDefinition.PROPAGATION_REQUIRES_NEW, () -> template.execute(
                            Statement.of("REPLACE INTO t VALUES ('x', 0)"))
                    .block(FOR_EVER));
            TransactionSynchronizationManager.registerSynchronization(listener);
        });

        rolledBack(() -> chain.block(FOR_EVER));
        committed(() -> chain.block(FOR_EVER));

        assertThat(events).containsExactly("after x", "before x", "after abcdx");
    }
}
