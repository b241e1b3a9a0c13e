package dev.corrosion.benchmarks.clients;

import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Connects many clients to an agent and measures how soon they receive changes. */
public final class ClientsBenchmark {

    private static final int WARM_UP = 5;

    private static final List<Target> TARGETS = List.of(
            Target.atMost("write-to-event p99", 50, "%.1f ms"), Target.atMost("memory per client", 50, "%.0f KB"));

    private final ClientsOptions options;
    private final Report report;

    public ClientsBenchmark(ClientsOptions options, Report report) {
        this.options = options;
        this.report = report;
    }

    public void run() throws IOException, InterruptedException {
        report.environment();
        long before = memory();
        long start = System.nanoTime();
        try (CorrosionClient writer = CorrosionClient.connect(ClientOptions.of(List.of(options.agent())));
                ClientConnections clients = new ClientConnections(options.agent())) {
            writer.write(Statement.of(
                    "INSERT OR REPLACE INTO services (instance_id, service) VALUES ('watched', 'watched')"));
            for (int i = 0; i < options.clients(); i++) {
                clients.add(i);
            }
            report.line("connected", "%d clients in %.1f s", options.clients(), (System.nanoTime() - start) / 1e9);
            report(measure(writer, clients), before);
        }
    }

    /** Changes the watched service every second. */
    private long[] measure(CorrosionClient writer, ClientConnections clients) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.seconds());
        List<long[]> changes = new ArrayList<>();
        for (int i = 1; System.nanoTime() < end; i++) {
            long[] nanos = new long[options.clients()];
            long start = System.nanoTime();
            writer.write(Statement.of("UPDATE services SET updated_at = ? WHERE instance_id = 'watched'", i));
            clients.awaitChange(start, nanos);
            if (i > WARM_UP) {
                changes.add(nanos);
            }
            clients.ping();
            TimeUnit.SECONDS.sleep(1);
        }
        return changes.stream().flatMapToLong(LongStream::of).sorted().toArray();
    }

    private void report(long[] nanos, long before) throws IOException {
        Latencies latencies = new Latencies(nanos);
        latencies.print("write-to-event", report);
        report.result("write-to-event p99", latencies.quantile(0.99));
        if (options.process() > 0) {
            double perClient = (double) (memory() - before) / options.clients();
            report.line("memory", "%d KB before, %d KB after", before, memory());
            report.result("memory per client", perClient);
        }
        report.targets(TARGETS);
    }

    /** Returns the resident memory of the agent in KB. */
    private long memory() throws IOException {
        if (options.process() == 0) {
            return 0;
        }
        return Files.readAllLines(Path.of("/proc/" + options.process() + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElse(0);
    }
}
