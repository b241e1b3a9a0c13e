package dev.corrosion.jdbc;

import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.rewrite.ResultDecimals;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Answers the calls of JDBC for the decimal columns of a result. Methods return null where the answer is the usual one. */
final class JdbcDecimals {

    /** The other getters return numbers of Java, to which SQLite converts all forms of a decimal. */
    private static final Set<String> GETTERS =
            Set.of("getBigDecimal", "getObject", "getPlainObject", "getString", "getNString", "getBoolean");

    private JdbcDecimals() {}

    static boolean mayAnswer(ResultDecimals decimals, String method, @Nullable Object[] args) {
        return !decimals.isEmpty()
                && args.length > 0
                && (!(args[0] instanceof Integer column) || decimals.has(column - 1))
                && GETTERS.contains(method);
    }

    static @Nullable Object get(
            ResultDecimals decimals, ResultSet rows, int column, String getter, @Nullable Object[] args)
            throws SQLException {
        BigDecimal value = decimals.has(column - 1) ? decimals.decimal(column - 1, SqlValues.read(rows, column)) : null;
        if (value == null) {
            return null;
        }
        Object type = args.length > 1 ? args[1] : Object.class;
        if (getter.equals("getBoolean")) {
            return value.signum() != 0;
        }
        if (getter.endsWith("String") || String.class.equals(type)) {
            return value.toPlainString();
        }
        return type instanceof Class<?> wanted && wanted.isInstance(value) ? value : null;
    }

    /** Answers a method of {@link java.sql.ResultSetMetaData}. */
    static @Nullable Object describe(int scale, String method, String declared) {
        return switch (method) {
            case "getColumnType" -> Types.NUMERIC;
            case "getColumnTypeName" -> DecimalType.of(declared) == null ? "NUMERIC" : null;
            case "getColumnClassName" -> BigDecimal.class.getName();
            case "getScale" -> Math.max(0, scale);
            default -> null;
        };
    }
}
