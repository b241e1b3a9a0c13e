package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.WriteException;
import dev.corrosion.store.sqlite.Statements;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * A real node that writes, one that receives, and subscribers of both. All must reach the result of a fresh run.
 *
 * <p>The transactions are also repeated in a plain database, in the order of their versions. Subscribers of the writer
 * may see only the results that this gives, in that order. The receiver may apply transactions in another order.
 */
final class SubscribedNodes implements AutoCloseable {

    private static final int WRITING_THREADS = 4;

    final Corrosion writer;
    final Corrosion receiver;
    private final TestCluster cluster;
    private final Connection plain;
    private final ExecutorService threads = Executors.newFixedThreadPool(WRITING_THREADS);
    private final List<User> users = new ArrayList<>();
    private final List<String> script = new ArrayList<>();
    private final Map<Long, List<Statement>> unchecked = new ConcurrentSkipListMap<>();

    SubscribedNodes(Path directory, List<String> ddl) throws SQLException {
        String schema = String.join(";\n", ddl);
        plain = DriverManager.getConnection("jdbc:sqlite::memory:");
        repeat(schema);
        cluster = new TestCluster(directory);
        writer = cluster.start(
                cluster.withoutSchema("writer", TestCluster.NO_SECRET).schema("test", schema));
        receiver = cluster.start(
                cluster.withoutSchema("receiver", TestCluster.NO_SECRET).schema("test", schema));
        TestCluster.awaitMembers(writer, 1);
    }

    /** Subscriber that keeps each complete result. */
    final class User {
        final List<Map<Row, Integer>> seen = new CopyOnWriteArrayList<>();
        private final List<Map<Row, Integer>> existed = new ArrayList<>();
        private final Map<Long, Row> rows = new HashMap<>();
        private final Disposable.Swap subscription = Disposables.swap();
        private final Corrosion node;
        private final Statement query;
        private volatile @Nullable Throwable failure;

        private User(Corrosion node, Statement query) {
            this.node = node;
            this.query = query;
        }

        private void take(SubscriptionEvent event) {
            if (event instanceof SubscriptionEvent.RowSnapshot row) {
                rows.put(row.rowId(), row.row());
            } else if (event instanceof SubscriptionEvent.EndOfQuery) {
                seen.add(counted(rows.values()));
            } else if (event instanceof SubscriptionEvent.RowChange change) {
                if (change.type() == SubscriptionEvent.Type.DELETE) {
                    assertThat(rows.remove(change.rowId())).isEqualTo(change.row());
                } else {
                    assertThat(rows.put(change.rowId(), change.row())).isEqualTo(change.old());
                }
                if (change.last()) {
                    seen.add(counted(rows.values()));
                }
            }
        }

        private void observe() throws SQLException {
            if (node.equals(writer)) {
                existed.add(counted(Statements.query(plain, query)));
            }
        }

        private @Nullable Map<Row, Integer> latest() {
            return seen.isEmpty() ? null : seen.get(seen.size() - 1);
        }

        private void check() {
            Map<Row, Integer> fresh = counted(node.query(query));
            if (!fresh.equals(latest())) {
                await().failFast(this::checkHistory)
                        .untilAsserted(() -> assertThat(latest()).as("%s", this).isEqualTo(fresh));
            }
            checkHistory();
        }

        private void checkHistory() {
            if (failure != null) {
                throw new AssertionError(this + " has failed", failure);
            } else if (!node.equals(writer)) {
                return;
            }
            int position = 0;
            for (Map<Row, Integer> result : seen) {
                int later = existed.subList(position, existed.size()).indexOf(result);
                if (later < 0) {
                    throw new AssertionError(this + " saw " + result + ", which never existed or is out of order");
                }
                position += later;
            }
        }

        void cancel() {
            subscription.dispose();
            users.remove(this);
        }

        @Override
        public String toString() {
            return (node.equals(writer) ? "writer: " : "receiver: ") + query;
        }
    }

    /**
     * Subscribes without waiting for the first result.
     *
     * @param equivalent query with the same result, which the checks run
     * @param live whether to receive whole results instead of changes
     */
    User subscribe(Corrosion node, Statement query, Statement equivalent, boolean live) throws SQLException {
        User user = new User(node, equivalent);
        user.observe();
        user.subscription.update(
                live
                        ? node.live(query).subscribe(rows -> user.seen.add(counted(rows)), e -> user.failure = e)
                        : node.subscribe(query).subscribe(user::take, e -> user.failure = e));
        users.add(user);
        return user;
    }

    /** Writes transactions without parameters from several threads, and then checks all subscribers. */
    void writeAndCheck(List<List<Statement>> transactions) throws SQLException {
        CompletableFuture.allOf(transactions.stream()
                        .map(statements -> CompletableFuture.runAsync(() -> write(statements), threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        script.add("-- at once:");
        for (Map.Entry<Long, List<Statement>> each : unchecked.entrySet()) {
            repeat(String.join(
                    "; ", each.getValue().stream().map(Statement::sql).toList()));
            for (User user : users) {
                user.observe();
            }
            receiver.await(writer.actorId(), each.getKey(), Duration.ofMinutes(2));
        }
        unchecked.clear();
        users.forEach(User::check);
    }

    private void write(List<Statement> statements) {
        try {
            long version = writer.write(statements.toArray(Statement[]::new)).version();
            if (version > 0) {
                unchecked.put(version, statements);
            }
        } catch (WriteException e) {
            assertThat(e).hasMessageContaining("UNIQUE");
        }
    }

    private void repeat(String sql) throws SQLException {
        script.add(sql);
        try (java.sql.Statement statement = plain.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    /** Returns the schema and the committed transactions. */
    String script() {
        return String.join(";\n", script);
    }

    private static Map<Row, Integer> counted(Collection<Row> rows) {
        Map<Row, Integer> counted = new HashMap<>();
        rows.forEach(row -> counted.merge(row, 1, Integer::sum));
        return counted;
    }

    @Override
    public void close() throws SQLException {
        List.copyOf(users).forEach(User::cancel);
        threads.shutdown();
        cluster.stop(receiver);
        cluster.close();
        plain.close();
    }
}
