package dev.corrosion.schema;

import dev.corrosion.SchemaPlan.Kind;
import dev.corrosion.crdt.replica.TableRoles;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Current schema of the database, without the node's own tables, indexes and triggers. */
record PresentSchema(List<Item> items) {

    /** Prefix of the node's own tables and triggers. */
    static final String INTERNAL = "__corrosion";

    static final String TABLE = "table";

    /**
     * Row of {@code sqlite_schema}.
     *
     * @param type table, index, view or trigger
     * @param target table or view to which it belongs; tables and views belong to themselves
     * @param sql statement that created it
     */
    record Item(String type, String name, String target, String sql) {

        /** Returns whether this is one of the {@link KeptTables}. */
        boolean isKept() {
            return type.equals(TABLE) && sql.contains(TableRoles.KEPT_KEY);
        }

        boolean isUniqueIndex() {
            return type.equals(Kind.INDEX.toString())
                    && SqlTokenizer.tokenizeStored(sql).get(1).is("UNIQUE");
        }

        /** Returns whether the SQL would create the same object, ignoring whitespace, comments, case and quotes. */
        boolean isMadeBy(String otherSql) {
            return normal(sql).equals(normal(otherSql));
        }

        private static String normal(String sql) {
            return SqlToken.normalize(SqlTokenizer.tokenizeStored(sql));
        }
    }

    static PresentSchema read(Connection connection) throws SQLException {
        String select = "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE substr(lower(name), 1, "
                + INTERNAL.length() + ") <> '" + INTERNAL + "' AND sql IS NOT NULL ORDER BY rowid";
        List<Item> items = PlainSql.list(
                connection,
                select,
                row -> new Item(row.getString(1), row.getString(2), row.getString(3), row.getString(4)));
        return new PresentSchema(List.copyOf(items));
    }

    /** Returns the names of the replicated tables as the running transaction sees them. */
    static Set<String> replicated(Connection connection) throws SQLException {
        Set<String> names = new TreeSet<>();
        if (!TableColumns.read(connection, INTERNAL + "_table").columns().isEmpty()) {
            names.addAll(PlainSql.texts(connection, "SELECT name FROM " + INTERNAL + "_table"));
        }
        return names;
    }

    /** Returns the table, view or index with this name; triggers have a separate namespace. */
    Optional<Item> named(String name) {
        return items.stream()
                .filter(item -> SqlNames.same(item.name(), name) && !item.type().equals(Kind.TRIGGER.toString()))
                .findFirst();
    }

    Optional<Item> find(String type, String name) {
        return items.stream()
                .filter(item -> item.type().equals(type) && SqlNames.same(item.name(), name))
                .findFirst();
    }

    Optional<Item> table(String name) {
        return find(TABLE, name);
    }

    /** Returns the indexes and triggers of a table, or the triggers of a view. */
    List<Item> dependents(String target) {
        return items.stream()
                .filter(item -> (item.type().equals(Kind.INDEX.toString())
                                || item.type().equals(Kind.TRIGGER.toString()))
                        && SqlNames.same(item.target(), target))
                .toList();
    }
}
