package dev.corrosion.simulation;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.WriteResult;
import dev.corrosion.simulation.FleetFindings.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Knows which acknowledged writes must be readable, whatever an operator does.
 *
 * <p>A volume <em>owes</em> each write that its node has acknowledged, shown or listed as received. The debt ends only when
 * the operator destroys the volume, and returns with a backup of it. No key is used twice and the value of a row only grows,
 * so a later write is one with a larger value, and no conflict rule of the product is repeated here.
 */
final class OperatorOracle implements Invariant {

    /** Value of a write that deletes its row. */
    static final long DELETED = Long.MAX_VALUE;

    /** Time for which a node may rely on what it has learned from another. */
    private static final long RECENT = Duration.ofSeconds(12).toNanos();

    /** Documented rules by which a write may be lost. */
    enum Excuse {
        /** A majority has expired a lease whose renewal none of its nodes had. */
        RENEWAL_OUT_OF_REACH,
        /** A cluster of one has expired a lease by its own rows and its own clock. */
        CLUSTER_OF_ONE,
        /** A node has asked for an empty data directory, and the operator has moved its files away. */
        ASKED_FOR_EMPTY_DIRECTORY
    }

    record RowKey(String table, long id) implements Comparable<RowKey> {
        @Override
        public int compareTo(RowKey other) {
            return id == other.id ? table.compareTo(other.table) : Long.compare(id, other.id);
        }

        @Override
        public String toString() {
            return table + " " + id;
        }
    }

    record Write(RowKey key, long value, Machine machine, ActorId actor, long version) {

        boolean isIn(Map<ActorId, NodeStatus.Versions> versions) {
            NodeStatus.Versions held = versions.get(actor);
            return held != null
                    && held.head() >= version
                    && held.gaps().stream().noneMatch(gap -> gap.first() <= version && version <= gap.last());
        }

        @Override
        public String toString() {
            return key + (value == DELETED ? " deleted" : " = " + value) + " on " + machine + " (version " + version
                    + " of " + actor.shortId() + ")";
        }
    }

    /** What is known of a running node. */
    private static final class Run {
        Map<RowKey, Long> leases = Map.of();

        /** When it has started, or last heard of another node. */
        long lastContact;

        boolean hasHadContact;
    }

    private final World world;
    private final FleetFindings findings;
    private final List<Write> writes = new ArrayList<>();
    private final Map<Machine, Set<Write>> owed = new HashMap<>();
    private final Map<Machine, Run> runs = new HashMap<>();

    /** Volumes that are restored or have been in a cluster, so that others may have later writes. */
    private final Set<Machine> shared = new HashSet<>();

    /** Rows that an application has deleted or a node has expired, even if that was lost later. */
    private final Set<RowKey> removed = new HashSet<>();

    private final Map<Excuse, Integer> excuses = new EnumMap<>(Excuse.class);

    /** When a node has last started or the network has last changed. */
    private long lastChange;

    OperatorOracle(World world, FleetFindings findings) {
        this.world = world;
        this.findings = findings;
    }

    static Map<RowKey, Long> rows(NodeRun process) {
        return rows(process, "orders", "outbox", "leases");
    }

    static Map<RowKey, Long> rows(NodeRun process, String... tables) {
        Map<RowKey, Long> rows = new TreeMap<>();
        for (String table : tables) {
            process.node()
                    .query("SELECT id, coalesce(n, -1) AS n FROM " + table)
                    .forEach(row -> rows.put(new RowKey(table, row.getLong("id")), row.getLong("n")));
        }
        return rows;
    }

    /** Returns the true time, in seconds since 1970. */
    long now() {
        return world.time.clock(Duration.ZERO).instant().getEpochSecond();
    }

    void acknowledged(Machine machine, WriteResult result, RowKey key, long value) {
        Write write = new Write(key, value, machine, result.actorId(), result.version());
        world.log.note(write.toString());
        writes.add(write);
        owedBy(machine).add(write);
        if (value == DELETED) {
            removed.add(key);
        }
    }

    Set<Write> owedBy(Machine machine) {
        return owed.computeIfAbsent(machine, none -> new LinkedHashSet<>());
    }

    /** Adds what a node holds now to the debt of its volume. */
    void observe(NodeRun process) {
        Map<ActorId, NodeStatus.Versions> versions = process.node().status().versions();
        Map<RowKey, Long> rows = rows(process);
        writes.stream()
                .filter(write -> write.isIn(versions) || rows.getOrDefault(write.key(), -1L) == write.value())
                .forEach(owedBy(process.machine())::add);
    }

    void wiped(Machine machine) {
        owed.remove(machine);
        shared.remove(machine);
    }

    void restored(Machine machine, Collection<Write> backup) {
        owedBy(machine).addAll(backup);
        shared.add(machine);
    }

    void networkChanged() {
        lastChange = world.time.now();
    }

    void excuse(Excuse excuse, String what) {
        world.log.note("excused: " + excuse + " " + what);
        excuses.merge(excuse, 1, Integer::sum);
    }

