package dev.corrosion.simulation.scenarios;

import dev.corrosion.Member;
import dev.corrosion.internal.BackupStep;
import dev.corrosion.named.ExistingTables;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.scenarios.OperatorOracle.RowKey;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The machines of one application, and the single steps that an operator takes with them. The oracle learns of each. */
final class OperatedCluster {

    private static final Duration STEP = Duration.ofSeconds(4);

    static final String DATABASE = "shop";

    private static final String NEEDS_SNAPSHOT = "refuses writes until it can install a snapshot";

    private static final Pattern FORGET = Pattern.compile("corrosion\\.database\\.forget=([\\w,]+)");

    /** A backup, and the writes that its node owed. */
    record Saved(Path file, List<OperatorOracle.Write> writes) {}

    final World world;
    final FleetFindings findings;
    final OperatorOracle oracle;
    final OperatorWorkload workload;

    /** Machines that are in use. The first keeps its address. */
    final List<Machine> machines = new ArrayList<>();

    final List<Saved> backups = new ArrayList<>();

    /** Release with which nodes start. */
    Release release = Release.LENIENT;

    /** Whether the first machine has seed nodes. */
    boolean firstHasSeeds;

    ExistingTables existingTables = ExistingTables.REFUSE;

    /** A node without tables that keeps running, or null. */
    private @Nullable Machine agent;

    private final Contacts contacts;
    private final Random random;
    private final Path directory;
    private final Map<Machine, Long> startedAt = new HashMap<>();
    private int backupsMade;

    /** The value of {@code corrosion.readiness.timeout}. */
    private Duration patience = Duration.ofSeconds(10);

    OperatedCluster(World world, Random random, Path directory) {
        this.world = world;
        this.random = random;
        this.directory = directory;
        this.findings = new FleetFindings(world);
        this.contacts = new Contacts(world);
        this.oracle = new OperatorOracle(world, findings, contacts);
        this.workload = new OperatorWorkload(world, random, oracle);
        world.watch(contacts);
        world.watch(oracle);
    }

    /** Starts the node of a machine with the present release, or with the lenient one if its rows do not fit that. */
    void start(Machine machine) {
        if (!tryStart(machine, release)) {
            release = Release.LENIENT;
            tryStart(machine, release);
        }
    }

    /** Returns false if the rows of the volume do not fit the release. */
    boolean tryStart(Machine machine, Release wanted) {
        machine.schema = wanted.schema;
        machine.allowDestructive = true;
        machine.name = "shop";
        machine.database = oracle.named ? DATABASE : null;
        machine.existingTables = existingTables;
        machine.patience = patience;
        machine.seeds = machine == machines.get(0) && !firstHasSeeds ? List.of() : seeds();
        world.log.note(machine + " gets " + wanted);
        try {
            machine.start();
        } catch (AssertionError e) {
            if (wanted == Release.LENIENT || !String.valueOf(e.getCause()).contains("orders")) {
                throw e;
            }
            world.log.note(machine + " does not start: " + e.getCause());
            return false;
        }
        startedAt.put(machine, world.time.now());
        return true;
    }

    private List<String> seeds() {
        return Stream.concat(machines.stream(), Stream.ofNullable(agent))
                .map(World::seedNode)
                .toList();
    }

    void startAgent() {
        agent = world.add();
        agent.schema = "";
        agent.seeds = seeds();
        agent.start();
    }

    /** Returns the node with the application's tables on a machine where it is open. */
    NodeRun node(Machine machine) {
        return Objects.requireNonNull(oracle.node(machine));
    }

    void stop(Machine machine, boolean kill) {
        if (!kill) {
            machine.leave();
            world.runUntil(() -> machine.running() == null, Duration.ofSeconds(30));
        }
        machine.crash(1);
    }

    void wipe(Machine machine) {
        world.log.note(machine + " loses its volume");
        machine.wipe();
        contacts.volumeChanged(machine, false, false);
        oracle.replaced(machine, null);
    }

    /** Destroys the volume of a stopped machine, and returns the machine that takes its place. */
    Machine replace(Machine machine, boolean newAddress) {
        wipe(machine);
        if (!newAddress || machine == machines.get(0)) {
            return machine;
        }
        Machine next = world.add();
        next.waitForSync = machine.waitForSync;
        machines.set(machines.indexOf(machine), next);
        return next;
    }

    /** Lets the nodes that start from now on move the tables to the named database. */
    void beginMove() {
        oracle.beginMove();
        existingTables = ExistingTables.MOVE;
        backups.clear();
    }

