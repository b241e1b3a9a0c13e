package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.NodeSchema.Check;
import dev.corrosion.postgres.catalog.NodeSchema.Column;
import dev.corrosion.postgres.catalog.NodeSchema.Index;
import dev.corrosion.postgres.catalog.NodeSchema.IndexColumn;
import dev.corrosion.postgres.catalog.NodeSchema.Reference;
import dev.corrosion.postgres.catalog.NodeSchema.Relation;
import dev.corrosion.postgres.type.JsonArray;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes indexes and constraints of tables: {@code pg_index} and {@code pg_constraint}. Those without a name in SQLite get the name that
 * PostgreSQL would choose.
 */
final class ConstraintRows implements AutoCloseable {

    private static final int DESCENDING_NULLS_FIRST = 3;

    private static final Map<String, String> ACTIONS =
            Map.of("CASCADE", "c", "RESTRICT", "r", "SET NULL", "n", "SET DEFAULT", "d");

    /** A table with its number. */
    record Table(int oid, Relation relation) {}

    private final CatalogObjects objects;
    private final Oids oids;
    private final RelationRows relations;
    private final Rows indexes;
    private final Rows constraints;

    /** Unique indexes by the numbers of their tables, that of the primary key first. */
    private final Map<Integer, List<KeyIndex>> keys = new HashMap<>();

    private record KeyIndex(int oid, List<Integer> columns) {}

    ConstraintRows(Connection connection, CatalogObjects objects, Oids oids, RelationRows relations)
            throws SQLException {
        this.objects = objects;
        this.oids = oids;
        this.relations = relations;
        this.indexes = new Rows(
                connection,
                "pg_index",
                "indexrelid, indrelid, indnatts, indnkeyatts, indisunique, indisprimary, indkey, indcollation, indclass,"
                        + " indoption, indexprs, indpred");
        this.constraints = new Rows(
                connection,
                "pg_constraint",
                "oid, conname, contype, conrelid, conindid, conkey, confrelid, confkey, confupdtype, confdeltype,"
                        + " confmatchtype, conbin");
    }

    /** Writes the keys, indexes and checks of a table. */
    void add(Table table) throws SQLException {
        Relation relation = table.relation();
        List<IndexColumn> key = relation.key().stream()
                .map(column -> new IndexColumn(column.number(), Identifiers.quote(column.name()), false))
                .toList();
        if (!key.isEmpty()) {
            addIndex(table, relation.name() + "_pkey", new Index("", true, true, key, null), true);
        }
        for (Index index : relation.indexes()) {
            String name = index.constraint() ? name(relation, numbers(index), "key") : index.name();
            addIndex(table, name, index, false);
        }
        for (Check check : relation.checks()) {
            String name = check.name() != null ? check.name() : name(relation, check.columns(), "check");
            int oid = oids.next("constraint", relation.name() + '.' + name);
            constraints.add(
                    oid, name, "c", table.oid(), 0, array(check.columns()), 0, null, " ", " ", " ", check.condition());
            objects.define(oid, "CHECK ((" + check.condition() + "))");
        }
    }

    private void addIndex(Table table, String name, Index index, boolean primary) throws SQLException {
        Relation relation = table.relation();
        int oid = oids.next("relation", name);
        List<Column> columns = new ArrayList<>();
        for (IndexColumn column : index.columns()) {
            Column source = column.number() > 0 ? relation.columns().get(column.number() - 1) : null;
            columns.add(new Column(
                    columns.size() + 1,
                    source == null ? "expr" : source.name(),
                    source == null ? "" : source.type(),
                    false,
                    null,
                    0,
                    false));
        }
        relations.addIndex(oid, name, columns);
        int size = columns.size();
        indexes.add(
                oid,
                table.oid(),
                size,
                size,
                index.unique(),
                primary,
                array(numbers(index)),
                array(index.columns().stream().map(column -> 0).toList()),
                array(index.columns().stream().map(column -> Oids.TEXT_OPS).toList()),
                array(index.columns().stream()
                        .map(column -> column.descending() ? DESCENDING_NULLS_FIRST : 0)
                        .toList()),
                expressions(index),
                index.condition() == null ? null : "(" + index.condition() + ")");
        if (index.unique()) {
            keys.computeIfAbsent(table.oid(), key -> new ArrayList<>()).add(new KeyIndex(oid, numbers(index)));
        }
        objects.define(oid, definition(relation, name, index));
        objects.defineColumns(oid, index.columns());
        if (index.constraint()) {
            int constraint = oids.next("constraint", relation.name() + '.' + name);
            String keys = array(numbers(index));
            constraints.add(
                    constraint, name, primary ? "p" : "u", table.oid(), oid, keys, 0, null, " ", " ", " ", null);
            objects.define(constraint, (primary ? "PRIMARY KEY (" : "UNIQUE (") + texts(index.columns(), false) + ")");
        }
    }

