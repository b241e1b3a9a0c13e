package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.catchThrowable;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.feature.Software;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.invariants.CompatibilityInvariant;
import dev.corrosion.simulation.invariants.Convergence;
import dev.corrosion.simulation.invariants.LedgerInvariant;
import dev.corrosion.simulation.invariants.LimitsInvariant;
import dev.corrosion.simulation.invariants.MembershipInvariant;
import dev.corrosion.simulation.invariants.NoDivergence;
import dev.corrosion.simulation.invariants.NoLeftovers;
import dev.corrosion.simulation.invariants.NoLostWrites;
import dev.corrosion.simulation.invariants.NoRevivedRows;
import dev.corrosion.simulation.invariants.PowerCutInvariant;
import dev.corrosion.simulation.invariants.RightSums;
import dev.corrosion.simulation.invariants.RowsInvariant;
import dev.corrosion.simulation.invariants.SameClocks;
import dev.corrosion.simulation.invariants.SameRows;
import dev.corrosion.simulation.invariants.SubscriptionInvariant;
import dev.corrosion.simulation.invariants.Validation;
import dev.corrosion.simulation.invariants.VersionContentInvariant;
import dev.corrosion.simulation.invariants.WholeInserts;
import dev.corrosion.simulation.simulator.Counters;
import dev.corrosion.simulation.simulator.Fault;
import dev.corrosion.simulation.simulator.Faults;
import dev.corrosion.simulation.simulator.Operator;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.Workload;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Run of one world from a seed: it starts, suffers faults, is healed, and must then pass all validations. */
final class Scenario {

    /** Maximum time in which nodes must agree after all faults have ended. */
    static final Duration CONVERGENCE = Duration.ofMinutes(3);

    private static final Duration FORMING = Duration.ofSeconds(5);

    /** Time in which subscribers receive the last events. */
    private static final Duration SETTLING = Duration.ofMillis(100);

    /** Longer than any flush of a slow disk. */
    private static final Duration LAST_FLUSH = Duration.ofSeconds(5);

    /** Result of a run. */
    record Report(
            long seed,
            Set<Fault> faults,
            int machines,
            int happened,
            int writes,
            Duration converged,
            Duration lasted,
            long events,
            String hash) {
        @Override
        public String toString() {
            return String.format(
                    "seed %d: %d machines, %d faults of %s, %d writes, converged in %.1f s, %.0f s in all, %d events,"
                            + " hash %s",
                    seed,
                    machines,
                    happened,
                    faults,
                    writes,
                    converged.toMillis() / 1e3,
                    lasted.toMillis() / 1e3,
                    events,
                    hash.substring(0, 16));
        }
    }

    private final long seed;
    private final Settings settings;
    private final Set<Fault> mix;
    private boolean counts;

    Scenario(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        this.seed = seed;
        this.settings = settings(seed, random);
        this.mix = Fault.mix(random);
        if (seed % 3 == 0) {
            mix.add(Fault.STALLED_DISK);
        }
    }

    /** Returns the world of this seed with the {@link Counters} as its applications. */
    static Scenario counting(long seed) {
        Scenario scenario = new Scenario(seed);
        scenario.counts = true;
        return scenario;
    }

    /** Returns the world of this seed without its faults. */
    static Scenario withoutFaults(long seed) {
        Scenario scenario = new Scenario(seed);
        scenario.mix.clear();
        return scenario;
    }

    /** Returns the world of this seed with one kind of fault. */
    static Scenario withOnly(long seed, Fault fault) {
        Scenario scenario = withoutFaults(seed);
        scenario.mix.add(fault);
        return scenario;
    }

