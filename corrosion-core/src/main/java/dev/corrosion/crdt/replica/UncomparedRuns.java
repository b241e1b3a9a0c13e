package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The runs of a database since it last compared its versions with a peer, including the present one. A disk that is set back may be
 * restarted before a peer can reveal that (rule V8), so the first of these runs is remembered. The entries name the actor, since earlier
 * versions leave them in snapshots.
 *
 * @param after the last version before them
 * @param skippedUntil the version after which the first of them has continued
 */
record UncomparedRuns(long after, long skippedUntil) {

    static final UncomparedRuns NONE = new UncomparedRuns(Long.MAX_VALUE, 0);

    private static final String PREFIX = "uncompared ";

    /** Adds a run that begins with these versions, inside the caller's transaction. */
    static UncomparedRuns begin(Connection connection, ActorId actor, long onDisk, long committed) throws SQLException {
        String afterName = PREFIX + "after " + actor;
        String untilName = PREFIX + "until " + actor;
        Long after = InternalTables.meta(connection, afterName);
        Long until = InternalTables.meta(connection, untilName);
        if (after != null && until != null) {
            return new UncomparedRuns(after, until);
        }
        InternalTables.putMeta(connection, afterName, onDisk);
        InternalTables.putMeta(connection, untilName, committed);
        return new UncomparedRuns(onDisk, committed);
    }

    static void forget(Connection connection) throws SQLException {
        PlainSql.execute(connection, "DELETE FROM __corrosion_meta WHERE name GLOB '" + PREFIX + "*'");
    }

    boolean hasSkipped(long version) {
        return version > after && version < skippedUntil;
    }
}
