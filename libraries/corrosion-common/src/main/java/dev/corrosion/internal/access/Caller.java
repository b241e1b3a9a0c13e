package dev.corrosion.internal.access;

import dev.corrosion.Corrosion;
import dev.corrosion.sql.SqlNames;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

    /** Header that marks the requests of health checks. Any local user may register a check, so they get no more rights than that user. */
    public static final String CHECK_HEADER = "corrosion-check";

    /** Header that marks the requests that a gateway forwards. */
    public static final String FORWARDED_HEADER = "corrosion-forwarded";

    private static final Set<String> CATALOG = Set.of("services", "checks", "machines", "traffic_rules");
    private static final Set<String> REGISTRATIONS = Set.of("services", "checks", "machines");

    /** Table behind the view {@code corrosion_members}. */
    private static final String MEMBERS = "__corrosion_member";

    /** Local client of a port without tokens that is not known to be the node's user. It may look up and register services. */
    public static final Caller OTHER_USER = new Caller(
            "",
            Set.of(Scope.APPLICATION),
            Stream.concat(CATALOG.stream(), Stream.of(MEMBERS)).collect(Collectors.toUnmodifiableSet()));

    static final String ONLY_DISCOVERY = "without a token, other users than the node's may only look up and register"
            + " services: run this as the node's user, or set corrosion.http.tokens on the node and use one of those tokens";

    /** Returns {@link #OTHER_USER} for SQL. In a database without discovery, tables of those names are the application's. Blocks. */
    public static Caller otherUserOf(Corrosion database) {
        return database.status().tables().containsAll(CATALOG)
                ? OTHER_USER
                : new Caller("", OTHER_USER.scopes, Set.of(MEMBERS));
    }

    /** Whether this is {@link #OTHER_USER}, in any database. */
    public boolean isOtherUser() {
        return name.isEmpty() && isLimited();
    }

    /**
     * Returns the refusal of a request.
     *
     * @param ofToken what follows the name of the client's token in the message
     */
    public RefusedException refusal(String ofToken) {
        return RefusedException.forbidden(isOtherUser() ? ONLY_DISCOVERY : "token " + name + ofToken);
    }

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
            throw refusal(
                    LACKS_SCOPE
                            + "write, which this needs: the scope application does not permit it, so use the token of an operator");
        }
    }

    public void require(Scope scope) {
        if (!has(scope)) {
            String missing = scope == Scope.READ ? "read" : "write";
            if (name.isEmpty()) {
                throw RefusedException.forbidden("clients without a token may not " + missing
                        + " here: use a token with the scope " + missing + ", or log in as a user who may");
            }
            throw RefusedException.lacking(scope, "token " + name + LACKS_SCOPE + missing);
        }
    }

    /** Recognizes the refusal of {@link #OTHER_USER} by its text, which is all that a finding of the diagnosis keeps. */
    public static boolean refusesOtherUser(String message) {
        return message.contains(ONLY_DISCOVERY);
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
            throw refusal(
                    table.equals(ALL)
                            ? " is restricted to some tables, and this concerns all of them"
                            : " has no access to table " + table);
        }
    }

    public void require(Scope scope, String table) {
        require(scope);
        requireTable(table);
        if (scope == Scope.WRITE && isOtherUser() && !REGISTRATIONS.contains(SqlNames.lower(table))) {
            throw RefusedException.forbidden(ONLY_DISCOVERY);
        }
        if (scope == Scope.WRITE && isApplication()) {
            if (table.equals(ALL)) {
                requireOperator();
            }
            new ApplicationWrites(name).require(table);
        }
    }
}
