package dev.corrosion.benchmarks.clients;

import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.benchmarks.support.Usage;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Connects many clients to an agent and measures how soon they receive changes. */
@Command(name = "clients", description = """
        Measures an agent whose clients each register an instance and watch one service, which changes every second.
        """, footer = """
        write-to-event: time from the call of write() until a client has received the event, over all clients.
        memory: growth of the agent's resident memory per client.
        """)
public final class ClientsBenchmark extends Benchmark {

    private static final int WARM_UP = 5;

    private static final List<Target> TARGETS = List.of(
            Target.atMost("write-to-event p99", 50, "%.1f ms"), Target.atMost("memory per client", 50, "%.0f KB"));

    @Option(names = "--agent", paramLabel = "URL", description = "HTTP API of a running agent")
    private String agent = "http://127.0.0.1:8788";

    @Option(names = "--process", paramLabel = "ID", description = "process of the agent")
    private long process;

    @Option(names = "--clients", paramLabel = "1..20000", description = "number of clients")
    private int clientCount = 1000;

    @Option(names = "--seconds", paramLabel = "1..86400", description = "duration")
    private int seconds = 60;

    @Override
    public void run() throws IOException, InterruptedException {
        report.environment();
        long before = memory();
        long start = System.nanoTime();
        try (CorrosionClient writer = CorrosionClient.connect(ClientOptions.of(List.of(agent)));
                ClientConnections clients = new ClientConnections(agent)) {
            writer.write(Statement.of(
                    "INSERT OR REPLACE INTO services (instance_id, service) VALUES ('watched', 'watched')"));
            for (int i = 0; i < clientCount; i++) {
                clients.add(i);
            }
            report.line("connected", "%d clients in %.1f s", clientCount, (System.nanoTime() - start) / 1e9);
            report(measure(writer, clients), before);
        }
    }

    /** Changes the watched service every second. */
    private long[] measure(CorrosionClient writer, ClientConnections clients) throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        List<long[]> changes = new ArrayList<>();
        for (int i = 1; System.nanoTime() < end; i++) {
            long[] nanos = new long[clientCount];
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

    private void report(long[] nanos, long before) {
        Latencies latencies = new Latencies(nanos);
        latencies.print("write-to-event", report);
        report.result("write-to-event p99", latencies.quantile(0.99));
        if (process > 0) {
            double perClient = (double) (memory() - before) / clientCount;
            report.line("memory", "%d KB before, %d KB after", before, memory());
            report.result("memory per client", perClient);
        }
        report.targets(TARGETS);
    }

    /** Returns the resident memory of the agent in KB. */
    private long memory() {
        return Usage.residentBytes(Long.toString(process)) / 1024;
    }
}
