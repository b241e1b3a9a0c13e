package dev.corrosion.sql;

/**
 * Marks a query that reads a table in the order of an index, and continues after a key that it has read. A node then sorts times by their
 * stored texts, and takes the parameters as such texts. The mark is a comment. Clients and agents know it by its text, which must not
 * change.
 */
public final class StoredOrder {

    private static final String MARK = "/* stored order */ ";

    private StoredOrder() {}

    public static String mark(String sql) {
        return MARK + sql;
    }

    public static boolean isMarked(String sql) {
        return sql.startsWith(MARK);
    }
}
