package dev.corrosion.benchmarks.discovery;

import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.ASKED;
import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.NODES;
import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.WATCHED;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.HttpConnection;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Measures registrations, lookups and blocking queries of Consul's API, in processes that have just started. */
public final class ConsulApiBenchmark {

    public static final String HELP = """
            consul-api: registers instances, ten of a service, with three young processes by Consul's API, and looks them up.
              --instances N      size of the catalogue (default 2600)
              --registrations N  how many of them are registered by the API, the others by SQL (default 2400)
              --watches N        blocking queries that wait meanwhile at the node that is asked (default 0)
              --seconds N        duration of each measurement of lookups (default 5)
              --jvm "..."        options of the JVMs (default "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1")
              register.cpu: CPU time of all three processes for each registration.
              watch: from a registration to the answer of a blocking query at another node.
            """;

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int READERS = 8;

    private final int catalogSize;
    private final int registrations;
    private final int watchCount;
    private final int seconds;
    private final List<String> jvm;
    private final Report report;
    private final List<Integer> ports = new ArrayList<>();

    public ConsulApiBenchmark(Arguments given, Report report) {
        this.registrations = given.number("--registrations", 2400, 10, 2700);
        this.catalogSize = given.number("--instances", 2600, registrations, 1_000_000);
        this.watchCount = given.number("--watches", 0, 0, 999);
        this.seconds = given.number("--seconds", 5, 1, 3600);
        this.jvm = given.words("--jvm", List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        this.report = report;
    }

    public void run() throws IOException, InterruptedException {
        report.environment();
        report.load();
        List<HttpConnection> watches = new ArrayList<>();
        try (ProcessGroup processes = new ProcessGroup("corrosion-consul-api", jvm, PATIENCE)) {
            ConsulApiLoad load = start(processes);
            for (int i = 0; i < watchCount; i++) {
                HttpConnection watch = new HttpConnection(ports.get(ASKED));
                watches.add(watch);
                String path = "/v1/health/service/other" + i + "?passing";
                watch.send("GET", path + "&wait=10m&index=" + watch.get(path).index(), "");
            }
            load.watch("warm");
            register(processes, load);
            load.watch("watched").print("watch", report);
            lookUp("service", "/v1/health/service/s0?passing");
            lookUp("services", "/v1/catalog/services");
            report.line("heap", "%d MiB", Long.parseLong(processes.ask(ASKED, "heap")) >> 20);
        } finally {
            for (HttpConnection watch : watches) {
                watch.close();
            }
        }
    }

    private ConsulApiLoad start(ProcessGroup processes) throws IOException, InterruptedException {
        for (int i = 0; i < NODES; i++) {
            ports.add(Integer.valueOf(processes.join(ConsulApiNode.COMMAND)[1]));
        }
        ConsulApiLoad load = new ConsulApiLoad(ports);
        load.awaitEverywhere("/v1/catalog/nodes", "\"Node\":", NODES);
        int others = Math.max(0, catalogSize - registrations - 2 * WATCHED);
        processes.ask(0, "fill " + others);
        load.awaitServices("other", others);
        return load;
    }

    private void register(ProcessGroup processes, ConsulApiLoad load) throws IOException, InterruptedException {
        long cpu = processes.cpuNanos();
        long start = System.nanoTime();
        load.registerAll(registrations);
        report.elapsed("register.time", start);
        report.line("register.cpu", "%.2f ms", (processes.cpuNanos() - cpu) / 1e6 / registrations);
    }

    private void lookUp(String name, String path) {
        LongAdder answers = new LongAdder();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Parallel.run(READERS, number -> {
            try (HttpConnection connection = new HttpConnection(ports.get(ASKED))) {
                while (System.nanoTime() - end < 0) {
                    connection.get(path);
                    answers.increment();
                }
            }
        });
        report.line("lookup." + name, "%d/s", answers.sum() / seconds);
    }
}
