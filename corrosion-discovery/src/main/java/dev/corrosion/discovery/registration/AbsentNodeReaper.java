package dev.corrosion.discovery.registration;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.NodeAvailability;
import dev.corrosion.discovery.catalog.RepeatedTask;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.discovery.writer.Table;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.spring.internal.NodeLifecycle;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the catalogue rows of nodes that have been absent for a configured time, including the services that they
 * registered for other processes. Lookups of a node's own instances do not depend on it, since they exclude absent nodes at
 * once; it keeps the tables from growing without bound.
 *
 * <p>Instances of other processes that use a node as their agent may be called while it restarts. {@value #CLIENT_SECONDS} s
 * after it was stopped or restarted, those of applications are deleted, unless they have connected again; those of Consul's API
 * get the status DOWN. If it does not answer, both get the status DOWN, which it resets at its next check after its return.
 *
 * <p>An agent refuses applications until it has the data of the cluster. It deletes nothing meanwhile, and their time begins
 * afterwards. Only it knows when that is, so others leave to it the applications of an agent that it has replaced.
 * A node that cannot write misses the changes of others, so its times begin anew afterwards, too.
 *
 * <p>Otherwise only the present node with the lowest ID deletes rows; concurrent deletion by two nodes would be harmless. Rows of
 * {@link Standing#KEPT} nodes are deleted after 6 hours at the earliest, because this node cannot tell whether it or
 * they are partitioned, but before membership forgets that they are down. A deleted node that is still running
 * registers again.
 */
@Internal
public final class AbsentNodeReaper implements AutoCloseable {

    /** Time for applications to connect again after a restart of their agent. */
    static final int CLIENT_SECONDS = 30;

    /** Start time that no run has. */
    private static final long NO_RUN = Long.MAX_VALUE;

    private static final String WITHOUT_AGENT = "its agent does not answer";

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    /** Must be shorter than the time after which membership forgets nodes that are down. */
    private static final Duration KEPT_REAP_AFTER = Duration.ofHours(6);

    /** Must be longer than the time for which the clients of Eureka's API may look for another agent, with a usual lease. */
    private static final Duration EUREKA_REAP_AFTER = Duration.ofMinutes(20);

    /** Condition for rows of {@code checks}. Those of Eureka's agents have to outlast their nodes, and expire by themselves. */
    private static final String OF_INSTANCE = "kind <> '" + CatalogTables.EUREKA_AGENT + "'";

    /** The present node that started on the machine of a node when that went away, or later. */
    private static final String SUCCESSOR = """
            SELECT later.id FROM corrosion_members gone JOIN corrosion_members later
                ON later.host = gone.host OR later.name = gone.name
            WHERE gone.id = ? AND later.state IN ('ALIVE', 'SUSPECT')
                AND later.started_at > max(gone.started_at, gone.since - ?)
            ORDER BY later.host = gone.host DESC, later.name = gone.name DESC, later.started_at DESC LIMIT 1""";

    private static final Logger log = LoggerFactory.getLogger(AbsentNodeReaper.class);

    private final Corrosion corrosion;
    private final Duration reapAfter;
    private final Clock clock;
    private final Map<String, Instant> absentSince = new HashMap<>();
    private final RepeatedTask timer;

    /** Start time of the run of this node at the last check. It only tells runs apart, since its clock may have been wrong. */
    private @Nullable Instant run;

    /** Time since which this node has accepted applications; null while it does not. */
    private @Nullable Instant availableSince;

    /**
     * Starts a periodic check. Does not take ownership of {@code corrosion}.
     *
     * @param clock measures absences, so it should be a {@code SteadyClock}
     */
    public AbsentNodeReaper(Corrosion corrosion, Duration reapAfter, Clock clock) {
        this.corrosion = corrosion;
        this.reapAfter = reapAfter;
        this.clock = clock;
        this.availableSince = corrosion.unavailable().isEmpty() ? clock.instant() : null;
        this.timer = new RepeatedTask(
                "corrosion-reaper", "delete the catalogue rows of absent nodes", CHECK_INTERVAL, this::checkIfRunning);
        timer.start(CHECK_INTERVAL);
    }

    @Override
    public void close() {
        timer.stop();
    }

    private Duration checkIfRunning() {
        try {
            check();
        } catch (RuntimeException e) {
            if (!NodeLifecycle.isStopped(corrosion)) {
                throw e;
            }
        }
        return CHECK_INTERVAL;
    }

    /** Runs one check; called by the timer. */
    public synchronized void check() {
        if (corrosion.unavailable().isPresent() || !corrosion.syncState().may(SyncState.Permission.WRITE)) {
            availableSince = null;
            absentSince.clear();
            return;
        }
        NodeAvailability nodes = NodeAvailability.of(MemberQuery.DETAILS.read(corrosion));
        Set<String> absent = nodesWithRows();
        absent.removeIf(node -> isPresent(node, nodes));
        absentSince.keySet().retainAll(absent);
        Instant now = clock.instant();
        absent.forEach(node -> absentSince.putIfAbsent(node, now));
        NodeStatus self = corrosion.status();
        if (availableSince == null || (run != null && !run.equals(self.startedAt()))) {
            availableSince = now;
        }
        run = self.startedAt();
        if (!availableSince.plusSeconds(CLIENT_SECONDS).isAfter(now)) {
            removeClients(self.actorId().toString(), self.startedAt().toEpochMilli());
        }
        unmarkClients(self.startedAt().toEpochMilli());
        boolean lowest = isLowest(nodes);
        absentSince.forEach((node, since) -> {
            if (since.plusSeconds(CLIENT_SECONDS).isAfter(now) || !decidesOnClients(node, lowest)) {
                return;
            }
            NodeAvailability.Node known = nodes.byId().get(node);
            if (known != null && known.hasLeft()) {
                removeClients(node, NO_RUN);
            } else if (nodes.standing(node, null, false) == Standing.OUT) {
                markClients(node, NO_RUN);
            }
        });
        if (lowest) {
            absentSince.forEach((node, since) -> {
                Duration retention = retention(node, nodes.standing(node, null, false));
                if (!since.plus(retention).isAfter(now)) {
                    remove(node, retention);
                }
            });
        }
    }

    private boolean decidesOnClients(String node, boolean lowest) {
        List<Row> successor = ModuleSql.query(corrosion, Statement.of(SUCCESSOR, node, CLIENT_SECONDS * 1000));
        return successor.isEmpty()
                ? lowest
                : corrosion.actorId().toString().equals(successor.get(0).getString("id"));
    }

    private void removeClients(String node, long exceptRun) {
        new CatalogWrite()
                .delete(
                        Table.SERVICES,
                        "node_id = ? AND source = ? AND node_started <> ?",
                        node,
                        CatalogTables.CLIENT,
                        exceptRun)
                .commit(corrosion);
        markClients(node, exceptRun);
    }

    /** Takes instances out of the catalogue, but keeps their rows for the case that their agent returns. */
    private void markClients(String node, long exceptRun) {
        String clients = "node_id = ? AND source IN (?, ?) AND node_started <> ? AND " + CatalogTables.SERVING;
        new CatalogWrite()
                .setStatus(
                        ServiceStatus.DOWN,
                        WITHOUT_AGENT,
                        clients,
                        node,
                        CatalogTables.CLIENT,
                        CatalogTables.API,
                        exceptRun)
                .commit(corrosion);
    }

    /** Restores the clients of this node that others marked because they could not reach it. */
    private void unmarkClients(long started) {
        String marked = "node_id = ? AND node_started = ? AND status = 'DOWN' AND status_detail = ?";

        new CatalogWrite()
                .setStatus(ServiceStatus.UP, "", marked, corrosion.actorId().toString(), started, WITHOUT_AGENT)
                .commit(corrosion);
    }

    private boolean isPresent(String nodeId, NodeAvailability nodes) {
        NodeAvailability.Node node = nodes.byId().get(nodeId);
        return nodeId.equals(corrosion.actorId().toString())
                || (node != null && (node.standing() == Standing.UP || node.standing() == Standing.SUSPECT));
    }

    private Duration retention(String node, Standing standing) {
        Statement leases = Statement.of(
                "SELECT 1 FROM services WHERE node_id = ? AND source = ? LIMIT 1", node, CatalogTables.EUREKA);
        Duration least = standing == Standing.KEPT
                ? KEPT_REAP_AFTER
                : ModuleSql.query(corrosion, leases).isEmpty() ? Duration.ZERO : EUREKA_REAP_AFTER;
        return reapAfter.compareTo(least) < 0 ? least : reapAfter;
    }

    private void remove(String node, Duration absence) {
        log.info("Deleting the catalogue rows of node {}, which has been absent for at least {}", node, absence);
        new CatalogWrite()
                .delete(Table.CHECKS, "node_id = ? AND " + OF_INSTANCE, node)
                .deleteInstances("node_id = ?", node)
                .delete(Table.MACHINES, "node_id = ?", node)
                .commit(corrosion);
    }

    private Set<String> nodesWithRows() {
        return ModuleSql.query(
                        corrosion,
                        Statement.of("SELECT node_id FROM services UNION SELECT node_id FROM machines "
                                + "UNION SELECT node_id FROM checks WHERE " + OF_INSTANCE))
                .stream()
                .map(row -> String.valueOf(row.get(0)))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private boolean isLowest(NodeAvailability nodes) {
        String self = corrosion.actorId().toString();
        return nodes.byId().keySet().stream().noneMatch(id -> id.compareTo(self) < 0 && isPresent(id, nodes));
    }
}
