package dev.corrosion.schema;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.replica.TableRoles;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.protocol.TableShape;
import dev.corrosion.protocol.TableShape.Column;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between tables and their {@link TableShape}s, in which columns have their wire names. */
final class TableShapes {

    private static final NodeLog log = new NodeLog(TableShapes.class);

    private TableShapes() {}

    static Optional<TableShape> of(Connection connection, PresentSchema.Item table) throws SQLException {
        return of(
                table.name(),
                table.sql(),
                TableColumns.read(connection, table.name()),
                WireNames.read(connection, table.name()));
    }

    static Optional<TableShape> of(DeclaredSchema.Table table) {
        return of(table.name(), table.sql(), table.columns(), table.names());
    }

    /** Returns nothing for a table beyond the bounds of a shape; other nodes park its changes. */
    private static Optional<TableShape> of(String name, String sql, TableColumns columns, WireNames names) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(sql);
        TableBody body = TableBody.of(tokens);
        List<List<SqlToken>> checks = ReplicationRules.checks(tokens).stream()
                .map(check -> onTheWire(check, names))
                .toList();
        try {
            return Optional.of(new TableShape(
                    name,
                    columns.columns().stream()
                            .filter(column -> !column.generated())
                            .map(column -> column(column, names.wire(column.name()), body, checks))
                            .toList(),
                    body.options().contains("rowid")));
        } catch (IllegalArgumentException e) {
            log.info("Table {} is readable only on nodes that declare it: {}", name, e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns a CHECK as it was before its column was renamed. A function, table, type or collation may have the same name. */
    static List<SqlToken> onTheWire(List<SqlToken> check, WireNames names) {
        List<SqlToken> tokens = new ArrayList<>(check);
        names.asMap().forEach((local, wire) -> {
            for (int i = 1; i < check.size() - 1; i++) {
                SqlToken token = check.get(i);
                if (token.isName()
                        && SqlNames.same(token.name(), local)
                        && Stream.of("(", ".").noneMatch(check.get(i + 1)::is)
                        && Stream.of("AS", "COLLATE").noneMatch(check.get(i - 1)::is)) {
                    tokens.set(i, new SqlToken(SqlToken.Kind.QUOTED, quote(wire), token.start()));
                }
            }
        });
        return tokens;
    }

    private static Column column(TableColumn column, String wire, TableBody body, List<List<SqlToken>> checks) {
        boolean strict = body.options().contains("strict");
        String type = column.type().toUpperCase(Locale.ROOT);
        List<String> constraints = new ArrayList<>();
        if (column.notNull() && column.key() == 0) {
            constraints.add("NOT NULL");
        }
        if (strict) {
            constraints.add("STRICT");
        }
        checks.stream()
                .filter(check -> TableBody.mentions(check, wire))
                .forEach(check -> constraints.add(SqlToken.normalize(check)));
        String described = String.join(" ", constraints);
        return new Column(
                wire,
                strict && type.equals("ANY") ? "" : type,
                column.key(),
                literal(column.defaultValue()),
                column.key() > 0
                        ? ""
                        : body.column(column.name()).map(TableShapes::collation).orElse(""),
                described.substring(0, Math.min(described.length(), TableShape.MAX_TEXT)));
    }

    private static String collation(TableBody.Definition column) {
        List<SqlToken> tokens = column.tokens();
        String collation = "";
        int at = Nesting.find(tokens, 0, "COLLATE");
        while (at + 1 < tokens.size()) { // the last one counts
            collation = tokens.get(at + 1).name().replace("'", "").toUpperCase(Locale.ROOT);
            at = Nesting.find(tokens, at + 1, "COLLATE");
        }
        return collation.equals("BINARY") ? "" : collation;
    }

    private static String literal(@Nullable String expression) {
        if (expression == null || TableShape.isLiteral(expression)) {
            return Objects.requireNonNullElse(expression, "");
        }
        try {
            boolean single = SqlTokenizer.tokenizeStored(expression).size() == 1;
            return Scratch.defaultLiteral("c", "c DEFAULT " + (single ? expression : "(" + expression + ")"));
        } catch (SQLException e) {
            return ""; // not constant, so the column was never added to existing rows
        }
    }

    /**
     * Returns a shape that takes the values of all these unchanged. The first decides name and key, the last the defaults.
     *
     * @param shapes oldest first
     */
    static TableShape union(List<TableShape> shapes) {
        TableShape first = shapes.get(0);
        Map<String, Column> columns = new LinkedHashMap<>();
        for (TableShape shape : shapes) {
            if (shape.hasRowsOf(first)) {
                for (Column column : shape.columns()) {
                    if (column.key() == 0 || shape.equals(first)) {
                        columns.merge(SqlNames.lower(column.name()), column, TableShapes::union);
                    }
                }
            }
        }
        return new TableShape(
                first.name(),
                columns.values().stream().limit(TableShape.MAX_COLUMNS).toList(),
                first.withoutRowid());
    }

    private static Column union(Column older, Column newer) {
        if (older.key() > 0 || !older.name().equals(newer.name())) {
            return older;
        }
        String type = older.affinity().equals(newer.affinity()) ? older.type() : "";
        // A requirement may have stopped its rollout because of the very rows that show the older default.
        String defaultValue = (TableChange.isRequired(newer) ? older : newer).defaultValue();
        return new Column(older.name(), type, 0, defaultValue, newer.collation(), "");
    }

    /** Returns the statement for a kept table with the first columns of a shape. */
    static String create(TableShape shape, int columns) {
        return "CREATE TABLE " + quote(shape.name()) + " ("
                + shape.columns().stream()
                        .limit(columns)
                        .map(TableShapes::definition)
                        .collect(Collectors.joining(", "))
                + ", " + TableRoles.KEPT_KEY
                + shape.key().stream().map(column -> quote(column.name())).collect(Collectors.joining(", ", " (", "))"))
                + (shape.withoutRowid() ? " WITHOUT ROWID" : "");
    }

    static String definition(Column column) {
        return quote(column.name())
                + (column.type().isEmpty() ? "" : " " + quote(column.type()))
                + (column.defaultValue().isEmpty() ? "" : " DEFAULT " + column.defaultValue())
                + (column.collation().isEmpty() ? "" : " COLLATE " + column.collation());
    }
}
