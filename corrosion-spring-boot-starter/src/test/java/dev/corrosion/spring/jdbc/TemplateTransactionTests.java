package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.spring.ConstraintViolationException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class TemplateTransactionTests extends TransactionFixture {

    @Test
    void aFailedCallRollsBackEarlierOnes(CapturedOutput log) {
        assertThatThrownBy(() -> transaction.execute(status ->
                        insert("a").then(template.execute(row("b", -1))).block()))
                .isInstanceOf(ConstraintViolationException.class);

        assertThat(ids()).isEmpty();
        assertThat(log).doesNotContain("execute(statements...)");
    }

    @Test
    void aCaughtFailureUndoesOnlyItsCall() {
        WriteResult result = transaction.execute(status -> {
            insert("a").block();
            assertThatThrownBy(template.execute(row("b", 0), row("c", -1))::block)
                    .hasMessageContaining("this call was undone");
            return insert("d").block();
        });

        assertThat(ids()).isEqualTo("ad");
        assertThat(result.version()).isEqualTo(1);
        assertThat(insert("e").block().version()).isEqualTo(2);
    }

    @Test
    void aRollbackBySqliteFailsTheCommit() {
        assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    insert("a").block();
                    template.execute("INSERT OR ROLLBACK INTO t VALUES ('b', -1)")
                            .onErrorComplete()
                            .block();
                    insert("c").onErrorComplete().block();
                }))
                .hasStackTraceContaining("rolled back by SQLite");

        assertThat(ids()).isEmpty();
    }

    @Test
    void templateAndJdbcSeeEachOthersWritesAlsoThroughAProxy() {
        use(new LazyConnectionDataSourceProxy(node.dataSource()));
        rolledBack(() -> {
            jdbc.sql("INSERT INTO t VALUES ('a', 0)").update();
            assertThat(ids()).isEqualTo("a");
            insert("b").block();
            assertThat(jdbc.sql("SELECT id FROM t").query(String.class).list()).containsExactly("a", "b");
        });

        assertThat(ids()).isEmpty();
    }

    @Test
    void readModifyWriteLosesNoUpdate() {
        insert("a").block();
        Runnable increment = () -> transaction.execute(status -> template.queryOne(Long.class, "SELECT n FROM t")
                .flatMap(n -> template.execute("UPDATE t SET n = ?", n + 1))
                .block());

        Flux.range(0, 100)
                .flatMap(i -> Mono.fromRunnable(increment).subscribeOn(Schedulers.boundedElastic()), 8)
                .blockLast();

        assertThat(template.queryOne(Long.class, "SELECT n FROM t").block()).isEqualTo(100);
    }

    /** The form that the guide shows. */
    @Test
    void conditionalWriteLosesNoUpdate() {
        insert("a").block();
        Mono<WriteResult> increment = template.queryOne(Long.class, "SELECT n FROM t")
                .single()
                .flatMap(n -> template.execute("UPDATE t SET n = ? WHERE n IS ?", n + 1, n))
                .filter(result -> result.rowsAffected() == 1)
                .repeatWhenEmpty(100, attempts -> attempts);

        Flux.range(0, 50).flatMap(i -> increment, 8).blockLast();

        assertThat(template.queryOne(Long.class, "SELECT n FROM t").block()).isEqualTo(50);
    }

    @Test
    void aCallAfterTheTimeoutFails() {
        transaction.setTimeout(0);

        assertThatThrownBy(() -> transaction.execute(status -> insert("a").block()))
                .hasMessageContaining("timed out");
        assertThat(ids()).isEmpty();
    }

    @Test
    void aReadOnlyTransactionKeepsItsSnapshotUntilItAwaitsAWrite() {
        transaction.setReadOnly(true);
        rolledBack(() -> {
            assertThat(ids()).isEmpty();
            var written = node.write(row("a", 0));
            assertThat(ids()).isEmpty();
            template.await(written, FOR_EVER).block();
            assertThat(ids()).isEqualTo("a");
        });
    }

    @Test
    void writesAfterTheEnd(CapturedOutput log) {
        List<Integer> committed = new ArrayList<>();
        transaction.executeWithoutResult(status -> {
            insert("a").block();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    insert("b").block();
                    committed.add(node.query(Statement.of("SELECT id FROM t")).size());
                }
            });
        });

        assertThat(committed).containsExactly(2);
        assertThat(log).doesNotContain("execute(statements...)");
    }

    @Test
    void awaitingAnAppliedVersionCommitsNothing() {
        WriteResult applied = insert("a").block();
        rolledBack(() ->
                insert("b").then(template.await(applied, Duration.ofMinutes(2))).block());

        assertThat(ids()).isEqualTo("a");
    }

    @Test
    void ignoresTransactionsOfOtherDatabases() {
        use(new DriverManagerDataSource("jdbc:h2:mem:"));
        rolledBack(() -> insert("a").block());
        try (Corrosion other = Corrosion.open(options("other").build())) {
            use(other.dataSource());
            rolledBack(() -> insert("b").block());
        }

        assertThat(ids()).isEqualTo("ab");
    }
}
