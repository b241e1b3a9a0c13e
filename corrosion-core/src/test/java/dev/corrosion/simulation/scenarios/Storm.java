package dev.corrosion.simulation.scenarios;

import dev.corrosion.Statement;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.invariants.LargeTransactionCheck;
import dev.corrosion.simulation.invariants.Latencies;
import dev.corrosion.simulation.invariants.LedgerInvariant;
import dev.corrosion.simulation.invariants.LimitsInvariant;
import dev.corrosion.simulation.invariants.MembershipInvariant;
import dev.corrosion.simulation.invariants.NoDivergence;
import dev.corrosion.simulation.invariants.NoLeftovers;
import dev.corrosion.simulation.invariants.NoLostWrites;
import dev.corrosion.simulation.invariants.NoRevivedRows;
import dev.corrosion.simulation.invariants.Probes;
import dev.corrosion.simulation.invariants.SameClocks;
import dev.corrosion.simulation.invariants.SameRows;
import dev.corrosion.simulation.invariants.TrafficPeak;
import dev.corrosion.simulation.simulator.Link;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.Workload;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Script with many faults at once: a transaction of {@value #ROWS} rows, a partition of the cluster into halves for ten
 * minutes, a new schema on one third of the nodes after the other, and a crash of a third while the halves reconnect.
 * Small writes go on all the time, and the latency of one per second is measured.
 */
final class Storm {

    static final int ROWS = 100_000;

    private static final int MACHINES = 18;
    private static final long MAX_BYTES_PER_SECOND = 4 << 20;
    private static final Duration FORMING = Duration.ofSeconds(20);

    /** Time until all nodes hold versions of others. Before that, they accept no broadcasts. */
    private static final Duration WARMING = Duration.ofSeconds(20);

    private static final Duration CALM = Duration.ofSeconds(20);
    private static final Duration PARTITION = Duration.ofMinutes(10);
    private static final Duration DOWN = Duration.ofSeconds(5);
    private static final Duration RECOVERY = Duration.ofSeconds(30);

    /** Factor by which writes may be slower afterwards than before. */
    private static final int MAX_SLOWDOWN = 2;

    private static final String SCHEMA = World.SCHEMA + Probes.SCHEMA + LargeTransactionCheck.SCHEMA;

    private static final String NEXT_SCHEMA = SCHEMA.replace("owner TEXT) WITHOUT", "owner TEXT, colour TEXT) WITHOUT")
            + "CREATE TABLE extra (id INTEGER PRIMARY KEY NOT NULL, value TEXT);";

    /** Period of the script, with the bytes that the machines have sent in it. */
    private record Phase(String name, long from, long to, long maxBytesInSecond, long all) {}

    private final World world;
    private final Workload workload;
    private final Probes probes;
    private final LargeTransactionCheck bulk;
    private final TrafficPeak trafficPeak = new TrafficPeak();
    private final List<Phase> phases = new ArrayList<>();
    private final List<String> progress = new ArrayList<>();
    private final int divisor;
    private long extra;

    /** @param divisor by which the rows and the phases are reduced */
    Storm(long seed, int divisor, Path directory, @Nullable Consumer<String> trace) {
        this.divisor = divisor;
        Settings settings = new Settings(
                MACHINES,
                3,
                Duration.ZERO,
                Duration.ofSeconds(15),
                Duration.ofHours(24),
                Duration.ofSeconds(5),
                Duration.ofMinutes(30),
                1000,
                SimulatedNode.SNAPSHOT_BYTES,
                OwnActor.MAX_SKIPPED_VERSIONS,
                MAX_BYTES_PER_SECOND,
                5_000);
        this.world = new World(seed, settings, directory, PlantedBug.NONE, trace);
        this.workload = new Workload(world);
        this.probes = new Probes(world, workload);
        this.bulk = new LargeTransactionCheck(world, ROWS / divisor);
    }

    /** Runs the script, and returns a report. */
    String run() {
        try {
            world.history.excludedTable = LargeTransactionCheck.TABLE;
            world.machines.forEach(machine -> machine.schema = SCHEMA);
            List.of(
                            new MembershipInvariant(world),
                            new LedgerInvariant(),
                            new LimitsInvariant(MAX_BYTES_PER_SECOND),
                            probes,
                            bulk,
                            trafficPeak)
                    .forEach(world::watch);
            begin();
            // A short storm needs as many probes for its baseline, since their latency depends on the writer.
            Phase calm = phase("calm", CALM.multipliedBy(divisor));
            runScript();
            Phase after = phase("after the storm", Duration.ofSeconds(100));
            Duration agreed = agree();
            validate(calm, after);
            return report(agreed);
        } finally {
            world.close();
        }
    }

    private void begin() {
        world.machines.forEach(machine -> world.time.in(Duration.ofMillis(200L * machine.number), machine::start));
        world.run(FORMING);
        workload.start();
        probes.start();
        world.run(WARMING);
    }

    private void runScript() {
        workload.write(world.machines.get(0), bulk.statements());
        cut();
        phase(ROWS / divisor + " rows, and a partition", Duration.ofMinutes(2));
        noteProgress();
        upgrade(0);
        writeExtra();
        phase("a third restarts with a new schema", Duration.ofMinutes(4));
        upgrade(1);
        phase("another third does", PARTITION.minusMinutes(6));
        world.links.healLinks();
        phase("the partition heals", Duration.ofSeconds(10));
        noteProgress();
        crash(2);
        // A restart and the recovery take as long in a short storm.
        phase("the last third crashes and restarts", DOWN.plus(RECOVERY).multipliedBy(divisor));
    }

    private void noteProgress() {
        progress.add(String.format(
                "%d nodes had the rows after %.1f s", bulk.nodes(), bulk.taken().toMillis() / 1e3));
    }

    private Duration agree() {
        workload.stop();
        probes.stop();
        long from = world.time.now();
        Agreement agreement = new Agreement(world);
        if (!world.runUntil(agreement::isReached, Scenario.CONVERGENCE)) {
            throw new AssertionError("no agreement within " + Scenario.CONVERGENCE + ": " + agreement.obstacle());
        }
        return Duration.ofNanos(world.time.now() - from);
    }

    private void validate(Phase calm, Phase after) {
        Latencies usual = probes.between(calm.from(), calm.to());
        Latencies now = probes.between(after.from(), after.to());
        if (now.p99().compareTo(usual.p99().multipliedBy(MAX_SLOWDOWN)) > 0) {
            throw new AssertionError("after the storm: " + now + ", before: " + usual);
        }
        // The database of a short storm is small enough to be fetched by versions.
        if (copies() > 1 || (copies() == 0 && divisor == 1)) {
            throw new AssertionError(copies() + " nodes have fetched a copy, one had lost its disk");
        }
        Map<String, String> keys = new TreeMap<>(World.KEYS);
        keys.putAll(Map.of("probe", "id", "extra", "id"));
        List.of(
                        bulk,
                        new SameRows(keys),
                        new SameClocks(),
                        new NoLostWrites(),
                        new NoRevivedRows(keys),
                        new NoLeftovers(),
                        new NoDivergence())
                .forEach(validation -> validation.check(world));
    }

    private long copies() {
        return world.running().stream()
                .mapToLong(process -> process.node().status().counters().get("corrosion.snapshots.installed"))
                .sum();
    }

    private Phase phase(String name, Duration duration) {
        long from = world.time.now();
        trafficPeak.reset();
        world.run(duration.dividedBy(divisor));
        Phase phase = new Phase(name, from, world.time.now(), trafficPeak.maxBytesInSecond(), trafficPeak.all());
        phases.add(phase);
        return phase;
    }

    private String report(Duration agreed) {
        StringBuilder report = new StringBuilder();
        for (Phase phase : phases) {
            report.append(String.format(
                    "%-36s %4d s, busiest node %.2f MiB in a second, all %5.1f MiB, %s%n",
                    phase.name(),
                    Duration.ofNanos(phase.to() - phase.from()).toSeconds(),
                    mib(phase.maxBytesInSecond()),
                    mib(phase.all()),
                    probes.between(phase.from(), phase.to())));
        }
        return report.append(String.format(
                        "%s; %d writes, agreement %.1f s after the last, %d copy fetched, hash %s",
                        String.join(", ", progress),
                        world.history.all().size(),
                        agreed.toMillis() / 1e3,
                        copies(),
                        world.log.hash().substring(0, 16)))
                .toString();
    }

    private static double mib(long bytes) {
        return bytes / (double) (1 << 20);
    }

    /** Separates the halves, each of which has machines in all regions. */
    private void cut() {
        for (Machine from : world.machines) {
            for (Machine to : world.machines) {
                if (isInFirstHalf(from) != isInFirstHalf(to)) {
                    world.links.change(from.address, to.address, Link::broken);
                }
            }
        }
        probes.cut();
    }

    private static boolean isInFirstHalf(Machine machine) {
        return machine.number < MACHINES / 2;
    }

    /** Restarts a third of the machines with the new schema, all at the same time. */
    private void upgrade(int third) {
        third(third).forEach(machine -> {
            machine.schema = NEXT_SCHEMA;
            machine.leave();
            world.time.in(DOWN, machine::start);
        });
    }

    /**
     * Restarts a third like {@link #upgrade}, but only two machines stop normally. The others are killed, and the last
     * one loses its disk.
     */
    private void crash(int third) {
        List<Machine> machines = third(third);
        machines.subList(2, machines.size()).forEach(machine -> machine.crash(1));
        Machine last = machines.get(machines.size() - 1);
        world.history.diskLost(last);
        last.wipe();
        upgrade(third);
    }

    /** Returns a third of the machines, from both halves and all regions. */
    private List<Machine> third(int number) {
        return world.machines.stream()
                .filter(machine -> machine.number / 3 % 3 == number)
                .toList();
    }

    /** Writes repeatedly to a table and a column that the old schema lacks. */
    private void writeExtra() {
        world.time.in(Duration.ofMillis(2300), () -> {
            if (workload.isStopped()) {
                return;
            }
            List<NodeRun> able = world.running().stream()
                    .filter(process -> process.isOf(NEXT_SCHEMA))
                    .toList();
            if (!able.isEmpty()) {
                workload.write(able.get((int) (extra % able.size())).machine(), extra(extra));
                extra++;
            }
            writeExtra();
        });
    }

    private static List<Statement> extra(long number) {
        return List.of(
                Statement.of("INSERT INTO extra VALUES (?, ?)", number, "extra" + number),
                Statement.of(
                        "INSERT INTO tag (name, colour) VALUES (?, ?) ON CONFLICT DO UPDATE SET colour ="
                                + " excluded.colour",
                        "colour" + number % 10,
                        "colour" + number));
    }
}
