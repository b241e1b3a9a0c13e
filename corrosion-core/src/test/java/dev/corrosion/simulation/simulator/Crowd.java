package dev.corrosion.simulation.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeMetric;
import dev.corrosion.SyncState;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A world of many nodes with the default options, whose messages need links. */
public final class Crowd implements AutoCloseable {

    static final String SCHEMA = "CREATE TABLE note (id INTEGER PRIMARY KEY NOT NULL, text TEXT);";

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /** What all nodes have sent, and the handshakes that the running ones have begun. */
    public record Load(long messages, long bytes, long handshakes) {
        public Load minus(Load earlier) {
            return new Load(messages - earlier.messages, bytes - earlier.bytes, handshakes - earlier.handshakes);
        }
    }

    public final World world;
    private final long seed = Long.getLong("crowd.seed", 1);
    private long messages;
    private long bytes;
    private int notes;

    public Crowd(Path directory, int size, int regions) {
        this(directory, size, regions, Duration.ofDays(1));
    }

    public Crowd(Path directory, int size, int regions, Duration tombstoneRetention) {
        CorrosionOptions defaults =
                CorrosionOptions.builder().database(directory.resolve("unused")).build();
        Settings settings = new Settings(
                size,
                regions,
                Duration.ZERO,
                Duration.ZERO,
                tombstoneRetention,
                defaults.syncInterval(),
                defaults.verifyInterval(),
                Long.MAX_VALUE - 1,
                SnapshotPolicy.DEFAULT.moreBytes(),
                0,
                defaults.maxBytesPerSecond(),
                0);
        world = new World(
                seed,
                settings,
                directory,
                PlantedBug.NONE,
                Boolean.getBoolean("simulation.trace") ? System.out::println : null);
        world.linkCosts = LinkCosts.SLOW_MACHINE;
        world.machines.forEach(machine -> machine.schema = SCHEMA);
        world.watch(new Invariant() {
            @Override
            public void sent(Delivery delivery) {
                messages++;
                bytes += delivery.payload().length;
            }
        });
    }

    /** Starts all nodes at the same instant, and returns the seconds until the cluster is whole. */
    public double form() {
        world.machines.forEach(Machine::start);
        return awaitWhole(Duration.ofMinutes(1));
    }

    /** Adds an empty machine at a new address, with two running seed nodes. */
    public Machine add() {
        Machine machine = world.add();
        machine.schema = SCHEMA;
        machine.seeds = running().stream()
                .limit(2)
                .map(seed -> "127.0.0.1:" + seed.address.getPort())
                .toList();
        return machine;
    }

    public List<Machine> running() {
        return world.running().stream().map(NodeRun::machine).toList();
    }

    public List<Machine> runningExcept(List<Machine> excluded) {
        return running().stream().filter(machine -> !excluded.contains(machine)).toList();
    }

    /** Draws running machines. */
    public List<Machine> draw(int count) {
        List<Machine> all = new ArrayList<>(running());
        Collections.shuffle(all, world.random);
        return all.subList(0, count);
    }

    /** Cuts the paths between these machines and all others. */
    public void divide(List<Machine> part) {
        for (Machine outside : runningExcept(part)) {
            for (Machine inside : part) {
                world.links.change(inside.address, outside.address, Link::broken);
                world.links.change(outside.address, inside.address, Link::broken);
            }
        }
    }

    /** Inserts a note, and returns its ID. */
    public int insert(Machine writer) {
        world.write(writer, "INSERT INTO note VALUES (" + ++notes + ", '" + writer + "')");
        return notes;
    }

    /** Waits until each running node has all inserted notes. */
    public void awaitNotes(Duration limit) {
        await("have all notes", running(), machine -> count(machine, "note") == notes, limit);
    }

    /** Returns the seconds until the running nodes are current, and see exactly each other. */
    public double awaitWhole(Duration limit) {
        List<Machine> all = running();
        Predicate<Machine> seesAll = seesExactly(all);
        return await(
                "are current and see each other", all, machine -> isCurrent(machine) && seesAll.test(machine), limit);
    }

