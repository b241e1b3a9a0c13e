package dev.corrosion.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * INSERT or REPLACE statement, and the ids that its rows get if it specifies none.
 *
 * <p>SQLite assigns the largest id in the table plus one, so rows inserted on two nodes would be merged into one. A
 * node in a cluster therefore assigns a random id of 53 bits, which is unique among nodes and exact in JavaScript.
 */
public final class InsertStatement {

    /** Name of the entry in {@code __corrosion_meta} that exists once the node has been configured with peers. */
    private static final String CLUSTERED = "clustered";

    private static final String IS_CLUSTERED = "EXISTS (SELECT 1 FROM __corrosion_meta WHERE name = '" + CLUSTERED
            + "') OR (SELECT count(*) FROM __corrosion_actor) > 1";

    private static final String HAS_MEMBERS = "(SELECT count(*) FROM __corrosion_member) > 1";

    /**
     * SQL expression for a new id: NULL, for which SQLite assigns the next one, on a node that never had or expected
     * peers.
     */
    private static final String NEW_ID =
            "iif(" + IS_CLUSTERED + " OR " + HAS_MEMBERS + ", random() & 9007199254740991, NULL)";

    private final String sql;
    private final List<SqlToken> tokens;

    /** Index of the token VALUES, SELECT, WITH or DEFAULT. */
    private final int source;

    /** Index after the last token of the source of rows. */
    private final int end;

    /** Index of the parenthesis that opens the column list, or -1. */
    private final int list;

    private final List<String> names;

    private final List<Column> columns;

    private record Column(String name, boolean key, boolean integer, boolean generated) {}

    private InsertStatement(
            String sql,
            List<SqlToken> tokens,
            int list,
            int source,
            int end,
            List<String> names,
            List<Column> columns) {
        this.sql = sql;
        this.tokens = tokens;
        this.list = list;
        this.source = source;
        this.end = end;
        this.names = names;
        this.columns = columns;
    }

    /**
     * Parses an INSERT or REPLACE statement.
     *
     * @return null if it is another statement, or the table does not exist
     */
    public static @Nullable InsertStatement of(Connection connection, String sql) throws SQLException {
        List<SqlToken> tokens = SqlTokenizer.tokenize(sql);
        int table = Nesting.find(tokens, 0, "INTO") + 1;
        if (table + 1 < tokens.size() && tokens.get(table + 1).is(".")) {
            table += 2;
        }
        if (table + 1 >= tokens.size()) {
            return null;
        }
        int next = table + (tokens.get(table + 1).is("AS") ? 3 : 1);
        int list = next < tokens.size() && tokens.get(next).is("(") ? next : -1;
        List<String> names = new ArrayList<>();
        if (list >= 0) {
            for (next++; next < tokens.size() && !tokens.get(next).is(")"); next++) {
                if (!tokens.get(next).is(",")) {
                    names.add(tokens.get(next).name());
                }
            }
            next++;
        }
        if (next >= tokens.size()) {
            return null;
        }
        List<Column> columns = columns(connection, tokens.get(table).name());
        if (list < 0) {
            columns.stream().filter(column -> !column.generated).forEach(column -> names.add(column.name));
        }
        return columns.isEmpty()
                ? null
                : new InsertStatement(sql, tokens, list, next, end(tokens, next), names, columns);
    }

    /** Records that this node is part of a cluster, or is meant to be. */
    public static void markClustered(Connection connection) throws SQLException {
        PlainSql.update(
                connection,
                "INSERT INTO __corrosion_meta (name, value) VALUES (?, 1) ON CONFLICT DO NOTHING",
                CLUSTERED);
    }

    /** Returns whether the node of this database, which may be empty, has had or expected peers. */
    public static boolean isClustered(Connection connection) throws SQLException {
        String exists = "count(*) FROM sqlite_schema WHERE name = ";
        return (holds(connection, exists + "'__corrosion_meta'") && holds(connection, IS_CLUSTERED))
                || (holds(connection, exists + "'__corrosion_member'") && holds(connection, HAS_MEMBERS));
    }

    private static boolean holds(Connection connection, String condition) throws SQLException {
        return PlainSql.number(connection, "SELECT " + condition) != 0;
    }

    private static int end(List<SqlToken> tokens, int from) {
        return Nesting.find(tokens, from, i -> {
            SqlToken token = tokens.get(i);
            boolean conflict =
                    token.is("ON") && i + 1 < tokens.size() && tokens.get(i + 1).is("CONFLICT");
            return conflict || token.is("RETURNING") || token.kind() == SqlToken.Kind.SEMICOLON;
        });
    }

