package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.Statement;
import dev.corrosion.http.AccessToken.Scope;
import java.util.Collections;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Permissions of a client that sends SQL over another protocol than HTTP. The rules are those of the HTTP API. Thread-safe.
 *
 * <p>All methods throw an {@link ApiException} with status 403 if the client does not have the permission.
 */
@Internal
public final class SqlAccess {

    private final ReadAccess reads;
    private final Caller caller;

    /**
     * Creates the permissions of a client.
     *
     * @param database data source for the analysis of queries
     * @param token access token of the client; null if it needs none and may do everything
     */
    public SqlAccess(Corrosion corrosion, DataSource database, @Nullable AccessToken token) {
        this.reads = new ReadAccess(corrosion, database);
        this.caller = token == null ? Caller.TRUSTED : new Caller(token.name(), token.scopes(), token.tables());
    }

    /** Whether the client is restricted to some tables. */
    public boolean isLimited() {
        return caller.isLimited();
    }

    /** Requires permission to read anything at all. */
    public void requireRead() {
        caller.require(Scope.READ);
    }

    /**
     * Requires read access to all tables that a query uses. Blocks.
     *
     * @param parameters number of parameters in the SQL
     */
    public void requireRead(String sql, int parameters) {
        caller.require(Scope.READ);
        if (caller.isLimited()) {
            reads.require(
                    caller,
                    Statement.of(sql, Collections.nCopies(parameters, null).toArray()));
        }
    }

    /** Requires write access to the table that a statement changes. */
    public void requireWrite(String sql) {
        caller.require(Scope.WRITE);
        WriteAccess.requireWithResult(caller, Statement.of(sql));
    }
}
