package dev.corrosion.benchmarks.propagation;

import dev.corrosion.benchmarks.support.Arguments;
import java.util.List;
import java.util.Locale;

/**
 * Options of the propagation benchmark.
 *
 * @param nodes number of processes
 * @param writes total number of paced writes
 * @param rate total number of paced writes per second
 * @param warmUpSeconds duration of the warm-up at the same rate
 * @param idleSeconds duration of the measurement without writes
 * @param saturationSeconds duration of writes at full speed; 0 skips them
 * @param writers number of writer threads per node at full speed
 * @param jvm JVM options of the nodes
 */
public record PropagationOptions(
        int nodes,
        int writes,
        int rate,
        int warmUpSeconds,
        int idleSeconds,
        int saturationSeconds,
        int writers,
        List<String> jvm) {

    public static final PropagationOptions DEFAULTS =
            new PropagationOptions(5, 5000, 100, 10, 20, 5, 4, List.of("-Xmx128m", "-XX:TieredStopAtLevel=1"));

    public static final String HELP = String.format(
            Locale.ROOT,
            """
            propagation: measures how soon a commit is visible in other processes, and the resources that a node uses. Starts
            processes with separate databases, which connect over QUIC on loopback. Measures writes at a constant rate, idle
            nodes, and writes at full speed, one after the other.

              --nodes N        number of processes (default %d)
              --writes W       number of writes at a constant rate, on all nodes in turn (default %d)
              --rate R         total writes per second (default %d)
              --warm-up S      seconds of writes before the measurement (default %d)
              --idle S         seconds without writes (default %d)
              --saturation S   seconds of writes at full speed (default %d; 0 to skip)
              --writers T      writer threads per node at full speed (default %d)
              --jvm OPTIONS    JVM options of the nodes, separated by spaces (default %s).
                               TieredStopAtLevel=1 disables the optimizing compiler, which would otherwise compete with the
                               nodes for the processor cores for minutes, though it reduces their CPU usage in the long run

            A write is readable on another node when await() has returned there for its version, so that queries see it. It is
            pushed when a subscriber of live() has received it. Latencies are measured from the return of write(), "everywhere"
            until the last node. All processes share the clock of System.nanoTime. Temporary files are created in java.io.tmpdir
            (-Djava.io.tmpdir=DIR). Commits are sent to other nodes after they have been flushed to disk, so disk.flush is part
            of every latency.
            """,
            DEFAULTS.nodes,
            DEFAULTS.writes,
            DEFAULTS.rate,
            DEFAULTS.warmUpSeconds,
            DEFAULTS.idleSeconds,
            DEFAULTS.saturationSeconds,
            DEFAULTS.writers,
            String.join(" ", DEFAULTS.jvm));

    public static PropagationOptions parse(List<String> arguments) {
        return Arguments.parse(arguments, given -> {
            int nodes = given.number("--nodes", DEFAULTS.nodes, 2, 100);
            return new PropagationOptions(
                    nodes,
                    given.number("--writes", DEFAULTS.writes, nodes, 1_000_000),
                    given.number("--rate", DEFAULTS.rate, 1, 100_000),
                    given.number("--warm-up", DEFAULTS.warmUpSeconds, 0, 3600),
                    given.number("--idle", DEFAULTS.idleSeconds, 1, 3600),
                    given.number("--saturation", DEFAULTS.saturationSeconds, 0, 3600),
                    given.number("--writers", DEFAULTS.writers, 1, 100),
                    given.words("--jvm", DEFAULTS.jvm));
        });
    }

    /** Returns the number of writes of a node. If they cannot be divided evenly, the first nodes have one more. */
    int writesOf(int node, int all) {
        return all / nodes + (node < all % nodes ? 1 : 0);
    }
}
