package dev.corrosion.store.sqlite;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.ServiceLoader;

/**
 * Functions and collations that another module needs on all connections of a node. Implementations are found by
 * {@link ServiceLoader}, since connections are opened before that module starts.
 */
public interface ConnectionExtension {

    /** The extensions on the class path. */
    List<ConnectionExtension> ALL =
            ServiceLoader.load(ConnectionExtension.class, ConnectionExtension.class.getClassLoader()).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList();

    /** Called once for each connection, from any thread. */
    void install(Connection connection) throws SQLException;
}