    private static @Nullable String expressions(Index index) {
        String expressions = index.columns().stream()
                .filter(column -> column.number() == 0)
                .map(IndexColumn::text)
                .collect(Collectors.joining(", "));
        return expressions.isEmpty() ? null : expressions;
    }

    private static String definition(Relation table, String name, Index index) {
        return "CREATE " + (index.unique() ? "UNIQUE " : "") + "INDEX " + Identifiers.quote(name) + " ON public."
                + Identifiers.quote(table.name()) + " USING btree (" + texts(index.columns(), true) + ")"
                + (index.condition() == null ? "" : " WHERE (" + index.condition() + ")");
    }

    private static String texts(List<IndexColumn> columns, boolean directions) {
        return columns.stream()
                .map(column -> column.text() + (directions && column.descending() ? " DESC" : ""))
                .collect(Collectors.joining(", "));
    }

    /** Returns the number of the index that a foreign key refers to; 0 if there is none, which SQLite permits. */
    private int index(Table table, List<Integer> columns) {
        List<KeyIndex> candidates = keys.getOrDefault(table.oid(), List.of());
        return candidates.stream()
                .filter(index -> index.columns.size() == columns.size() && index.columns.containsAll(columns))
                .findFirst()
                .or(() -> candidates.stream().findFirst())
                .map(KeyIndex::oid)
                .orElse(0);
    }

    /** Writes the foreign keys of a table; {@link #add} must have been called for all tables. */
    void addReferences(Table table, Map<String, Table> tables) throws SQLException {
        for (Reference reference : table.relation().references()) {
            Table target = tables.get(SqlNames.lower(reference.table()));
            if (target == null) {
                continue; // SQLite permits references to tables that do not exist
            }
            List<Column> foreign = reference.foreignColumns().isEmpty()
                    ? target.relation().key()
                    : reference.foreignColumns().stream()
                            .flatMap(name -> target.relation().columns().stream()
                                    .filter(column -> SqlNames.same(column.name(), name)))
                            .toList();
            List<Integer> numbers = foreign.stream().map(Column::number).toList();
            String name = name(table.relation(), reference.columns(), "fkey");
            int oid = oids.next("constraint", table.relation().name() + '.' + name);
            constraints.add(
                    oid,
                    name,
                    "f",
                    table.oid(),
                    index(target, numbers),
                    array(reference.columns()),
                    target.oid(),
                    array(numbers),
                    ACTIONS.getOrDefault(reference.onUpdate(), "a"),
                    ACTIONS.getOrDefault(reference.onDelete(), "a"),
                    "s",
                    null);
            objects.define(oid, definition(table.relation(), reference, target.relation(), foreign));
        }
    }

    private static String definition(Relation table, Reference reference, Relation target, List<Column> foreign) {
        return "FOREIGN KEY (" + names(columns(table, reference.columns())) + ") REFERENCES "
                + Identifiers.quote(target.name()) + "(" + names(foreign) + ")"
                + action(" ON UPDATE ", reference.onUpdate()) + action(" ON DELETE ", reference.onDelete());
    }

    private static String action(String event, String action) {
        return ACTIONS.containsKey(action) ? event + action : "";
    }

    private static List<Column> columns(Relation table, List<Integer> numbers) {
        return numbers.stream().map(number -> table.columns().get(number - 1)).toList();
    }

    private static String names(List<Column> columns) {
        return columns.stream().map(column -> Identifiers.quote(column.name())).collect(Collectors.joining(", "));
    }

    private static String name(Relation table, List<Integer> columns, String suffix) {
        String names = columns(
                        table, columns.stream().filter(number -> number > 0).toList())
                .stream()
                .map(column -> column.name() + "_")
                .collect(Collectors.joining());
        return table.name() + "_" + names + suffix;
    }

    private static List<Integer> numbers(Index index) {
        return index.columns().stream().map(IndexColumn::number).toList();
    }

    private static String array(List<Integer> numbers) {
        return JsonArray.write(numbers);
    }

    @Override
    public void close() throws SQLException {
        indexes.close();
        constraints.close();
    }
}
