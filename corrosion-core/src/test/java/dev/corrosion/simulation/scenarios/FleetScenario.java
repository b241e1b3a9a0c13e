package dev.corrosion.simulation.scenarios;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.schema.EarlierDeclarations;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.simulator.Fault;
import dev.corrosion.simulation.simulator.Faults;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Run of one fleet from a seed: different applications write during faults, releases, replacements and absences. */
final class FleetScenario {

    private static final Duration RETENTION = Duration.ofSeconds(12);

    /** Time after which a member that is down is forgotten; longer than the partitions of {@link Faults}. */
    private static final Duration MEMBER_RETENTION = Duration.ofSeconds(40);

    private static final int ARCHIVED_ROWS = 2000;

    /** Faults that change the machines or their disks, which {@link Fleet} does in its own way. */
    private static final Set<Fault> LEFT_OUT =
            EnumSet.of(Fault.JOIN, Fault.OLD_COPY, Fault.EMPTY_DISK, Fault.LONG_ABSENCE);

    /**
     * Result of a run.
     *
     * @param findings first violation of each check
     */
    record Report(String summary, Map<Check, String> findings) {}

    private final Random random;
    private final World world;
    private final Fleet fleet;
    private final FleetWorkload workload;
    private final FleetObservers observers;
    private final FleetOutcome outcome;
    private @Nullable FleetTimedTables timed;
    private final List<String> story = new ArrayList<>();

