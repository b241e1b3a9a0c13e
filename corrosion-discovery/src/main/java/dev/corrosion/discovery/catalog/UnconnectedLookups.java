package dev.corrosion.discovery.catalog;

import dev.corrosion.OverloadedException;
import dev.corrosion.SyncState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Refuses lookups that would empty the caches of clients, on a node that has given up on its seed nodes. The node cannot tell whether
 * it is the first one or is cut off. So it serves the services that were registered with it, but does not say that others have no
 * instances until it has been in use and alone for {@link #WAIT_FOR_CLUSTER}. Thread-safe.
 */
public final class UnconnectedLookups {

    /** Time after which such a node counts as the first one. A Eureka server without peers waits as long. */
    public static final Duration WAIT_FOR_CLUSTER = Duration.ofMinutes(5);

    private final InstantSource clock;
    private final Instant firstFrom;

    /** Namespace and name of each service that has had instances. Grows only until {@link #firstFrom}. */
    private final Set<List<String>> known = new HashSet<>();

    private volatile boolean unconnected;
    private Catalog catalog = Catalog.EMPTY;

    UnconnectedLookups(InstantSource clock) {
        this.clock = clock;
        this.firstFrom = clock.instant().plus(WAIT_FOR_CLUSTER);
    }

    /** A node that finds its cluster late lacks the data until it has caught up. */
    synchronized void update(SyncState state) {
        unconnected = !state.may(SyncState.Permission.REPORT_ABSENCE) || (unconnected && !state.hasCaughtUp());
        update(catalog);
    }

    synchronized void update(Catalog now) {
        catalog = now;
        if (!isConclusive()) {
            now.namespaces()
                    .forEach((name, namespace) ->
                            namespace.services().keySet().forEach(service -> known.add(List.of(name, service))));
        }
    }

    /** Returns whether a service that the catalogue lacks may be said not to exist. */
    public boolean isConclusive() {
        return !unconnected || (hasHadInstances() && !clock.instant().isBefore(firstFrom));
    }

    private synchronized boolean hasHadInstances() {
        return !known.isEmpty();
    }

    /**
     * Checks a lookup of all services or nodes.
     *
     * @throws OverloadedException for status 503
     */
    public void requireAny() {
        if (unconnected && !hasHadInstances()) {
            throw refusal("any service");
        }
    }

    /**
     * Checks a lookup of one service, by its normalized name.
     *
     * @throws OverloadedException for status 503
     */
    public void require(String namespace, String service) {
        if (!isConclusive() && !knows(namespace, service)) {
            throw refusal("this service");
        }
    }

    private synchronized boolean knows(String namespace, String service) {
        return known.contains(List.of(namespace, service));
    }

    private static OverloadedException refusal(String what) {
        return new OverloadedException(
                "This node does not know " + what + ", since it has not reached another member. Start one of"
                        + " those in corrosion.cluster.bootstrap, or remove that property if this is the only node");
    }
}
