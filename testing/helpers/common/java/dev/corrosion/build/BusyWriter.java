package dev.corrosion.build;

import java.sql.Connection;
import java.sql.SQLException;

/** Makes other writes of a node wait. */
public final class BusyWriter {

    private BusyWriter() {}

    /**
     * Begins a transaction that keeps the writer until it ends. Without its open result, the node would let harmless
     * writes pass.
     */
    public static void occupy(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        connection.createStatement().executeQuery("SELECT 1");
    }
}
