package dev.corrosion.sql;

/**
 * Marks a statement of {@code Corrosion.write} that no foreign key refuses. Actions such as ON DELETE CASCADE still run. The mark is
 * a comment. Clients and agents know it by its text, which must not change.
 */
public final class UncheckedWrites {

    private static final String MARK = "/* foreign keys unchecked */ ";

    private UncheckedWrites() {}

    public static String mark(String sql) {
        return MARK + sql;
    }

    public static boolean isMarked(String sql) {
        return sql.startsWith(MARK);
    }
}
