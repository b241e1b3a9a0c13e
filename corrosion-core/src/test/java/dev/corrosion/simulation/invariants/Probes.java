package dev.corrosion.simulation.invariants;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.Workload;
import dev.corrosion.simulation.simulator.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Measures the latency of one small write per second, on random nodes, until all nodes show it that keep running and
 * can be reached from there.
 */
public final class Probes implements Invariant {

    public static final String SCHEMA = "CREATE TABLE probe (id INTEGER PRIMARY KEY NOT NULL, machine INTEGER);";

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Write that some nodes do not show yet. */
    private record Probe(Machine from, long at, Set<NodeRun> missing) {}

    private final World world;
    private final Workload workload;
    private final Random random;
    private final Map<Long, Probe> waiting = new TreeMap<>();

    /** Latency in nanoseconds, by the time of the write. */
    private final TreeMap<Long, Long> latencies = new TreeMap<>();

    private long count;
    private boolean stopped;

    /**
     * Creates the probes.
     *
     * @param workload executes the writes
     */
    public Probes(World world, Workload workload) {
        this.world = world;
        this.workload = workload;
        this.random = new Random(world.random.nextLong());
    }

    public void start() {
        world.time.in(INTERVAL, () -> {
            if (!stopped) {
                write();
                start();
            }
        });
    }

    public void stop() {
        stopped = true;
    }

    /** Called when links were cut. Nodes that cannot be reached any more are not awaited. */
    public void cut() {
        forget((probe, process) -> !reaches(probe.from(), process.machine()));
    }

    /**
     * Returns the latencies of the writes in this period. Writes that are not complete count with the time until now.
     */
    public Latencies between(long from, long to) {
        List<Long> taken = new ArrayList<>(latencies.subMap(from, to).values());
        waiting.values().stream()
                .filter(probe -> from <= probe.at() && probe.at() < to)
                .forEach(probe -> taken.add(world.time.now() - probe.at()));
        return Latencies.of(taken);
    }

    private void write() {
        List<NodeRun> running = world.running();
        Machine machine = running.get(random.nextInt(running.size())).machine();
        Set<NodeRun> expected = new HashSet<>(running);
        expected.removeIf(process -> !reaches(machine, process.machine()));
        long id = count++;
        waiting.put(id, new Probe(machine, world.time.now(), expected));
        workload.write(machine, List.of(Statement.of("INSERT INTO probe VALUES (?, ?)", id, machine.number)));
    }

    private boolean reaches(Machine from, Machine to) {
        return from == to || !world.links.apply(from.address, to.address).cut();
    }

    @Override
    public void committed(NodeRun process) {
        List<Long> ids = new ArrayList<>();
        waiting.forEach((id, probe) -> {
            if (probe.missing().contains(process)) {
                ids.add(id);
            }
        });
        if (ids.isEmpty()) {
            return;
        }
        String list = ids.toString().replace('[', '(').replace(']', ')');
        for (Row row : process.node().query("SELECT id FROM probe WHERE id IN " + list)) {
            Probe probe = waiting.get(row.getLong("id"));
            if (probe != null) {
                probe.missing().remove(process);
            }
        }
        settle(ids);
    }

    private void settle(Collection<Long> ids) {
        for (long id : ids) {
            Probe probe = waiting.get(id);
            if (probe != null && probe.missing().isEmpty()) {
                waiting.remove(id);
                latencies.put(probe.at(), world.time.now() - probe.at());
            }
        }
    }

    /** Drops the writes of a node that ends, which may be late or never happen, and no longer awaits others there. */
    @Override
    public void stopped(NodeRun process) {
        waiting.values().removeIf(probe -> probe.from() == process.machine());
        forget((probe, other) -> other == process);
    }

    private void forget(BiPredicate<Probe, NodeRun> gone) {
        waiting.values().forEach(probe -> probe.missing().removeIf(process -> gone.test(probe, process)));
        settle(List.copyOf(waiting.keySet()));
    }
}
