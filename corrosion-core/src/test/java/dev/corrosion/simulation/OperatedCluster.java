package dev.corrosion.simulation;

import dev.corrosion.NodeStatus;
import dev.corrosion.simulation.FleetFindings.Check;
import dev.corrosion.simulation.OperatorOracle.Excuse;
import dev.corrosion.simulation.OperatorOracle.RowKey;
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
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The machines of one application, and the single steps that an operator takes with them. The oracle learns of each. */
final class OperatedCluster {

    private static final Duration STEP = Duration.ofSeconds(4);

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

    private final Random random;
    private final Path directory;
    private final Map<Machine, Long> startedAt = new HashMap<>();

    OperatedCluster(World world, Random random, Path directory) {
        this.world = world;
        this.random = random;
        this.directory = directory;
        this.findings = new FleetFindings(world);
        this.oracle = new OperatorOracle(world, findings);
        this.workload = new OperatorWorkload(world, random, oracle);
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
        machine.seeds = machine == machines.get(0) && !firstHasSeeds
                ? List.of()
                : machines.stream()
                        .map(seed -> "127.0.0.1:" + seed.address.getPort())
                        .toList();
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

    void stop(Machine machine, boolean kill) {
        if (!kill) {
            machine.leave();
            world.runUntil(() -> machine.running() == null, Duration.ofSeconds(3));
        }
        machine.crash(1);
    }

    void wipe(Machine machine) {
        world.log.note(machine + " loses its volume");
        machine.wipe();
        oracle.wiped(machine);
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

    Saved backUp(NodeRun process) {
        Path file = directory.resolve("backup" + backups.size() + ".db");
        world.log.note(process.machine() + " makes " + file.getFileName());
        oracle.observe(process);
        Saved saved = new Saved(file, List.copyOf(oracle.owedBy(process.machine())));
        try {
            process.database().copy(file, (written, expected) -> true);
        } catch (SQLException e) {
            throw new AssertionError(process.machine() + " makes no backup", e);
        }
        CompletableFuture<Void> durable = process.database().durable();
        world.runUntil(durable::isDone, STEP);
        backups.add(saved);
        return saved;
    }

    /** Does what {@code corrosion restore --directory} does, on a stopped machine. */
    void restore(Machine machine, Saved backup) {
        wipe(machine);
        world.log.note(machine + " gets " + backup.file().getFileName());
        try {
            Files.copy(backup.file(), machine.file());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        oracle.restored(machine, backup.writes());
    }

    void block(Machine machine) {
        world.cutOff(machine);
        oracle.networkChanged();
    }

    void unblock() {
        world.log.note("the network is open");
        world.links.heal();
        oracle.networkChanged();
    }

    void setClock(Machine machine, Duration skew) {
        world.log.note("the clock of " + machine + " is ahead by " + skew);
        machine.skew = skew;
        if (machine.running() != null) {
            machine.process().adjustClock();
        }
    }

    static boolean isReady(Machine machine) {
        return machine.running() != null
                && machine.process().node().unavailable().isEmpty();
    }

    boolean awaitReady(Machine machine, Duration limit) {
        return world.runUntil(() -> isReady(machine), limit);
    }

    /** Lets time pass, in which the application renews its leases. */
    void pass(Duration time) {
        long end = world.time.now() + time.toNanos();
        while (world.time.now() < end) {
            List<Machine> ready =
                    machines.stream().filter(OperatedCluster::isReady).toList();
            if (!ready.isEmpty()) {
                workload.renew(ready.get(random.nextInt(ready.size())).process());
            }
            world.run(Duration.ofNanos(Math.min(STEP.toNanos(), end - world.time.now())));
            world.running().forEach(oracle::observe);
        }
    }

    /** Starts all nodes, and follows their advice until they are ready and agree. Then checks their rows. */
    boolean settle() {
        unblock();
        machines.stream().filter(machine -> machine.running() == null).forEach(this::start);
        Agreement agreement = new Agreement(world, machines);
        long end = world.time.now() + Scenario.CONVERGENCE.multipliedBy(2).toNanos();
        String obstacle = "";
        for (int calm = 0; calm < 2; calm = obstacle.isEmpty() ? calm + 1 : 0) {
            if (world.time.now() > end) {
                findings.add(Check.AGREEMENT, obstacle);
                return false;
            }
            pass(Duration.ofMillis(600));
            obstacle = agreement.isReached() ? unready() : agreement.obstacle();
            if (!obstacle.isEmpty()) {
                world.log.note("not settled: " + obstacle);
                followAdvice();
            }
        }
        world.running().stream()
                .filter(process -> process.isOf(Release.LENIENT.schema))
                .forEach(oracle::check);
        return true;
    }

    private String unready() {
        List<NodeRun> lenient = world.running().stream()
                .filter(process -> process.isOf(Release.LENIENT.schema))
                .toList();
        for (NodeRun process : lenient) {
            Map<RowKey, Long> more = OperatorOracle.rows(process);
            for (NodeRun other : lenient) {
                Map<RowKey, Long> rows = new TreeMap<>(more);
                rows.entrySet().removeAll(OperatorOracle.rows(other).entrySet());
                if (!rows.isEmpty()) {
                    return process.machine() + " has " + rows + ", unlike " + other.machine();
                }
            }
        }
        return machines.stream()
                .flatMap(machine -> machine.process().node().unavailable().map(why -> machine + ": " + why).stream())
                .findFirst()
                .orElse("");
    }

    /** Does what one node asks for, beginning with the last machine. */
    private void followAdvice() {
        for (int i = machines.size() - 1; i >= 0; i--) {
            Machine machine = machines.get(i);
            NodeStatus status = machine.process().node().status();
            String advice = status.problems() + status.unavailable().orElse("");
            boolean hasWaited = world.time.now() - startedAt.getOrDefault(machine, 0L)
                    > Duration.ofSeconds(40).toNanos();
            if (advice.contains("empty data director")) {
                oracle.excuse(Excuse.ASKED_FOR_EMPTY_DIRECTORY, machine + ": " + advice);
                stop(machine, false);
                wipe(machine);
            } else if (hidesRows(machine)) {
                release = Release.LENIENT;
                stop(machine, false);
            } else if (advice.contains("Restart the application") || (hasWaited && advice.contains("restart it"))) {
                stop(machine, false);
            } else {
                continue;
            }
            start(machine);
            return;
        }
    }

    /** Returns whether a node says that rows do not fit its release. */
    static boolean hidesRows(Machine machine) {
        NodeStatus status = machine.process().node().status();
        return !machine.process().isOf(Release.LENIENT.schema)
                && (status.problems() + " " + status.warnings()).contains("orders");
    }
}
