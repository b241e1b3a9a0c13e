package dev.corrosion.postgres.catalog;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The tables of {@code pg_catalog} and {@code information_schema}, in a database in memory that follows the schema of the node. It has
 * no rows of users.
 */
public final class Catalog implements AutoCloseable {

    private final DataSource node;
    private @Nullable CatalogContent content;
    private boolean closed;

    /** @param node the node's database */
    public Catalog(DataSource node) {
        this.node = node;
    }

    /**
     * Returns a connection for the queries of one session, which answers functions such as {@code current_user} for it. Its caller
     * closes it. It only runs prepared queries, whose parameters are set by {@code setObject}.
     *
     * <p>It may be kept for the whole session: it uses memory only while a result is open, and each query sees the present schema.
     *
     * @param settings settings of the session by their names in lower case, for {@code current_setting}; {@code set_config} changes them
     */
    public Connection connect(SessionInfo session, Map<String, String> settings) throws SQLException {
        return CatalogConnection.open(this, new SessionContext(session, settings));
    }

    /** Returns a connection to tables that describe the present schema. */
    Lease borrow(SessionContext session) throws SQLException {
        try (Connection connection = node.getConnection()) {
            return current(connection, NodeSchemaReader.version(connection), session);
        }
    }

    private synchronized Lease current(Connection connection, long version, SessionContext session)
            throws SQLException {
        if (closed) {
            throw new SQLException("the catalogue is closed", "08003");
        }
        CatalogContent last = content;
        if (last != null && last.version() == version) {
            return last.borrow(session);
        }
        CatalogContent next = new CatalogContent(NodeSchemaReader.read(connection));
        content = next;
        if (last != null) {
            last.close();
        }
        return next.borrow(session);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (content != null) {
            content.close();
            content = null;
        }
    }

    /**
     * What queries may ask about a session.
     *
     * @param user name of the client
     * @param database name of the database that the client connected to
     * @param processId number of the session
     */
    public record SessionInfo(String user, String database, int processId) {}
}