    /** Returns whether the nodes agree on the moved tables. */
    boolean endMove() {
        if (!settle()) {
            return false;
        }
        existingTables = ExistingTables.IGNORE;
        if (agent != null) {
            oracle.owedBy(agent).clear(); // it does not hold the named database, and a move is never repeated
        }
        return true;
    }

    /** Does what the schedule does when a backup is due. */
    void backUpOnSchedule(NodeRun process) {
        if (process.database().isDamaged()) {
            return; // a real node checks its backup, and discards a damaged one
        }
        BackupStep step = BackupStep.of(process.node().syncState(), BackupStep.PATIENCE);
        if (step != BackupStep.WAIT) {
            backUp(process);
        }
        if (step == BackupStep.WRITE_AND_DELETE_OLD && process.isOf(Release.LENIENT.schema)) {
            oracle.displacesBackups(process);
        }
    }

    void backUp(NodeRun process) {
        Path file = directory.resolve("backup" + backupsMade++ + ".db");
        world.log.note(process.machine() + " makes " + file.getFileName());
        oracle.observe(process);
        Saved saved = new Saved(file, List.copyOf(oracle.owedBy(process.machine())));
        try {
            process.node().backingUp();
            process.database().copy(file, (written, expected) -> true);
        } catch (SQLException e) {
            throw new AssertionError(process.machine() + " makes no backup", e);
        }
        CompletableFuture<Void> durable = process.database().durable();
        world.runUntil(durable::isDone, STEP);
        backups.add(saved);
    }

