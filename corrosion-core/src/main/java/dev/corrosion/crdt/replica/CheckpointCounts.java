package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.file.FileCheck;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;

/**
 * Counts the checkpoints of a database, by which a file and a WAL of different times are told apart. SQLite would combine their pages,
 * often without noticing. A checkpoint is counted before it begins, so the file receives that count, and again in the WAL when it is
 * complete. The entries name the actor, since earlier releases leave them in snapshots.
 */
public final class CheckpointCounts {

    private static final String PREFIX = "checkpoints ";

    private CheckpointCounts() {}

    private static String begun(ActorId actor) {
        return PREFIX + "begun " + actor;
    }

    private static String done(ActorId actor) {
        return PREFIX + "done " + actor;
    }

    static void begin(Connection connection, ActorId actor) throws SQLException {
        PlainSql.update(
                connection,
                "INSERT INTO __corrosion_meta VALUES (?, 1) ON CONFLICT DO UPDATE SET value = value + 1",
                begun(actor));
    }

    /** Counts a start. If all is in the file, that is a complete checkpoint. */
    static void opened(Connection connection, ActorId actor, boolean allInFile) throws SQLException {
        if (allInFile) {
            complete(connection, actor);
        }
        begin(connection, actor); // so that each WAL of this actor has a count
    }

    static void complete(Connection connection, ActorId actor) throws SQLException {
        PlainSql.update(
                connection,
                "REPLACE INTO __corrosion_meta SELECT ?, value FROM __corrosion_meta WHERE name = ?",
                done(actor),
                begun(actor));
    }

    /** Gives a snapshot the counts of the database whose content it is going to replace. */
    public static void copy(Connection from, Connection to, ActorId actor) throws SQLException {
        PlainSql.execute(to, "DELETE FROM __corrosion_meta WHERE name GLOB '" + PREFIX + "*'");
        for (String name : List.of(begun(actor), done(actor))) {
            Long count = InternalTables.meta(from, name);
            if (count != null) {
                InternalTables.putMeta(to, name, count);
            }
        }
    }

    /** The age of a WAL, compared with its file. */
    public enum WalAge {
        OLDER,
        /** The counts are equal or missing. */
        UNKNOWN,
        NEWER,
        /** The file lacks a checkpoint that was complete before the WAL was written. */
        TOO_NEW
    }

    /**
     * Compares a WAL with its file.
     *
     * @param both reads the file with its WAL
     * @param alone reads only the file, which a crash during a checkpoint may have left unreadable
     */
    public static WalAge compare(Connection both, Connection alone) throws SQLException {
        ActorId actor = Identity.currentIfAny(both);
        if (actor == null) {
            return WalAge.UNKNOWN;
        }
        Long begun = InternalTables.meta(both, begun(actor));
        Long done = InternalTables.meta(both, done(actor));
        try {
            Long inFile = InternalTables.meta(alone, begun(actor));
            if (inFile != null && begun != null && begun < inFile) {
                return WalAge.OLDER;
            }
            boolean older = done != null
                    && (inFile == null ? FileCheck.find(alone, false).isEmpty() : inFile < done);
            if (older) {
                return WalAge.TOO_NEW;
            }
            boolean equal =
                    Objects.equals(begun, inFile) && Objects.equals(done, InternalTables.meta(alone, done(actor)));
            return begun == null || equal ? WalAge.UNKNOWN : WalAge.NEWER;
        } catch (SQLException e) {
            return WalAge.UNKNOWN;
        }
    }
}
