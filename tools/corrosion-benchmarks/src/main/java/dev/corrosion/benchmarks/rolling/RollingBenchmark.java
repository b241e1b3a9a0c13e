package dev.corrosion.benchmarks.rolling;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.Target;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures how restarts and crashes of servers affect clients that call them through Spring Cloud LoadBalancer. */
@Command(name = "rolling", description = """
        Measures how restarts and crashes of servers affect their clients. Starts web applications with
        corrosion-discovery, and applications that call them through Spring Cloud LoadBalancer, in separate processes.
        """, footer = """
        Servers respond after 20 ms. restart: number of POST requests that failed while servers were restarted one after
        the other. kill.get, kill.post: number of calls that failed while a server was killed. after-detection: number of those
        that were started after the client's DiscoveryClient had removed the killed instance. Latencies are those of successful
        calls, measured from their scheduled time.
        """)
public final class RollingBenchmark extends Benchmark {

    /** Numbers of failed calls, for 500 calls per second to three servers. */
    static final List<Target> TARGETS = List.of(
            Target.atMost("reactive.restart", 0, "%.0f"),
            Target.atMost("reactive.kill.post.after-detection", 0, "%.0f"),
            Target.atMost("reactive.kill.get", 0, "%.0f"),
            Target.atMost("blocking.restart", 0, "%.0f"),
            Target.atMost("blocking.kill.post.after-detection", 0, "%.0f"),
            Target.atMost("blocking.kill.get", 0, "%.0f"),
            Target.atMost("feign.restart", 0, "%.0f"),
            Target.atMost("feign.kill.post.after-detection", 0, "%.0f"),
            Target.atMost("feign.kill.get", 0, "%.0f"));

    private static final long SETTLE_MILLIS = 1000;
    private static final double NANOS_PER_SECOND = 1e9;

    /** Servers are stopped in turn, since one that has just started does not get its full share of calls yet. */
    private int stopped;

    @Option(names = "--callers", description = "types of HTTP clients, separated by commas")
    private String callers = RollingClient.Kind.names();

    @Option(names = "--rate", paramLabel = "1..10000", description = "calls per second, even with pending responses")
    private int rate = 500;

    @Option(names = "--servers", paramLabel = "2..20", description = "servers, with Tomcat and Netty by turns")
    private int servers = 3;

    @Option(names = "--restarts", paramLabel = "0..10000", description = "servers stopped with SIGTERM and restarted")
    private int restarts = 3;

    @Option(names = "--kills", paramLabel = "0..10000", description = "servers killed with SIGKILL and restarted")
    private int kills = 1;

    @Option(names = "--steady", paramLabel = "1..10000", description = "seconds of calls before the first restart")
    private int steadySeconds = 10;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx256m -XX:TieredStopAtLevel=1";

    @Override
    public void run() throws IOException, InterruptedException {
        List<RollingClient.Kind> kinds = RollingClient.Kind.parse(callers);
        report.environment();
        report.line("servers", "%d, %d calls/s, %s", servers, rate, jvm);
        try (RollingCluster cluster = new RollingCluster(words(jvm))) {
            cluster.connect(servers);
            for (RollingClient.Kind kind : kinds) {
                steady(cluster, kind);
                restarts(cluster, kind);
                if (kills > 0) {
                    kills(cluster, kind, "GET");
                    kills(cluster, kind, "POST");
                }
            }
        }
        report.targets(TARGETS);
    }

    /** Runs twice, since the first calls of a process are slow until the code is compiled. */
    private void steady(RollingCluster cluster, RollingClient.Kind kind) throws InterruptedException {
        for (String phase : List.of(".warm-up", ".steady")) {
            begin(cluster, kind, "GET");
            TimeUnit.SECONDS.sleep(steadySeconds);
            print(kind.title() + phase, end(cluster));
        }
    }

    /**
     * Restarts one server after the other, each after the previous one has been discovered again. Uses POST requests, which neither
     * the HTTP client of the JDK nor the load balancer retries if a connection turns out to be closed.
     */
    private void restarts(RollingCluster cluster, RollingClient.Kind kind) throws IOException, InterruptedException {
        begin(cluster, kind, "POST");
        for (int i = 0; i < restarts; i++) {
            int server = stopped++ % servers;
            TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
            cluster.ask("reset-changes");
            cluster.server(server).terminate();
            cluster.ask("await-removed " + cluster.instance(server));
            cluster.restart(server);
            cluster.ask("await-added " + cluster.instance(server));
        }
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
        RollingResult result = end(cluster);
        if (restarts > 0) {
            print(kind.title() + ".restart", result);
            report.result(kind.title() + ".restart", result.failures().size());
        }
    }

    private void kills(RollingCluster cluster, RollingClient.Kind kind, String method)
            throws IOException, InterruptedException {
        String name = kind.title() + ".kill." + method.toLowerCase(Locale.ROOT);
        long failed = 0;
        long late = 0;
        for (int i = 0; i < kills; i++) {
            int server = stopped++ % servers;
            begin(cluster, kind, method);
            TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
            cluster.ask("reset-changes");
            long killed = System.nanoTime();
            cluster.server(server).kill();
            long gone = Long.parseLong(cluster.ask("await-removed " + cluster.instance(server)));
            TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
            cluster.restart(server);
            cluster.ask("await-added " + cluster.instance(server));
            TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
            RollingResult result = end(cluster);
            print(name, result);
            report.line(name + ".detected", "%.2f s after the kill", (gone - killed) / NANOS_PER_SECOND);
            result.failures().stream()
                    .mapToLong(RollingResult.Failure::ended)
                    .min()
                    .ifPresent(first -> {
                        long last = result.failures().stream()
                                .mapToLong(RollingResult.Failure::begun)
                                .max()
                                .orElse(first);
                        report.line(
                                name + ".failures",
                                "first failure %.2f s after the kill, start of the last failed call %.2f s after it",
                                (first - killed) / NANOS_PER_SECOND,
                                (last - killed) / NANOS_PER_SECOND);
                    });
            failed += result.failures().size();
            late += result.begunAfter(gone);
        }
        report.result(name, (double) failed);
        report.result(name + ".after-detection", (double) late);
    }

    private void begin(RollingCluster cluster, RollingClient.Kind kind, String method) {
        cluster.ask("begin " + kind.title() + " " + method + " " + rate);
    }

    private static RollingResult end(RollingCluster cluster) {
        return RollingResult.parse(cluster.ask("end"));
    }

    private void print(String name, RollingResult result) {
        String kinds = result.kinds().entrySet().stream()
                .map(kind -> kind.getValue() + " " + kind.getKey())
                .collect(Collectors.joining(", "));
        report.line(
                name + ".calls",
                "%d, failed %d%s; p50 %.1f ms, p99 %.1f ms, max %.1f ms; load %.1f",
                result.calls(),
                result.failures().size(),
                kinds.isEmpty() ? "" : " (" + kinds + ")",
                result.p50(),
                result.p99(),
                result.max(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }
}