    /** Does what {@code corrosion restore --directory} does, on a stopped machine. A named database may keep its global one. */
    void restore(Machine machine, Saved backup) {
        Path file = oracle.named ? machine.file(DATABASE) : machine.file();
        if (!oracle.named || random.nextBoolean()) {
            wipe(machine);
        }
        world.log.note(machine + " gets " + backup.file().getFileName());
        try {
            Machine.wipe(Files.createDirectories(Objects.requireNonNull(file.getParent())));
            Files.copy(backup.file(), file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        oracle.replaced(machine, backup.writes());
    }

    /** Blocks a machine, or only the port of its named database. */
    void block(Machine machine) {
        if (oracle.named && random.nextBoolean()) {
            world.log.note("the second port of " + machine + " is blocked");
            world.links.block(machine.namedAddress);
        } else {
            world.cutOff(machine);
        }
        contacts.networkChanged();
    }

    /** Lets some machines reach only each other. */
    void separate(List<Machine> part) {
        world.separate(part);
        contacts.networkChanged();
    }

    void unblock() {
        world.log.note("the network is open");
        world.links.heal();
        contacts.networkChanged();
    }

    void setClock(Machine machine, Duration skew) {
        world.log.note("the clock of " + machine + " is ahead by " + skew);
        machine.skew = skew;
        if (machine.running() != null) {
            machine.process().adjustClock();
        }
    }

    boolean isReady(Machine machine) {
        return machine.running() != null
                && (!oracle.named || machine.named().isReady())
                && node(machine).node().syncState().isReady();
    }

    List<NodeRun> ready() {
        return machines.stream().filter(this::isReady).map(this::node).toList();
    }

    boolean awaitReady(Machine machine, Duration limit) {
        world.runUntil(() -> isReady(machine) || machine.running() == null, limit);
        return isReady(machine);
    }

    /** Lets time pass, in which the application renews its leases. */
    void pass(Duration time) {
        long end = world.time.now() + time.toNanos();
        while (world.time.now() < end) {
            List<NodeRun> ready = ready();
            if (!ready.isEmpty()) {
                workload.renew(ready.get(random.nextInt(ready.size())));
            }
            world.run(Duration.ofNanos(Math.min(STEP.toNanos(), end - world.time.now())));
            oracle.nodes().forEach(oracle::observe);
        }
    }

    /** Starts all nodes, and follows their advice until they are ready and agree. Then checks their rows. */
    boolean settle() {
        unblock();
        machines.stream().filter(machine -> machine.running() == null).forEach(this::start);
        long end = world.time.now() + Scenario.CONVERGENCE.multipliedBy(2).toNanos();
        String obstacle = "";
        boolean hasWaitedForLostMembers = false;
        for (int calm = 0; calm < 2; calm = obstacle.isEmpty() ? calm + 1 : 0) {
            if (world.time.now() > end && !hasWaitedForLostMembers && waitsForLostMembers()) {
                hasWaitedForLostMembers = true;
                end += world.membership.retention().toNanos();
            }
            if (world.time.now() > end) {
                findings.add(Check.AGREEMENT, obstacle);
                return false;
            }
            pass(Duration.ofMillis(600));
            obstacle = obstacle();
            if (!obstacle.isEmpty()) {
                world.log.note("not settled: " + obstacle);
                followAdvice();
            }
        }
        lenient().forEach(oracle::check);
        return true;
    }

    /**
     * Returns whether a node refuses snapshots because those of all other nodes are incomplete, while a member is down. That
     * member may have the only complete copy, so the refusal lasts until the member is forgotten. Each node that is not ready
     * must say that it needs a snapshot, or that it waits for a member which does.
     */
    private boolean waitsForLostMembers() {
        List<NodeRun> refusing = oracle.nodes().stream()
                .filter(process -> process.node().status().problems().toString().contains(NEEDS_SNAPSHOT))
                .toList();
        boolean missesMember = refusing.stream()
                .flatMap(process -> process.node().members().stream())
                .anyMatch(member -> member.state() == Member.State.DOWN);
        boolean hasCompleteCopy = oracle.nodes().stream()
                .anyMatch(process ->
                        !refusing.contains(process) && !process.node().lacksVersionsBelowItsHorizon());
        boolean allNameTheCause = machines.stream()
                .filter(machine -> !isReady(machine))
                .map(this::advice)
                .allMatch(advice ->
                        advice.contains(NEEDS_SNAPSHOT) || advice.contains("it needs transactions of member"));
        return missesMember && !hasCompleteCopy && allNameTheCause;
    }

    private List<NodeRun> lenient() {
        return oracle.nodes().stream()
                .filter(process -> process.isOf(Release.LENIENT.schema))
                .toList();
    }

    private String obstacle() {
        for (Machine machine : machines) {
            if (!isReady(machine)) {
                return machine + " is not ready: " + advice(machine);
            }
        }
        String versions = Agreement.among(world.running()) + (oracle.named ? Agreement.among(oracle.nodes()) : "");
        if (!versions.isEmpty()) {
            return versions;
        }
        for (NodeRun process : lenient()) {
            for (NodeRun other : lenient()) {
                Map<RowKey, Long> rows = OperatorOracle.rows(process);
                rows.entrySet().removeAll(OperatorOracle.rows(other).entrySet());
                if (!rows.isEmpty()) {
                    return process.machine() + " has " + rows + ", unlike " + other.machine();
                }
            }
        }
        return "";
    }

    /** Returns the error with which the start on a machine has failed, and what its nodes say is wrong. */
    String advice(Machine machine) {
        Exception failure = oracle.named ? machine.named().failure() : null;
        return (failure == null ? "" : failure.getMessage())
                + Stream.of(machine.running(), machine.runningNamed())
                        .filter(Objects::nonNull)
                        .map(process -> process.node().status())
                        .map(status -> status.problems() + status.unavailable().orElse(""))
                        .toList();
    }

    /** Does what the nodes ask for, and starts those again whose start has failed. */
    private void followAdvice() {
        for (Machine machine : machines) {
            String advice = advice(machine);
            boolean hasFailed = oracle.named && machine.named().failure() != null;
            boolean hasWaited = wasStartedBefore(machine, Duration.ofSeconds(20));
            Matcher forget = FORGET.matcher(advice);
            if (forget.find() && ready().isEmpty()) {
                machine.forget = List.of(forget.group(1).split(",", -1));
            }
            if (advice.contains("still wait for the global database")) {
                patience = Duration.ofMinutes(2);
            }
            if (hidesRows(machine) || isRejected(machine)) {
                release = Release.LENIENT;
                stop(machine, false);
            } else if (advice.contains("Restart the application") || (hasWaited && advice.contains("restart it"))) {
                stop(machine, false);
            } else if ((hasWaited || hasFailed) && advice.contains("restart the others")) {
                machines.forEach(other -> stop(other, false));
            }
        }
        machines.stream()
                .filter(machine -> machine.running() == null && wasStartedBefore(machine, STEP))
                .forEach(this::start);
    }

    private boolean wasStartedBefore(Machine machine, Duration time) {
        return world.time.now() - startedAt.getOrDefault(machine, 0L) > time.toNanos();
    }

    /** Returns whether a node says that rows do not fit its release. */
    /** Returns whether a release that requires a column was refused, because one without that column runs. */
    boolean isRejected(Machine machine) {
        return machine.schema.equals(Release.STRICT.schema) && advice(machine).contains("Give the column a default");
    }

    boolean hidesRows(Machine machine) {
        NodeRun process = oracle.node(machine);
        return process != null
                && !process.isOf(Release.LENIENT.schema)
                && process.node().status().warnings().stream().anyMatch(warning -> warning.contains("orders hides"));
    }
}
