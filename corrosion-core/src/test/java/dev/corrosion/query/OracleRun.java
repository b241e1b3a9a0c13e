package dev.corrosion.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.query.OracleQueries.OracleQuery;
import dev.corrosion.query.routing.QueryRouter;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates random queries incrementally during random transactions, and compares each result with that of a full run
 * after every step.
 */
final class OracleRun implements AutoCloseable {

    private static final int QUERIES = 14;
    private static final int STEPS = 14;
    private static final int MAX_ROWS = 100_000;

    /** Query that is evaluated incrementally, with the result to which its reported changes add up. */
    private static final class TrackedQuery {
        private final OracleQuery query;
        private final Evaluation evaluation;
        private final Map<Long, Row> reported = new HashMap<>();
        private final Set<Long> ids = new HashSet<>();

        /** Changes to process when the paused query continues, or null if it is not paused. */
        private @Nullable ChangedRows missed;

        TrackedQuery(OracleQuery query, Evaluation evaluation) {
            this.query = query;
            this.evaluation = evaluation;
        }

        @Override
        public String toString() {
            return query.statement() + " [" + evaluation.analysis() + "]";
        }
    }

    private final Random random;
    private final OracleSchema schema;
    private final OracleWrites writes;
    private final Connection connection;
    /** Advances with each reading, so that some updates give up their lookups by key. */
    private long clock;

    private final QueryEngine engine = new QueryEngine(MAX_ROWS, () -> clock++);
    private final QueryRouter<TrackedQuery> router = engine.newRouter();
    private final List<TrackedQuery> tracked = new ArrayList<>();
    private final Map<Integer, Integer> tiers = new TreeMap<>();
    private final List<String> history = new ArrayList<>();
    private final Set<Cause> allCauses = new HashSet<>();
    private long version;
    private int rejected;
    private int changedTier;

    OracleRun(long seed) throws SQLException {
        random = new Random(seed);
        schema = OracleSchema.random(random);
        writes = new OracleWrites(random, schema);
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        for (String ddl : schema.ddl(random)) {
            execute(ddl);
        }
    }

    /**
     * Returns the number of queries per tier, with 0 for queries that SQLite rejected and 9 for those that changed
     * their tier during the run.
     */
    Map<Integer, Integer> tiers() {
        Map<Integer, Integer> counted = new TreeMap<>(tiers);
        counted.put(0, rejected);
        counted.put(9, changedTier);
        return counted;
    }

    void run() throws SQLException {
        try {
            int rows = random.nextInt(4) == 0 ? 80 : 16;
            for (int i = 0; i < rows; i++) {
                change();
            }
            for (int i = 0; i < QUERIES; i++) {
                track(new OracleQueries(random, schema).next());
            }
            for (int step = 0; step < STEPS; step++) {
                step();
            }
        } catch (AssertionError | RuntimeException | SQLException e) {
            throw new AssertionError(e.getMessage() + "\n" + String.join(";\n", history), e);
        }
        changedTier = (int) tracked.stream()
                .filter(each -> each.evaluation.tier()
                        != each.evaluation.analysis().plan().tier())
                .count();
    }

    private void track(OracleQuery query) throws SQLException {
        try {
            rerun(query);
        } catch (SQLException e) {
            rejected++;
            return;
        }
        TrackedQuery added = new TrackedQuery(query, engine.evaluation(connection, query.statement()));
        router.register(added, added.evaluation.analysis().routing(), added.evaluation);
        List<ResultRow> rows = added.evaluation.start(connection);
        for (ResultRow row : rows) {
            assertThat(added.ids.add(row.id()))
                    .as("%s: id %s is unique", added, row)
                    .isTrue();
            added.reported.put(row.id(), row.row());
        }
        tiers.merge(added.evaluation.tier(), 1, Integer::sum);
        tracked.add(added);
        check(added);
    }

