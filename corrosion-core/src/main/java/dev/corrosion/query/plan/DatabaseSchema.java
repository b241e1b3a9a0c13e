package dev.corrosion.query.plan;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.TimeType;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Immutable snapshot of the schema of a database. */
public final class DatabaseSchema {

    /** The schema table itself, whose root is always the first page. */
    static final String SCHEMA_TABLE = "sqlite_schema";

    /** The two tables of records that each replicated table has. No query on them is maintained. */
    private static final Pattern CLOCK = Pattern.compile("__corrosion_\\d+_(row|cell)");

    private final long version;
    private final boolean utf8;
    private final Map<Long, String> owners = new HashMap<>();
    private final Map<Long, Set<@Nullable String>> indexes = new HashMap<>();
    private final Map<String, String> views = new HashMap<>();
    private final Map<String, Table> tables = new HashMap<>();
    private final Set<String> aggregates = new HashSet<>();
    private final Set<String> definitions = new HashSet<>();

    private final Map<List<String>, Optional<Collation>> collations = new ConcurrentHashMap<>();

    private DatabaseSchema(long version, boolean utf8) {
        this.version = version;
        this.utf8 = utf8;
    }

    public static DatabaseSchema read(Connection connection) throws SQLException {
        boolean utf8 = PlainSql.texts(connection, "PRAGMA encoding").stream().anyMatch("UTF-8"::equalsIgnoreCase);
        DatabaseSchema catalog = new DatabaseSchema(PlainSql.number(connection, "PRAGMA schema_version"), utf8);
        catalog.owners.put(1L, SCHEMA_TABLE);
        List<String> names = new ArrayList<>();
        PlainSql.forEach(connection, "SELECT type, name, tbl_name, rootpage, sql FROM sqlite_schema", row -> {
            if (!row.getString(1).equals("trigger")) {
                catalog.definitions.add(row.getLong(4) + " " + row.getString(5));
            }
            if (row.getString(1).equals("view")) {
                catalog.views.put(SqlNames.lower(row.getString(2)), Objects.requireNonNullElse(row.getString(5), ""));
            } else if (row.getLong(4) > 0) {
                catalog.owners.put(row.getLong(4), SqlNames.lower(row.getString(3)));
                if (row.getString(1).equals("table")
                        && !CLOCK.matcher(row.getString(2)).matches()) {
                    names.add(row.getString(2));
                }
            }
        });
        PlainSql.forEach(
                connection,
                "SELECT name, narg FROM pragma_function_list WHERE type <> 's'",
                row -> catalog.aggregates.add(aggregate(SqlNames.lower(row.getString(1)), row.getInt(2))));
        String indexed = "SELECT s.rootpage, i.name FROM sqlite_schema s,"
                + " pragma_index_xinfo(s.name) i WHERE s.type = 'index' AND i.cid <> -1"
                + " AND s.name NOT GLOB '__corrosion_[0-9]*'";
        PlainSql.forEach(connection, indexed, row -> {
            String column = row.getString(2);
            catalog.indexes
                    .computeIfAbsent(row.getLong(1), root -> new HashSet<>())
                    .add(column == null ? null : SqlNames.lower(column));
        });
        names.add(SCHEMA_TABLE);
        for (String name : names) {
            catalog.tables.put(SqlNames.lower(name), table(connection, name));
        }
        return catalog;
    }

    public long version() {
        return version;
    }

    public boolean differsOnlyInTriggers(DatabaseSchema other) {
        return definitions.equals(other.definitions);
    }

    /** Returns whether texts are ordered by their UTF-8 bytes. */
    boolean utf8() {
        return utf8;
    }

    /** Returns the lower-case name of the table or index with this root page, or null. */
    @Nullable String ownerOf(long rootPage) {
        return owners.get(rootPage);
    }

    /** Returns the lower-case columns of the index with this root page; null stands for an expression. */
    Set<@Nullable String> indexed(long rootPage) {
        return indexes.getOrDefault(rootPage, Set.of());
    }

    /** Returns the text of a view, or null. */
    public @Nullable String view(String name) {
        return views.get(SqlNames.lower(name));
    }

    public Optional<Table> table(String name) {
        return Optional.ofNullable(tables.get(SqlNames.lower(name)));
    }

    /** Returns the collation of a column; empty if it is not built in. */
    public Optional<Collation> collation(Connection connection, Table table, Column column) throws SQLException {
        List<String> key = List.of(table.name(), column.name());
        Optional<Collation> known = collations.get(key);
        if (known == null) {
            known = SortOrder.collations(
                            connection, SqlNames.quote(table.name()), List.of(SqlNames.quote(column.name())))
                    .map(all -> all.get(0));
            collations.put(key, known);
        }
        return known;
    }

    /** Returns whether a function is an aggregate. With two arguments, min and max are not. */
    boolean isAggregate(String function, int arguments) {
        return aggregates.contains(aggregate(function, arguments)) || aggregates.contains(aggregate(function, -1));
    }

    private static String aggregate(String function, int arguments) {
        return function + "/" + arguments;
    }

    private static Table table(Connection connection, String name) throws SQLException {
        List<TableColumn> declared = TableColumn.read(connection, name);
        boolean strict = TableColumn.hasStrictAny(connection, name, declared);
        List<Column> columns = new ArrayList<>();
        for (TableColumn column : declared) {
            boolean hidden = column.kind() == TableColumn.Kind.HIDDEN;
            columns.add(new Column(
                    column.name(),
                    Affinity.of(column.type(), strict),
                    hidden,
                    column.generated(),
                    TimeType.of(column.type())));
        }
        return new Table(name, List.copyOf(columns), key(connection, name, TableColumn.primaryKey(declared)));
    }

    private static List<KeyColumn> key(Connection connection, String table, List<TableColumn> parts)
            throws SQLException {
        if (parts.isEmpty()) {
            return List.of();
        }
        List<String> names =
                parts.stream().map(part -> SqlNames.quote(part.name())).toList();
        Optional<List<Collation>> collations = SortOrder.collations(connection, SqlNames.quote(table), names);
        List<KeyColumn> key = new ArrayList<>();
        for (int i = 0; collations.isPresent() && i < parts.size(); i++) {
            key.add(new KeyColumn(parts.get(i).name(), collations.get().get(i)));
        }
        return List.copyOf(key);
    }
}
