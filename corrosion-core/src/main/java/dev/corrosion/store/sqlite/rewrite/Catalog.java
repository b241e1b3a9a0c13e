package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.internal.BoundedMap;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.TimeType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The tables and views of one version of a schema, by their names in lower case. Each is read when it is first used. Not thread-safe. */
public final class Catalog {

    /** Carries a failure to read the schema through the rewriting. */
    public static final class Unread extends RuntimeException {
        private final SQLException failure;

        private Unread(SQLException failure) {
            this.failure = failure;
        }

        public SQLException failure() {
            return failure;
        }
    }

    /** @param query replaces the name of the view; null if SQLite can read the view as it is */
    record TypedView(List<Column> columns, @Nullable String query) {}

    private interface Reading<T> {
        T read() throws SQLException;
    }

    /** Statements may name any number of tables that do not exist. */
    private static final int MAX_TABLES = 1024;

    private static final int MAX_NESTED_VIEWS = 200;

    private final Connection connection;
    private final long version;
    private final TimeKinds kinds;
    private final Map<String, String> definitions = new HashMap<>();
    private final Map<String, TypedView> views = new HashMap<>();
    private final Set<String> openViews = new HashSet<>();
    private final Map<String, List<Column>> tables = BoundedMap.lru(MAX_TABLES);
    private final Map<String, TableKeys> keys = BoundedMap.lru(MAX_TABLES);
    private final Map<List<String>, String> expressions = BoundedMap.lru(MAX_TABLES);

    public Catalog(Connection connection, long version, TimeKinds kinds) throws SQLException {
        this.connection = connection;
        this.version = version;
        this.kinds = kinds;
        // That view of the node has no decimals, and is large.
        PlainSql.forEach(
                connection,
                "SELECT name, sql FROM sqlite_schema WHERE type = 'view' AND name <> 'corrosion_changes'",
                row -> definitions.put(SqlNames.lower(row.getString(1)), row.getString(2)));
    }

    /** Returns the statement that has created a view, or null. */
    @Nullable String definition(String view) {
        return definitions.get(view);
    }

    @Nullable TypedView view(String name) {
        String definition = definitions.get(name);
        if (definition != null && !views.containsKey(name)) {
            if (openViews.size() == MAX_NESTED_VIEWS || !openViews.add(name)) {
                throw new Rewrite.Untyped("its views are nested too deeply");
            }
            try {
                views.put(name, Passes.ofView(definition, this));
            } finally {
                openViews.remove(name);
            }
        }
        return views.get(name);
    }

    /** Returns no columns if there is no such table or view. */
    List<Column> columns(String table) {
        TypedView view = view(table);
        return view != null ? view.columns() : tables.computeIfAbsent(table, this::readColumns);
    }

    private List<Column> readColumns(String table) {
        List<Column> columns = new ArrayList<>();
        for (TableColumn column : read(() -> TableColumn.read(connection, table))) {
            String name = SqlNames.lower(column.name());
            columns.add(new Column(name, ValueType.declared(column.type()).in(table, name), column, List.of(), false));
        }
        return columns;
    }

    TableKeys keys(String table) {
        return keys.computeIfAbsent(table, name -> read(() -> TableKeys.read(connection, name)));
    }

    /** Returns the expression of a generated column, with its parentheses. */
    String expression(String table, String column) {
        return expressions.computeIfAbsent(List.of(table, column), key -> readExpression(table, column));
    }

    private String readExpression(String table, String column) {
        String select = "SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ? COLLATE NOCASE";
        for (String sql : read(() -> PlainSql.texts(connection, select, table))) {
            List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
            for (List<SqlToken> definition : Nesting.items(tokens, Nesting.find(tokens, 0, "("))) {
                int open = Nesting.find(definition, 1, "AS") + 1;
                if (open < definition.size() && SqlNames.same(definition.get(0).name(), column)) {
                    return SqlToken.span(sql, definition.subList(open, Nesting.closing(definition, open) + 1));
                }
            }
        }
        return "(NULL)";
    }

    /** Returns whether values of this type may be both instants and local times, whose texts do not sort together. */
    boolean isMixed(ValueType type) {
        int found = 0;
        for (OldTimesIndex origin :
                type.time() == TimeType.TIMESTAMP && TimeKinds.differ() ? type.origins() : Set.<OldTimesIndex>of()) {
            found |= origin.equals(ValueType.CALCULATED)
                    ? TimeKinds.INSTANTS
                    : origin.equals(ValueType.CALCULATED_LOCAL)
                            ? TimeKinds.LOCAL
                            : read(() -> kinds.of(connection, version, origin.table(), origin.column()));
        }
        return found == (TimeKinds.INSTANTS | TimeKinds.LOCAL);
    }

    private static <T> T read(Reading<T> reading) {
        try {
            return reading.read();
        } catch (SQLException e) {
            throw new Unread(e);
        }
    }
}
