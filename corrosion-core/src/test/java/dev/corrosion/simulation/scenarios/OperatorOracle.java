package dev.corrosion.simulation.scenarios;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.WriteResult;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.named.ExistingTables;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows which acknowledged writes must be readable, whatever an operator does.
 *
 * <p>A volume <em>owes</em> each write that its node has acknowledged, shown or listed as received. The debt ends only when
 * the operator destroys the volume, and returns with a backup of it. No key is used twice and the value of a row only grows,
 * so a later write is one with a larger value, and no conflict rule of the product is repeated here.
 *
 * <p>The debt of an agent also ends when the tables have moved, and that of a volume when it is damaged. What a node can know
 * of others follows from the messages that have reached it.
 */
final class OperatorOracle implements Invariant {

    /** Value of a write that deletes its row. */
    static final long DELETED = Long.MAX_VALUE;

    private static final String[] TABLES = {"orders", "outbox", "leases"};
    private static final Pattern LOSS = Pattern.compile("was damaged|has lost the versions|was found in place of");
    private static final Pattern LEFT_OUT_FILE = Pattern.compile("corrosion\\.db-left-out-\\w+\\.db");

    /** Documented rules by which a write may be lost, or an expired row stays. */
    enum Excuse {
        /**
         * A renewal is lost if only nodes had it that were stopped or cut off, or had been back for less than 12
         * s. The deleting node must have heard of a member within 12 s, or have seen all members leave.
         */
        RENEWAL_OUT_OF_REACH,
        /**
         * A node trusts its own rows and clock if its database was never restored or in a cluster, or has heard of
         * no member for {@code corrosion.cluster.membership.retention}, added up over its runs.
         */
        CLUSTER_OF_ONE,
        /** Either has let a backup displace older ones, although it lacked a write. */
        BACKUP_OUT_OF_REACH,
        /**
         * A snapshot has left out a row that has been updated. A warning names a file, and the oracle finds the
         * row in it.
         */
        LEFT_OUT_AND_SAVED,
        /** An update stays invisible if the insert of its row was destroyed with its volumes. The node must still store the value. */
        INSERT_LOST,
        /**
         * Nothing expires if half of the members were lost at once. A warning must say so, and the operator
         * follows it. Nodes that are replaced one by one have no such exception.
         */
        NO_MAJORITY,
        /** Only damaged volumes had the write, and a node has warned of the loss. */
        DAMAGED_AND_WARNED,
        /** A later update of the row was only in a WAL whose file was set back, so healing may have carried over an outdated value. */
        OUTDATED_FILE,
        /** Only a volume had the write that was set back as a whole, which nothing can tell. */
        VOLUME_SET_BACK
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

    record Write(RowKey key, long value, long at, Machine machine, ActorId actor, long version) {

        /** Two nodes can write the same value, and a row does not show whose it is. */
        boolean covers(Write other) {
            return key.equals(other.key) && value >= other.value;
        }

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

    /** Whether the tables are in a named database. */
    boolean named;

    private final World world;
    private final FleetFindings findings;
    private final Contacts contacts;
    private final List<Write> writes = new ArrayList<>();
    private final Map<Machine, Set<Write>> owed = new HashMap<>();
    private final Map<Machine, Map<RowKey, Long>> leases = new HashMap<>();

    /** Rows that an application has deleted or a node has expired, even if that was lost later. */
    private final Set<RowKey> removed = new HashSet<>();

    /** Largest values of the rows that nodes have left out, saved and warned of. */
    private final Map<RowKey, Long> saved = new HashMap<>();

    private final Set<Path> savedFiles = new HashSet<>();

    /** Writes that only damaged volumes owed. A ledger that was set back may list their numbers, so only their values count. */
    private final Set<Write> damaged = new LinkedHashSet<>();

    private final List<Write> lastDamaged = new ArrayList<>();

    /** Those of the damaged writes whose database file was older than its WAL. */
    private final Set<Write> besideOutdatedFile = new HashSet<>();

    /** Rows that the last check has found waiting for a lost insert. */
    private final Set<RowKey> invisible = new HashSet<>();

    /** Warnings of damage or loss, and how many were known before the last damage. */
    private final Set<String> lossWarnings = new HashSet<>();

