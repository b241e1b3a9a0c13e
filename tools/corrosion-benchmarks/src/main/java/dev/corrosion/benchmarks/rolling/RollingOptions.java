package dev.corrosion.benchmarks.rolling;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.UsageException;
import java.util.List;
import java.util.Locale;

/**
 * Options of the rolling benchmark.
 *
 * @param callers types of HTTP clients
 * @param rate calls per second
 * @param servers number of server processes
 * @param restarts number of servers that are stopped with SIGTERM and restarted, one after the other, for each type of client
 * @param kills number of servers that are killed and restarted, for each type of client, with GET and with POST
 * @param steadySeconds duration of the calls before the first restart
 * @param jvm JVM options of the processes
 */
public record RollingOptions(
        List<RollingClient.Kind> callers,
        int rate,
        int servers,
        int restarts,
        int kills,
        int steadySeconds,
        List<String> jvm) {

    public static final RollingOptions DEFAULTS = new RollingOptions(
            List.of(RollingClient.Kind.values()), 500, 3, 3, 1, 10, List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));

    public static final String HELP = String.format(
            Locale.ROOT,
            """
            rolling: measures how restarts and crashes of servers affect their clients. Starts web applications with
            corrosion-discovery, and applications that call them through Spring Cloud LoadBalancer, in separate processes.

              --callers TYPES  types of HTTP clients: %s, separated by commas (default all)
              --rate R         calls per second, independent of pending responses (default %d)
              --servers N      server processes, alternately with Tomcat and Reactor Netty (default %d)
              --restarts K     servers that are stopped with SIGTERM and restarted (default %d)
              --kills K        servers that are killed with SIGKILL and restarted (default %d)
              --steady S       seconds of calls before the first restart (default %d)
              --jvm OPTIONS    JVM options of the processes, separated by spaces (default %s)

            Servers respond after 20 ms. restart: number of POST requests that failed while servers were restarted one after
            the other. kill.get, kill.post: number of calls that failed while a server was killed. after-detection: number of those
            that were started after the client's DiscoveryClient had removed the killed instance. Latencies are those of successful
            calls, measured from their scheduled time.
            """,
            RollingClient.Kind.names(),
            DEFAULTS.rate,
            DEFAULTS.servers,
            DEFAULTS.restarts,
            DEFAULTS.kills,
            DEFAULTS.steadySeconds,
            String.join(" ", DEFAULTS.jvm));

    public RollingOptions {
        if (callers.isEmpty()) {
            throw new UsageException("--callers must contain at least one of " + RollingClient.Kind.names());
        }
        callers = List.copyOf(callers);
        jvm = List.copyOf(jvm);
    }

    public static RollingOptions parse(List<String> arguments) {
        return Arguments.parse(
                arguments,
                given -> new RollingOptions(
                        given.value("--callers", DEFAULTS.callers, RollingClient.Kind::parse),
                        given.number("--rate", DEFAULTS.rate, 1, 10_000),
                        given.number("--servers", DEFAULTS.servers, 2, 20),
                        given.number("--restarts", DEFAULTS.restarts, 0, 10_000),
                        given.number("--kills", DEFAULTS.kills, 0, 10_000),
                        given.number("--steady", DEFAULTS.steadySeconds, 1, 10_000),
                        given.words("--jvm", DEFAULTS.jvm)));
    }
}
