package dev.corrosion.postgres.catalog;

import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.List;

/** What CREATE VIEW and CREATE TRIGGER statements in {@code sqlite_schema} say. */
final class StatementText {

    /** Bits of {@code pg_trigger.tgtype}. */
    private static final int ROW = 1;

    private static final int BEFORE = 2;
    private static final int INSERT = 4;
    private static final int DELETE = 8;
    private static final int UPDATE = 16;
    private static final int INSTEAD = 64;

    /** Condition that the node adds to triggers, so that they fire for local writes only. */
    private static final String LOCAL = "WHEN __corrosion_recording() ";

    private StatementText() {}

    /** Returns the query of a view, with a semicolon as in PostgreSQL. */
    static String query(String createView) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(createView);
        int as = Nesting.find(tokens, 0, "AS");
        return as < tokens.size() ? createView.substring(tokens.get(as).end()).strip() + ";" : createView;
    }

    /** Returns the definition of a trigger as it was declared. */
    static String declaredTrigger(String createTrigger) {
        return createTrigger.replace(LOCAL + "AND ", "WHEN ").replace(LOCAL, "");
    }

    /** Returns when a trigger fires, in the bits of {@code tgtype}. */
    static int triggerType(String createTrigger) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(createTrigger);
        int type = ROW;
        for (SqlToken token : tokens.subList(Math.min(3, tokens.size()), tokens.size())) {
            if (token.is("BEFORE")) {
                type |= BEFORE;
            } else if (token.is("INSTEAD")) {
                type |= INSTEAD;
            } else if (token.is("INSERT")) {
                return type | INSERT;
            } else if (token.is("DELETE")) {
                return type | DELETE;
            } else if (token.is("UPDATE")) {
                return type | UPDATE;
            }
        }
        return type;
    }
}
