package dev.corrosion.simulation;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.FleetFindings.Check;
import dev.corrosion.simulation.OperatorOracle.RowKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Run in which an operator does, by seed, what operators do on purpose. */
final class OperatorScenario {

    private static final Duration RETENTION = Duration.ofSeconds(8);

    /** Time within which a healthy cluster deletes an expired row, also after a start. */
    private static final Duration EXPIRY = Duration.ofSeconds(60);

    /** Time for which a rollout waits for a node. */
    private static final Duration ROLLOUT = Duration.ofSeconds(15);

    private final Random random;
    private final World world;
    private final OperatedCluster cluster;
    private final List<Machine> machines;
    private final List<String> story = new ArrayList<>();

    private OperatorScenario(long seed, Path directory, PlantedBug bug, @Nullable Consumer<String> trace) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.world = new World(seed, settings(random), directory, bug, trace);
        this.cluster = new OperatedCluster(world, random, directory);
        this.machines = cluster.machines;
        world.membership = MembershipOptions.builder()
                .retention(Duration.ofSeconds(random.nextInt(3) == 0 ? 3600 : 45))
                .build();
    }

    private static Settings settings(Random random) {
        return new Settings(
                2 + random.nextInt(2) + random.nextInt(5) / 4,
                1,
                Duration.ZERO,
                Duration.ZERO,
                RETENTION,
                Duration.ofSeconds(2),
                Duration.ofSeconds(90),
                random.nextInt(4) == 0 ? 10 : Long.MAX_VALUE - 1,
                SimulatedNode.SNAPSHOT_BYTES,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
    }

    static FleetScenario.Report run(long seed, Path directory, PlantedBug bug, @Nullable Consumer<String> trace) {
        OperatorScenario scenario = new OperatorScenario(seed, directory, bug, trace);
        try {
            scenario.play();
            return new FleetScenario.Report(
                    "seed " + seed + ": " + scenario.story + ", " + scenario.cluster.oracle.summary() + ", "
                            + scenario.world.time.now() / 1_000_000_000 + " s",
                    scenario.cluster.findings.all());
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + " " + scenario.story + ": " + e.getMessage(), e);
        } finally {
            scenario.world.close();
        }
    }

    private void play() {
        deploy();
        for (int left = 3 + random.nextInt(3); left > 0 && isSound(); left--) {
            switch (random.nextInt(10)) {
                case 0, 1, 2 -> scaleToZeroAndBack();
                case 3 -> replace();
                case 4, 5 -> rollOut();
                case 6, 7 -> restoreOne();
                case 8 -> wrongClock();
                default -> restart();
            }
            work();
            if (random.nextBoolean()) {
                cluster.settle();
            }
        }
        finish();
    }

    private boolean isSound() {
        return !cluster.findings.all().containsKey(Check.AGREEMENT);
    }

    /** The first node works alone for a while, and is backed up. */
    private void deploy() {
        machines.addAll(world.machines);
        cluster.firstHasSeeds = random.nextBoolean();
        cluster.release = random.nextBoolean() ? Release.FIRST : Release.LENIENT;
        boolean waits = random.nextBoolean();
        machines.forEach(machine -> machine.waitForSync = waits ? Duration.ofSeconds(8) : null);
        tell(machines.size() + " nodes, " + cluster.release + (cluster.firstHasSeeds ? "" : ", first without seeds")
                + (waits ? ", wait for sync" : "") + ", members kept for " + world.membership.retention());
        Machine first = machines.get(0);
        cluster.start(first);
        cluster.awaitReady(first, ROLLOUT);
        cluster.workload.lease(first.process(), 25);
        cluster.workload.burst(first.process());
        cluster.backUp(first.process());
        cluster.settle();
        write();
        work();
    }

    /** Applications write; sometimes a backup is made, or more than the retention of tombstones passes. */
    private void work() {
        write();
        List<NodeRun> running = world.running();
        if (!running.isEmpty() && random.nextInt(3) == 0) {
            cluster.backUp(any(running));
        }
        if (random.nextInt(4) == 0) {
            tell("retention passes");
            cluster.pass(RETENTION.multipliedBy(3));
            write();
        }
    }

    /** An application can also write before its node is ready. */
    private void write() {
        for (NodeRun process : world.running()) {
            if (random.nextInt(5) < (OperatedCluster.isReady(process.machine()) ? 4 : 1)) {
                cluster.workload.burst(process);
            }
        }
        cluster.pass(Duration.ofMillis(random.nextInt(4) == 0 ? 1 : 500));
    }

    private void scaleToZeroAndBack() {
        tell("scale to zero");
        for (Machine machine : shuffled()) {
            cluster.stop(machine, random.nextInt(3) == 0);
            write();
        }
        cluster.pass(Duration.ofSeconds(random.nextInt(3) == 0 ? 60 : 2));
        Machine kept = any(machines);
        for (Machine machine : List.copyOf(machines)) {
            int fate = machine == kept ? random.nextInt(5) / 2 : 1 + random.nextInt(5);
            if (fate == 2) {
                restore(machine);
            } else if (fate > 2) {
                tell("empty " + cluster.replace(machine, random.nextBoolean()));
            }
        }
        List<Machine> order = shuffled();
        for (Machine machine : order) {
            tell("start " + machine);
            start(machine);
            work();
            if (world.running().size() > 1 && world.running().size() < order.size() && random.nextBoolean()) {
                cluster.awaitReady(replace(any(world.running()).machine()), ROLLOUT);
            }
        }
    }

    /** Starts a node, sometimes while its network is blocked. */
    private void start(Machine machine) {
        boolean blocked = random.nextInt(3) == 0;
        if (blocked) {
            tell("blocked");
            cluster.block(machine);
        }
        cluster.start(machine);
        if (blocked) {
            cluster.pass(Duration.ofSeconds(10));
            write();
            cluster.pass(Duration.ofSeconds(random.nextInt(6) == 0 ? 60 : 10));
            cluster.unblock();
        }
        if (random.nextInt(4) > 0) {
            cluster.awaitReady(machine, ROLLOUT);
        }
    }

    private void replace() {
        boolean kill = random.nextInt(3) > 0;
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            cluster.awaitReady(replace(any(machines), kill), ROLLOUT);
            write();
        }
        if (cluster.settle()) {
            checkExpiry();
        }
    }

    private Machine replace(Machine machine) {
        return replace(machine, random.nextBoolean());
    }

    private Machine replace(Machine machine, boolean kill) {
        cluster.stop(machine, kill);
        Machine next = cluster.replace(machine, random.nextBoolean());
        tell((kill ? "kill " : "stop ") + machine + " for an empty " + next);
        cluster.start(next);
        return next;
    }

    private void restoreOne() {
        Machine machine = random.nextBoolean() ? machines.get(0) : any(machines);
        cluster.stop(machine, random.nextBoolean());
        restore(machine);
        start(machine);
    }

    private void restore(Machine machine) {
        OperatedCluster.Saved backup = random.nextInt(3) == 0 ? cluster.backups.get(0) : any(cluster.backups);
        tell("restore " + backup.file().getFileName() + " on " + machine);
        cluster.restore(machine, backup);
    }

    private void restart() {
        Machine machine = any(machines);
        tell("restart " + machine);
        cluster.stop(machine, random.nextBoolean());
        work();
        start(machine);
    }

    /** One clock is wrong while nodes restart. */
    private void wrongClock() {
        if (!cluster.settle()) {
            return;
        }
        Machine wrong = any(machines);
        Duration skew = Duration.ofHours(random.nextInt(4) == 0 ? -2 : 2);
        tell("clock of " + wrong + " " + skew);
        cluster.workload.lease(wrong.process(), 3600);
        cluster.setClock(wrong, skew);
        cluster.pass(Duration.ofSeconds(15));
        List<Machine> restarted = shuffled();
        restarted.removeIf(machine -> random.nextInt(4) < (machine == wrong ? 3 : 1));
        tell("restart " + restarted);
        boolean kill = random.nextInt(4) == 0;
        restarted.forEach(machine -> cluster.stop(machine, kill));
        for (Machine machine : restarted) {
            cluster.pass(Duration.ofSeconds(random.nextBoolean() ? 3 : 18));
            cluster.start(machine);
        }
        work();
        cluster.setClock(wrong, Duration.ZERO);
    }

    /** Replaces one node after the other by another release, and goes back if one does not become ready. */
    private void rollOut() {
        if (!cluster.settle()) {
            return;
        }
        Release next = any(List.of(Release.values()));
        boolean volumes = random.nextInt(3) == 0;
        tell("roll out " + next + (volumes ? "" : " on empty volumes"));
        cluster.firstHasSeeds |= !volumes; // as docs/operations.md demands
        if (next != Release.LENIENT && random.nextInt(3) == 0) {
            cluster.workload.prepare(any(machines).process(), next);
            cluster.pass(Duration.ofSeconds(1));
        }
        for (Machine old : shuffled()) {
            cluster.pass(Duration.ofSeconds(1));
            Map<RowKey, Long> before = OperatorOracle.rows(old.process());
            cluster.stop(old, false);
            Machine machine = volumes ? old : cluster.replace(old, random.nextBoolean());
            Duration configured = machine.waitForSync;
            machine.waitForSync = ROLLOUT.multipliedBy(2);
            boolean started = cluster.tryStart(machine, next);
            machine.waitForSync = configured;
            if (!started || !cluster.awaitReady(machine, ROLLOUT)) {
                if (started && !OperatedCluster.hidesRows(machine)) {
                    cluster.findings.add(
                            Check.STARTS,
                            machine + ": " + machine.process().node().unavailable());
                }
                tell("rollout stops");
                cluster.stop(machine, false);
                cluster.start(machine);
                return;
            }
            cluster.oracle.checkReady(machine.process(), next, before);
            write();
        }
        cluster.release = next;
    }

    /** All nodes get the release that shows all rows, and keep their volumes. */
    private void finish() {
        cluster.release = Release.LENIENT;
        if (!isSound() || !cluster.settle()) {
            return;
        }
        for (Machine machine : machines) {
            if (!machine.process().isOf(Release.LENIENT.schema)) {
                cluster.stop(machine, false);
                cluster.start(machine);
                cluster.awaitReady(machine, ROLLOUT);
            }
        }
        if (cluster.settle()) {
            world.plantedBug().agreed(world);
            checkExpiry();
            cluster.settle();
        }
    }

    private void checkExpiry() {
        RowKey lease = cluster.workload.lease(any(machines).process(), 0);
        long end = world.time.now() + EXPIRY.toNanos();
        do {
            cluster.pass(Duration.ofSeconds(2));
            if (world.running().stream()
                    .noneMatch(process -> OperatorOracle.rows(process, "leases").containsKey(lease))) {
                return;
            }
        } while (world.time.now() < end);
        cluster.findings.add(
                Check.EXPIRED,
                lease + " stays: " + world.running().get(0).node().status().warnings());
    }

    private void tell(String step) {
        story.add(step);
        world.log.note("operator: " + step);
    }

    private List<Machine> shuffled() {
        List<Machine> order = new ArrayList<>(machines);
        Collections.shuffle(order, random);
        return order;
    }

    private <T> T any(List<T> choice) {
        return choice.get(random.nextInt(choice.size()));
    }
}
