package dev.corrosion.benchmarks.discovery;

import dev.corrosion.benchmarks.support.Arguments;
import java.util.List;
import java.util.Locale;

/**
 * Options of the discovery benchmark.
 *
 * @param nodes number of processes
 * @param rounds number of measured registrations and deregistrations
 * @param kills number of processes that are killed, one after the other
 * @param instances total number of instances in the catalogue when lookups and idle nodes are measured
 * @param idleSeconds duration of the measurement of idle nodes
 * @param jvm JVM options of the nodes
 */
public record DiscoveryBenchmarkOptions(
        int nodes, int rounds, int kills, int instances, int idleSeconds, List<String> jvm) {

    public static final DiscoveryBenchmarkOptions DEFAULTS =
            new DiscoveryBenchmarkOptions(5, 200, 20, 10_000, 30, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));

    public static final String HELP = String.format(
            Locale.ROOT,
            """
            discovery: measures how soon instances appear in and disappear from the catalogue of other nodes, and the cost of a
            catalogue. Starts Spring Boot applications with corrosion-discovery in separate processes, on loopback.

              --nodes N        number of processes (default %d)
              --rounds R       registrations and deregistrations (default %d)
              --kills K        processes that are killed and restarted, one after the other (default %d)
              --instances I    instances in the catalogue, of 100 services (default %d)
              --idle S         seconds without changes, during which writes are counted (default %d)
              --jvm OPTIONS    JVM options of the nodes, separated by spaces (default %s)

            registration-to-visible: time from the call of ServiceRegistry.register until DiscoveryClient returns the instance on
            each other node. stop-to-invisible: the same for deregister, with which a shutdown begins. kill-to-invisible: time
            from kill -9. lookup: getInstances in a single thread that queries all services in turn, compared with Spring's
            SimpleDiscoveryClient. All processes share the clock of System.nanoTime.
            """,
            DEFAULTS.nodes,
            DEFAULTS.rounds,
            DEFAULTS.kills,
            DEFAULTS.instances,
            DEFAULTS.idleSeconds,
            String.join(" ", DEFAULTS.jvm));

    public static DiscoveryBenchmarkOptions parse(List<String> arguments) {
        return Arguments.parse(arguments, given -> {
            int nodes = given.number("--nodes", DEFAULTS.nodes, 2, 50);
            return new DiscoveryBenchmarkOptions(
                    nodes,
                    given.number("--rounds", DEFAULTS.rounds, 1, 100_000),
                    given.number("--kills", DEFAULTS.kills, 0, 100_000),
                    given.number("--instances", DEFAULTS.instances, nodes, 100_000),
                    given.number("--idle", DEFAULTS.idleSeconds, 1, 100_000),
                    given.words("--jvm", DEFAULTS.jvm));
        });
    }
}
