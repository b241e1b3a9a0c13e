package dev.corrosion.sync;

import dev.corrosion.ActorId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Peers whose tombstone horizon does not match that of this node, with the time of the first mismatch. A mismatch
 * matters only if it lasts, because horizons take time to spread.
 */
final class HorizonMismatches {

    /** Maximum number of peers: anybody with the cluster secret can send messages under any name. */
    static final int MAX_PEERS = 4096;

    private final long graceNanos;
    private final Map<ActorId, Lack> lacks = new HashMap<>();

    /**
     * Mismatch with one peer.
     *
     * @param parted whether each side may have missed deletions of the other
     */
    private record Lack(long since, long lastSeen, boolean parted) {}

    /** @param grace time from which a mismatch counts as lasting */
    HorizonMismatches(Duration grace) {
        this.graceNanos = grace.toNanos();
    }

    /**
     * Records a mismatch and returns whether it lasts. If too many are recorded, those not seen for the grace time are
     * dropped; without any, new ones are ignored.
     */
    boolean note(ActorId peer, long now, boolean parted) {
        Lack known = lacks.get(peer);
        if (known == null && lacks.size() >= MAX_PEERS) {
            lacks.values().removeIf(lack -> now - lack.lastSeen() >= graceNanos);
            if (lacks.size() >= MAX_PEERS) {
                return false;
            }
        }
        Lack lack = new Lack(known == null ? now : known.since(), now, parted);
        lacks.put(peer, lack);
        return isLasting(lack);
    }

    /** Returns whether the mismatch with a peer has lasted so many grace times. */
    boolean hasLasted(ActorId peer, int times) {
        Lack lack = lacks.get(peer);
        return lack != null && lack.lastSeen() - lack.since() >= times * graceNanos;
    }

    /** Returns whether a peer is on the other side of a parting. */
    boolean isParted(ActorId peer) {
        Lack lack = lacks.get(peer);
        return lack != null && lack.parted();
    }

    /** Removes the mismatch with a peer. */
    void forget(ActorId peer) {
        lacks.remove(peer);
    }

    void clear() {
        lacks.clear();
    }

    /** Returns one of these peers that has lastingly parted from this node. */
    Optional<ActorId> parted(Predicate<ActorId> among) {
        return lacks.entrySet().stream()
                .filter(entry -> entry.getValue().parted() && isLasting(entry.getValue()))
                .map(Map.Entry::getKey)
                .filter(among)
                .findFirst();
    }

    private boolean isLasting(Lack lack) {
        return lack.lastSeen() - lack.since() >= graceNanos;
    }
}
