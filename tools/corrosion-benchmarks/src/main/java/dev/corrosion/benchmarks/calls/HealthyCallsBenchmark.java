package dev.corrosion.benchmarks.calls;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.HttpConnection;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Rates;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares the throughput of an application with Corrosion's load balancer and with that of Spring Cloud. */
@Command(name = "healthy-calls", description = """
        Passes calls on to three instances that answer at once, by turns with a node and with Spring Cloud's
        round robin over a static list. Needs wrk, which keeps 16 calls in progress.
        """, footer = """
        With --writes, both applications have a node with a peer, and the second one sends no positions.
        ratio: the median of the rounds, which are short so that both applications meet the same speed of the machine.
        """)
public final class HealthyCallsBenchmark extends Benchmark {

    private static final double TARGET = 0.9;
    private static final double TARGET_WITH_WRITES = 0.97;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @Option(names = "--clients", description = "some of web (WebClient) and gateway (Gateway for WebFlux)")
    private String clientNames = "web gateway";

    @Option(names = "--warm-up", paramLabel = "1..3600", description = "seconds of calls to each application first")
    private int warmUpSeconds = 15;

    @Option(names = "--rounds", paramLabel = "1..3600", description = "rounds of 1 s of calls to each application")
    private int rounds = 21;

    @Option(names = "--writes", paramLabel = "0..100000", description = "writes a second to a table")
    private int writes;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @Override
    public void run() throws IOException {
        List<String> clients = choices("--clients", clientNames, "web", "gateway");
        report.environmentAndLoad();
        try (FastInstances instances = new FastInstances();
                ProcessGroup processes = new ProcessGroup("corrosion-healthy-calls", words(jvm), PATIENCE)) {
            String ports = instances.start() + " " + instances.start() + " " + instances.start();
            processes.startNode(0, ReactiveCaller.COMMAND);
            processes.startNode(1, ReactiveCaller.COMMAND);
            List<String> callers =
                    processes.askAll(node -> balancers().get(node) + " " + writes + " " + ports, PATIENCE);
            for (String client : clients) {
                compare(client, Integer.parseInt(callers.get(0)), Integer.parseInt(callers.get(1)));
            }
        }
        report.targets(clients.stream()
                .map(client -> Target.atLeast(client + ".ratio", writes == 0 ? TARGET : TARGET_WITH_WRITES, "%.2f"))
                .toList());
    }

    private List<String> balancers() {
        return writes == 0 ? List.of("corrosion", "spring") : List.of("positions", "no-positions");
    }

    private void compare(String client, int measuredPort, int baselinePort) throws IOException {
        for (int port : List.of(measuredPort, baselinePort)) {
            HttpConnection.fetch(port, "/" + client);
            rate(port, client, warmUpSeconds);
        }
        List<Double> measured = new ArrayList<>();
        List<Double> baseline = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            measured.add(rate(measuredPort, client, 1));
            baseline.add(rate(baselinePort, client, 1));
            ratios.add(measured.get(round) / baseline.get(round));
        }
        Collections.sort(ratios);
        report.line(client + "." + balancers().get(0), "%.0f/s", Report.median(measured));
        report.line(client + "." + balancers().get(1), "%.0f/s", Report.median(baseline));
        report.line(client + ".ratio.quartiles", "%.2f to %.2f", ratios.get(rounds / 4), ratios.get(3 * rounds / 4));
        report.result(client + ".ratio", Report.median(ratios));
    }

    private static double rate(int port, String client, int seconds) throws IOException {
        return Rates.measure("wrk", "-t1", "-c16", "-d" + seconds, "http://127.0.0.1:" + port + "/" + client);
    }
}
