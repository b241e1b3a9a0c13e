package dev.corrosion.postgres.catalog;

import dev.corrosion.memory.Heap;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.ConnectionExtension;
import dev.corrosion.store.sqlite.NativeLibrary;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteLimits;

/**
 * The databases {@code pg_catalog} and {@code information_schema} in memory. They exist until their last connection is closed. Connections
 * share the pages, but no lock: a long query of one does not delay the others.
 */
final class MemoryDatabase implements AutoCloseable {

    private static final List<String> SCHEMAS = List.of("pg_catalog", "information_schema");

    /** Functions of the catalog copy their arguments to the heap. */
    private static final int MAX_VALUE_BYTES = Heap.maxValueBytes() / 16;

    private final String name = "corrosion-catalog-" + UUID.randomUUID();
    private final Connection first;

    /** @param functions functions that the tables use in computed columns */
    MemoryDatabase(Map<String, CatalogFunction> functions) throws SQLException {
        this.first = connect(functions);
    }

    /** Returns the connection that fills the tables. */
    Connection writer() {
        return first;
    }

    /** Opens a connection that can only read. */
    Connection open(Map<String, CatalogFunction> functions) throws SQLException {
        Connection connection = connect(functions);
        try {
            PlainSql.execute(connection, "PRAGMA query_only = ON");
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
        return connection;
    }

    private Connection connect(Map<String, CatalogFunction> functions) throws SQLException {
        Connection connection = NativeLibrary.connect(new SQLiteConfig(), ":memory:");
        try {
            // before the tables are read: their computed columns call functions
            SqlFunction.register(connection, functions);
            for (ConnectionExtension extension : ConnectionExtension.ALL) {
                extension.install(connection);
            }
            for (String schema : SCHEMAS) {
                PlainSql.execute(connection, "ATTACH 'file:/" + name + "-" + schema + "?vfs=memdb' AS " + schema);
            }
            connection.unwrap(SQLiteConnection.class).setLimit(SQLiteLimits.SQLITE_LIMIT_ATTACHED, SCHEMAS.size());
            connection.unwrap(SQLiteConnection.class).setLimit(SQLiteLimits.SQLITE_LIMIT_LENGTH, MAX_VALUE_BYTES);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public void close() throws SQLException {
        first.close();
    }
}
