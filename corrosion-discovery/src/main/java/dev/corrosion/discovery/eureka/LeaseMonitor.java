package dev.corrosion.discovery.eureka;

import dev.corrosion.WriteResult;
import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.eureka.Instance.Name;
import dev.corrosion.discovery.eureka.Registration.State;
import dev.corrosion.discovery.writer.CatalogWrite;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the instances whose lease has expired, and keeps the rows of the others in order. Not thread-safe.
 *
 * <p>A client that sends its heartbeat to a machine that drops packets takes minutes to find another server, and any client may choose
 * that machine at any time. So while an agent is absent, all leases are extended: those of its instances, and those of this node.
 */
final class LeaseMonitor {

    /** Time between two checks while there are leases. */
    private static final Duration BUSY = Duration.ofMillis(250);

    private static final Duration IDLE = Duration.ofSeconds(1);

    /** Rows that one transaction marks. */
    private static final int MAX_MARKED = 250;

    private static final Logger log = LoggerFactory.getLogger(LeaseMonitor.class);

    private final Registry registry;
    private final Listing listing;
    private final Leases leases;
    private final Agents agents;
    private final String namespace;
    private final boolean bridges;

    /** For the absent nodes that own instances, the time of the leases at which they were first missed. */
    private Map<String, Long> absentSince = Map.of();

    private Listing.Leased leased = Listing.Leased.NONE;
    private List<String> absentAgents = List.of();
    private long revision;

    /** @param bridges whether this node runs a bridge, and so keeps its copies even while Eureka does not answer */
    LeaseMonitor(Registry registry, Listing listing, Leases leases, Agents agents, String namespace, boolean bridges) {
        this.registry = registry;
        this.listing = listing;
        this.leases = leases;
        this.agents = agents;
        this.namespace = namespace;
        this.bridges = bridges;
    }

    /**
     * Runs one check, and returns the time until the next one.
     *
     * @param used whether the listing has had clients. A node that has nothing to do with Eureka does not keep one
     */
    Duration check(Catalog catalog, boolean used) {
        Duration suspended = leases.tick();
        boolean changed = catalog.revision() != revision;
        revision = catalog.revision();
        if (used || !leased.rows().isEmpty() || (changed && hasLeases(catalog))) {
            listing.update(catalog);
            leased = changed ? listing.leased() : leased;
        }
        Agents.View known = leased.rows().isEmpty() ? Agents.View.NONE : agents.read();
        noteAbsent(known.absent(catalog));
        Map<String, Long> absent = new HashMap<>();
        CatalogWrite marks = new CatalogWrite();
        for (List<Registration> rows : leased.rows()) {
            for (Registration row : rows) {
                if (registry.owns(row)) {
                    keepLease(row, known, suspended);
                } else if (row.state() != State.EXPIRED && !isPresent(catalog, row.node())) {
                    long since = absent.computeIfAbsent(
                            row.node(), node -> absentSince.getOrDefault(node, leases.time() + delay(catalog)));
                    Duration timeout = Registry.timeout(row.instance(), row.origin())
                            .plus(row.origin() == Registration.Origin.CLIENT ? Leases.MAX_EXTENSION : Duration.ZERO);
                    if (!leased.fromPeer() && leases.time() - since > timeout.toMillis() && marks.size() < MAX_MARKED) {
                        mark(marks, catalog, row);
                    }
                }
            }
        }
        absentSince = absent;
        if (registry.commit(marks).version() > 0) {
            log.warn(
                    "Took out {} instances of Eureka's API: their agent is absent, and no other one has received a heartbeat",
                    marks.size());
        }
        leases.expired().forEach(this::expire);
        leased.rows().stream()
                .filter(this::needsRepair)
                .forEach(rows -> repair(rows.get(0).name()));
        if (used && !known.announced() && catalog.nodes().size() > 1) {
            agents.announce();
        }
        return leased.rows().isEmpty() ? IDLE : BUSY;
    }

    private void noteAbsent(List<String> now) {
        if (!absentAgents.containsAll(now)) {
            log.info(
                    "Extending the leases of Eureka's API by up to {} minutes, since their clients may be waiting for the absent agents {}",
                    Leases.MAX_EXTENSION.toMinutes(),
                    now);
        }
        absentAgents = now;
    }

    /** The other agents have waited for the client while this node was stopped or suspended, so it must not end that early. */
    private void keepLease(Registration row, Agents.View known, Duration suspended) {
        boolean assumed = leases.assume(row.instance(), Registry.timeout(row.instance(), row.origin()));
        if (row.origin() == Registration.Origin.COPY) {
            if (bridges) {
                leases.renew(row.name());
            }
        } else if (!known.others().isEmpty()) {
            Duration absence = assumed && agents.isOfEarlierRun(row) ? Leases.MAX_BACKOFF : suspended;
            if (!absentAgents.isEmpty() || !absence.isZero()) {
                leases.extend(row.name(), absence);
            }
        }
    }

    /** Takes the place of a check while the node cannot write, or the catalogue has failed. */
    Duration pause(boolean failed) {
        if (failed) {
            listing.clear();
        }
        leased = Listing.Leased.NONE;
        revision = 0;
        return IDLE;
    }

    private boolean hasLeases(Catalog catalog) {
        return catalog.namespace(namespace).services().values().stream()
                .flatMap(service -> service.instances().stream())
                .anyMatch(row -> CatalogTables.EUREKA.equals(row.row().get("source")));
    }

    static boolean isPresent(Catalog catalog, String id) {
        Catalog.Node node = catalog.nodes().get(id);
        return node != null && (node.standing() == Standing.UP || node.standing() == Standing.SUSPECT);
    }

    /** Lets nodes with lower IDs go first, so that few write the same. Not all of them need to serve Eureka's API. */
    private long delay(Catalog catalog) {
        long lower = catalog.nodes().keySet().stream()
                .filter(id -> id.compareTo(registry.self()) < 0 && isPresent(catalog, id))
                .count();
        return IDLE.toMillis() * (Long.SIZE - Long.numberOfLeadingZeros(lower));
    }

    /** A node that may be cut off itself keeps the instances as a last resort. */
    private void mark(CatalogWrite write, Catalog catalog, Registration row) {
        Catalog.Node node = catalog.nodes().get(row.node());
        boolean mayBeCutOff = node == null
                ? catalog.nodes().keySet().stream()
                        .noneMatch(id -> !id.equals(registry.self()) && isPresent(catalog, id))
                : node.standing() == Standing.KEPT;
        InstanceRows.expire(write, row.key(), mayBeCutOff && row.instance().status() == Instance.Status.UP);
    }

    private void expire(Name name) {
        WriteResult result =
                registry.edit(name, rows -> leases.isExpired(name) ? rows.removeOwn() : registry.nothing());
        if (result.version() > 0) {
            log.info("Removed instance {}, since its lease has expired", name);
        }
        leases.tick();
    }

    private boolean needsRepair(List<Registration> rows) {
        Registration first = rows.get(0);
        return !leased.fromPeer()
                && (rows.size() > 1 || first.state() != State.INTACT)
                && registry.owns(first)
                && (first.state() != State.EXPIRED || leases.isConfirmed(first.name()));
    }

    /** Renews the lease, since the rows that are deleted may be those whose node gets the heartbeats. */
    private void repair(Name name) {
        registry.edit(name, rows -> {
            Registration row = rows.current();
            return row != null && registry.owns(row) ? rows.put(row.instance(), row.origin()) : registry.nothing();
        });
    }
}
