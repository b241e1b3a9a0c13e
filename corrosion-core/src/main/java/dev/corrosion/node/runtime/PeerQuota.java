package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.internal.QueuedLog;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Limits running and queued work for peers, in total and per peer, so that no peer blocks the others. Thread-safe. */
public final class PeerQuota {

    private static final QueuedLog log = new QueuedLog(PeerQuota.class);

    /** Log lines about peers over their quota, in each {@link RateLimitedLog#QUIET}. */
    public static final int MAX_LINES = 3;

    private final int total;
    private final int ofAPeer;
    private final String what;
    private final RateLimitedLog lines;

    /** Permits by peer, without peers that hold none. Guarded by this, like {@link #acquired}. */
    private final Map<ActorId, Integer> byPeer = new HashMap<>();

    private int acquired;

    /**
     * Creates a quota.
     *
     * @param what name of the limited work, for log messages
     */
    public PeerQuota(int total, int ofAPeer, String what, LongSupplier nanoTime) {
        this.total = total;
        this.ofAPeer = ofAPeer;
        this.what = what;
        this.lines = new RateLimitedLog(log, MAX_LINES, nanoTime);
    }

    /** Takes one permit; returns false if none is available. */
    public boolean acquire(ActorId peer) {
        return acquire(peer, 1);
    }

    /** Takes several permits at once, or none. A peer without permits may exceed its own limit, but not the total. */
    public synchronized boolean acquire(ActorId peer, int places) {
        int has = byPeer.getOrDefault(peer, 0);
        if (has > 0 && places > ofAPeer - has) {
            lines.warn(
                    "Member {} exceeded its limit of {} {} at a time; the request was rejected", peer, ofAPeer, what);
            return false;
        }
        if (acquired > 0 && places > total - acquired) {
            return false;
        }
        acquired += places;
        byPeer.put(peer, has + places);
        return true;
    }

    /** Returns one permit. */
    public void release(ActorId peer) {
        release(peer, 1);
    }

    /** Returns permits that were taken at once. */
    public synchronized void release(ActorId peer, int places) {
        acquired -= places;
        byPeer.computeIfPresent(peer, (id, has) -> has == places ? null : has - places);
    }
}
