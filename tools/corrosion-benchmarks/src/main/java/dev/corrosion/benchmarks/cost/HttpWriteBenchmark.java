package dev.corrosion.benchmarks.cost;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Program;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures a write from its HTTP request to the subscribers of two other nodes, in processes that have just started. */
@Command(name = "http-write", description = """
        Writes rows by HTTP to one of three young processes; each of the others has a durable subscriber.
        """, footer = """
        cpu: CPU time of all three processes for each write, with what they would use without writes.
        write: from the request to its response. event: from the request to the line at a subscriber.
        response-to-event: from the response to that line; negative if the line comes first.
        """)
public final class HttpWriteBenchmark extends Benchmark {

    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int NODES = 3;
    private static final int WARM_UP_WRITES = 300;
    private static final int WARM_UP_RATE = 1000;
    private static final Pattern INSERTED = Pattern.compile("\"insert\",\\d+,\\[(\\d+),");

    /** Arrival of a row at a subscriber. */
    private record Arrival(long row, long nanoTime) {}

    @Option(names = "--seconds", paramLabel = "1..3600", description = "duration of each measurement")
    private int seconds = 20;

    @Option(names = "--rates", description = "writes per second, separated by spaces")
    private String rates = "20 200";

    @Option(names = "--jvm", description = "JVM options of the processes, separated by spaces")
    private String jvm = "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

    @Option(
            names = "--program",
            description = "command of an agent or application, with absolute paths, to measure instead of bare nodes")
    private String program = "";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> ports = new ArrayList<>();

    /** Time of the request by the key of its row. */
    private final Map<Long, Long> sent = new HashMap<>();

    /** Time of the response by the key of its row. */
    private final Map<Long, Long> answered = new HashMap<>();

    private final Queue<Arrival> arrivals = new ConcurrentLinkedQueue<>();

    /** Has a permit for each end of a first result, and for each change. */
    private final Semaphore events = new Semaphore(0);

    private long rows;

    @Override
    public void run() throws IOException, InterruptedException {
        report.environmentAndLoad();
        if (program.isBlank()) {
            measureBareNodes();
        } else {
            measurePrograms();
        }
    }

    private void measurePrograms() throws IOException, InterruptedException {
        try (Programs programs = new Programs()) {
            String schema = "--corrosion.schema.locations=file:" + programs.file("item.sql", CostNode.SCHEMA);
            List<Program> nodes = new ArrayList<>();
            for (int i = 0; i < NODES; i++) {
                Program node = programs.node(
                        words(program),
                        schema,
                        "--spring.application.name=items",
                        "--server.address=127.0.0.1",
                        "--server.port=0");
                node.await("/v1/ready");
                nodes.add(node);
                ports.add(Integer.toString(node.port()));
            }
            measureRates(() -> Program.cpuNanos(nodes));
        }
    }

    private void measureBareNodes() throws IOException, InterruptedException {
        try (ProcessGroup processes = new ProcessGroup("corrosion-http-write", words(jvm), PATIENCE)) {
            for (int i = 0; i < NODES; i++) {
                processes.join(CostNode.COMMAND);
                ports.add(processes.ask(i, "serve"));
            }
            processes.askInTurn("members " + (NODES - 1));
            measureRates(processes::cpuNanos);
        }
    }

    private void measureRates(LongSupplier cpuNanos) throws IOException, InterruptedException {
        for (int i = 1; i < NODES; i++) {
            subscribe(i);
        }
        awaitEvents(1);
        write(WARM_UP_RATE, WARM_UP_WRITES);
        awaitEvents(WARM_UP_WRITES);
        for (String rate : words(rates)) {
            measure(cpuNanos, Integer.parseInt(rate));
        }
    }

    private void measure(LongSupplier cpuNanos, int rate) throws IOException, InterruptedException {
        int count = rate * seconds;
        arrivals.clear();
        long before = cpuNanos.getAsLong();
        Latencies writes = write(rate, count);
        awaitEvents(count);
        report.line(rate + "/s cpu", "%.2f ms", (cpuNanos.getAsLong() - before) / 1e6 / count);
        writes.print(rate + "/s write", report);
        delaysSince(sent).print(rate + "/s event", report);
        delaysSince(answered).print(rate + "/s response-to-event", report);
    }

    private Latencies delaysSince(Map<Long, Long> times) {
        return new Latencies(arrivals.stream()
                .mapToLong(arrival -> arrival.nanoTime() - Objects.requireNonNull(times.get(arrival.row())))
                .toArray());
    }

    private Latencies write(int rate, int count) throws IOException, InterruptedException {
        long[] took = new long[count];
        long period = TimeUnit.SECONDS.toNanos(1) / rate;
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            rows++;
            HttpRequest request =
                    post(0, "transactions", "[[\"INSERT INTO item VALUES (?, 'text', 1)\", [" + rows + "]]]");
            LockSupport.parkNanos(start + i * period - System.nanoTime());
            long begun = System.nanoTime();
            sent.put(rows, begun);
            requireSuccess(client.send(request, HttpResponse.BodyHandlers.discarding()));
            took[i] = System.nanoTime() - begun;
            answered.put(rows, begun + took[i]);
        }
        return new Latencies(took);
    }

    private void subscribe(int node) throws IOException, InterruptedException {
        HttpResponse<Stream<String>> response = client.send(
                post(node, "subscriptions", "[\"SELECT id, name FROM item\", []]"),
                HttpResponse.BodyHandlers.ofLines());
        requireSuccess(response);
        Threads.daemon("subscriber-" + node, () -> read(response.body())).start();
    }

    private void read(Stream<String> lines) {
        try (lines) {
            lines.forEach(line -> {
                long now = System.nanoTime();
                Matcher inserted = INSERTED.matcher(line);
                if (inserted.find()) {
                    arrivals.add(new Arrival(Long.parseLong(inserted.group(1)), now));
                    events.release();
                } else if (line.startsWith("{\"eoq\"")) {
                    events.release();
                }
            });
        } catch (UncheckedIOException e) {
            return; // the node has ended; if that is too early, events are missing
        }
    }

    private void awaitEvents(int ofEach) throws InterruptedException {
        if (!events.tryAcquire(ofEach * (NODES - 1), PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
            throw new BenchmarkException(
                    "the subscribers did not get all events within " + PATIENCE.toSeconds() + " s");
        }
    }

    private HttpRequest post(int node, String path, String json) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(node) + "/v1/" + path))
                .timeout(PATIENCE)
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
    }

    private static void requireSuccess(HttpResponse<?> response) {
        if (response.statusCode() != 200) {
            throw new BenchmarkException(response.uri() + " answered with status " + response.statusCode());
        }
    }
}
