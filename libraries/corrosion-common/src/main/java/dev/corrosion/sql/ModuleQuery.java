package dev.corrosion.sql;

import dev.corrosion.Statement;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Marks the live queries by which Corrosion's modules follow their own tables. A node in this process updates them together, and does not
 * let them wait for those of the application.
 */
public final class ModuleQuery {

    /** By text, since a subscription is shared by all who have its text. */
    private static final Set<String> TEXTS = ConcurrentHashMap.newKeySet();

    private ModuleQuery() {}

    /** Marks a text with parameters of the form {@code ?1}. It must be a constant, since it is kept as long as the process runs. */
    public static Statement of(String sql, Object... parameters) {
        TEXTS.add(sql);
        return Statement.of(sql, parameters);
    }

    public static boolean is(String sql) {
        return TEXTS.contains(sql);
    }
}
