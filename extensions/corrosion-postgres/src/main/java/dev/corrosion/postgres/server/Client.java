package dev.corrosion.postgres.server;

import dev.corrosion.Statement;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.postgres.catalog.Catalog;
import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.sql.Plan;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.sql.SqlNames;
import java.sql.SQLException;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Authenticated client.
 *
 * @param parameters what it requested when it connected, such as its time zone
 */
record Client(Catalog.SessionInfo info, Caller caller, ReadAccess reads, Map<String, String> parameters) {

    /** Tables of the catalogue, and functions that look up a table: they would show a restricted client other tables. */
    private static final Pattern REVEALING =
            Pattern.compile("(?is)(pg_|information_schema|to_reg|regclass|has_|obj_desc|col_desc).*");

    /** Those of them with which drivers begin, about types, settings and the client itself. */
    private static final Pattern HARMLESS =
            Pattern.compile("has_(database|schema)_privilege|to_regtype|pg_(type|range|enum"
                    + "|namespace|settings|database|roles|user|backend_pid|is_in_recovery|encoding_to_char|typeof"
                    + "|postmaster_start_time)");

    /** Requires the permissions for a query, write or COPY. */
    void require(Plan plan) {
        Kind kind = plan.statement().kind();
        if (kind == Kind.CATALOG_QUERY) {
            plan.catalog().forEach(this::requireCatalog);
            return;
        }
        if (plan.locks() && !caller.has(Scope.WRITE)) {
            throw new PgException("42501", "the token lacks the scope write, which locks of rows need");
        }
        String written = plan.written();
        if (written != null && kind == Kind.QUERY) {
            requireRead(written); // EXPLAIN
        } else if (written != null) {
            caller.require(Scope.WRITE, written);
        }
        if (kind != Kind.COPY_IN && !plan.columnNames().isEmpty()) {
            caller.require(Scope.READ);
        }
        // as on the HTTP API, a token that may write all tables may use them in its writes
        if (kind != Kind.WRITE || caller.isLimited()) {
            plan.reads().forEach(this::requireRead);
        }
    }

    /** A query finds the tables behind a view, too. */
    private void requireRead(String table) {
        requireQuery("SELECT * FROM " + SqlNames.quote(table));
    }

    /** Requires read access to all tables that a query for SQLite uses. Blocks. */
    void requireQuery(String sql) {
        reads.require(caller, Statement.of(sql));
    }

    private void requireCatalog(String name) {
        if (caller.isLimited()
                && REVEALING.matcher(name).matches()
                && !HARMLESS.matcher(name).matches()) {
            throw caller.isOtherUser()
                    ? caller.refusal("")
                    : new PgException(
                            "42501", "permission denied for " + name + ": the token is restricted to some tables");
        }
    }

    /** Returns what the client may know of an error, since that of a calculation can quote a stored value. */
    ErrorResponse told(Throwable e, String statement) {
        ErrorResponse failure = ErrorResponse.of(e, statement);
        return e instanceof SQLException && failure.sqlState().matches("(22|0A).*|54000") && !caller.has(Scope.READ)
                ? ErrorResponse.error(
                        failure.sqlState(), "a value is invalid; only a token with the scope read is told which")
                : failure;
    }
}