    private int earlierLossWarnings;

    private final Map<Excuse, Set<RowKey>> excuses = new EnumMap<>(Excuse.class);

    OperatorOracle(World world, FleetFindings findings, Contacts contacts) {
        this.world = world;
        this.findings = findings;
        this.contacts = contacts;
    }

    /** Returns the open node that has the application's tables on a machine, or null. */
    @Nullable NodeRun node(Machine machine) {
        return named ? machine.runningNamed() : machine.schema.isEmpty() ? null : machine.running();
    }

    List<NodeRun> nodes() {
        return world.machines.stream()
                .map(this::node)
                .filter(Objects::nonNull)
                .filter(this::isJudged)
                .toList();
    }

    /** Returns the nodes that keep the application's tables without declaring them. */
    private List<NodeRun> agents() {
        return world.running().stream()
                .filter(process -> !named && process.isOf(""))
                .toList();
    }

    /** A damaged node is not ready, and owes nothing. */
    private boolean isJudged(NodeRun process) {
        return process == node(process.machine()) && !process.database().isDamaged();
    }

    static Map<RowKey, Long> rows(NodeRun process) {
        // An agent has no tables until it has learned of them.
        boolean hasTables =
                !process.isOf("") || process.node().status().tables().containsAll(List.of(TABLES));
        return hasTables ? rows(process, TABLES) : Map.of();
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
        Write write = new Write(key, value, world.time.now(), machine, result.actorId(), result.version());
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
        NodeStatus status = process.node().status();
        status.warnings().stream()
                .flatMap(warning -> LEFT_OUT_FILE.matcher(warning).results())
                .map(match -> status.database().resolveSibling(match.group()))
                .filter(savedFiles::add)
                .forEach(this::readSaved);
        status.warnings().stream()
                .filter(LOSS.asPredicate())
                .map(warning -> process.machine() + warning)
                .forEach(lossWarnings::add);
        if (status.counters().getOrDefault("corrosion.verify.rows.diverged", 0L) > 0) {
            findings.add(Check.NO_DIVERGENCE, process.machine() + ": " + status.warnings());
        }
        addDebt(process, status);
    }

    private void addDebt(NodeRun process, NodeStatus status) {
        Map<ActorId, NodeStatus.Versions> versions = status.versions();
        Map<RowKey, Long> rows = rows(process);
        writes.stream()
                .filter(write -> (write.isIn(versions) && !damaged.contains(write))
                        || rows.getOrDefault(write.key(), -1L) == write.value())
                .forEach(owedBy(process.machine())::add);
    }

    private void readSaved(Path file) {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement()) {
            for (String table : TABLES) {
                if (connection.getMetaData().getTables(null, null, table, null).next()) {
                    ResultSet rows = statement.executeQuery("SELECT id, coalesce(n, -1) FROM " + table);
                    while (rows.next()) {
                        saved.merge(new RowKey(table, rows.getLong(1)), rows.getLong(2), Math::max);
                    }
                }
            }
        } catch (SQLException e) {
            throw new AssertionError("cannot read " + file, e);
        }
    }

    /** @param backup the writes of the backup that replaces the database; null if it is empty now */
    void replaced(Machine machine, @Nullable Collection<Write> backup) {
        owed.put(machine, new LinkedHashSet<>(Objects.requireNonNullElse(backup, List.of())));
        contacts.volumeChanged(machine, named, backup != null);
    }

    /**
     * Ends the debt of stopped volumes whose files are damaged. What any other volume owes stays.
     *
     * @param outdated those of the machines whose database file was set back without its WAL
     */
    void damaged(List<Machine> machines, Set<Machine> outdated) {
        nodes().forEach(this::observe);
        lastDamaged.clear();
        lastDamaged.addAll(allOwed().toList());
        machines.forEach(machine -> owedBy(machine).clear());
        lastDamaged.removeAll(allOwed().toList());
        damaged.addAll(lastDamaged);
        lastDamaged.stream().filter(write -> outdated.contains(write.machine())).forEach(besideOutdatedFile::add);
        earlierLossWarnings = lossWarnings.size();
    }

    /** Judges the named database from now on. A move leaves the rows behind that are invisible for good. */
    void beginMove() {
        named = true;
        owed.values().forEach(debt -> debt.removeIf(write -> invisible.contains(write.key())));
    }