    @Override
    public void started(NodeRun process) {
        Run run = new Run();
        run.leases = rows(process, "leases");
        run.lastContact = world.time.now();
        runs.put(process.machine(), run);
        lastChange = world.time.now();
    }

    @Override
    public void stopping(NodeRun process) {
        observe(process);
    }

    @Override
    public void delivered(Delivery delivery) {
        Machine to = world.machineAt(delivery.to());
        Run run = runs.get(to);
        if (run != null && !delivery.from().equals(delivery.to())) {
            run.lastContact = world.time.now();
            run.hasHadContact = true;
            shared.add(to);
        }
    }

    @Override
    public void committed(NodeRun process) {
        Run run = runs.get(process.machine());
        if (run == null) {
            return;
        }
        Map<RowKey, Long> before = run.leases;
        run.leases = rows(process, "leases");
        before.forEach((lease, end) -> {
            if (!run.leases.containsKey(lease) && hasDeleted(process, lease)) {
                expired(process.machine(), run, lease, end);
            }
        });
    }

    private static boolean hasDeleted(NodeRun process, RowKey key) {
        return !process.node()
                .query("SELECT 1 FROM corrosion_changes WHERE \"table\" = '" + key.table() + "' AND pk = '[" + key.id()
                        + "]' AND cl % 2 = 0 AND site_id = '"
                        + process.node().actorId().toString().replace("-", "") + "'")
                .isEmpty();
    }

    /** Judges the deletion of a lease, which no application makes. */
    private void expired(Machine machine, Run run, RowKey lease, long end) {
        String what = machine + " has deleted " + lease + ", which it knew to end at " + end + ", at " + now();
        world.log.note(what);
        world.running().forEach(this::observe);
        List<Machine> renewed = world.machines.stream()
                .filter(holder ->
                        owedBy(holder).stream().anyMatch(write -> write.key().equals(lease) && write.value() > now()))
                .toList();
        removed.add(lease);
        if (renewed.isEmpty()) {
            return;
        }
        long silence = world.time.now() - run.lastContact;
        boolean isAlone = !shared.contains(machine)
                || silence >= world.membership.retention().toNanos() - RECENT;
        if (isAlone) {
            excuse(Excuse.CLUSTER_OF_ONE, what);
        } else if (end > now()) {
            findings.add(Check.NOT_EXPIRED_EARLY, what);
        } else if (run.hasHadContact && silence < RECENT && renewed.stream().noneMatch(at -> reaches(machine, at))) {
            excuse(Excuse.RENEWAL_OUT_OF_REACH, what);
        } else {
            findings.add(Check.RENEWAL_KEPT, what + ", but " + renewed + " had a renewal");
        }
    }

    private boolean reaches(Machine from, Machine to) {
        return to.running() != null
                && !world.links.apply(from.address, to.address).cut()
                && world.time.now() - lastChange >= RECENT;
    }

    /** Checks a node that has become ready in a rollout against the rows that the cluster showed before. */
    void checkReady(NodeRun process, Release release, Map<RowKey, Long> before) {
        Map<RowKey, Long> rows = rows(process);
        before.forEach((key, value) -> {
            if (!removed.contains(key) && rows.getOrDefault(key, -1L) < value) {
                findings.add(
                        Check.READY_WITH_ALL_ROWS, process.machine() + " of " + release + " is ready without " + key);
            }
        });
        // The operator relies on its readiness, and destroys the next volume.
        writes.stream()
                .filter(write -> before.getOrDefault(write.key(), -1L) == write.value())
                .forEach(owedBy(process.machine())::add);
    }

    /** Checks a node whose schema fits all rows, when the nodes of all volumes run and agree. */
    void check(NodeRun process) {
        Map<RowKey, Long> rows = rows(process);
        allOwed().forEach(write -> {
            if (write.value() == DELETED) {
                if (rows.containsKey(write.key())) {
                    findings.add(Check.STAYS_DELETED, process.machine() + " has the row of " + write);
                }
            } else if (rows.containsKey(write.key())
                    ? rows.getOrDefault(write.key(), -1L) < write.value()
                    : !removed.contains(write.key())) {
                findings.add(Check.NOTHING_LOST, process.machine() + " has " + rows.get(write.key()) + " for " + write);
            }
        });
        rows.forEach((key, value) -> {
            if (writes.stream().noneMatch(write -> write.key().equals(key) && write.value() == value)) {
                findings.add(Check.NOTHING_INVENTED, process.machine() + " has " + key + " = " + value);
            }
        });
    }

    private Stream<Write> allOwed() {
        return writes.stream().filter(write -> owed.values().stream().anyMatch(debt -> debt.contains(write)));
    }

    Map<Excuse, Integer> excuses() {
        return excuses;
    }

    String summary() {
        return allOwed().count() + " of " + writes.size() + " writes owed, exceptions " + excuses;
    }
}
