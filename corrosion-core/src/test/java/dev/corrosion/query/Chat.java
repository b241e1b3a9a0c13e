package dev.corrosion.query;

import dev.corrosion.Statement;
import dev.corrosion.query.ChatSchema.Domain;
import dev.corrosion.query.ChatSchema.Relation;
import dev.corrosion.query.OracleQueries.OracleQuery;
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
    private boolean filled;

    public Chat(Random random) {
        this.random = random;
        schema = new ChatSchema(random);
        writes = new ChatWrites(random, schema);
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

    @Override
    public List<OracleQuery> queries() {
        String sql;
        do {
            ChatSelects selects = new ChatSelects(random, schema, views, true);
            sql = random.nextInt(4) == 0
                    ? selects.simpleStatement()
                    : selects.statement().sql();
        } while (!PARAMETER.matcher(sql).find());
        return queries(sql);
    }

    /** Returns the queries of several users for a text with the parameters of {@link ChatSelects}. */
    List<OracleQuery> queries(String sql) {
        int style = random.nextInt(3);
        List<OracleQuery> queries = new ArrayList<>();
        for (int i = 0; i < USERS; i++) {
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

    /** The first transaction fills the tables. */
    @Override
    public List<Statement> transaction() {
        List<String> statements = filled ? writes.transaction() : writes.firstRows();
        filled = true;
        return statements.stream().map(sql -> Statement.of(sql)).toList();
    }

    @Override
    public Statement everywhere() {
        return Statement.of(writes.everywhere());
    }
}
