package dev.corrosion.discovery.eureka;

import dev.corrosion.Corrosion;
import dev.corrosion.OverloadedException;
import dev.corrosion.SyncState;
import dev.corrosion.discovery.catalog.UnconnectedLookups;
import dev.corrosion.discovery.eureka.Registration.Origin;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Keeps clients away from a node that has given up on its seed nodes and has no registry. It would empty their caches, and take
 * their instances away from the cluster. After a refusal they try another server, and keep what they have. Thread-safe.
 */
final class Readiness {

    /** Time after which such a node accepts registrations, as the first one. */
    static final Duration WAIT_FOR_CLUSTER = UnconnectedLookups.WAIT_FOR_CLUSTER;

    /** Time for which a node with the registry of an earlier run looks for a newer one. */
    static final Duration WAIT_FOR_SYNC = Duration.ofSeconds(5);

    private final Corrosion corrosion;
    private final Listing listing;
    private final InstantSource clock;
    private final long started;
    private volatile boolean settled;

    Readiness(Corrosion corrosion, Listing listing, boolean hasSeeds, InstantSource clock) {
        this.corrosion = corrosion;
        this.listing = listing;
        this.clock = clock;
        this.started = clock.millis();
        this.settled = !hasSeeds;
    }

    /** Returns whether all requests may be answered. Does not block. */
    boolean isSettled() {
        return settled;
    }

    /**
     * Checks the node, after the listing was updated. May read the database.
     *
     * @throws OverloadedException for status 503
     */
    void require(boolean reads) {
        if (settled) {
            return;
        }
        SyncState sync = corrosion.syncState();
        if (sync.may(SyncState.Permission.STOP_WAITING)) {
            settled = true;
        } else if (sync.copying()) {
            throw new OverloadedException("This node is copying the registry from other members");
        } else if ((reads || clock.millis() - started < WAIT_FOR_CLUSTER.toMillis()) && !hasRegistry()) {
            throw new OverloadedException(
                    "This node has no registry, since it has not reached another member. Start one of"
                            + " those in corrosion.cluster.bootstrap, or remove that property if this is the only node");
        } else if (clock.millis() - started < WAIT_FOR_SYNC.toMillis()) {
            throw new OverloadedException("This node has just started, and its registry may be out of date");
        }
    }

    private boolean hasRegistry() {
        String self = corrosion.actorId().toString();
        return !listing.select(entry -> entry.registration.origin() != Origin.OTHER
                        || !entry.registration.node().equals(self))
                .isEmpty();
    }
}
