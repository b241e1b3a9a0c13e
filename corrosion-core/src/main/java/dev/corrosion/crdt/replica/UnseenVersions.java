package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which local versions a peer had not seen when it wrote its own. After a partition, only this shows a conflict whose loser is
 * overwritten before the winner's node has fetched it (R3). Thread-safe.
 */
public final class UnseenVersions {

    private static final int MAX_PEERS = 64;

    private record Ledger(long head, long seen) {}

    private final Map<ActorId, Ledger> peers = new ConcurrentHashMap<>();

    UnseenVersions() {}

    /**
     * Notes the ledger of a peer. It must have no version of a third actor that is missing here, since that may have overwritten a local one.
     *
     * @param head the last version of the peer
     * @param seen the last local version that it has
     */
    public void compared(ActorId peer, long head, long seen) {
        if (peers.size() >= MAX_PEERS) {
            peers.clear();
        }
        peers.put(peer, new Ledger(head, seen));
    }

    /** Returns the last local version that the author of a change may have seen; the largest number if that is unknown. */
    long lastSeenBy(Change change) {
        Ledger ledger = peers.get(change.site());
        return ledger == null || change.dbVersion() > ledger.head() ? Long.MAX_VALUE : ledger.seen();
    }
}
