package dev.corrosion.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.corrosion.ActorId;
import dev.corrosion.Statement;
import dev.corrosion.query.Evaluation;
import dev.corrosion.query.QueryEngine;
import dev.corrosion.query.ResultChange;
import dev.corrosion.query.routing.QueryRouter;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.Statements;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;
import org.sqlite.ProgressHandler;

/**
 * Routes batches to the queries of many users, and checks the cost by counts: instructions of SQLite, bytes that Java allocates, and
 * references that waiting work holds. The instructions are also the clock of the queries.
 */
final class CostRun implements AutoCloseable {

    /** How many times a batch may cost what running each query once does. A query tries a few lookups first, and each may be a scan. */
    private static final int MULTIPLE = 8;

    private static final int INSTRUCTIONS_PER_CALLBACK = 20;
    private static final int NANOS_PER_INSTRUCTION = 50;

    private final Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
    private final QueryEngine engine = new QueryEngine(1_000_000, () -> ++this.instructions * NANOS_PER_INSTRUCTION);
    private final QueryRouter<Evaluation> router = engine.newRouter();
    private final Map<Evaluation, String> texts = new LinkedHashMap<>();
    private final Map<Evaluation, PendingWork> waiting = new LinkedHashMap<>();
    private final CostWorkload workload;
    private Cost eachOnce = Cost.NONE;
    private Cost routing = Cost.NONE;
    private long instructions;
    private long waitingRows;
    private long version;

    private record Cost(long instructions, long bytes) {
        static final Cost NONE = new Cost(0, 0);

        Cost plus(Cost other) {
            return new Cost(instructions + other.instructions, bytes + other.bytes);
        }

        Cost minus(Cost other) {
            return new Cost(instructions - other.instructions, bytes - other.bytes);
        }
    }

    CostRun(CostWorkload workload, int roomsOfUser) throws SQLException {
        this.workload = workload;
        workload.fill(connection, roomsOfUser);
        ProgressHandler.setHandler(connection, INSTRUCTIONS_PER_CALLBACK, new ProgressHandler() {
            @Override
            protected int progress() {
                instructions += INSTRUCTIONS_PER_CALLBACK;
                return 0;
            }
        });
    }

    private Cost count() {
        return new Cost(
                instructions, ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes());
    }

    /** Lets each user follow a text. */
    void follow(String sql) throws SQLException {
        for (int user = 0; user < workload.users; user++) {
            Evaluation evaluation = engine.evaluation(connection, CostWorkload.query(sql, user));
            router.register(evaluation, evaluation.analysis().routing(), evaluation);
            Cost before = count();
            evaluation.start(connection);
            eachOnce = eachOnce.plus(count().minus(before));
            texts.put(evaluation, sql);
        }
    }

    /** Writes and routes a batch, and returns the number of queries that it reaches, by their text. */
    Map<String, Integer> write(CostWorkload.Batch batch) throws SQLException {
        List<WrittenRow> rows = execute(batch);
        ChangedRows.Builder builder = new ChangedRows.Builder();
        rows.forEach(builder::add);
        ChangedRows changed = builder.build();
        Cost before = count();
        var routed = router.route(connection, rows, changed);
        routed.forEach((query, parts) -> waiting.computeIfAbsent(query, first -> new PendingWork())
                .add(parts, query.maxKeys(), new Backlog(1, 0)));
        routing = routing.plus(count().minus(before));
        waitingRows += rows.size();
        Map<String, Integer> reached = new HashMap<>();
        routed.keySet().forEach(query -> reached.merge(texts.get(query), 1, Integer::sum));
        return reached;
    }

    long skippedLookups() {
        return router.skippedLookups();
    }

    /** A query of tier 4 has no use for keys. Another one may refer to about a thousand rows, which the queries share. */
    void checkMemory() {
        long ofQueries = waiting.keySet().stream()
                .mapToLong(query -> query.reruns() ? 40 : 1100)
                .sum();
        assertThat(references(waiting.values(), Collections.newSetFromMap(new IdentityHashMap<>())))
                .as("references that %d queries hold for %d rows", waiting.size(), waitingRows)
                .isLessThanOrEqualTo(30 * waitingRows + ofQueries);
    }

    /** Updates the waiting queries, and checks their results and what the batches since the last call have cost. */
    void updateAndCheckWork() throws SQLException {
        Cost before = count();
        for (Map.Entry<Evaluation, PendingWork> work : waiting.entrySet()) {
            work.getKey()
                    .update(connection, work.getValue().changes(work.getKey().maxTraced()));
        }
        Cost spent = routing.plus(count().minus(before));
        Cost former = eachOnce;
        eachOnce = runEachOnce();
        // Each written row is read once, and a statement costs more than its instructions.
        assertThat(spent.instructions())
                .as("instructions for %d rows; all queries take %s", waitingRows, eachOnce)
                .isLessThan(MULTIPLE * (Math.max(former.instructions(), eachOnce.instructions()) + 100L * texts.size())
                        + 100 * waitingRows);
        assertThat(spent.bytes())
                .as("allocated bytes for %d rows; all queries take %s", waitingRows, eachOnce)
                .isLessThan(MULTIPLE * (Math.max(former.bytes(), eachOnce.bytes()) + 5000L * texts.size())
                        + 10_000 * waitingRows
                        + (2 << 20));
        waiting.clear();
        waitingRows = 0;
        routing = Cost.NONE;
    }

    private Cost runEachOnce() throws SQLException {
        ChangedRows all = new ChangedRows.Builder().all("messages", null).build();
        List<ResultChange> missed = new ArrayList<>();
        Cost before = count();
        for (Evaluation query : texts.keySet()) {
            missed.addAll(query.update(connection, all));
        }
        Cost cost = count().minus(before);
        assertThat(missed).as("changes that were not routed").isEmpty();
        return cost;
    }

    private List<WrittenRow> execute(CostWorkload.Batch batch) throws SQLException {
        int last = batch.first() + batch.rows() - 1;
        Map<Object, Map<String, @Nullable Object>> former = new HashMap<>();
        Statements.query(
                        connection,
                        Statement.of("SELECT * FROM messages WHERE id BETWEEN ? AND ?", batch.first(), last))
                .forEach(row -> former.put(Objects.requireNonNull(row.get(0)), row.asMap()));
        Cause cause = new Cause(new ActorId(new UUID(1, 2)), ++version);
        return PlainSql.list(
                connection,
                batch.sql() + " RETURNING id",
                row -> new WrittenRow(
                        "messages",
                        List.of(row.getLong(1)),
                        batch.columns(),
                        Map.of(),
                        former.getOrDefault(row.getLong(1), Map.of()),
                        batch.sql().startsWith("DELETE"),
                        cause),
                batch.first(),
                last);
    }

    private static long references(@Nullable Object from, Set<Object> seen) {
        if (from == null || !seen.add(from)) {
            return 0;
        }
        long count = 0;
        for (Object part : parts(from)) {
            count += 1 + references(part, seen);
        }
        return count;
    }

    private static Collection<?> parts(Object object) {
        if (object instanceof Collection<?> elements) {
            return elements;
        } else if (object instanceof Map<?, ?> map) {
            return map.values();
        } else if (!object.getClass().getName().startsWith("dev.corrosion.")) {
            return List.of();
        }
        return Stream.of(object.getClass().getDeclaredFields())
                .filter(field -> !field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers()))
                .map(field ->
                        ReflectionSupport.tryToReadFieldValue(field, object).getOrThrow(IllegalStateException::new))
                .toList();
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
