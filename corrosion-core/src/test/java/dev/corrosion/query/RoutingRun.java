package dev.corrosion.query;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.query.ChatSchema.Relation;
import dev.corrosion.query.OracleQueries.OracleQuery;
import dev.corrosion.query.routing.QueryRouter;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.StatementCache;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Routes the writes of a {@link Chat} in memory, and compares the result of each user with a full run after each step. */
final class RoutingRun implements AutoCloseable {

    private static final int TEXTS = 10;
    private static final int STEPS = 25;
    private static final int MAX_FIRST_ROWS = 30;

    /** Most runs register each query several times, so that several queries have the same constants. */
    private record Registration(Evaluation evaluation, int copy) {}

    private final int copies;
    private final Random random;
    private final Chat chat;
    private final Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
    private final PreparedStatements prepared = new PreparedStatements(connection, StatementCache.STATEMENTS);
    private final QueryEngine engine = new QueryEngine(1_000_000, () -> 0);
    private final QueryRouter<Registration> router = engine.newRouter();
    private final FurtherAnd furtherAnd = new FurtherAnd(engine);
    private final Map<Evaluation, Statement> users = new LinkedHashMap<>();
    private final Map<Evaluation, ChangedRows> behind = new HashMap<>();
    private final List<Statement> absent = new ArrayList<>();
    private final List<String> script = new ArrayList<>();
    private final Map<String, Integer> counts;
    private long version;

    /** Prepares a run that adds the numbers of its events to the counts. */
    RoutingRun(long seed, Map<String, Integer> counts) throws SQLException {
        this.counts = counts;
        random = new Random(seed);
        chat = new Chat(random);
        copies = random.nextInt(4) == 0 ? 1 : 3;
    }

    /** Runs with these texts, or with random ones if there are none. */
    void run(List<String> texts) {
        try {
            execute("PRAGMA temp_store = MEMORY");
            execute(String.join(";\n", chat.ddl()));
            write();
            for (int i = 0; i < (texts.isEmpty() ? TEXTS : texts.size()); i++) {
                for (OracleQuery query : texts.isEmpty() ? chat.queries() : chat.queries(texts.get(i))) {
                    subscribe(Statements.requireQuery(query.statement()));
                }
            }
            if (texts.isEmpty()) {
                for (Evaluation query : users.keySet()) {
                    furtherAnd.add(connection, query);
                }
            }
            for (int i = 0; i < STEPS; i++) {
                step();
                comeAndGo();
            }
        } catch (AssertionError | RuntimeException | SQLException e) {
            throw new AssertionError(e.getMessage() + "\n" + String.join(";\n", script), e);
        }
    }

    private void subscribe(Statement query) throws SQLException {
        count("queries");
        try {
            if (query(query).size() > MAX_FIRST_ROWS) {
                return;
            }
        } catch (SQLException e) {
            count("rejected");
            return;
        }
        try {
            Evaluation evaluation = engine.evaluation(connection, query);
            for (int i = 0; i < copies; i++) {
                router.register(
                        new Registration(evaluation, i), evaluation.analysis().routing(), evaluation);
            }
            evaluation.start(connection);
            users.put(evaluation, query);
            count("tier " + evaluation.tier());
        } catch (RuntimeException | SQLException e) {
            throw new AssertionError(query + " cannot start: " + e, e);
        }
    }

    private void comeAndGo() throws SQLException {
        if (!absent.isEmpty() && random.nextInt(3) == 0) {
            subscribe(absent.remove(0));
        } else if (!users.isEmpty() && random.nextBoolean()) {
            Evaluation leaving = List.copyOf(users.keySet()).get(random.nextInt(users.size()));
            for (int i = 0; i < copies; i++) {
                router.unregister(new Registration(leaving, i));
            }
            absent.add(Objects.requireNonNull(users.remove(leaving)));
        }
    }

    private void step() throws SQLException {
        script.add("-- step");
        List<WrittenRow> written = new ArrayList<>(write());
        while (random.nextInt(4) == 0) {
            written.addAll(write());
        }
        ChangedRows.Builder changed = new ChangedRows.Builder();
        written.forEach(changed::add);
        Map<Evaluation, ChangedRows> routed = new HashMap<>();
        router.route(connection, written, changed.build())
                .forEach((to, rows) -> routed.put(to.evaluation(), ChangedRows.of(rows)));
        counts.merge("further AND", furtherAnd.check(connection, written, changed.build()), Integer::sum);
        if (!users.keySet().containsAll(routed.keySet())) {
            throw new AssertionError("a query is reached after it has left");
        }
        routed.forEach((evaluation, rows) -> behind.merge(evaluation, rows, ChangedRows::then));
        for (Map.Entry<Evaluation, Statement> user : users.entrySet()) {
            if (random.nextInt(10) > 0) {
                check(user.getKey(), user.getValue(), catchUp(user.getKey()));
            }
        }
    }

