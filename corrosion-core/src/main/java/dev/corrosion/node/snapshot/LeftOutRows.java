package dev.corrosion.node.snapshot;

import dev.corrosion.crdt.replica.StoredRow;
import java.sql.SQLException;

/** Receives the rows whose values a transfer discards. */
interface LeftOutRows {

    void add(String table, byte[] pk, StoredRow row) throws SQLException;

    /** Returns how many have been saved. */
    long rows();
}
