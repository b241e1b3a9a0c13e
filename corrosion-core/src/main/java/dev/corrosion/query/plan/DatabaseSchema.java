package dev.corrosion.query.plan;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One version of the schema of a database. The connections that its methods get must see that version. Thread-safe. */
public final class DatabaseSchema {

    /** Stands for an expression among the columns of an index. */
    static final String EXPRESSION = "";

    /** The two tables of records that each replicated table has. No query on them is maintained. */
    private static final Pattern CLOCK = Pattern.compile("__corrosion_\\d+_(row|cell)");

    private final long version;
    private final Map<Long, String> owners = new HashMap<>();
    private final Map<Long, Set<String>> indexes = new HashMap<>();
    private final Map<String, String> views = new HashMap<>();
    private final Map<String, String> tableNames = new HashMap<>();
    private final Set<String> aggregates = new HashSet<>();
    private final Set<String> definitions = new HashSet<>();

    /** The tables that queries have used. */
    private final Map<String, Table> tables = new ConcurrentHashMap<>();

    private DatabaseSchema(long version) {
        this.version = version;
    }

    public static DatabaseSchema read(Connection connection) throws SQLException {
        DatabaseSchema catalog = new DatabaseSchema(PlainSql.number(connection, "PRAGMA schema_version"));
        catalog.owners.put(1L, ReadSet.SCHEMA); // its root is always the first page
        catalog.tableNames.put(ReadSet.SCHEMA, ReadSet.SCHEMA);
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
                    catalog.tableNames.put(SqlNames.lower(row.getString(2)), row.getString(2));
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
            String column = Objects.requireNonNullElse(row.getString(2), EXPRESSION);
            catalog.indexes
                    .computeIfAbsent(row.getLong(1), root -> new HashSet<>())
                    .add(SqlNames.lower(column));
        });
        return catalog;
    }

    public long version() {
        return version;
    }

    public boolean differsOnlyInTriggers(DatabaseSchema other) {
        return definitions.equals(other.definitions);
    }

    /** Returns the lower-case name of the table or index with this root page, or null. */
    @Nullable String ownerOf(long rootPage) {
        return owners.get(rootPage);
    }

    /** Returns the lower-case columns of the index with this root page. */
    Set<String> indexed(long rootPage) {
        return indexes.getOrDefault(rootPage, Set.of());
    }

    /** Returns the text of a view, or null. */
    public @Nullable String view(String name) {
        return views.get(SqlNames.lower(name));
    }

    public Optional<Table> table(Connection connection, String name) throws SQLException {
        String declared = tableNames.get(SqlNames.lower(name));
        if (declared != null && !tables.containsKey(declared)) {
            tables.putIfAbsent(declared, Table.read(connection, declared));
        }
        return Optional.ofNullable(declared).map(tables::get);
    }

    /** Returns whether a function is an aggregate. With two arguments, min and max are not. */
    public boolean isAggregate(Expr.Call call) {
        String function = Expressions.functionName(call);
        return aggregates.contains(aggregate(function, call.arguments().size()))
                || aggregates.contains(aggregate(function, -1));
    }

    public boolean hasAggregate(Node part) {
        return part.all(Expr.Call.class).stream().anyMatch(this::isAggregate);
    }

    private static String aggregate(String function, int arguments) {
        return function + "/" + arguments;
    }
}
