package dev.corrosion.benchmarks.discovery;

import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.util.StringUtils;

/** Measures registrations, lookups and blocking queries of Consul's API, in processes that have just started. */
public final class ConsulApiBenchmark {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int NODES = 3;
    private static final int ASKED = NODES - 1;
    private static final int INSTANCES_OF_SERVICE = 10;
    private static final int WRITERS = 6;
    private static final int READERS = 8;
    private static final int WATCHED = 100;
    private static final int PAUSE_MILLIS = 50;

    private final ConsulApiOptions options;
    private final Report report;
    private final List<Integer> ports = new ArrayList<>();

    public ConsulApiBenchmark(ConsulApiOptions options, Report report) {
        this.options = options;
        this.report = report;
    }

    public void run() throws IOException, InterruptedException {
        report.environment();
        report.load();
        List<HttpConnection> watches = new ArrayList<>();
        try (ProcessGroup processes = new ProcessGroup("corrosion-consul-api", options.jvm(), PATIENCE)) {
            start(processes);
            for (int i = 0; i < options.watches(); i++) {
                HttpConnection watch = new HttpConnection(ports.get(ASKED));
                watches.add(watch);
                String path = "health/service/other" + i + "?passing";
                watch.send("GET", path + "&wait=10m&index=" + watch.get(path).index(), "");
            }
            watch("warm");
            register(processes);
            watch("watched").print("watch", report);
            lookUp("service", "health/service/s0?passing");
            lookUp("services", "catalog/services");
            report.line("heap", "%d MiB", Long.parseLong(processes.ask(ASKED, "heap")) >> 20);
        } finally {
            for (HttpConnection watch : watches) {
                watch.close();
            }
        }
    }

    private void start(ProcessGroup processes) throws IOException, InterruptedException {
        String seed = "";
        for (int i = 0; i < NODES; i++) {
            processes.startNode(i, ConsulApiNode.COMMAND);
            String[] answer =
                    processes.ask(i, "open " + processes.secret() + seed).split(" ", -1);
            seed = " " + answer[0];
            ports.add(Integer.valueOf(answer[1]));
        }
        awaitEverywhere("catalog/nodes", "\"Node\":", NODES);
        int others = Math.max(0, options.instances() - options.registrations() - 2 * WATCHED);
        processes.ask(0, "fill " + others);
        awaitServices("other", others);
    }

    private void register(ProcessGroup processes) throws IOException, InterruptedException {
        long cpu = processes.cpuNanos();
        long start = System.nanoTime();
        Parallel.run(WRITERS, number -> {
            try (HttpConnection connection = new HttpConnection(ports.get(number % NODES))) {
                for (int i = number; i < options.registrations(); i += WRITERS) {
                    register(connection, "s" + i / INSTANCES_OF_SERVICE, i);
                }
            }
        });
        awaitServices("s", options.registrations());
        report.line("register.time", "%.1f s", (System.nanoTime() - start) / 1e9);
        report.line("register.cpu", "%.2f ms", (processes.cpuNanos() - cpu) / 1e6 / options.registrations());
    }

    private static void register(HttpConnection connection, String service, int number) throws IOException {
        connection.send(
                "PUT",
                "agent/service/register",
                "{\"ID\": \"" + service + "-" + number + "\", \"Name\": \"" + service
                        + "\", \"Address\": \"127.0.0.1\"," + " \"Port\": " + (8000 + number)
                        + ", \"Tags\": [\"a\"], \"Meta\": {\"zone\": \"z\"}}");
        connection.receive();
    }

    private Latencies watch(String prefix) throws IOException, InterruptedException {
        long[] took = new long[WATCHED];
        try (HttpConnection watcher = new HttpConnection(ports.get(ASKED));
                HttpConnection first = new HttpConnection(ports.get(0));
                HttpConnection second = new HttpConnection(ports.get(1))) {
            for (int i = 0; i < WATCHED; i++) {
                String service = prefix + i / INSTANCES_OF_SERVICE;
                String path = "health/service/" + service + "?passing";
                watcher.send("GET", path + "&index=" + watcher.get(path).index(), "");
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                long start = System.nanoTime();
                register(i % 2 == 0 ? first : second, service, i);
                for (HttpConnection.Response answer = watcher.receive();
                        !answer.body().contains(service + "-" + i + "@"); ) {
                    answer = watcher.get(path + "&index=" + answer.index());
                }
                took[i] = System.nanoTime() - start;
            }
        }
        return new Latencies(took);
    }

    private void lookUp(String name, String path) {
        LongAdder answers = new LongAdder();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.seconds());
        Parallel.run(READERS, number -> {
            try (HttpConnection connection = new HttpConnection(ports.get(ASKED))) {
                while (System.nanoTime() - end < 0) {
                    connection.get(path);
                    answers.increment();
                }
            }
        });
        report.line("lookup." + name, "%d/s", answers.sum() / options.seconds());
    }

    /** Waits for the last service of some instances. Each node has the rows of a writer in their order. */
    private void awaitServices(String prefix, int instances) throws IOException, InterruptedException {
        if (instances > 0) {
            int last = instances - 1;
            awaitEverywhere(
                    "catalog/service/" + prefix + last / INSTANCES_OF_SERVICE,
                    "\"ServiceID\":",
                    last % INSTANCES_OF_SERVICE + 1);
        }
    }

    private void awaitEverywhere(String path, String text, int count) throws IOException, InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        for (int port : ports) {
            try (HttpConnection connection = new HttpConnection(port)) {
                while (StringUtils.countOccurrencesOf(connection.get(path).body(), text) < count) {
                    if (System.nanoTime() - end > 0) {
                        throw new BenchmarkException(path + " is incomplete after " + PATIENCE.toSeconds() + " s");
                    }
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
                }
            }
        }
    }
}
