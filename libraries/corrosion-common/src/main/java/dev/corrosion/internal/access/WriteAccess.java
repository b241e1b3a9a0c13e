package dev.corrosion.internal.access;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.sql.SkipTriggers;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Checks whether a client that is restricted to some tables may run a write statement. The table is taken from the text, where it
 * follows INSERT INTO, REPLACE INTO, UPDATE or DELETE FROM. Everything by which the statement could read other tables is refused:
 * WITH, SELECT, a FROM that does not belong to DELETE, and IN followed by a table name. This may refuse harmless statements, but
 * never accepts a forbidden one. {@link Caller#OTHER_USER} may also use the plain subqueries that registration needs.
 */
public final class WriteAccess {

    private static final Set<String> REFUSED = Set.of("WITH", "SELECT", "FROM");

    private final List<SqlToken> tokens;
    private int at;

    private WriteAccess(List<SqlToken> tokens) {
        this.tokens = tokens;
    }

    /**
     * Throws a {@link RefusedException} unless the caller may write to the table of the statement. Triggers may guard or log the writes
     * of clients, so only one that may operate the node can skip them.
     */
    public static void require(Caller caller, Statement statement) {
        if (SkipTriggers.is(statement) && (caller.isLimited() || caller.isApplication() || !caller.has(Scope.READ))) {
            throw RefusedException.forbidden(
                    "writing without triggers needs a token with the scopes read and write for all tables");
        }
        if (caller.isOtherUser()) {
            caller.require(Scope.WRITE, new WriteAccess(tokenize(statement)).target(caller));
        } else if (caller.isLimited()) {
            caller.requireTable(new WriteAccess(tokenize(statement)).target(caller));
        }
    }

    /** Like {@link #require}, for protocols that answer with the rows of a RETURNING clause. */
    public static void requireWithResult(Caller caller, Statement statement) {
        require(caller, statement);
        if (!caller.has(Scope.READ) && returnsRows(tokenize(statement))) {
            throw RefusedException.forbidden(
                    "token " + caller.name() + Caller.LACKS_SCOPE + "read, which RETURNING and queries need");
        }
    }

    /**
     * Like {@link #require}, for a statement that runs when its client is gone. If it plainly writes a table that the node would
     * refuse then, the client learns it now.
     */
    public static void requireForLater(Caller caller, Statement statement) {
        caller.require(Scope.WRITE);
        require(caller, statement);
        if (caller.isApplication()) {
            WriteAccess text = new WriteAccess(tokenize(statement));
            if (text.skipVerb()) {
                caller.require(Scope.WRITE, text.tokens.get(text.at).name());
            }
        }
    }

    /** WITH may also lead to a query, which has none of the reserved words of a write. */
    private static boolean returnsRows(List<SqlToken> tokens) {
        return tokens.stream().anyMatch(token -> token.is("RETURNING"))
                || tokens.stream().noneMatch(token -> token.is("INTO") || token.is("UPDATE") || token.is("DELETE"));
    }

    private static List<SqlToken> tokenize(Statement statement) {
        try {
            return SqlTokenizer.tokenize(statement.sql());
        } catch (CorrosionException e) {
            throw RefusedException.invalid(e.getMessage() + " in: " + statement.sql());
        }
    }

    /** Returns whether the statement is a write that names its table next. */
    private boolean skipVerb() {
        String verb = word();
        boolean known =
                switch (verb) {
                    case "INSERT" -> skipConflictClause() && take("INTO");
                    case "REPLACE" -> take("INTO");
                    case "UPDATE" -> skipConflictClause();
                    case "DELETE" -> take("FROM");
                    default -> false;
                };
        return known && at < tokens.size();
    }

    private String target(Caller caller) {
        if (!skipVerb()) {
            throw refused(caller, "statements other than INSERT INTO, REPLACE INTO, UPDATE and DELETE FROM");
        }
        SqlToken target = tokens.get(at++);
        if (at < tokens.size() && tokens.get(at).is(".")) {
            throw refused(caller, "table names with a schema prefix");
        }
        if (!target.isName()) {
            throw refused(caller, "tables without a plain or quoted name");
        }
        refuseOtherTables(caller);
        return target.name();
    }

    private void refuseOtherTables(Caller caller) {
        for (int i = at; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            if (caller.isOtherUser() && (token.is("SELECT") || namesOneTable(caller, i))) {
                continue;
            }
            if (token.kind() == SqlToken.Kind.WORD
                    && REFUSED.contains(token.text().toUpperCase(Locale.ROOT))) {
                throw refused(caller, token.text());
            }
            if (token.is("IN") && (i + 1 == tokens.size() || !tokens.get(i + 1).is("("))) {
                throw refused(caller, "IN without a list in parentheses");
            }
        }
    }

    /** Returns whether a FROM clause begins at a token, and consists of the name of one table that the caller may read. */
    private boolean namesOneTable(Caller caller, int from) {
        return tokens.get(from).is("FROM")
                && from + 2 < tokens.size()
                && tokens.get(from + 1).kind() == SqlToken.Kind.WORD
                && caller.tables().contains(SqlNames.lower(tokens.get(from + 1).text()))
                && (tokens.get(from + 2).is("WHERE") || tokens.get(from + 2).is(")"));
    }

    /** Skips OR REPLACE, OR IGNORE and similar clauses. */
    private boolean skipConflictClause() {
        if (at < tokens.size() && tokens.get(at).is("OR")) {
            at += 2;
        }
        return true;
    }

    private boolean take(String word) {
        return at < tokens.size() && tokens.get(at++).is(word);
    }

    private String word() {
        return at < tokens.size() ? tokens.get(at++).text().toUpperCase(Locale.ROOT) : "";
    }

    private static RefusedException refused(Caller caller, String what) {
        return caller.refusal(" is restricted to some tables, which does not permit " + what);
    }
}
