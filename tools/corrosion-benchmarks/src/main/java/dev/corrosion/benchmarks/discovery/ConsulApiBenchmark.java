package dev.corrosion.benchmarks.discovery;

import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.ASKED;
import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.NODES;
import static dev.corrosion.benchmarks.discovery.ConsulApiLoad.WATCHED;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.HttpConnection;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.ProcessGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures registrations, lookups and blocking queries of Consul's API, in processes that have just started. */
@Command(name = "consul-api", description = """
        Registers instances, ten of a service, with three young processes by Consul's API, and looks them up.
        """, footer = """
        register.cpu: CPU time of all three processes for each registration.
        watch: from a registration to the answer of a blocking query at another node.
        """)
public final class ConsulApiBenchmark extends Benchmark {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int READERS = 8;

    @Option(names = "--instances", paramLabel = "10..1000000", description = "size of the catalogue")
    private int catalogSize = 2600;

    @Option(names = "--registrations", paramLabel = "10..2700", description = "those by the API, the others by SQL")
    private int registrations = 2400;

    @Option(
            names = "--watches",
            paramLabel = "0..999",
            description = "blocking queries that wait meanwhile at the node that is asked")
    private int watchCount;

    @Option(names = "--seconds", paramLabel = "1..3600", description = "duration of each measurement of lookups")
    private int seconds = 5;

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    private final List<Integer> ports = new ArrayList<>();

    @Override
    public void run() throws IOException, InterruptedException {
        require(catalogSize >= registrations, "--instances must be at least --registrations");
        report.environmentAndLoad();
        List<HttpConnection> watches = new ArrayList<>();
        try (ProcessGroup processes = new ProcessGroup("corrosion-consul-api", words(jvm), PATIENCE)) {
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
