package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.NodeSchema.Column;
import dev.corrosion.postgres.catalog.NodeSchema.Index;
import dev.corrosion.postgres.catalog.NodeSchema.IndexColumn;
import dev.corrosion.postgres.catalog.NodeSchema.Reference;
import dev.corrosion.postgres.catalog.NodeSchema.Relation;
import dev.corrosion.postgres.catalog.NodeSchema.Trigger;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the schema of the node, without the internal tables of SQLite and of the node. */
final class NodeSchemaReader {

    private static final String RELATIONS = "SELECT name, type = 'view', coalesce(sql, '') FROM sqlite_schema"
            + " WHERE type IN ('table', 'view') AND " + visible("name") + " ORDER BY name";

    private static final String COLUMNS =
            "SELECT name, type, \"notnull\", dflt_value, pk, hidden FROM pragma_table_xinfo(?) WHERE hidden <> 1 ORDER BY cid";

    private static final String INDEXES = """
            SELECT i.name, i."unique", i.origin = 'u', coalesce(s.sql, '')
            FROM pragma_index_list(?) i JOIN sqlite_schema s ON s.type = 'index' AND s.name = i.name
            WHERE i.origin <> 'pk' ORDER BY i.name""";

    private static final String INDEX_COLUMNS =
            "SELECT cid, name, \"desc\" FROM pragma_index_xinfo(?) WHERE key = 1 ORDER BY seqno";

    private static final String REFERENCES =
            "SELECT id, \"table\", \"from\", \"to\", on_update, on_delete FROM pragma_foreign_key_list(?) ORDER BY id, seq";

    private static final String TRIGGERS =
            "SELECT name, sql FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = ? COLLATE NOCASE AND "
                    + visible("name") + " ORDER BY name";

    private final Connection connection;

    private NodeSchemaReader(Connection connection) {
        this.connection = connection;
    }

    private static String visible(String name) {
        return name + " NOT LIKE '\\_\\_corrosion%' ESCAPE '\\' AND " + name + " NOT LIKE 'sqlite\\_%' ESCAPE '\\'";
    }

    /** Returns a number that changes with the schema. */
    static long version(Connection connection) throws SQLException {
        return PlainSql.number(connection, "PRAGMA schema_version");
    }

    static NodeSchema read(Connection connection) throws SQLException {
        long version = version(connection); // first: a later change is then found by the next comparison
        NodeSchemaReader reader = new NodeSchemaReader(connection);
        List<Relation> relations = new ArrayList<>();
        for (Relation found : PlainSql.list(connection, RELATIONS, NodeSchemaReader::relation)) {
            relations.add(found.view() ? reader.view(found) : reader.table(found));
        }
        return new NodeSchema(version, relations);
    }

    private static Relation relation(ResultSet row) throws SQLException {
        return new Relation(
                row.getString(1),
                row.getBoolean(2),
                row.getString(3),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    private Relation view(Relation view) throws SQLException {
        List<Column> columns;
        try {
            columns = columns(view);
        } catch (SQLException e) {
            columns = List.of(); // it reads a table that no longer exists, which SQLite permits
        }
        return new Relation(
                view.name(), true, view.sql(), columns, List.of(), List.of(), List.of(), triggers(view.name()));
    }

    private Relation table(Relation table) throws SQLException {
        List<Column> columns = columns(table);
        TableText text =
                new TableText(table.sql(), columns.stream().map(Column::name).toList());
        return new Relation(
                table.name(),
                false,
                table.sql(),
                columns.stream().map(column -> withExpression(column, text)).toList(),
                indexes(table.name()),
                text.checks(),
                references(table.name(), columns),
                triggers(table.name()));
    }

    private static Column withExpression(Column column, TableText text) {
        return column.generated()
                ? new Column(
                        column.number(),
                        column.name(),
                        column.type(),
                        column.notNull(),
                        text.computed(column.name()),
                        column.key(),
                        true)
                : column;
    }

    private List<Column> columns(Relation relation) throws SQLException {
        List<Column> columns = new ArrayList<>();
        PlainSql.forEach(
                connection,
                COLUMNS,
                row -> columns.add(new Column(
                        columns.size() + 1,
                        row.getString(1),
                        row.getString(2),
                        row.getBoolean(3) || row.getInt(5) > 0,
                        row.getString(4),
                        row.getInt(5),
                        row.getInt(6) != 0)),
                relation.name());
        return columns;
    }

    private List<Index> indexes(String table) throws SQLException {
        List<Index> indexes = new ArrayList<>();
        for (Map.Entry<Index, String> found : PlainSql.list(
                connection,
                INDEXES,
                row -> Map.entry(
                        new Index(row.getString(1), row.getBoolean(2), row.getBoolean(3), List.of(), null),
                        row.getString(4)),
                table)) {
            Index index = found.getKey();
            IndexText text = IndexText.of(found.getValue());
            List<IndexColumn> columns = new ArrayList<>();
            PlainSql.Action add = row -> {
                int number = row.getInt(1) + 1; // -1 is the rowid and -2 an expression
                String expression =
                        text.columns().size() > columns.size() ? text.columns().get(columns.size()) : "";
                columns.add(new IndexColumn(
                        Math.max(number, 0),
                        number > 0 ? Identifiers.quote(row.getString(2)) : "(" + expression + ")",
                        row.getBoolean(3)));
            };
            PlainSql.forEach(connection, INDEX_COLUMNS, add, index.name());
            indexes.add(new Index(index.name(), index.unique(), index.constraint(), columns, text.condition()));
        }
        return indexes;
    }

    private List<Reference> references(String table, List<Column> columns) throws SQLException {
        Map<Integer, Reference> references = new TreeMap<>();
        PlainSql.Action add = row -> {
            Reference reference = references.get(row.getInt(1));
            if (reference == null) {
                reference = new Reference(
                        row.getString(2), new ArrayList<>(), new ArrayList<>(), row.getString(5), row.getString(6));
                references.put(row.getInt(1), reference);
            }
            String from = row.getString(3);
            columns.stream()
                    .filter(column -> SqlNames.same(column.name(), from))
                    .map(Column::number)
                    .forEach(reference.columns()::add);
            if (row.getString(4) != null) {
                reference.foreignColumns().add(row.getString(4));
            }
        };
        PlainSql.forEach(connection, REFERENCES, add, table);
        return List.copyOf(references.values());
    }

    private List<Trigger> triggers(String relation) throws SQLException {
        return PlainSql.list(connection, TRIGGERS, row -> new Trigger(row.getString(1), row.getString(2)), relation);
    }
}
