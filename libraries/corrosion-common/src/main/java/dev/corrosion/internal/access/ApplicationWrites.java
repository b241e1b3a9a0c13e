package dev.corrosion.internal.access;

import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a token with {@link Scope#APPLICATION} from changing the tables by which operators control all applications. A server marks
 * the transaction, and the node checks the tables that it has recorded before the commit. So the form of a statement plays no part,
 * and the writes of triggers count.
 *
 * @param token name of the token, for the error; empty for {@link Caller#OTHER_USER}
 */
public record ApplicationWrites(String token) {

    /** Name of the client info that marks all transactions of a JDBC connection. Its value is the name of the token. */
    public static final String CLIENT_INFO = "corrosion.application-token";

    private static final Set<String> TABLES_OF_OPERATORS = Set.of("config", "traffic_rules");

    /** Last statement of a marked transaction. The node removes it; whatever does not know it refuses the transaction. */
    private static final String MARK = "PRAGMA corrosion_application_token";

    /** Returns the statements to write for a caller. The results are those of the given ones. */
    public static List<Statement> mark(Caller caller, List<Statement> statements) {
        if (!caller.isApplication() || statements.isEmpty()) {
            return statements;
        }
        List<Statement> marked = new ArrayList<>(statements);
        marked.add(Statement.of(MARK, caller.name()));
        return marked;
    }

    /** Prepares a connection of the node for the transactions of a caller. */
    public static void mark(Caller caller, Connection connection) throws SQLException {
        if (caller.isApplication()) {
            connection.setClientInfo(CLIENT_INFO, caller.name());
        }
    }

    /** Returns the restriction of a transaction, whose last statement is then the mark; null if it has none. */
    public static @Nullable ApplicationWrites of(List<Statement> statements) {
        Statement last = statements.size() < 2 ? null : statements.get(statements.size() - 1);
        return last != null && last.sql().equals(MARK) && last.parameters().size() == 1
                ? new ApplicationWrites(String.valueOf(last.parameters().get(0)))
                : null;
    }

    /**
     * Checks the tables that a transaction has changed.
     *
     * @throws WriteException with a {@link RefusedException} as its cause
     */
    public void check(Collection<String> tables) {
        try {
            tables.forEach(this::require);
        } catch (RefusedException e) {
            throw new WriteException(e.getMessage() + " -- nothing was written", -1, e);
        }
    }

    void require(String table) {
        if (TABLES_OF_OPERATORS.contains(SqlNames.lower(table))) {
            throw RefusedException.forbidden(
                    token.isEmpty()
                            ? Caller.ONLY_DISCOVERY
                            : "token " + token + Caller.LACKS_SCOPE + "write, which changes of the table " + table
                                    + " need: the scope application may only read it, so use the token of an operator");
        }
    }
}
