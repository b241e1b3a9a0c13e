package dev.corrosion.discovery.catalog;

import dev.corrosion.discovery.Standing;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.QueuedLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * The ports of lost nodes that have refused a connection. Membership cannot tell a crash from a partition, but a refusal shows that the
 * process has ended, so whatever listens there later is another program. A port is forgotten when its node is back, or its rows are gone.
 *
 * <p>The port may be closed only while nobody calls it, so this class connects by itself to {@link HttpPorts}. Each process decides alone, and writes
 * nothing to the catalogue: a firewall may refuse only this caller, and the rows of a node that was cut off would reach all others.
 * Only the client of an agent also {@linkplain #adopt adopts} what the agent knows, since it has no file to survive a restart.
 *
 * <p>Thread-safe.
 */
final class Refusals {

    /** A system property of Corrosion's own tests, whose instances have invented addresses. */
    private static final String NO_CHECKS = "dev.corrosion.test.no-port-checks";

    private static final Duration TICK = Duration.ofMillis(100);

    /** The least time between two connections to a port. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** When a large cluster splits, each instance is checked by all callers of the other side. */
    private static final int PROBES_PER_TICK = 5;

    private static final int CONCURRENT_LOOKUPS = 4;

    private static final QueuedLog log = new QueuedLog(Refusals.class);

    private final RefusalFile file;
    private final Executor resolver = new Pool("corrosion-port-names", CONCURRENT_LOOKUPS, Integer.MAX_VALUE);
    private final RepeatedTask timer =
            new RepeatedTask("corrosion-ports", "check the ports of lost nodes", INTERVAL, this::tick);
    private final Sinks.Many<Boolean> added = Sinks.many().replay().latestOrDefault(true);

    private volatile Set<Port> refused;

    /** The ports between two probes, with the time of the next one, in that order. Guarded by this, like the fields below. */
    private final Map<Port, Long> waiting = new LinkedHashMap<>();

    private final Map<Port, PortProbe> probes = new HashMap<>();

    /** The ports of lost nodes that may be called, whether or not they are probed. */
    private Set<Port> callable = Set.of();

    private Set<Port> ofAgent = Set.of();
    private @Nullable List<CatalogRow> lost;
    private boolean hasAdded;
    private boolean stopped;

    Refusals(RefusalFile file) {
        this.file = file;
        this.refused = file.read();
    }

    /** Returns the same object until the ports change. */
    Set<Port> ports() {
        return refused;
    }

    /** Emits on subscription, and after ports were added. */
    Flux<Boolean> additions() {
        return added.asFlux();
    }

    /** Takes the instances of lost nodes from a snapshot, and checks those that may be called. */
    @SuppressWarnings("ReferenceEquality") // snapshots share the list until it changes
    synchronized void follow(Catalog catalog) {
        if (stopped || catalog.lost() == lost || Boolean.getBoolean(NO_CHECKS)) {
            return;
        }
        lost = catalog.lost();
        Set<Port> all = portsOf(lost);
        if (!all.containsAll(refused)) {
            refused = refused.stream().filter(all::contains).collect(Collectors.toUnmodifiableSet());
        }
        addOfAgent(all);
        List<CatalogRow> kept =
                lost.stream().filter(row -> row.standing() != Standing.OUT).toList();
        callable = portsOf(kept);
        watch(kept.stream()
                .filter(row -> HttpPorts.includes(row.row()))
                .map(row -> Port.of(row.row()))
                .filter(port -> !refused.contains(port))
                .collect(Collectors.toSet()));
        if (!timer.isRunning() && !(waiting.isEmpty() && file.update(refused))) {
            timer.start(Duration.ZERO);
        }
    }

    private static Set<Port> portsOf(List<CatalogRow> rows) {
        return rows.stream().map(row -> Port.of(row.row())).collect(Collectors.toSet());
    }

    /** Takes the refusals of the agent. They last like those of this process, also if it moves to an agent that does not know them. */
    synchronized void adopt(Set<Port> ports) {
        ofAgent = ports;
        if (!stopped) {
            addOfAgent(lost == null ? ports : portsOf(lost));
        }
    }

    /** The agent may tell of a refusal before this process sees that the node is lost, or after it has seen the node again. */
    private void addOfAgent(Set<Port> ofLostNodes) {
        Set<Port> more = new HashSet<>(refused);
        ofAgent.stream().filter(ofLostNodes::contains).forEach(more::add);
        if (more.size() > refused.size()) {
            refused = Set.copyOf(more);
            hasAdded = true;
            timer.start(Duration.ZERO);
        }
    }

    /** New ports go first, since each of the others has been checked. */
    private void watch(Set<Port> ports) {
        for (Port port : List.copyOf(probes.keySet())) {
            if (!ports.contains(port)) {
                probes.remove(port).close();
            }
        }
        Map<Port, Long> before = new LinkedHashMap<>(waiting);
        before.keySet().retainAll(ports);
        waiting.clear();
        long now = System.nanoTime();
        ports.stream()
                .filter(port -> !before.containsKey(port) && !probes.containsKey(port))
                .forEach(port -> waiting.put(port, now));
        waiting.putAll(before);
    }

    /** Notes a refusal that a caller has met. Has no effect unless the node of the port is lost. */
    synchronized void report(Port port) {
        PortProbe probe = probes.remove(port);
        if (probe != null) {
            probe.close();
        }
        waiting.remove(port);
        if (callable.contains(port) && !refused.contains(port)) {
            add(port);
            timer.start(Duration.ZERO);
        }
    }

    synchronized void start() {
        stopped = false;
        ofAgent = Set.of();
        lost = null;
    }

    synchronized void stop() {
        stopped = true;
        timer.stop();
        callable = Set.of();
        watch(Set.of());
    }

    /** Emits without the monitor, since the subscribers build snapshots under their own. */
    private Duration tick() {
        if (probe()) {
            added.tryEmitNext(true).orThrow();
        }
        return TICK;
    }

    /** Returns whether ports were added since the last call. */
    private synchronized boolean probe() {
        if (stopped) {
            return false;
        }
        long now = System.nanoTime();
        List<Port> due = waiting.entrySet().stream()
                .limit(PROBES_PER_TICK)
                .filter(next -> now - next.getValue() >= 0)
                .map(Map.Entry::getKey)
                .toList();
        for (Port port : due) {
            probes.put(port, new PortProbe(port, resolver));
            waiting.remove(port);
        }
        Map.copyOf(probes).forEach((port, probe) -> {
            PortProbe.Result result = probe.poll(now);
            if (result != PortProbe.Result.PENDING) {
                probes.remove(port);
                probe.close();
                if (result == PortProbe.Result.REFUSED) {
                    add(port);
                } else {
                    waiting.put(port, now + INTERVAL.toNanos());
                }
            }
        });
        if (file.update(refused) && waiting.isEmpty() && probes.isEmpty()) {
            timer.stop();
        }
        boolean result = hasAdded;
        hasAdded = false;
        return result;
    }

    private void add(Port port) {
        Set<Port> more = new HashSet<>(refused);
        more.add(port);
        refused = Set.copyOf(more);
        hasAdded = true;
        log.info(
                "Port {} of {} has refused a connection, so its instance gets no calls until node {} answers again",
                port.number(),
                port.host(),
                port.nodeId());
    }
}
