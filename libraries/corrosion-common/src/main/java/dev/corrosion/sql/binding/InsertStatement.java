package dev.corrosion.sql.binding;

import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.From;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.UnknownSyntaxException;
import dev.corrosion.sql.syntax.Write;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * INSERT or REPLACE statement, and the ids that its rows get if it specifies none.
 *
 * <p>SQLite assigns the largest id in the table plus one, so rows inserted on two nodes would be merged into one. The
 * statement therefore gets its ids from the generator of the node.
 */
public final class InsertStatement {

    /** Name of the SQL function that returns a new id. The writer connection of a node provides it. */
    public static final String NEW_ID_FUNCTION = "corrosion_new_id";

    private static final String NEW_ID = NEW_ID_FUNCTION + "()";

    private final ParsedSql sql;
    private final Write.Insert insert;
    private final List<Column> columns;

    record Column(String name, boolean key, boolean integer, boolean generated) {}

    private InsertStatement(ParsedSql sql, Write.Insert insert, List<Column> columns) {
        this.sql = sql;
        this.insert = insert;
        this.columns = columns;
    }

    static @Nullable InsertStatement of(GeneratedIds tables, String text) throws SQLException {
        List<SqlToken> tokens = CachedSql.of(text).tokens();
        int into = Nesting.find(tokens, 0, "INTO");
        if (into == tokens.size()) {
            return null; // it needs no tree
        }
        try {
            ParsedSql sql = ParsedSql.of(text);
            if (sql.tree() instanceof Write.Insert insert && insert.target().rows() instanceof From.Table table) {
                List<Column> columns = tables.columns(table.name());
                return columns.isEmpty() ? null : new InsertStatement(sql, insert, columns);
            }
        } catch (UnknownSyntaxException e) {
            int table = into + (SqlToken.isAt(tokens, into + 2, ".") ? 3 : 1);
            if (e.isTooDeep()
                    && table < tokens.size()
                    && idColumn(tables.columns(tokens.get(table).name())) != null) {
                throw new SQLException(
                        "the rows of this statement cannot get ids, since " + e.getMessage()
                                + "; move some of its parts into WITH",
                        "54001",
                        e);
            }
        }
        return null;
    }

    static List<Column> columns(Connection connection, String table) throws SQLException {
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
        return idColumn(columns);
    }

    private static @Nullable String idColumn(List<Column> columns) {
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
        return !insert.returning().isEmpty();
    }

    /** Returns the statement, completed so that each row without an id gets one. */
    public String withGeneratedIds() {
        String id = idColumn();
        List<String> names = insert.columns().isEmpty()
                ? columns.stream()
                        .filter(column -> !column.generated)
                        .map(Column::name)
                        .toList()
                : insert.columns();
        if (id == null) {
            return sql.text();
        }
        String head = sql.text().substring(0, insert.target().span().end());
        Select rows = insert.rows();
        if (rows == null) {
            List<SqlToken> tokens = sql.tokens(insert);
            String rest = sql.text()
                    .substring(tokens.get(Nesting.find(tokens, 0, "VALUES")).end());
            return head + " (" + SqlNames.quote(id) + ") VALUES (" + NEW_ID + ")" + rest;
        }
        int position = IntStream.range(0, names.size())
                .filter(i -> SqlNames.same(names.get(i), id) || isRowid(names.get(i)))
                .reduce(-1, Math::max);
        String listed = names.stream().map(SqlNames::quote).collect(Collectors.joining(", "));
        String columnList = " (" + listed + (position < 0 ? ", " + SqlNames.quote(id) : "") + ") ";
        String rest = " " + sql.text().substring(rows.span().end());
        if (rows.terms().get(0) instanceof Select.Values values && values.span().equals(rows.span())) {
            return head + columnList + values(values, position) + rest;
        }
        String query = sql.text(rows);
        if (position < 0) {
            return head + columnList + "SELECT *, " + NEW_ID + " FROM (" + query + ") WHERE true" + rest;
        }
        String selected = names.stream()
                .map(name -> name.equals(names.get(position))
                        ? "coalesce(" + SqlNames.quote(name) + ", " + NEW_ID + ")"
                        : SqlNames.quote(name))
                .collect(Collectors.joining(", "));
        return head + columnList + "WITH corrosion_new_rows (" + listed + ") AS (" + query + ") SELECT " + selected
                + " FROM corrosion_new_rows WHERE true" + rest;
    }

    /** These names stand for the id, unless the table has a column of that name. */
    private boolean isRowid(String name) {
        return List.of("rowid", "oid", "_rowid_").contains(SqlNames.lower(name)) && column(name) == null;
    }

    /**
     * Returns the VALUES clause with ids.
     *
     * @param position position of the id in each row, or -1 to append it
     */
    private String values(Select.Values values, int position) {
        StringBuilder text = new StringBuilder();
        int copied = values.span().start();
        for (Expr.Parentheses row : values.rows()) {
            Expr id =
                    position >= 0 && position < row.items().size() ? row.items().get(position) : null;
            if (position < 0) {
                text.append(sql.text(), copied, row.span().end() - 1).append(", " + NEW_ID + ")");
                copied = row.span().end();
            } else if (id != null
                    && !(id instanceof Expr.Literal literal && literal.kind() == Expr.Literal.Kind.NUMBER)) {
                text.append(sql.text(), copied, id.span().start());
                text.append("coalesce(").append(sql.text(id)).append(", " + NEW_ID + ")");
                copied = id.span().end();
            }
        }
        return text.append(sql.text(), copied, values.span().end()).toString();
    }
}