    /** Returns whether any change has reached the query. */
    private boolean catchUp(Evaluation evaluation) throws SQLException {
        ChangedRows changed = behind.remove(evaluation);
        if (changed == null) {
            return false;
        }
        count("reached");
        if (!evaluation.update(connection, changed).isEmpty()) {
            count("changed");
        }
        return true;
    }

    private void check(Evaluation evaluation, Statement query, boolean reached) throws SQLException {
        List<Row> expected = query(query);
        List<Row> kept = evaluation.rows().stream().map(ResultRow::row).toList();
        count("checks");
        if (!expected.isEmpty()) {
            count("with rows");
        }
        if (!kept.equals(expected) && !counted(kept).equals(counted(expected))) {
            throw new AssertionError(query + " in tier " + evaluation.tier() + " was " + (reached ? "" : "not ")
                    + "reached\nand has " + kept + "\ninstead of " + expected);
        }
    }

    private static Map<Row, Integer> counted(List<Row> rows) {
        Map<Row, Integer> counted = new HashMap<>();
        rows.forEach(row -> counted.merge(row, 1, Integer::sum));
        return counted;
    }

    private List<WrittenRow> write() throws SQLException {
        List<Map<List<@Nullable Object>, Row>> before = new ArrayList<>();
        for (Relation table : ChatSchema.TABLES) {
            before.add(rows(table));
        }
        for (Statement statement : chat.transaction()) {
            execute(statement.sql().replace("INSERT INTO", "INSERT OR IGNORE INTO"));
        }
        Cause cause = new Cause(new ActorId(new UUID(1, 2)), ++version);
        List<WrittenRow> changed = new ArrayList<>();
        for (int i = 0; i < before.size(); i++) {
            addChanges(ChatSchema.TABLES.get(i), before.get(i), changed, cause);
        }
        return changed;
    }

    private void addChanges(
            Relation table, Map<List<@Nullable Object>, Row> before, List<WrittenRow> changed, Cause cause)
            throws SQLException {
        Map<List<@Nullable Object>, Row> after = rows(table);
        Set<List<@Nullable Object>> keys = new LinkedHashSet<>(before.keySet());
        keys.addAll(after.keySet());
        for (List<@Nullable Object> key : keys) {
            Row old = before.get(key);
            Row now = after.get(key);
            if (Objects.equals(old, now)) {
                continue;
            }
            boolean update = old != null && now != null && random.nextInt(4) > 0;
            Map<String, @Nullable Object> former = old == null ? Map.of() : old.asMap();
            Map<String, @Nullable Object> values = new HashMap<>(now == null ? Map.of() : now.asMap());
            values.remove(ChatSchema.GENERATED);
            if (update) {
                values.entrySet().removeIf(cell -> Objects.deepEquals(cell.getValue(), former.get(cell.getKey())));
            }
            changed.add(new WrittenRow(
                    table.sql(),
                    key,
                    update ? Set.copyOf(values.keySet()) : null,
                    random.nextBoolean() ? values : Map.of(),
                    random.nextInt(30) == 0 ? null : former,
                    now == null,
                    cause));
        }
    }

    private Map<List<@Nullable Object>, Row> rows(Relation table) throws SQLException {
        Map<List<@Nullable Object>, Row> rows = new LinkedHashMap<>();
        for (Row row : query(Statement.of("SELECT * FROM " + table.sql()))) {
            rows.put(row.values().subList(0, table.keys()), row);
        }
        return rows;
    }

    /** Keeps the statement prepared, since preparing it takes longer than running it. */
    private List<Row> query(Statement query) throws SQLException {
        PreparedStatement statement = prepared.get(query.sql());
        for (int i = 0; i < query.parameters().size(); i++) {
            SqlValues.bind(statement, i + 1, query.parameters().get(i));
        }
        List<Row> rows = new ArrayList<>();
        try (ResultSet read = statement.executeQuery()) {
            List<String> columns = PlainSql.columns(read);
            while (read.next()) {
                @Nullable Object[] values = new @Nullable Object[columns.size()];
                for (int i = 0; i < values.length; i++) {
                    values[i] = SqlValues.read(read, i + 1);
                }
                rows.add(Row.of(columns, values));
            }
        }
        return rows;
    }

    private void execute(String sql) throws SQLException {
        script.add(sql);
        try (java.sql.Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
