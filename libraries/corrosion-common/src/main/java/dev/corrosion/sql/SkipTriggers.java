package dev.corrosion.sql;

import dev.corrosion.Statement;

/**
 * Lets a transaction copy rows exactly. The statements that follow {@link #STATEMENT} in one call of {@code Corrosion.write} fire none
 * of the triggers that a schema declares on tables, and their values are not rounded. Their changes are recorded, replicated and seen by subscribers like any others.
 *
 * <p>It is a fixed text and no SQL function, so that it cannot be part of another statement, where the checks of access would miss it.
 * SQLite never sees it. Clients and agents know it by this text, which must not change.
 */
public final class SkipTriggers {

    public static final Statement STATEMENT = Statement.of("PRAGMA corrosion_skip_triggers");

    private SkipTriggers() {}

    public static boolean is(Statement statement) {
        return STATEMENT.sql().equals(statement.sql());
    }
}
