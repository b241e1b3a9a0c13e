package dev.corrosion.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Column of a table or view as SQLite reports it.
 *
 * @param type declared type; empty if there is none
 * @param defaultValue expression of its DEFAULT; null if it has none
 * @param key position in the primary key, from 1; 0 if it does not belong to it
 */
public record TableColumn(
        String name, String type, boolean notNull, @Nullable String defaultValue, int key, Kind kind) {

    /** Where the values of a column come from. */
    public enum Kind {
        ORDINARY,
        /** Column of a virtual table that {@code SELECT *} leaves out. */
        HIDDEN,
        /** Generated whenever the row is read. */
        VIRTUAL,
        /** Generated when the row is written. */
        STORED
    }

    /** Returns all columns in their order; none if the table does not exist. */
    public static List<TableColumn> read(Connection connection, String table) throws SQLException {
        return PlainSql.list(connection, "SELECT * FROM pragma_table_xinfo(?) ORDER BY cid", TableColumn::of, table);
    }

    /** Unlike {@code pragma_table_list}, this takes the same time with any number of tables. */
    public static boolean isWithoutRowid(Connection connection, String table) throws SQLException {
        return PlainSql.number(connection, "SELECT 1 FROM pragma_index_info(?)", table) == 1;
    }

    /** Returns whether STRICT changes the affinity of a column. SQLite goes through all tables to tell, so it is asked last. */
    public static boolean hasStrictAny(Connection connection, String table, List<TableColumn> columns)
            throws SQLException {
        return columns.stream().anyMatch(column -> column.type.equalsIgnoreCase("ANY"))
                && PlainSql.number(connection, "SELECT strict FROM pragma_table_list(?)", table) == 1;
    }

    /** Converts a row that starts with all columns of {@code pragma_table_xinfo}. */
    public static TableColumn of(ResultSet row) throws SQLException {
        Kind kind =
                switch (row.getInt(7)) {
                    case 0 -> Kind.ORDINARY;
                    case 1 -> Kind.HIDDEN;
                    case 2 -> Kind.VIRTUAL;
                    default -> Kind.STORED;
                };
        return new TableColumn(
                row.getString(2), row.getString(3), row.getBoolean(4), row.getString(5), row.getInt(6), kind);
    }

    /** Returns the columns of the primary key, in its order. */
    public static List<TableColumn> primaryKey(List<TableColumn> columns) {
        return columns.stream()
                .filter(column -> column.key > 0)
                .sorted(Comparator.comparingInt(TableColumn::key))
                .toList();
    }

    public boolean generated() {
        return kind == Kind.VIRTUAL || stored();
    }

    public boolean stored() {
        return kind == Kind.STORED;
    }

    public boolean hasDefault() {
        return defaultValue != null && !defaultValue.equalsIgnoreCase("NULL");
    }

    /** Returns whether the default is more than a constant, so that each node might calculate another value. */
    public boolean hasVaryingDefault() {
        if (defaultValue == null) {
            return false;
        }
        List<SqlToken> rest = SqlTokenizer.tokenizeStored(defaultValue).stream()
                .dropWhile(token -> Stream.of("(", "+", "-", "CAST").anyMatch(token::is))
                .takeWhile(token -> !token.is("AS"))
                .filter(token -> !token.is(")"))
                .toList();
        String text = rest.stream().map(SqlToken::text).collect(Collectors.joining());
        return rest.size() == 1
                ? text.matches("(?i)CURRENT_(TIME|DATE|TIMESTAMP)")
                : !text.matches("(?i)[\\d_.]+(E[+-]?[\\d_]+)?"); // a real number has several tokens
    }

    /** Returns whether the default is only for this node's inserts: a row from another node shows NULL if it has no value here. */
    public boolean hasLocalDefault() {
        return !notNull && key == 0 && hasVaryingDefault();
    }

    /** Returns whether a row cannot be created without a value for this column, besides its key. */
    public boolean isRequired() {
        return notNull && key == 0 && !generated() && !hasDefault();
    }
}