    private FleetScenario(long seed, Path directory, PlantedBug bug, @Nullable Consumer<String> trace) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.world = new World(seed, settings(random), directory, bug, trace);
        this.fleet = new Fleet(world);
        this.workload = new FleetWorkload(fleet);
        this.observers = new FleetObservers(fleet);
        this.outcome = new FleetOutcome(fleet);
        world.membership =
                MembershipOptions.builder().retention(MEMBER_RETENTION).build();
        world.watch(workload);
        world.watch(observers);
    }

    private static Settings settings(Random random) {
        return new Settings(
                random.nextInt(12) == 0 ? 1 : 2 + random.nextInt(4),
                1 + random.nextInt(2),
                Duration.ofSeconds(10 + random.nextInt(10)),
                Duration.ZERO,
                RETENTION,
                Duration.ofMillis(1000L + random.nextInt(2000)),
                Duration.ofSeconds(90),
                random.nextInt(3) == 0 ? 20 : Long.MAX_VALUE - 1,
                SimulatedNode.SNAPSHOT_BYTES,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
    }

    static Report run(long seed, Path directory, PlantedBug bug, @Nullable Consumer<String> trace) {
        return run(seed, false, directory, bug, trace);
    }

    /** @param withOptions whether the applications also use the {@link FleetTimedTables} */
    static Report run(
            long seed, boolean withOptions, Path directory, PlantedBug bug, @Nullable Consumer<String> trace) {
        FleetScenario scenario = new FleetScenario(seed, directory, bug, trace);
        scenario.timed = withOptions ? new FleetTimedTables(scenario.fleet) : null;
        try {
            scenario.play();
            return scenario.report(seed);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + " " + scenario.story + ": " + e.getMessage(), e);
        } finally {
            scenario.world.close();
        }
    }

    private Report report(long seed) {
        String summary = "seed " + seed + ": " + story + ", "
                + fleet.history.writes().size() + " writes, "
                + fleet.history.uncertainRows() + " of " + fleet.history.rows() + " rows uncertain, order "
                + (observers.isOrderGivenUp() ? "given up, " : "kept, ") + world.time.now() / 1_000_000_000 + " s";
        return new Report(summary, fleet.findings.all());
    }

    private void play() {
        deploy();
        boolean alone = world.machines.size() == 1;
        boolean absenceFirst = random.nextBoolean(); // before the first collection, rows have no sentinels
        boolean absence = !alone && random.nextInt(5) < 2;
        boolean agreed = (!absence || !absenceFirst || longAbsence())
                && faultsAndReleases()
                && (!absence || absenceFirst || longAbsence());
        if (!agreed) {
            return;
        }
        world.plantedBug().agreed(world);
        outcome.checkRows();
        if (timed != null) {
            story.add(timed.checkOutcome());
            agree();
        }
        if (!alone && random.nextInt(10) == 0) {
            fillAndEmptyArchive();
        }
        if (fleet.lostDisks() >= world.machines.size()) {
            restartAll();
        }
        outcome.checkCollected();
        outcome.checkSpace();
        fleet.deploy(world.add(), FleetApplication.AUDIT, true);
        if (agree()) {
            outcome.checkSynced();
            outcome.checkRows();
            outcome.checkWarnings();
            if (random.nextInt(8) == 0) {
                rivalJoins();
            }
        }
    }

    private void deploy() {
        List<FleetApplication> choice = List.of(
                FleetApplication.SHOP, FleetApplication.BILLING, FleetApplication.SETTINGS, FleetApplication.GATEWAY);
        for (Machine machine : world.machines) {
            FleetApplication application =
                    machine == shop() ? FleetApplication.SHOP : choice.get(random.nextInt(choice.size()));
            story.add(application.name());
            fleet.deploy(machine, application, random.nextBoolean());
            world.run(Duration.ofMillis(200));
        }
        spread(10, Duration.ofSeconds(2));
        world.run(Duration.ofSeconds(3));
    }

    private boolean faultsAndReleases() {
        Set<Fault> mix = Fault.mix(random);
        mix.removeAll(LEFT_OUT);
        mix.add(Fault.REORDERING);
        story.add(mix.toString());
        Faults faults = new Faults(world, mix);
        faults.start();
        Duration active = world.settings().active();
        spread(30, active);
        boolean volumes = world.machines.size() == 1 || random.nextBoolean();
        int operations = random.nextInt(6);
        Machine machine = any();
        for (int i = 0; i < operations; i++) {
            world.run(active.dividedBy(operations + 1));
            machine = random.nextBoolean() ? machine : any();
            if (volumes || random.nextBoolean()) {
                story.add("release " + machine);
                fleet.switchRelease(machine, random.nextBoolean());
            } else {
                story.add("replace " + machine);
                if (random.nextInt(3) == 0) {
                    machine.crash(1);
                }
                fleet.replace(machine);
            }
        }
        world.run(active.dividedBy(operations + 1).plusMillis(100));
        faults.heal();
        return agree();
    }

    /** One node goes on writing while it is cut off, for so long that the others collect tombstones without it. */
    private boolean longAbsence() {
        if (!agree()) {
            return false;
        }
        Machine away = any();
        story.add("absence " + away);
        // Of two nodes, one collects only if the other has left.
        boolean leaves = world.machines.size() == 2 || random.nextBoolean();
        if (leaves) {
            fleet.stop(away);
            world.run(Duration.ofSeconds(1));
        }
        world.cutOff(away);
        away.start();
        spread(25, RETENTION);
        world.run(RETENTION);
        if (random.nextInt(3) == 0) {
            fleet.switchRelease(away, random.nextBoolean());
        }
        world.run(RETENTION.multipliedBy(2).plus(leaves ? Duration.ZERO : MEMBER_RETENTION));
        world.log.note(away + " returns");
        world.links.heal();
        spread(5, RETENTION);
        world.run(RETENTION.plusSeconds(1));
        return agree();
    }

    /** A cluster that may have lost half of its members collects tombstones only after a restart (G1). */
    private void restartAll() {
        story.add("restart");
        world.run(MEMBER_RETENTION.multipliedBy(2));
        for (Machine machine : world.machines) {
            fleet.stop(machine);
            machine.start();
            agree();
        }
    }

    private void fillAndEmptyArchive() {
        story.add("archive");
        world.write(
                shop(),
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < " + ARCHIVED_ROWS
                        + ") INSERT INTO archive SELECT i, 'customer ' || i, 'street ' || i, 'town ' || i FROM n");
        agree();
        outcome.checkSpace();
        world.write(shop(), "DELETE FROM archive WHERE id > 10");
        agree();
    }

    private void rivalJoins() {
        story.add("rival");
        Machine rival = world.add();
        rival.schema = random.nextBoolean()
                ? "CREATE TABLE orders (id INTEGER PRIMARY KEY NOT NULL, dish TEXT, waiter TEXT);"
                : "CREATE TABLE orders (day TEXT NOT NULL, id TEXT NOT NULL, state INTEGER, PRIMARY KEY (day, id));";
        fleet.stop(shop());
        EarlierDeclarations.add(shop().file(), rival.application, rival.schema);
        shop().start();
        world.run(Duration.ofSeconds(30));
        rival.start();
        outcome.checkConflictReported(shop(), rival);
    }

    private void spread(int bursts, Duration time) {
        workload.spread(bursts, time);
        if (timed != null) {
            timed.spread(bursts, time);
        }
    }

    private boolean agree() {
        Agreement agreement = new Agreement(world);
        long end = world.time.now() + Scenario.CONVERGENCE.toNanos();
        do {
            world.run(Duration.ofSeconds(1));
            if (agreement.isReached() && workload.isSettled() && (timed == null || timed.isSettled())) {
                return true;
            }
        } while (world.time.now() < end);
        fleet.findings.add(Check.AGREEMENT, agreement.obstacle());
        return false;
    }

    private Machine shop() {
        return world.machines.get(0);
    }

    private Machine any() {
        return world.machines.get(random.nextInt(world.machines.size()));
    }
}
