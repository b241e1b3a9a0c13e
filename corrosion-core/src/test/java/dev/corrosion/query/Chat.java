package dev.corrosion.query;

import dev.corrosion.Statement;
import dev.corrosion.query.ChatSchema.Domain;
import dev.corrosion.query.ChatSchema.Relation;
import dev.corrosion.query.OracleQueries.OracleQuery;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A random chat application, whose users subscribe to the same texts with different parameters. */
public final class Chat implements OracleWorkload {

    private static final int VIEWS = 3;
    private static final int USERS = 6;
    private static final Pattern PARAMETER = Pattern.compile(":([A-Z]+[01S])");

    private final Random random;
    private final ChatSchema schema;
    private final ChatWrites writes;
    private final List<Relation> views = new ArrayList<>();
    private final List<String> ddl;
    private final List<String> firstRows;
    private boolean filled;

    public Chat(Random random) {
        this.random = random;
        schema = new ChatSchema(random);
        writes = new ChatWrites(random, schema);
        firstRows = writes.firstRows();
        ddl = new ArrayList<>(schema.ddl());
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
                java.sql.Statement trial = connection.createStatement()) {
            trial.executeUpdate(String.join(";", ddl));
            while (views.size() < VIEWS) {
                tryView(trial);
            }
        } catch (SQLException e) {
            throw new IllegalStateException("SQLite rejects " + ddl, e);
        }
    }

    private void tryView(java.sql.Statement trial) throws SQLException {
        ChatSelects selects = new ChatSelects(random, schema, List.copyOf(views), false);
        Relation body = selects.statement();
        Relation view = selects.declare("v" + views.size(), body);
        String create = "CREATE VIEW " + ChatSelects.heading(view, body) + " AS " + body.sql();
        try {
            trial.executeUpdate(create + "; SELECT * FROM " + view.sql());
            views.add(view);
            ddl.add(create);
        } catch (SQLException e) {
            trial.executeUpdate("DROP VIEW IF EXISTS " + view.sql());
        }
    }

    @Override
    public List<String> ddl() {
        return List.copyOf(ddl);
    }

    @Override
    public Map<String, String> keys() {
        Map<String, String> keys = new TreeMap<>();
        ChatSchema.TABLES.forEach(table -> keys.put(table.sql(), String.join(", ", table.key())));
        return keys;
    }

    /** Prefers texts that give several users some of the first rows, since empty results seldom change. */
    @Override
    public List<OracleQuery> queries() {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
                java.sql.Statement trial = connection.createStatement()) {
            trial.executeUpdate(String.join(";", ddl) + ";" + String.join(";", firstRows));
            List<OracleQuery> queries;
            do {
                queries = anyQueries();
            } while (random.nextInt(10) > 0 && !oftenHaveRows(connection, queries));
            return queries;
        } catch (SQLException e) {
            throw new IllegalStateException("SQLite rejects " + firstRows, e);
        }
    }

    private static boolean oftenHaveRows(Connection connection, List<OracleQuery> queries) {
        int withRows = 0;
        for (int i = 0; i < queries.size() && 2 * withRows < queries.size(); i++) {
            try {
                withRows +=
                        Statements.query(connection, queries.get(i).statement()).isEmpty() ? 0 : 1;
            } catch (SQLException e) {
                return false;
            }
        }
        return 2 * withRows >= queries.size();
    }

    private List<OracleQuery> anyQueries() {
        String sql;
        do {
            ChatSelects selects = new ChatSelects(random, schema, views, true);
            sql = switch (random.nextInt(5)) {
                case 0 -> selects.simpleStatement();
                case 1, 2 -> new ChatLayers(random).statement();
                default -> selects.statement().sql();
            };
        } while (!PARAMETER.matcher(sql).find());
        return queries(sql);
    }

    /** Returns the queries of several users for a text with the parameters of {@link ChatSelects}. */
    List<OracleQuery> queries(String sql) {
        int style = random.nextInt(3);
        List<OracleQuery> queries = new ArrayList<>();
        for (int i = random.nextInt(5) == 0 ? 1 : USERS; i > 0; i--) {
            queries.add(new OracleQuery(bind(sql, style), false));
        }
        return queries.stream().distinct().toList();
    }

    /** Chooses values, for parameters that are named, numbered or anonymous. */
    private Statement bind(String sql, int style) {
        List<String> uses =
                PARAMETER.matcher(sql).results().map(use -> use.group(1)).toList();
        List<String> names = uses.stream().distinct().sorted().toList();
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        names.forEach(name -> values.put(name, value(name)));
        return switch (style) {
            case 0 -> Statement.of(sql, values);
            case 1 ->
                Statement.of(
                        PARAMETER.matcher(sql).replaceAll(use -> "?" + (names.indexOf(use.group(1)) + 1)),
                        values.values().toArray());
            default ->
                Statement.of(
                        PARAMETER.matcher(sql).replaceAll("?"),
                        uses.stream().map(values::get).toArray());
        };
    }

    private @Nullable Object value(String parameter) {
        Domain domain = Domain.valueOf(parameter.substring(0, parameter.length() - 1));
        if (!parameter.endsWith("S")) {
            return schema.value(domain);
        }
        List<String> elements = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            Object value = schema.value(domain);
            elements.add(
                    ChatSchema.literal(value instanceof byte[] ? null : value).replace('\'', '"'));
        }
        return elements.toString();
    }

    /** The first transaction fills the tables, and some later ones bring back its rows. */
    @Override
    public List<Statement> transaction() {
        List<String> statements = filled && random.nextInt(10) > 0 ? writes.transaction() : firstRows;
        filled = true;
        return statements.stream().map(sql -> Statement.of(sql)).toList();
    }

    @Override
    public Statement everywhere() {
        return Statement.of(writes.everywhere());
    }
}