    private void step() throws SQLException {
        ChangedRows changed = ChangedRows.NONE;
        List<WrittenRow> written = new ArrayList<>();
        Set<Cause> causes = new HashSet<>();
        int transactions = 1 + random.nextInt(2);
        for (int i = 0; i < transactions; i++) {
            OracleContents before = OracleContents.of(connection, schema);
            Cause cause = new Cause(new ActorId(new UUID(1, 2)), ++version);
            causes.add(cause);
            allCauses.add(cause);
            int changes = random.nextInt(4) == 0 ? 8 : 1 + random.nextInt(2);
            execute("BEGIN");
            for (int j = 0; j < changes; j++) {
                change();
            }
            execute("COMMIT");
            if (random.nextInt(40) == 0) {
                execute("CREATE TABLE other" + version + " (x)");
            }
            changed = changed.then(before.difference(OracleContents.of(connection, schema), cause, random, written));
        }
        history.add("-- changed " + changed.tables());
        Map<TrackedQuery, ChangedRows> routed = new HashMap<>();
        router.route(connection, written, changed).forEach((query, parts) -> routed.put(query, ChangedRows.of(parts)));
        for (TrackedQuery each : List.copyOf(tracked)) {
            ChangedRows own = routed.getOrDefault(each, ChangedRows.NONE);
            ChangedRows all = each.missed == null ? own : each.missed.then(own);
            Set<Cause> possible = each.missed == null ? causes : allCauses;
            each.missed = each.missed == null || random.nextBoolean() ? null : all;
            if (each.missed == null && !all.isEmpty()) {
                update(each, all, possible);
            }
        }
        List.copyOf(tracked).forEach(this::checkOrPause);
    }

    private void checkOrPause(TrackedQuery each) {
        if (each.missed != null) {
            return;
        }
        check(each);
        if (random.nextInt(30) == 0) {
            each.missed = ChangedRows.NONE;
        }
    }

    private void update(TrackedQuery each, ChangedRows changed, Set<Cause> causes) throws SQLException {
        List<ResultChange> changes;
        try {
            changes = each.evaluation.update(connection, changed);
        } catch (SQLException e) {
            // the query itself may fail with the present data, for example if a sum overflows
            router.unregister(each);
            tracked.remove(each);
            assertThatThrownBy(() -> rerun(each.query))
                    .as("%s fails only if the query fails: %s", each, e)
                    .isInstanceOf(SQLException.class);
            return;
        }
        for (ResultChange change : changes) {
            assertThat(causes).as("%s: cause of %s", each, change).contains(change.cause());
            switch (change.type()) {
                case INSERT -> {
                    assertThat(each.ids.add(change.id()))
                            .as("%s: new id of %s", each, change)
                            .isTrue();
                    each.reported.put(change.id(), change.row());
                }
                case UPDATE -> {
                    assertThat(each.reported.put(change.id(), change.row()))
                            .as("%s: old row of %s", each, change)
                            .isNotNull()
                            .isEqualTo(change.old())
                            .isNotEqualTo(change.row());
                }
                case DELETE ->
                    assertThat(each.reported.remove(change.id()))
                            .as("%s: deleted row of %s", each, change)
                            .isNotNull()
                            .isEqualTo(change.row());
            }
        }
    }

    private void check(TrackedQuery each) {
        List<Row> expected;
        try {
            expected = rerun(each.query);
        } catch (SQLException e) {
            router.unregister(each);
            tracked.remove(each);
            return;
        }
        assertThat(counted(each.reported.values())).as("%s", each).isEqualTo(counted(expected));
        List<ResultRow> rows = each.evaluation.rows();
        assertThat(rows.stream().collect(Collectors.toMap(ResultRow::id, ResultRow::row)))
                .as("rows of %s", each)
                .isEqualTo(each.reported);
        assertThat(each.evaluation.size()).isEqualTo(expected.size());
        if (each.query.ordered()) {
            assertThat(OracleQuery.inOrder(rows.stream().map(ResultRow::row).toList()))
                    .as("order of %s", each)
                    .isEqualTo(OracleQuery.inOrder(expected));
        }
    }

    private List<Row> rerun(OracleQuery query) throws SQLException {
        return Statements.query(connection, query.statement());
    }

    /** Executes a random write, which has no effect if it violates a constraint. */
    private void change() throws SQLException {
        dev.corrosion.Statement change = writes.next();
        history.add(change.sql() + " " + change.parameters());
        try (PreparedStatement statement = connection.prepareStatement(change.sql())) {
            for (int i = 0; i < change.parameters().size(); i++) {
                SqlValues.bind(statement, i + 1, change.parameters().get(i));
            }
            statement.executeUpdate();
        } catch (SQLException e) {
            history.add("-- " + e.getMessage());
        }
    }

    private void execute(String sql) throws SQLException {
        history.add(sql);
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }

    /** AssertJ takes quadratic time to compare in any order. */
    private static <T> Map<T, Long> counted(Collection<T> rows) {
        return rows.stream().collect(Collectors.groupingBy(row -> row, Collectors.counting()));
    }
}
