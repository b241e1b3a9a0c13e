package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.NodeSchema.Column;
import dev.corrosion.postgres.catalog.NodeSchema.Index;
import dev.corrosion.postgres.catalog.NodeSchema.IndexColumn;
import dev.corrosion.postgres.catalog.NodeSchema.Reference;
import dev.corrosion.postgres.catalog.NodeSchema.Relation;
import dev.corrosion.postgres.catalog.NodeSchema.Trigger;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the schema of the node, without the internal tables of SQLite and of the node. */
final class NodeSchemaReader {

    private static final String RELATIONS = "SELECT name, type = 'view', coalesce(sql, '') FROM sqlite_schema"
            + " WHERE type IN ('table', 'view') AND " + visible("name") + " ORDER BY name";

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

    private record Definition(String name, boolean view, String sql) {}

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
        PlainSql.Mapping<Definition> definition =
                row -> new Definition(row.getString(1), row.getBoolean(2), row.getString(3));
        for (Definition found : PlainSql.list(connection, RELATIONS, definition)) {
            relations.add(found.view() ? reader.view(found) : reader.table(found));
        }
        return new NodeSchema(version, relations);
    }

    private Relation view(Definition view) throws SQLException {
        List<Column> columns;
        try {
            columns = columns(visibleColumns(view), TableColumn::defaultValue);
        } catch (SQLException e) {
            columns = List.of(); // it reads a table that no longer exists, which SQLite permits
        }
        return new Relation(
                view.name(), true, view.sql(), columns, List.of(), List.of(), List.of(), triggers(view.name()));
    }

    private Relation table(Definition table) throws SQLException {
        List<TableColumn> declared = visibleColumns(table);
        TableText text = new TableText(
                table.sql(), declared.stream().map(TableColumn::name).toList());
        List<Column> columns =
                columns(declared, column -> column.generated() ? text.computed(column.name()) : column.defaultValue());
        return new Relation(
                table.name(),
                false,
                table.sql(),
                columns,
                indexes(table.name()),
                text.checks(),
                references(table.name(), columns),
                triggers(table.name()));
    }

    private List<TableColumn> visibleColumns(Definition relation) throws SQLException {
        return TableColumn.read(connection, relation.name()).stream()
                .filter(column -> column.kind() != TableColumn.Kind.HIDDEN)
                .toList();
    }

    private static List<Column> columns(
            List<TableColumn> declared, Function<TableColumn, @Nullable String> expression) {
        List<Column> columns = new ArrayList<>();
        for (TableColumn column : declared) {
            columns.add(new Column(
                    columns.size() + 1,
                    column.name(),
                    column.type(),
                    column.notNull() || column.key() > 0,
                    expression.apply(column),
                    column.key(),
                    column.generated()));
        }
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
