package dev.corrosion.postgres.catalog;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Connection of a session, which has one to the tables only while a result is open. */
final class CatalogConnection extends PartialJdbcProxy {

    private final Catalog catalog;
    private final SessionContext session;

    /** Statements with an open result. */
    private final Set<CatalogStatement> running = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    private CatalogConnection(Catalog catalog, SessionContext session) {
        this.catalog = catalog;
        this.session = session;
    }

    static Connection open(Catalog catalog, SessionContext session) {
        return proxy(Connection.class, new CatalogConnection(catalog, session));
    }

    @Override
    @Nullable Object call(Method method, @Nullable Object[] arguments) throws SQLException {
        return switch (method.getName()) {
            case "close" -> {
                closed = true;
                running.forEach(CatalogStatement::release);
                yield null;
            }
            case "prepareStatement" ->
                proxy(PreparedStatement.class, new CatalogStatement(this, String.valueOf(arguments[0])));
            default -> throw unsupported(method);
        };
    }

    Lease borrow(CatalogStatement statement) throws SQLException {
        if (closed) {
            throw new SQLException("the connection is closed", "08003");
        }
        Lease lease = catalog.borrow(session);
        running.add(statement);
        return lease;
    }

    void released(CatalogStatement statement) {
        running.remove(statement);
    }
}
