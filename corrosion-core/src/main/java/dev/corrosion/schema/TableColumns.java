package dev.corrosion.schema;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Columns of a table as SQLite interprets them. */
record TableColumns(List<Column> columns) {

    /** Value of {@code pragma_table_xinfo} for a stored generated column. */
    private static final int STORED = 3;

    /**
     * A column.
     *
     * @param defaultValue expression of its DEFAULT; null if it has none
     * @param key position in the primary key, from 1; 0 if it does not belong to it
     * @param generated whether it is computed
     * @param stored whether the computed value is stored
     */
    record Column(
            String name,
            String type,
            boolean notNull,
            @Nullable String defaultValue,
            int key,
            boolean generated,
            boolean stored) {

        boolean hasDefault() {
            return defaultValue != null && !defaultValue.equalsIgnoreCase("NULL");
        }

        /** Returns whether a row cannot be created without a value for this column, besides its key. */
        boolean isRequired() {
            return notNull && key == 0 && !generated && !hasDefault();
        }

        /** Returns a description of a change that is not possible, or null. */
        @Nullable String differenceTo(Column other) {
            if (!type.equalsIgnoreCase(other.type)) {
                return "type " + describe(type) + " instead of " + describe(other.type);
            }
            if (notNull != other.notNull) {
                return notNull ? "NOT NULL" : "no NOT NULL";
            }
            if (!Objects.equals(defaultValue, other.defaultValue)) {
                return "DEFAULT " + defaultValue + " instead of " + other.defaultValue;
            }
            if (generated != other.generated) {
                return generated ? "a generated value" : "a value of its own";
            }
            return stored == other.stored ? null : stored ? "a STORED value" : "a VIRTUAL value";
        }

        private static String describe(String type) {
            return type.isEmpty() ? "(none)" : type.toUpperCase(Locale.ROOT);
        }
    }

    static TableColumns read(Connection connection, String table) throws SQLException {
        String select =
                "SELECT name, type, \"notnull\", dflt_value, pk, hidden FROM pragma_table_xinfo(?) ORDER BY cid";
        PlainSql.Mapping<Column> column = row -> new Column(
                row.getString(1),
                row.getString(2),
                row.getInt(3) != 0,
                row.getString(4),
                row.getInt(5),
                row.getInt(6) != 0,
                row.getInt(6) == STORED);
        return new TableColumns(PlainSql.list(connection, select, column, table));
    }

    Optional<Column> find(String name) {
        return columns.stream()
                .filter(column -> SqlNames.same(column.name(), name))
                .findFirst();
    }

    /** Returns the columns of the primary key, in its order. */
    List<Column> key() {
        return columns.stream()
                .filter(column -> column.key() > 0)
                .sorted(Comparator.comparingInt(Column::key))
                .toList();
    }
}
