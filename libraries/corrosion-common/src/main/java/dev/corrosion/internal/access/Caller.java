package dev.corrosion.internal.access;

import dev.corrosion.sql.SqlNames;
import java.util.Set;

/**
 * Client that sent a request, with its permissions.
 *
 * @param name name of its access token, for error messages; empty if the client has none
 * @param tables tables to which it is restricted, normalized by {@link SqlNames#lower}; empty for all tables
 */
public record Caller(String name, Set<Scope> scopes, Set<String> tables) {

    private static final String ALL = "*";
    static final String LACKS_SCOPE = " lacks the scope ";

    /** Client with all permissions, for requests that need no token. */
    public static final Caller TRUSTED = new Caller("anonymous", Set.of(Scope.READ, Scope.WRITE), Set.of());

    /** Whether the client may read, or write some table. Use it instead of {@link #scopes}, since one scope can include another. */
    public boolean has(Scope scope) {
        return scopes.contains(scope) || scopes.contains(Scope.APPLICATION);
    }

    /** Whether its transactions must be {@linkplain ApplicationWrites#mark marked}. */
    public boolean isApplication() {
        return scopes.contains(Scope.APPLICATION) && !scopes.contains(Scope.WRITE);
    }

    /** Requires the scope write itself: for operations of the node, and for writes whose tables nothing checks. */
    public void requireOperator() {
        require(Scope.WRITE);
        if (isApplication()) {
            throw RefusedException.forbidden(
                    "token " + name + LACKS_SCOPE
                            + "write, which this needs: the scope application does not permit it, so use the token of an operator");
        }
    }

    public void require(Scope scope) {
        if (!has(scope)) {
            String missing = scope == Scope.READ ? "read" : "write";
            throw RefusedException.forbidden(
                    name.isEmpty()
                            ? "clients without a token may not " + missing + " here: use a token with the scope "
                                    + missing + ", or log in as a user who may"
                            : "token " + name + LACKS_SCOPE + missing);
        }
    }

    /**
     * Recognizes the refusal of a token that may not read, by its text. Released agents send nothing else that tells it from
     * other errors, so the text must stay as it is.
     */
    public static boolean lacksScopeRead(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains(LACKS_SCOPE + "read");
    }

    /** Whether the client is restricted to some tables. */
    public boolean isLimited() {
        return !tables.isEmpty();
    }

    /**
     * Requires access to a table.
     *
     * @param table its name, or {@value #ALL} for all tables
     */
    public void requireTable(String table) {
        if (isLimited() && !tables.contains(SqlNames.lower(table))) {
            throw RefusedException.forbidden(
                    table.equals(ALL)
                            ? "token " + name + " is restricted to some tables, and this concerns all of them"
                            : "token " + name + " has no access to table " + table);
        }
    }

    public void require(Scope scope, String table) {
        require(scope);
        requireTable(table);
        if (scope == Scope.WRITE && isApplication()) {
            if (table.equals(ALL)) {
                requireOperator();
            }
            new ApplicationWrites(name).require(table);
        }
    }
}