    private static List<Column> columns(Connection connection, String table) throws SQLException {
        List<TableColumn> declared = TableColumn.read(connection, table);
        String isTable = "SELECT 1 FROM pragma_table_list(?) WHERE schema = 'main' AND type = 'table'";
        // Only a table has a key, and the query takes longer with many tables.
        if (declared.stream().allMatch(column -> column.key() == 0)
                && PlainSql.number(connection, isTable, table) == 0) {
            return List.of();
        }
        boolean hasRowid = !TableColumn.isWithoutRowid(connection, table);
        return declared.stream()
                .map(column -> new Column(
                        column.name(),
                        column.key() > 0,
                        hasRowid && column.type().equalsIgnoreCase("INTEGER"),
                        column.kind() != TableColumn.Kind.ORDINARY))
                .toList();
    }

    /** Returns the column that SQLite fills if the statement does not: a primary key of one INTEGER column. */
    public @Nullable String idColumn() {
        List<Column> key = columns.stream().filter(Column::key).toList();
        return key.size() == 1 && key.get(0).integer ? key.get(0).name : null;
    }

    /** Returns the column's name as spelled in the table, or null if there is none. */
    public @Nullable String column(String name) {
        return columns.stream()
                .map(Column::name)
                .filter(known -> SqlNames.same(known, name))
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the statement has a RETURNING clause. */
    public boolean hasReturning() {
        return tokens.subList(end, tokens.size()).stream().anyMatch(token -> token.is("RETURNING"));
    }

    /** Returns the statement, completed so that each row without an id gets one. */
    public String withGeneratedIds() {
        String id = idColumn();
        if (id == null || names.stream().anyMatch(InsertStatement::isRowid)) {
            return sql;
        }
        int position = 0;
        while (position < names.size() && !SqlNames.same(names.get(position), id)) {
            position++;
        }
        String rest = end < tokens.size() ? " " + sql.substring(tokens.get(end).start()) : "";
        String head = sql.substring(0, tokens.get(list < 0 ? source : list).start());
        boolean listsId = position < names.size();
        String listed = names.stream().map(SqlNames::quote).collect(Collectors.joining(", "));
        String columnList = "(" + listed + (listsId ? "" : (names.isEmpty() ? "" : ", ") + SqlNames.quote(id)) + ") ";
        if (tokens.get(source).is("DEFAULT")) {
            return head + "(" + SqlNames.quote(id) + ") VALUES (" + NEW_ID + ")" + rest;
        }
        if (tokens.get(source).is("VALUES")) {
            return head + columnList + values(listsId ? position : -1) + rest;
        }
        String query =
                sql.substring(tokens.get(source).start(), tokens.get(end - 1).end());
        if (!listsId) {
            return head + columnList + "SELECT *, " + NEW_ID + " FROM (" + query + ") WHERE true" + rest;
        }
        String selected = names.stream()
                .map(name -> SqlNames.same(name, id)
                        ? "coalesce(" + SqlNames.quote(name) + ", " + NEW_ID + ")"
                        : SqlNames.quote(name))
                .collect(Collectors.joining(", "));
        return head + columnList + "WITH corrosion_new_rows (" + listed + ") AS (" + query + ") SELECT " + selected
                + " FROM corrosion_new_rows WHERE true" + rest;
    }

    private static boolean isRowid(String name) {
        return List.of("rowid", "oid", "_rowid_").contains(SqlNames.lower(name));
    }

    /**
     * Returns the VALUES clause with ids.
     *
     * @param position position of the id in each row, or -1 to append it
     */
    private String values(int position) {
        StringBuilder text = new StringBuilder();
        int copied = tokens.get(source).start();
        int open = Nesting.find(tokens, source, "(");
        int close;
        while ((close = Nesting.closing(tokens, open)) < end) {
            if (position < 0) {
                text.append(sql, copied, tokens.get(close).start()).append(", " + NEW_ID);
                copied = tokens.get(close).start();
            } else {
                List<List<SqlToken>> row = Nesting.items(tokens, open);
                List<SqlToken> id = position < row.size() ? row.get(position) : List.of();
                boolean literal = id.size() == 1 && id.get(0).kind() == SqlToken.Kind.NUMBER;
                if (!id.isEmpty() && !literal) {
                    text.append(sql, copied, id.get(0).start());
                    text.append("coalesce(").append(SqlToken.span(sql, id)).append(", " + NEW_ID + ")");
                    copied = id.get(id.size() - 1).end();
                }
            }
            open = Nesting.find(tokens, close + 1, "(");
        }
        return text.append(sql, copied, tokens.get(end - 1).end()).toString();
    }
}