    private static Settings settings(long seed, Random random) {
        int machines = random.nextInt(10) == 0 ? 18 : 2 + random.nextInt(5);
        int regions = 1 + random.nextInt(3);
        Duration active = Duration.ofSeconds(15 + random.nextInt(30));
        Duration pause = Duration.ofMillis((100L + random.nextInt(400)) * Math.max(1, machines / 4));
        Duration retention = Duration.ofSeconds(10 + random.nextInt(50));
        Duration syncInterval = Duration.ofMillis(1000L + random.nextInt(4000));
        return new Settings(
                machines,
                regions,
                active,
                pause,
                retention,
                syncInterval,
                syncInterval.multipliedBy(2),
                random.nextInt(3) == 0 ? 20 : Long.MAX_VALUE - 1,
                SimulatedNode.SNAPSHOT_BYTES,
                0,
                seed % 4 == 3
                        ? CorrosionOptions.LEAST_MAX_BYTES_PER_SECOND
                        : CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
    }

    Report run(Path directory, @Nullable Consumer<String> trace) {
        return run(directory, PlantedBug.NONE, trace);
    }

    Report run(Path directory, PlantedBug plantedBug, @Nullable Consumer<String> trace) {
        World world = new World(seed, settings, directory, plantedBug, trace);
        world.synchronous = plantedBug.synchronous();
        try {
            return run(world);
        } catch (AssertionError e) {
            throw new AssertionError("seed " + seed + " with " + mix + ": " + e.getMessage(), e);
        } finally {
            world.close();
        }
    }

    /** Only verification supplies the changes that a lost version had overwritten. */
    private static void awaitVerificationIfVersionsAreLost(World world) {
        boolean lost = world.running().stream()
                .flatMap(process -> process.node().status().versions().values().stream())
                .anyMatch(versions -> !versions.gaps().isEmpty());
        long end = world.time.now() + CONVERGENCE.toNanos();
        while (lost && world.time.now() < end && catchThrowable(() -> new SameClocks().check(world)) != null) {
            world.run(Duration.ofSeconds(5));
        }
    }

    private Report run(World world) {
        SubscriptionInvariant subscriptions =
                counts ? new SubscriptionInvariant(world, Counters.QUERIES) : new SubscriptionInvariant(world);
        List.of(
                        new MembershipInvariant(world),
                        new LedgerInvariant(),
                        new RowsInvariant(),
                        new PowerCutInvariant(world),
                        new VersionContentInvariant(),
                        subscriptions,
                        new LimitsInvariant(settings.maxBytesPerSecond()),
                        new CompatibilityInvariant(world))
                .forEach(world::watch);
        boolean isMixed = seed % (counts ? 4 : 2) == 1;
        if (isMixed) { // a rolling update that has stopped halfway
            world.machines.stream()
                    .filter(machine -> machine.number % 2 == 1)
                    .forEach(machine -> machine.software = Software.OLDEST);
        }
        Faults faults = new Faults(world, mix);
        Workload workload = new Workload(world);
        Counters counters = counts ? new Counters(world, workload) : null;
        world.commonSchema = counts ? Counters.SCHEMA : "";
        Map<String, String> keys = counts ? Counters.KEYS : World.KEYS;
        world.machines.forEach(machine -> world.time.in(Duration.ofMillis(200L * machine.number), machine::start));
        world.run(FORMING);
        if (counters == null) {
            workload.start();
        } else {
            counters.start();
        }
        faults.start();
        workload.onReturn = faults::writeReturned;
        world.run(settings.active().multipliedBy(mix.contains(Fault.STALLED_DISK) ? 2 : 1));
        workload.stop();
        faults.heal();
        // Beside an older release, increments may be lost and inserts mixed (N7).
        List<Validation> ofCounters = counters == null || isMixed
                ? List.of()
                : List.of(new WholeInserts(counters), new RightSums(counters, world));
        new Operator(world).start();
        world.plantedBug().healed(world);
        long healed = world.time.now();
        Agreement agreement = new Agreement(world);
        if (!world.runUntil(agreement::isReached, CONVERGENCE)) {
            throw new AssertionError("no agreement within " + CONVERGENCE + ": " + agreement.obstacle());
        }
        Duration converged = Duration.ofNanos(world.time.now() - healed);
        awaitVerificationIfVersionsAreLost(world);
        world.run(SETTLING);
        // Durable subscribers receive events after a flush, which may have begun while the disk was slow.
        world.runUntil(subscriptions::isUpToDate, LAST_FLUSH);
        world.plantedBug().agreed(world);
        List.of(
                        new SameRows(keys),
                        new SameClocks(),
                        new NoLostWrites(),
                        new Convergence(converged),
                        new NoRevivedRows(keys),
                        new NoLeftovers(),
                        new NoDivergence(),
                        subscriptions)
                .forEach(validation -> validation.check(world));
        ofCounters.forEach(validation -> validation.check(world));
        return new Report(
                seed,
                mix,
                world.machines.size(),
                faults.happened(),
                world.history.all().size(),
                converged,
                Duration.ofNanos(world.time.now()),
                world.log.events(),
                world.log.hash());
    }
}
