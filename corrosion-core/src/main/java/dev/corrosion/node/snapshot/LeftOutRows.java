package dev.corrosion.node.snapshot;

import dev.corrosion.crdt.replica.RowLookup.Found;
import java.sql.SQLException;

/** Receives the rows whose values a transfer discards. */
interface LeftOutRows {

    void add(String table, byte[] pk, Found row) throws SQLException;

    /** Returns how many have been saved. */
    long rows();
}
