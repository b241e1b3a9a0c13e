package dev.corrosion.internal;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows the rows of another member in lookups while the node's own copy is behind. These rows must never justify a write. The node calls
 * one method at a time, on a thread that may block.
 */
public interface PeerRowsReader {

    /** The tables of the other member with the changes of this node, in memory and without views. Valid only during the call that gets them. */
    interface Rows {

        List<Row> query(Statement statement);

        /** Returns the primary keys of the rows that have changed since the last call; null if any row may have. */
        @Nullable List<List<@Nullable Object>> changed(String table);

        /** Returns for each actor the version up to which the rows have all transactions. */
        Map<ActorId, Long> versions();
    }

    /** Returns the names of the wanted tables, which are declared with priority. */
    List<String> tables();

    /**
     * Stops showing the changes of the own copy if a condition holds, and returns whether it held. No such change may be shown between
     * the test and the stop.
     */
    boolean leaveOwnCopyIf(BooleanSupplier condition);

    void show(Rows rows);

    /** Reads the own copy anew, and keeps the last rows until that succeeds. */
    void returnToOwnCopy();

    /** Returns the {@link Rows#versions} that are shown, for a node that has been opened again; null after a return to the own copy. Any thread; must not block. */
    @Nullable Map<ActorId, Long> shownVersions();
}
