package dev.corrosion.postgres.catalog;

import dev.corrosion.internal.Quietly;
import dev.corrosion.postgres.catalog.NodeSchema.Relation;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;

/** The catalogue of one version of the schema. Does not change. */
final class CatalogContent implements AutoCloseable {

    /** Connections that are kept for the next query. */
    private static final int MAX_IDLE = 2;

    private final long version;
    private final CatalogObjects objects = new CatalogObjects();
    private final MemoryDatabase database;
    private final Deque<Lease> idle = new ArrayDeque<>();
    private boolean closed;

    CatalogContent(NodeSchema schema) throws SQLException {
        this.version = schema.version();
        this.database = new MemoryDatabase(Lease.functions(objects, () -> SessionContext.NONE));
        try {
            fill(schema);
        } catch (SQLException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns the version of the schema that it describes. */
    long version() {
        return version;
    }

    /** Returns a connection for one query. */
    Lease borrow(SessionContext session) throws SQLException {
        Lease lease;
        synchronized (idle) {
            lease = idle.poll();
        }
        if (lease == null) {
            lease = new Lease(this, database, objects);
        }
        lease.use(session);
        return lease;
    }

    /** Takes back a connection that is no longer used. */
    void release(Lease lease) {
        synchronized (idle) {
            if (!closed && idle.size() < MAX_IDLE) {
                idle.push(lease);
                return;
            }
        }
        Quietly.close(lease.connection());
    }

    private void fill(NodeSchema schema) throws SQLException {
        Connection connection = database.writer();
        connection.setAutoCommit(false);
        Resource.run(connection, "tables.sql");
        Oids oids = new Oids();
        SystemRows.add(connection, objects);
        try (RelationRows relations = new RelationRows(connection, objects, oids);
                ConstraintRows constraints = new ConstraintRows(connection, objects, oids, relations)) {
            Map<String, ConstraintRows.Table> tables = new LinkedHashMap<>();
            for (Relation relation : schema.relations()) {
                if (relation.view()) {
                    relations.addView(relation);
                } else {
                    tables.put(
                            SqlNames.lower(relation.name()),
                            new ConstraintRows.Table(
                                    relations.addTable(relation, schema.hasForeignKey(relation)), relation));
                }
            }
            for (ConstraintRows.Table table : tables.values()) {
                constraints.add(table);
            }
            for (ConstraintRows.Table table : tables.values()) {
                constraints.addReferences(table, tables);
            }
        }
        Resource.run(connection, "views.sql");
        SystemRows.findTables(connection, objects);
        connection.commit();
        connection.setAutoCommit(true);
    }

    /** Closes the connections that are not used; the tables disappear with the last one. */
    @Override
    public void close() {
        synchronized (idle) {
            closed = true;
            idle.forEach(lease -> Quietly.close(lease.connection()));
            idle.clear();
        }
        Quietly.close(database);
    }
}
