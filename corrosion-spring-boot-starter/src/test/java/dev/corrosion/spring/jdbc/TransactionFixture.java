package dev.corrosion.spring.jdbc;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.LiveStreams;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A node with a template and Spring's transactions, whose timeouts are longer than a test may take. */
@NullUnmarked
abstract class TransactionFixture {

    static final Duration FOR_EVER = Duration.ofHours(1);

    @TempDir
    Path directory;

    Corrosion node;
    CorrosionTemplate template;
    JdbcClient jdbc;
    TransactionTemplate transaction;

    @BeforeEach
    void start() {
        start(options("node"));
    }

    void start(CorrosionOptions.Builder options) {
        node = Corrosion.open(options.build());
        template = new CorrosionTemplate(node, new LiveStreams());
        use(node.dataSource(new DataSourceOptions(FOR_EVER, FOR_EVER, FOR_EVER)));
    }

    @AfterEach
    void stop() {
        template.close();
        node.close();
    }

    CorrosionOptions.Builder options(String name) {
        return CorrosionOptions.builder()
                .database(directory.resolve(name + ".db"))
                .schema("""
                        CREATE TABLE t (id TEXT PRIMARY KEY, n INTEGER CHECK (n >= 0));
                        CREATE TABLE numbered (id INTEGER PRIMARY KEY, text TEXT)""")
                .writeTimeout(FOR_EVER)
                .queryTimeout(FOR_EVER)
                .port(0);
    }

    void use(DataSource source) {
        jdbc = JdbcClient.create(source);
        transaction = new TransactionTemplate(new JdbcTransactionManager(source));
    }

    void endDeadlocksAfter(Duration idleTimeout) {
        use(node.dataSource(new DataSourceOptions(idleTimeout, FOR_EVER, FOR_EVER)));
    }

    int waitingWrites() {
        return (int) node.status().activity().queues().stream()
                .filter(queue -> queue.name().equals("writes"))
                .findFirst()
                .orElseThrow()
                .length();
    }

    static Statement row(String id, int n) {
        return Statement.of("INSERT INTO t VALUES (?, ?)", id, n);
    }

    static Statement set(String id, long n) {
        return Statement.of("UPDATE t SET n = ? WHERE id = ?", n, id);
    }

    Mono<WriteResult> insert(String id) {
        return template.execute(row(id, 0));
    }

    long n(String id) {
        return template.queryOne(Long.class, "SELECT n FROM t WHERE id = ?", id).block();
    }

    String ids() {
        return template.query(String.class, "SELECT id FROM t ORDER BY id")
                .collect(Collectors.joining())
                .block();
    }

    String committedIds() {
        return node.query(Statement.of("SELECT id FROM t ORDER BY id")).stream()
                .map(row -> row.getString("id"))
                .collect(Collectors.joining());
    }

    void committed(Runnable work) {
        transaction.executeWithoutResult(status -> work.run());
    }

    void rolledBack(Runnable work) {
        transaction.executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    void within(int propagation, Runnable work) {
        TransactionTemplate inner = new TransactionTemplate(transaction.getTransactionManager());
        inner.setPropagationBehavior(propagation);
        inner.executeWithoutResult(status -> work.run());
    }

    static void onOtherThread(Runnable work) {
        inThread(work).join();
    }

    static CompletableFuture<?> inThread(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }
}
