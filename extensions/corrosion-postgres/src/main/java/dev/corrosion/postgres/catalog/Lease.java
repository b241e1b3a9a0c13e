package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.CatalogObjects.Kind;
import dev.corrosion.postgres.catalog.CatalogObjects.Named;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** A connection to the tables in memory that one session uses at a time. Its functions answer for that session. */
final class Lease implements AutoCloseable {

    private final CatalogContent content;
    private final CatalogObjects objects;
    private final Connection connection;
    private volatile SessionContext session = SessionContext.NONE;

    /** Opens a connection that can only read. */
    Lease(CatalogContent content, MemoryDatabase database, CatalogObjects objects) throws SQLException {
        this.content = content;
        this.objects = objects;
        this.connection = database.open(functions(objects, () -> session));
    }

    /** Returns all functions. */
    static Map<String, CatalogFunction> functions(CatalogObjects objects, Supplier<SessionContext> session) {
        Map<String, CatalogFunction> functions = new HashMap<>();
        new SessionFunctions(session).addTo(functions);
        new NameFunctions(objects).addTo(functions);
        new DefinitionFunctions(objects).addTo(functions);
        PrivilegeFunctions.addTo(functions);
        TextFunctions.addTo(functions);
        return functions;
    }

    void use(SessionContext next) {
        session = next;
    }

    String functionName(long number) {
        Named function = objects.find(Kind.FUNCTION, number);
        return function == null ? "-" : function.name();
    }

    Connection connection() {
        return connection;
    }

    /** Makes the connection available to other sessions. */
    @Override
    public void close() {
        session = SessionContext.NONE;
        content.release(this);
    }
}
