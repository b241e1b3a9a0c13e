package dev.corrosion.jdbc;

/**
 * Recognizes the query with which JetBrains Exposed asks SQLite for generated keys, in place of {@code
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
}
