package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.scenarios.OperatorOracle.Excuse;
import dev.corrosion.simulation.scenarios.OperatorOracle.RowKey;
import dev.corrosion.simulation.simulator.DiskFaults;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Run in which an operator does, by seed, what operators do on purpose. */
final class OperatorScenario {

    private static final Duration RETENTION = Duration.ofSeconds(8);

    /** Time within which a cluster deletes an expired row, or warns that it cannot. */
    private static final Duration EXPIRY = Duration.ofSeconds(70);

    /** Time for which a rollout waits for a node. */
    private static final Duration ROLLOUT = Duration.ofSeconds(15);

    private static final Pattern VOTES =
            Pattern.compile("only (\\d+) of (\\d+)\\. If the others are lost for good, start new");

    private final Random random;
    private final World world;
    private final OperatedCluster cluster;
    private final List<Machine> machines;
    private final List<String> story = new ArrayList<>();
    private boolean damagesDisks;
    private long messages;
    private double calmTraffic;

    private OperatorScenario(long seed, Path directory, PlantedBug bug, @Nullable Consumer<String> trace) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.world = new World(seed, settings(random), directory, bug, trace);
        this.cluster = new OperatedCluster(world, random, directory);
        this.machines = cluster.machines;
        world.onPacket = (from, to, bytes) -> messages++;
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
                Duration.ofSeconds(30),
                random.nextInt(4) == 0 ? 10 : Long.MAX_VALUE - 1,
                SimulatedNode.SNAPSHOT_BYTES,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
    }

    static FleetScenario.Report run(long seed, Path directory, PlantedBug bug, @Nullable Consumer<String> trace) {
        return run(seed, new OperatorScenario(seed, directory, bug, trace));
    }

    /** Runs a scenario in which every other step damages disks. */
    static FleetScenario.Report runWithDamage(long seed, Path directory, @Nullable Consumer<String> trace) {
        OperatorScenario scenario = new OperatorScenario(seed, directory, PlantedBug.NONE, trace);
        scenario.damagesDisks = true;
        return run(seed, scenario);
    }

    private static FleetScenario.Report run(long seed, OperatorScenario scenario) {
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
        // Of five runs, two have the global database, two a named one, and one moves its tables.
        int kind = random.nextInt(5);
        cluster.oracle.named = kind < 2;
        deploy();
        for (int left = 3 + random.nextInt(2); left > 0 && isSound(); left--) {
            if (kind == 2 && left == 2) {
                move();
                if (!isSound()) {
                    break; // it has left no backup to restore
                }
            }
            switch (damagesDisks && left % 2 == 1 ? -1 : random.nextInt(12)) {
                case -1 -> damageDisks();
                case 0, 1, 2 -> scaleToZeroAndBack();
                case 3 -> replace();
                case 4, 5 -> rollOut();
                case 6, 7 -> restoreOne();
                case 8 -> wrongClock();
                case 9, 10 -> divide();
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
        tell(machines.size() + " nodes, " + cluster.release + (cluster.oracle.named ? ", named" : "")
                + (cluster.firstHasSeeds ? "" : ", first without seeds") + (waits ? ", wait for sync" : "")
                + ", members kept for " + world.membership.retention());
        Machine first = machines.get(0);
        boolean keepsSeeds = cluster.firstHasSeeds;
        cluster.firstHasSeeds &= !waits; // the other seed nodes do not run yet
        cluster.start(first);
        cluster.firstHasSeeds = keepsSeeds;
        if (cluster.oracle.named) {
            maybeStartAgent();
        }
        assertThat(cluster.awaitReady(first, ROLLOUT))
                .as("start of the first node")
                .isTrue();
        cluster.workload.lease(cluster.node(first), 25);
        cluster.workload.burst(cluster.node(first));
        cluster.backUp(cluster.node(first));
        cluster.settle();
        calmTraffic = traffic();
        write();
        work();
    }

    private void maybeStartAgent() {
        if (random.nextBoolean()) {
            tell("agent");
            cluster.startAgent();
        }
    }

    /** Applications write; sometimes a backup is made, or more than the retention of tombstones passes. */
    private void work() {
        write();
        List<NodeRun> running = cluster.oracle.nodes();
        if (!running.isEmpty() && random.nextInt(3) == 0) {
            cluster.backUpOnSchedule(any(running));
        }
        if (random.nextInt(4) == 0) {
            tell("retention passes");
            cluster.pass(RETENTION.multipliedBy(3));
            write();
        }
    }

    /** An application can also write before its global database is ready. */
    private void write() {
        for (Machine machine : machines) {
            int chance = cluster.isReady(machine) ? 4 : machine.running() == null || cluster.oracle.named ? 0 : 1;
            if (random.nextInt(5) < chance) {
                cluster.workload.burst(cluster.node(machine));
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
            List<NodeRun> running = cluster.oracle.nodes();
            if (running.size() > 1 && running.size() < order.size() && random.nextBoolean()) {
                cluster.awaitReady(replace(any(running).machine(), random.nextBoolean()), ROLLOUT);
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
            if (cluster.oracle.node(machine) != null && random.nextBoolean()) {
                cluster.backUpOnSchedule(cluster.node(machine));
            }
            cluster.pass(Duration.ofSeconds(random.nextInt(6) == 0 ? 60 : 10));
            cluster.unblock();
        }
        if (random.nextInt(4) > 0) {
            cluster.awaitReady(machine, ROLLOUT);
        }
    }

    /** Nodes that are replaced one by one in a healthy cluster do not stop expiry. */
    private void replace() {
        if (!cluster.settle() || !checkExpiry(true)) {
            return;
        }
        boolean kill = random.nextInt(3) > 0;
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            cluster.awaitReady(replace(any(machines), kill), ROLLOUT);
            cluster.pass(Duration.ofSeconds(5));
            write();
        }
        if (cluster.settle()) {
            checkExpiry(false);
        }
    }

    private Machine replace(Machine machine, boolean kill) {
        if (!kill && cluster.isReady(machine)) {
            cluster.workload.burst(cluster.node(machine)); // these writes have no time to spread
        }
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

    /** A firewall divides the cluster for longer than members and tombstones are remembered, and both parts go on. */
    private void divide() {
        List<Machine> part = shuffled().subList(0, 1 + random.nextInt(machines.size() / 2));
        tell("separate " + part);
        cluster.separate(part);
        write();
        cluster.pass(Duration.ofSeconds(55));
        for (Machine machine : shuffled()) {
            if (random.nextBoolean()) {
                tell("restart " + machine);
                cluster.stop(machine, false);
                cluster.start(machine);
            }
        }
        for (int i = random.nextInt(3); i >= 0; i--) {
            write();
            cluster.pass(RETENTION.multipliedBy(2));
        }
        write();
        cluster.unblock();
    }

    /** Files of some nodes come back changed. One node stays intact, since the others would wait for a backup. */
    private void damageDisks() {
        if (!loosen()) {
            return;
        }
        List<Machine> victims = shuffled().subList(0, 1 + random.nextInt(machines.size() - 1));
        cluster.pass(Duration.ofSeconds(3));
        Map<Machine, List<Machine.Backup>> earlier = new HashMap<>();
        victims.forEach(machine -> earlier.put(machine, machine.backUp()));
        work();
        if (random.nextBoolean()) {
            tell("separate " + victims);
            cluster.separate(victims);
        }
        write();
        cluster.pass(Duration.ofMillis(50)); // a write that is not flushed yet may be lost without a trace
        Machine first = victims.get(0);
        List<ActorId> actors = Stream.of(first.running(), first.runningNamed())
                .filter(Objects::nonNull)
                .map(process -> process.node().actorId())
                .toList();
        victims.forEach(machine -> cluster.stop(machine, random.nextBoolean()));
        boolean anyPeerCanTell = victims.size() == 1 && actors.stream().allMatch(this::haveSameVersionsOf);
        cluster.unblock();
        DiskFaults faults = new DiskFaults(random);
        boolean leavesTrace = true;
        Set<Machine> outdated = new HashSet<>();
        for (Machine machine : victims) {
            Path database = cluster.oracle.named ? machine.file(OperatedCluster.DATABASE) : machine.file();
            DiskFaults.Done done =
                    faults.strike(machine, database, Objects.requireNonNull(earlier.get(machine)), anyPeerCanTell);
            tell(done.story() + " of " + machine);
            leavesTrace &= done.leavesTrace();
            if (done.story().matches("put back .*\\.db")) {
                outdated.add(machine);
            }
        }
        cluster.oracle.damaged(victims, outdated);
        work();
        for (Machine machine : victims) {
            start(machine);
            write();
        }
        if (cluster.settle()) {
            cluster.oracle.checkLosses(cluster.node(victims.get(0)), leavesTrace);
        }
    }

    /** Returns whether all running nodes that know an actor have the same versions of it. */
    private boolean haveSameVersionsOf(ActorId actor) {
        return world.machines.stream()
                        .flatMap(machine -> Stream.of(machine.running(), machine.runningNamed()))
                        .filter(Objects::nonNull)
                        .map(process -> process.node().status().versions().get(actor))
                        .filter(Objects::nonNull)
                        .distinct()
                        .count()
                <= 1;
    }

    /** One clock is wrong while nodes restart. */
    private void wrongClock() {
        if (!cluster.settle()) {
            return;
        }
        Machine wrong = any(machines);
        // Each machine has its own error, since clocks with the same error can outvote a right clock.
        Duration skew = Duration.ofHours(random.nextInt(4) == 0 ? -2 : 2).plusMinutes(world.machines.indexOf(wrong));
        tell("clock of " + wrong + " " + skew);
        cluster.workload.lease(cluster.node(wrong), 3600);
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
        cluster.firstHasSeeds |= !volumes; // as docs/operating/operations.md demands
        if (next != Release.LENIENT && random.nextInt(3) == 0) {
            cluster.workload.prepare(cluster.node(any(machines)), next);
            cluster.pass(Duration.ofSeconds(1));
        }
        for (Machine old : shuffled()) {
            // A simulated node leaves at once, whereas a real one waits until a member has its last write.
            cluster.pass(world.settings().syncInterval().multipliedBy(3).dividedBy(2));
            Map<RowKey, Long> before = OperatorOracle.rows(cluster.node(old));
            cluster.stop(old, false);
            Machine machine = volumes ? old : cluster.replace(old, random.nextBoolean());
            Duration configured = machine.waitForSync;
            machine.waitForSync = ROLLOUT.multipliedBy(2);
            boolean started = cluster.tryStart(machine, next);
            machine.waitForSync = configured;
            if (!started || !cluster.awaitReady(machine, ROLLOUT)) {
                if (started && !cluster.hidesRows(machine) && !cluster.isRejected(machine)) {
                    cluster.findings.add(Check.STARTS, machine + ": " + cluster.advice(machine));
                }
                tell("rollout stops");
                cluster.stop(machine, false);
                cluster.start(machine);
                return;
            }
            cluster.oracle.checkReady(cluster.node(machine), next, before);
            write();
        }
        cluster.release = next;
    }

    /** Gives all nodes the release that shows all rows. They keep their volumes. */
    private boolean loosen() {
        cluster.release = Release.LENIENT;
        for (Machine machine : machines) {
            if (machine.running() != null && !machine.process().isOf(Release.LENIENT.schema)) {
                cluster.stop(machine, false);
                cluster.start(machine);
                cluster.awaitReady(machine, ROLLOUT);
            }
        }
        return cluster.settle();
    }

    /** Moves the tables to a named database as docs/guides/databases.md says, sometimes with an interruption. */
    private void move() {
        maybeStartAgent();
        if (!loosen()) {
            return;
        }
        tell("move");
        List<Machine> order = shuffled();
        for (Machine machine : order) {
            cluster.workload.burst(cluster.node(machine));
            cluster.pass(Duration.ofMillis(500));
            cluster.stop(machine, false);
        }
        cluster.beginMove();
        Collections.reverse(order);
        order.forEach(cluster::start);
        if (random.nextBoolean()) {
            Machine killed = any(machines);
            tell("kill " + killed + " when it has rows");
            world.runUntil(
                    () -> killed.runningNamed() != null
                            && !OperatorOracle.rows(cluster.node(killed), "orders")
                                    .isEmpty(),
                    ROLLOUT);
            cluster.stop(killed, true);
        }
        if (cluster.endMove()) {
            cluster.backUp(cluster.node(any(machines)));
        }
    }

    private void finish() {
        if (isSound() && loosen()) {
            world.plantedBug().agreed(world);
            checkExpiry(true);
            if (cluster.settle()) {
                checkTraffic();
            }
        }
    }

    /** The last repairs get two windows to end. */
    private void checkTraffic() {
        if (DoubleStream.generate(this::traffic).limit(3).allMatch(traffic -> traffic > 1.5 * calmTraffic)) {
            cluster.findings.add(Check.TRAFFIC_CALM, traffic() + " messages of a node instead of " + calmTraffic);
        }
    }

    /** Returns the messages of a node in the next five seconds. A holder of a named database counts as two nodes. */
    private double traffic() {
        long before = messages;
        cluster.pass(Duration.ofSeconds(5));
        return (double) (messages - before)
                / (world.running().size()
                        + (cluster.oracle.named ? cluster.oracle.nodes().size() : 0));
    }

    /** @param mayLackMajority whether half of the members may have been lost at once */
    private boolean checkExpiry(boolean mayLackMajority) {
        RowKey lease = cluster.workload.lease(cluster.node(any(machines)), 0);
        if (isDeletedSoon(lease)) {
            return true;
        }
        Matcher votes = VOTES.matcher(warnings());
        if (mayLackMajority && votes.find()) {
            tell("more nodes");
            cluster.oracle.excuse(Excuse.NO_MAJORITY, lease);
            for (int i = 2 * Integer.parseInt(votes.group(1)); i <= Integer.parseInt(votes.group(2)); i++) {
                machines.add(world.add());
            }
            if (cluster.settle() && isDeletedSoon(lease)) {
                return true;
            }
        }
        cluster.findings.add(Check.EXPIRED, lease + " stays: " + warnings());
        return false;
    }

    private String warnings() {
        return cluster.oracle.nodes().stream()
                .map(process -> process.node().status().warnings())
                .toList()
                .toString();
    }

    private boolean isDeletedSoon(RowKey lease) {
        long end = world.time.now() + EXPIRY.toNanos();
        do {
            cluster.pass(Duration.ofSeconds(2));
            if (cluster.oracle.nodes().stream()
                    .noneMatch(process -> OperatorOracle.rows(process, "leases").containsKey(lease))) {
                return true;
            }
        } while (world.time.now() < end);
        return false;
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
