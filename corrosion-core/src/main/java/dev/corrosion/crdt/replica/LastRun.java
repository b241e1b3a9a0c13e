package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link ActorFile} says about the last run of a database, before that is opened.
 *
 * @param version the last version that was on disk
 * @param closed whether the run ended in order
 * @param members whether it knew other nodes; null if that was not recorded
 * @param sameFile whether the database has the inode that it had
 */
public record LastRun(
        ActorId actor,
        long version,
        boolean closed,
        @Nullable Boolean members,
        boolean sameFile) {

    /** Returns null if the file is missing or damaged. */
    public static @Nullable LastRun read(Path database) throws IOException {
        ActorFile.Content known = ActorFile.read(database);
        if (known == null) {
            return null;
        }
        boolean sameFile = Files.exists(database) && known.isOf(database);
        return new LastRun(known.actor(), known.announced(), known.closed(), known.members(), sameFile);
    }

    /** Returns whether the database has had content on disk. A power failure may take all that a first run has written. */
    public boolean hadContent() {
        return version > 0 || closed || Boolean.TRUE.equals(members);
    }

    /** Returns whether a database has the actor of this run. */
    public boolean isOf(Connection database) throws SQLException {
        return actor.equals(Identity.currentIfAny(database));
    }

    /** Returns whether this run was stopped in order, and a database has all that it wrote. */
    public boolean endedWith(Connection database) throws SQLException {
        return closed && isOf(database) && Identity.lastVersion(database) == version;
    }

    /** Returns how many of the versions that this run had on disk a database lacks, which may be from the time of an earlier actor. */
    public long lostBy(Connection database) throws SQLException {
        ActorId owner = Identity.currentIfAny(database);
        if (owner == null || actor.equals(Identity.previousIfAny(database))) {
            return 0; // no node has opened it, or it was taking a new identity
        }
        long last = Identity.lastVersion(database);
        long held = actor.equals(owner)
                ? last
                : Ledger.load(database, owner, last)
                        .snapshot()
                        .getOrDefault(actor, ActorVersions.NONE)
                        .head();
        return Math.max(0, version - held);
    }
}
