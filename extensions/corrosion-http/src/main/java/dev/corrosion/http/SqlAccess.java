package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.Statement;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.WriteAccess;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Permissions of a client that sends SQL over another protocol than HTTP. The rules are those of the HTTP API. Thread-safe.
 *
 * <p>All methods throw an {@link ApiException} with status 403 if the client does not have the permission.
 *
 * @deprecated the modules use {@code dev.corrosion.internal.access}
 */
@Deprecated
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
        this.caller = token == null ? Caller.TRUSTED : token.caller();
    }

    /** Whether the client is restricted to some tables. */
    public boolean isLimited() {
        return caller.isLimited();
    }

    /** Requires permission to read anything at all. */
    public void requireRead() {
        ApiException.check(() -> caller.require(Scope.READ));
    }

    /**
     * Requires read access to all tables that a query uses. Blocks.
     *
     * @param parameters number of parameters in the SQL
     */
    public void requireRead(String sql, int parameters) {
        requireRead();
        if (caller.isLimited()) {
            ApiException.check(() -> reads.require(caller, Statement.of(sql, new Object[parameters])));
        }
    }

    /** Requires write access to the table that a statement changes. The scope application is not enough. */
    public void requireWrite(String sql) {
        ApiException.check(caller::requireOperator);
        ApiException.check(() -> WriteAccess.requireWithResult(caller, Statement.of(sql)));
    }
}
