package dev.corrosion.sql;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.SqlToken.Kind;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Rejects statements of users, from any API, that would change the connection, which is shared, or the replication
 * metadata. What SQLite itself rejects is not checked again.
 */
public final class StatementRules {

    /** Statements that may be explained. SQLite runs some pragmas while it compiles them, even for EXPLAIN. */
    private static final Set<String> EXPLAINED =
            Set.of("SELECT", "VALUES", "WITH", "INSERT", "REPLACE", "UPDATE", "DELETE");

    /** Prefix of the names of the node's own tables and functions. */
    private static final String INTERNAL = "__corrosion";

    /** The only pragma with a table-valued function that changes something when it is read. */
    private static final String OPTIMIZE = "pragma_optimize";

    private StatementRules() {}

    /**
     * Checks one statement.
     *
     * @param tokens its tokens; may be empty
     * @throws CorrosionException if the statement is not permitted, with the reason
     */
    public static void check(List<SqlToken> tokens) {
        if (!tokens.isEmpty() && tokens.get(0).is("EXPLAIN")) {
            checkExplained(tokens);
        }
        for (int i = 0; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            // SQLite takes a text for the name of a table where it expects one.
            if (token.kind() == Kind.LITERAL
                    && isWritten(tokens, i)
                    && SqlNames.lower(token.text()).startsWith("'" + INTERNAL)) {
                throw metadata(token);
            }
            if (!token.isName()) {
                continue;
            }
            String name = SqlNames.lower(token.name());
            if (name.equals(OPTIMIZE)) {
                throw new CorrosionException(name + " writes statistics to the database when it is read, so"
                        + " statements must not use it");
            }
            if (name.startsWith(INTERNAL) && (SqlToken.isAt(tokens, i + 1, "(") || isWritten(tokens, i))) {
                throw metadata(token);
            }
        }
    }

    private static CorrosionException metadata(SqlToken token) {
        return new CorrosionException(
                token.name() + " contains replication metadata of the node: it can be read, but not written or called");
    }

    private static void checkExplained(List<SqlToken> tokens) {
        int at = tokens.size() > 2 && tokens.get(1).is("QUERY") && tokens.get(2).is("PLAN") ? 3 : 1;
        String verb = at < tokens.size() ? tokens.get(at).text().toUpperCase(Locale.ROOT) : "";
        if (!EXPLAINED.contains(verb)) {
            throw new CorrosionException(("EXPLAIN " + verb).strip() + " is not permitted: only SELECT, VALUES,"
                    + " INSERT, REPLACE, UPDATE and DELETE can be explained, since SQLite runs a PRAGMA while it"
                    + " compiles it");
        }
    }

    /** Returns whether the name is the target table of an INSERT, UPDATE or DELETE. */
    private static boolean isWritten(List<SqlToken> tokens, int name) {
        int before = name - 1;
        if (before > 1 && tokens.get(before).is(".")) {
            before -= 2;
        }
        if (before < 0) {
            return false;
        }
        if (tokens.get(before).is("FROM")) {
            return before > 0 && tokens.get(before - 1).is("DELETE");
        }
        boolean afterOr = before > 1
                && tokens.get(before - 1).is("OR")
                && tokens.get(before - 2).is("UPDATE");
        return tokens.get(before).is("INTO") || tokens.get(before).is("UPDATE") || afterOr;
    }
}