    /** Returns the seconds until all of these machines meet the condition at once. */
    public double await(String what, List<Machine> machines, Predicate<Machine> condition, Duration limit) {
        assertThat(machines).isNotEmpty();
        long begin = world.time.now();
        while (!machines.stream().allMatch(condition)) {
            if (world.time.now() - begin >= limit.toNanos()) {
                requireAll(what + " within " + limit, machines, condition);
            }
            // Checks are expensive, so a long wait is only measured to a twentieth.
            world.run(CHECK_INTERVAL.multipliedBy(
                    Math.max(1, (world.time.now() - begin) / 20 / CHECK_INTERVAL.toNanos())));
        }
        return (world.time.now() - begin) / 1e9;
    }

    /** Lets time pass, during which all of these machines must meet the condition. */
    public void hold(String what, List<Machine> machines, Predicate<Machine> condition, Duration duration) {
        assertThat(machines).isNotEmpty();
        for (long left = duration.dividedBy(CHECK_INTERVAL); left > 0; left--) {
            world.run(CHECK_INTERVAL);
            requireAll(what, machines, condition);
        }
    }

    public void requireAll(String what, List<Machine> machines, Predicate<Machine> condition) {
        List<Machine> failing = machines.stream().filter(condition.negate()).toList();
        if (!failing.isEmpty()) {
            NodeRun first = failing.get(0).process();
            throw new AssertionError(String.format(
                    Locale.ROOT,
                    "not all of %d nodes %s, at %.1f s of seed %d: %s. The first sees %s, and is %s",
                    machines.size(),
                    what,
                    world.time.now() / 1e9,
                    seed,
                    failing,
                    first.node().members().stream()
                            .collect(Collectors.groupingBy(Member::state, Collectors.counting())),
                    first.node().syncState()));
        }
    }

    /** Returns whether a node of the group sees the others of the group alive, and nobody else present. */
    public static Predicate<Machine> seesExactly(List<Machine> group) {
        Set<ActorId> ids = group.stream().map(Crowd::id).collect(Collectors.toSet());
        return machine -> {
            List<Member> present = present(machine);
            return present.size() == ids.size() - 1
                    && present.stream()
                            .allMatch(member -> member.state() == Member.State.ALIVE && ids.contains(member.id()));
        };
    }

    public static List<Member> present(Machine machine) {
        return machine.process().node().members().stream()
                .filter(Member::isPresent)
                .toList();
    }

    public static boolean isCurrent(Machine machine) {
        return machine.process().node().syncState().phase() == SyncState.Phase.CURRENT;
    }

    public static ActorId id(Machine machine) {
        return machine.process().node().actorId();
    }

    /**
     * Counts rows on a machine.
     *
     * @param rows what follows {@code FROM} in a query
     */
    public static long count(Machine machine, String rows) {
        return machine.process()
                .node()
                .query("SELECT count(*) AS n FROM " + rows)
                .get(0)
                .getLong("n");
    }

    public Load load() {
        return new Load(
                messages,
                bytes,
                world.running().stream()
                        .mapToLong(process -> process.transport().dialled())
                        .sum());
    }

    public Load loadDuring(Duration duration) {
        Load before = load();
        world.run(duration);
        return load().minus(before);
    }

    /** Returns how often the running nodes have seen a member become {@code suspected} or {@code down}. */
    public long memberEvents(String event) {
        List<NodeMetric> counters = world.running().stream()
                .flatMap(process -> process.node().metrics().stream())
                .filter(metric -> metric.name().equals("corrosion.swim.events")
                        && metric.tags().containsValue(event))
                .toList();
        assertThat(counters).hasSameSizeAs(running());
        return counters.stream().mapToLong(metric -> (long) metric.value()).sum();
    }

    /** Lets all machines share some cores. */
    public Processor share(double cores) {
        Processor processor = new Processor(world.time, cores);
        world.machines.forEach(machine -> machine.processor = processor);
        return processor;
    }

    /** Sends all packets through one queue. */
    public Bottleneck throttle(Duration buffer) {
        Bottleneck bottleneck = new Bottleneck(world.time, buffer);
        world.onPacket = (from, to, size) -> bottleneck.enqueue(size);
        world.links.everywhere(bottleneck);
        return bottleneck;
    }

    public void print(String figure) {
        System.out.println("crowd of " + world.settings().machines() + " in "
                + world.settings().regions() + " regions: " + figure);
    }

    @Override
    public void close() {
        world.close();
    }
}
