package dev.corrosion.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.spring.ConstraintViolationException;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class TemplateTransactionTests {

    private static final Acknowledgement BY_ONE = Acknowledgement.byNodes(1);

    @TempDir
    Path directory;

    private Corrosion node;
    private CorrosionTemplate template;
    private JdbcClient jdbc;
    private TransactionTemplate transaction;

    @BeforeEach
    void start() {
        node = Corrosion.open(options("node").build());
        template = new CorrosionTemplate(node, new LiveStreams());
        use(node.dataSource());
    }

    @AfterEach
    void stop() {
        template.close();
        node.close();
    }

    private CorrosionOptions.Builder options(String name) {
        return CorrosionOptions.builder()
                .database(directory.resolve(name + ".db"))
                .schema("CREATE TABLE t (id TEXT PRIMARY KEY, n INTEGER CHECK (n >= 0))")
                .port(0);
    }

    private void use(DataSource source) {
        jdbc = JdbcClient.create(source);
        transaction = new TransactionTemplate(new JdbcTransactionManager(source));
    }

    private static Statement row(String id, int n) {
        return Statement.of("INSERT INTO t VALUES (?, ?)", id, n);
    }

    private Mono<WriteResult> insert(String id) {
        return template.execute(row(id, 0));
    }

    private String ids() {
        return template.query(String.class, "SELECT id FROM t ORDER BY id")
                .collect(Collectors.joining())
                .block();
    }

    private void rolledBack(Runnable work) {
        transaction.executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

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
    void aCallAfterAChangeOfThreadTakesPart() {
        rolledBack(() ->
                insert("a").publishOn(Schedulers.parallel()).then(insert("b")).block());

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
    void warnsOnceOfAReturnedMono(CapturedOutput log) {
        transaction.execute(status -> insert("a").then(insert("b"))).block();

        assertThat(ids()).isEqualTo("ab");
        assertThat(log.getAll()).containsOnlyOnce("execute(statements...)");
    }

    @Test
    void aReadOnlyTransactionKeepsItsSnapshotUntilItWrites() {
        transaction.setReadOnly(true);
        rolledBack(() -> {
            assertThat(ids()).isEmpty();
            node.write(row("a", 0));
            assertThat(ids()).isEmpty();
            insert("b").block();
            assertThat(ids()).isEqualTo("ab");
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
    void writesThatCannotTakePartSucceed(CapturedOutput log) {
        TransactionTemplate inner = new TransactionTemplate(transaction.getTransactionManager());
        rolledBack(() -> {
            insert("a").block();
            node.write(row("b", 0));
            assertThat(ids()).isEqualTo("ab");
            inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            inner.execute(status -> insert("c").block());
            assertThat(ids()).isEqualTo("abc");
            inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
            inner.execute(status -> insert("d").block());
            insert("e")
                    .flatMap(result -> template.await(result, Duration.ofMinutes(2)))
                    .block();
            insert("f").block();
        });

        assertThat(ids()).isEqualTo("abcde");
        assertThat(log.getAll()).containsOnlyOnce("in an open transaction early");
    }

    @Test
    void aTransactionOfJdbcIsNeverCommittedEarly() {
        rolledBack(() -> {
            insert("a").block();
            jdbc.sql("INSERT INTO t VALUES ('b', 0)").update();
            assertThatThrownBy(() -> node.write(row("c", 0))).hasMessageContaining("would wait for itself");
            assertThat(template.execute(BY_ONE, row("d", 0)).block().sufficient())
                    .isFalse();
        });

        assertThat(ids()).isEmpty();
    }

    @Test
    void awaitingAnAppliedVersionCommitsNothing() {
        WriteResult applied = insert("a").block();
        rolledBack(() ->
                insert("b").then(template.await(applied, Duration.ofMinutes(2))).block());

        assertThat(ids()).isEqualTo("a");
    }

    @Test
    void aWriteIsAcknowledgedAfterARead() {
        try (Corrosion peer = Corrosion.open(options("peer")
                .bootstrap(List.of("127.0.0.1:" + node.status().address().getPort()))
                .build())) {
            await().until(() -> node.syncState().isCurrent()
                    && node.members().blockFirst().stream()
                            .anyMatch(member -> member.id().equals(peer.actorId())));
            transaction.executeWithoutResult(status -> {
                assertThat(ids()).isEmpty();
                assertThat(template.execute(BY_ONE.within(Duration.ofMinutes(2)), row("a", 0))
                                .block()
                                .sufficient())
                        .isTrue();
            });
        }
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
