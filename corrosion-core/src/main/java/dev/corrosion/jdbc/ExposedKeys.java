package dev.corrosion.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;

/**
 * Answers the query with which JetBrains Exposed asks SQLite for generated keys, in place of {@code
 * getGeneratedKeys}. If the result has one row, Exposed counts down from it to get the other keys of a batch, which is
 * wrong for the keys of a node. If the result has a row for each key, Exposed uses them all.
 */
final class ExposedKeys {

    private static final String QUERY = "select last_insert_rowid();";

    private ExposedKeys() {}

    /** Returns whether Exposed itself prepares this SQL. Any other caller expects one row. */
    static boolean areAskedFor(String sql) {
        return sql.equals(QUERY)
                && StackWalker.getInstance().walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .anyMatch(ExposedKeys::readsKeys));
    }

    private static boolean readsKeys(String type) {
        return type.startsWith("org.jetbrains.exposed.") && type.endsWith(".JdbcPreparedStatementImpl");
    }

    /** Returns the query of the keys as Exposed gets it. */
    static PreparedStatement guarded(Statement query) {
        return Proxies.of(PreparedStatement.class, (proxy, method, args) -> {
            Object result = Proxies.invoke(query, method, args);
            return result instanceof ResultSet keys ? guarded(keys) : result;
        });
    }

    private static ResultSet guarded(ResultSet keys) {
        return Proxies.of(ResultSet.class, (proxy, method, args) -> {
            Object value = Proxies.invoke(keys, method, args);
            boolean isUntyped = method.getName().equals("getObject") && method.getParameterCount() == 1;
            return isUntyped && value instanceof Long key ? new Key(key) : value;
        });
    }

    /** Exposed reads each key as a Number, and narrows it to the type of its column without a check. */
    private static final class Key extends Number {

        private static final long serialVersionUID = 1;

        private final long value;

        Key(long value) {
            this.value = value;
        }

        @Override
        public int intValue() {
            if (value != (int) value) {
                throw new ArithmeticException("the generated key " + value
                        + " does not fit into an Int: declare a LongIdTable, or a long column");
            }
            return (int) value;
        }

        @Override
        public long longValue() {
            return value;
        }

        @Override
        public float floatValue() {
            return (float) value;
        }

        @Override
        public double doubleValue() {
            return (double) value;
        }

        @Override
        public String toString() {
            return Long.toString(value);
        }
    }
}