    /** Checks that a node has warned if the last damage has cost a write, when all nodes agree again. */
    void checkLosses(NodeRun process, boolean leavesTrace) {
        Map<RowKey, Long> rows = rows(process);
        for (Write write : lastDamaged) {
            Long value = rows.get(write.key());
            if (value == null ? removed.contains(write.key()) || isSaved(write) : value >= write.value()) {
                continue;
            }
            if (lossWarnings.size() > earlierLossWarnings) {
                excuse(Excuse.DAMAGED_AND_WARNED, write.key());
            } else if (!leavesTrace) {
                excuse(Excuse.VOLUME_SET_BACK, write.key());
            } else {
                findings.add(Check.LOSS_REPORTED, "no node has warned of the loss of " + write);
            }
        }
    }

    void excuse(Excuse excuse, RowKey key) {
        if (excuses.computeIfAbsent(excuse, none -> new HashSet<>()).add(key)) {
            world.log.note("excused: " + excuse + " " + key);
        }
    }

    @Override
    public void started(NodeRun process) {
        if (isJudged(process)) {
            leases.put(process.machine(), rows(process, "leases"));
        }
    }

    @Override
    public void stopping(NodeRun process) {
        if (isJudged(process)) {
            observe(process);
            if (process.node().handOver().equals(SimulatedNode.HANDED_OVER) && !isRefusedMove(process.machine())) {
                checkHandOver(process);
            }
        }
    }

    /** The writes are still in the global database then, so the named one has none to hand over. */
    private boolean isRefusedMove(Machine machine) {
        return named
                && machine.existingTables == ExistingTables.MOVE
                && machine.named().failure() != null;
    }

    /** A node that stops without a warning may lose its disk, so other volumes must owe all that its own does. */
    private void checkHandOver(NodeRun process) {
        nodes().forEach(this::observe);
        List<NodeRun> agents = agents();
        agents.forEach(agent -> addDebt(agent, agent.node().status()));
        for (Write write : owedBy(process.machine())) {
            if (owing(other -> other.covers(write)).size() == 1
                    && Stream.concat(nodes().stream(), agents.stream())
                            .noneMatch(other -> other != process && reflects(other, write))) {
                findings.add(Check.NOTHING_LOST, process.machine() + " has stopped without handing over " + write);
            }
        }
    }

    /** A ledger does not list the versions of forgotten actors, whose writes have been overwritten or deleted. */
    private boolean reflects(NodeRun process, Write write) {
        Long value = rows(process).get(write.key());
        return isSaved(write) || (value == null ? removed.contains(write.key()) : value >= write.value());
    }

    @Override
    public void committed(NodeRun process) {
        if (isJudged(process)) {
            Map<RowKey, Long> after = rows(process, "leases");
            Objects.requireNonNull(leases.put(process.machine(), after)).forEach((lease, end) -> {
                if (!after.containsKey(lease) && hasDeleted(process, lease)) {
                    expired(process, lease, end);
                }
            });
        }
    }

    private static boolean hasDeleted(NodeRun process, RowKey key) {
        return !process.node()
                .query("SELECT 1 FROM corrosion_changes WHERE \"table\" = '" + key.table() + "' AND pk = '[" + key.id()
                        + "]' AND cl % 2 = 0 AND site_id = '"
                        + process.node().actorId().toString().replace("-", "") + "'")
                .isEmpty();
    }

    /** Judges the deletion of a lease, which no application makes. */
    private void expired(NodeRun process, RowKey lease, long end) {
        String what =
                process.machine() + " has deleted " + lease + ", which it knew to end at " + end + ", at " + now();
        world.log.note(what);
        nodes().forEach(this::observe);
        removed.add(lease);
        List<Machine> renewed = owing(write -> write.key().equals(lease) && write.value() > now());
        if (renewed.isEmpty()) {
            return;
        }
        if (contacts.isClusterOfOne(process)) {
            excuse(Excuse.CLUSTER_OF_ONE, lease);
        } else if (end > now()) {
            findings.add(Check.NOT_EXPIRED_EARLY, what);
        } else if (contacts.isInClusterWithout(process, renewed)) {
            excuse(Excuse.RENEWAL_OUT_OF_REACH, lease);
        } else {
            findings.add(Check.RENEWAL_KEPT, what + ", but " + renewed + " had a renewal");
        }
    }

