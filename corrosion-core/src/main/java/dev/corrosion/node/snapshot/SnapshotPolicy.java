package dev.corrosion.node.snapshot;

import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.ledger.RangeSet;
import java.util.Collection;

/**
 * Decides whether a node fetches a snapshot of a peer's database instead of the missing versions.
 *
 * <p>Without a snapshot, everything that only the peer has is fetched row by row; with one, everything that only this
 * node has is merged into it row by row. The difference between the sizes of the databases tells which is more, however
 * much they have in common and in whatever order it arrived.
 *
 * @param moreVersions minimum number of missing versions if the peer's database is at least twice as large
 * @param moreBytes minimum difference of the sizes in that case
 * @param farVersions minimum number of missing versions for databases of any size
 * @param skippedVersions missing versions of each actor that do not count: an actor may have skipped them when
 *     it crashed, and learning that they are empty takes a few bytes. Otherwise the restart of many nodes would make
 *     all others fetch snapshots
 */
public record SnapshotPolicy(long moreVersions, long moreBytes, long farVersions, long skippedVersions) {

    /**
     * Defaults. A snapshot is estimated to be less work from these values on; the exact break-even point has not been
     * measured.
     */
    public static final SnapshotPolicy DEFAULT =
            new SnapshotPolicy(10_000, 16L << 20, 200_000, OwnActor.MAX_SKIPPED_VERSIONS);

    /**
     * A joining node fetches a snapshot at {@link #moreBytes} divided by this. The value is an estimate: a snapshot of
     * 10 MB is installed after 1 to 2 s, and the same rows one by one take 4 to 7 s.
     */
    private static final int JOINING = 8;

    /**
     * Never fetches snapshots: missing versions are fetched one by one, and a node that was away for too long waits for
     * an operator.
     */
    public static final SnapshotPolicy NEVER = new SnapshotPolicy(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, 0);

    public boolean isNever() {
        return farVersions == Long.MAX_VALUE;
    }

    /**
     * Returns whether to fetch a snapshot.
     *
     * @param missing missing versions of each actor
     * @param here size of this database
     * @param peerBytes size of the peer's database
     * @param joining whether this node started with an empty database and has always lacked most since
     */
    public boolean wants(Collection<RangeSet> missing, DatabaseSize here, long peerBytes, boolean joining) {
        if (missing.isEmpty() || !here.replaceable()) {
            return false;
        }
        long written = missing.stream()
                .mapToLong(versions -> Math.max(0, versions.size() - skippedVersions))
                .sum();
        return written >= farVersions
                || (lacksMost(here.bytes(), peerBytes) && isWorthIt(written, peerBytes - here.bytes(), joining));
    }

    /** Returns whether a database is less than half as large as another. */
    public static boolean lacksMost(long bytes, long peerBytes) {
        return bytes <= peerBytes / 2;
    }

    /**
     * Returns whether a joining node still counts as joining after it has compared itself with a peer. An empty node
     * does so if the peer has nothing either, since that peer may be joining too.
     *
     * @param empty whether this node has nothing of others yet
     * @param peerBytes size of the peer's database; 0 if the peer has nothing that this node lacks
     */
    public static boolean isStillJoining(boolean empty, long bytes, long peerBytes) {
        return (empty && peerBytes == 0) || lacksMost(bytes, peerBytes);
    }

    private boolean isWorthIt(long written, long difference, boolean joining) {
        return difference >= (joining ? moreBytes / JOINING : moreBytes) || written >= moreVersions;
    }
}