    /** Judges a scheduled backup that displaces older ones, of a node whose schema fits all rows. */
    void displacesBackups(NodeRun process) {
        Map<RowKey, Long> rows = rows(process);
        allOwed()
                .filter(write -> !isRecent(write) && !removed.contains(write.key()))
                .filter(write -> rows.getOrDefault(write.key(), -1L) < write.value() && !isSaved(write))
                .forEach(write -> {
                    Excuse documented = excuseForLacking(process, write);
                    if (documented != null) {
                        excuse(documented, write.key());
                    } else if (contacts.isClusterOfOne(process)
                            || contacts.isInClusterWithout(process, owing(write::equals))) {
                        excuse(Excuse.BACKUP_OUT_OF_REACH, write.key());
                    } else {
                        findings.add(Check.BACKUPS_KEPT, process.machine() + " deletes backups without " + write);
                    }
                });
    }

    /** A volume also owes a write when its row has got the same value from a later one, which may still be on its way. */
    private boolean isRecent(Write write) {
        return writes.stream()
                .anyMatch(same -> same.key().equals(write.key())
                        && same.value() == write.value()
                        && same.at() >= world.time.now() - Contacts.RECENT);
    }

    private List<Machine> owing(Predicate<Write> wanted) {
        return world.machines.stream()
                .filter(machine -> owedBy(machine).stream().anyMatch(wanted))
                .toList();
    }

    /** A row that was never updated can always be told from a deleted one, so saving it is not enough. */
    private boolean isSaved(Write write) {
        return saved.getOrDefault(write.key(), -1L) >= write.value()
                && writes.stream()
                                .filter(other -> other.key().equals(write.key()))
                                .count()
                        > 1;
    }

    /** Returns the rule by which a node may lack the value of a write that is owed. */
    private @Nullable Excuse excuseForLacking(NodeRun process, Write write) {
        if (awaitsLostInsert(process, write)) {
            invisible.add(write.key());
            return Excuse.INSERT_LOST;
        }
        boolean wasCarriedOver = rows(process).containsKey(write.key())
                && besideOutdatedFile.stream().anyMatch(later -> later.value() != DELETED && later.covers(write));
        return wasCarriedOver ? Excuse.OUTDATED_FILE : null;
    }

    private boolean awaitsLostInsert(NodeRun process, Write update) {
        RowKey key = update.key();
        Write insert = writes.stream()
                .filter(write -> write.key().equals(key))
                .findFirst()
                .orElseThrow();
        String stored = "SELECT 1 FROM __corrosion_incomplete JOIN __corrosion_parked USING (tbl, pk) WHERE tbl = '"
                + key.table() + "' AND pk = x'" + HexFormat.of().formatHex(PackedKey.pack(List.of(key.id())))
                + "' AND cid = 'n' AND val >= " + update.value();
        return !damaged.contains(insert)
                && owing(insert::equals).isEmpty()
                && !process.node().query(stored).isEmpty();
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
        invisible.removeAll(rows.keySet());
        allOwed().forEach(write -> {
            if (write.value() == DELETED) {
                if (rows.containsKey(write.key())) {
                    findings.add(Check.STAYS_DELETED, process.machine() + " has the row of " + write);
                }
            } else if (rows.containsKey(write.key())
                    ? rows.getOrDefault(write.key(), -1L) < write.value()
                    : !removed.contains(write.key())) {
                Excuse documented = isSaved(write) ? Excuse.LEFT_OUT_AND_SAVED : excuseForLacking(process, write);
                if (documented != null) {
                    excuse(documented, write.key());
                } else {
                    findings.add(
                            Check.NOTHING_LOST, process.machine() + " has " + rows.get(write.key()) + " for " + write);
                }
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

    String summary() {
        Map<Excuse, Integer> rows = new EnumMap<>(Excuse.class);
        excuses.forEach((excuse, keys) -> rows.put(excuse, keys.size()));
        return allOwed().count() + " of " + writes.size() + " writes owed, exceptions " + rows;
    }
}
