package dev.corrosion.benchmarks.subscription;

import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.Target;
import dev.corrosion.benchmarks.support.TemporaryDirectory;
import dev.corrosion.benchmarks.support.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.Disposable;

/** Measures the latency and memory of subscriptions, and their cost for writes that do not match any of them. */
@Command(name = "subscriptions", description = """
        Measures the cost of subscribed queries. Runs one node with a table of services, with subscriptions to
        SELECT id, address, port FROM services WHERE service = ?, each for a different service.
        """, footer = """
        commit-to-event: time from the return of write() until a subscriber receives the event; 0 if it received it before.
        durable: the same with durable subscriptions, whose events are written to disk first.
        write-to-event: time from the call of write(). among-others: the same after 20 unmatched writes each.
        matchless: additional time of an unmatched write, compared with a second node without subscriptions; the two nodes
        alternate. matchless.cpu: additional CPU time of all threads, and by group of threads. The values in parentheses are
        the 95 %% confidence interval of the median difference. pairs: median of each pair of nodes. control: the same
        measurement before there are subscriptions, which shows its accuracy. If idle cores take long to wake up, as on some
        virtual machines, keep them busy with a loop of the lowest priority on each of them (chrt -i 0).
        """)
public final class SubscriptionBenchmark extends Benchmark {

    static final List<Target> TARGETS = List.of(
            Target.atMost("subscriptions-1.commit-to-event.p99", 5, "%.2f ms"),
            Target.atMost("subscriptions-10000.commit-to-event.p99", 10, "%.2f ms"),
            Target.atMost("subscriptions-10000.matchless", 20, "%.1f us"),
            Target.atMost("subscriptions-10000.heap", 10, "%.2f KB"));

    /** Number of unmatched writes before each matching one. Evaluation pauses after unmatched writes. */
    private static final int OTHERS = 20;

    /** Each subscription is to a different service. */
    static final int MAX_SUBSCRIPTIONS = 20_000;

    private static final int TIMEOUT_SECONDS = 120;

    private final Random random = new Random(1);

    @Option(names = "--rows", paramLabel = "1..*", description = "rows in the table")
    private int rows = 100_000;

    @Option(names = "--counts", split = ",", paramLabel = "N", description = "numbers of subscriptions")
    private List<Integer> counts = List.of(1, 1000, 10_000);

    @Option(names = "--writes", paramLabel = "1..*", description = "matching writes per measurement")
    private int matchingWrites = 2000;

    @Option(
            names = "--rounds",
            paramLabel = "1..500",
            description = "rounds of four blocks of 100 unmatched writes, for each of four pairs of nodes")
    private int rounds = 60;

    @Override
    public void run() throws IOException, InterruptedException {
        require(
                counts.stream().allMatch(count -> count >= 1 && count <= MAX_SUBSCRIPTIONS),
                "choose --counts from 1 to " + MAX_SUBSCRIPTIONS);
        try (TemporaryDirectory temporary = TemporaryDirectory.create("corrosion-subscriptions")) {
            Path directory = temporary.path();
            try (SubscriptionNode node = new SubscriptionNode(Files.createTempDirectory(directory, "node"), rows)) {
                for (int count : counts) {
                    measure(node, count, name(count));
                    measureDurable(node, count, name(count) + ".durable");
                }
            }
            for (int count : counts) {
                new SubscriptionWriteCost(rows, rounds, directory, count).measure(name(count) + ".matchless", report);
            }
        }
        report.targets(TARGETS);
    }

    private static String name(int count) {
        return "subscriptions-" + count;
    }

    private void measure(SubscriptionNode node, int count, String name) throws InterruptedException {
        long heapBefore = Usage.heapAfterCollection();
        Sight sight = new Sight();
        long began = System.nanoTime();
        List<Disposable> subscriptions = node.subscribe(count, false, change -> sight.seen(System.nanoTime()));
        report.line(name + ".begun", "%.2f s", (System.nanoTime() - began) / 1e9);
        long heap = Usage.heapAfterCollection() - heapBefore;
        report.line(name + ".heap", "%.2f KB each", heap / 1e3 / count);
        report.result(name + ".heap", heap / 1e3 / count);
        Latencies latencies = latency(node, count, 0, sight, name);
        report.result(name + ".commit-to-event.p99", latencies.quantile(0.99));
        latency(node, count, OTHERS, sight, name + ".among-others");
        throughput(node, count, sight, name);
        subscriptions.forEach(Disposable::dispose);
    }

    private void measureDurable(SubscriptionNode node, int count, String name) throws InterruptedException {
        Sight sight = new Sight();
        long began = System.nanoTime();
        List<Disposable> subscriptions = node.subscribe(count, true, change -> sight.seen(System.nanoTime()));
        report.line(name + ".begun", "%.2f s", (System.nanoTime() - began) / 1e9);
        latency(node, count, 0, sight, name);
        subscriptions.forEach(Disposable::dispose);
    }

    /**
     * Measures single writes.
     *
     * @param others number of unmatched writes before each matching one
     */
    private Latencies latency(SubscriptionNode node, int count, int others, Sight sight, String name)
            throws InterruptedException {
        int writes = Math.max(1, matchingWrites / (1 + others / 2));
        long[] sinceCommit = new long[writes];
        long[] sinceCall = new long[writes];
        for (int i = -writes / 10; i < writes; i++) {
            for (int other = 0; other < others; other++) {
                node.writeBeyond(count, random);
            }
            long expected = sight.events.get() + 1;
            long called = System.nanoTime();
            node.writeTo(count, random);
            long committed = System.nanoTime();
            long at = sight.await(expected);
            if (i >= 0) {
                sinceCommit[i] = Math.max(0, at - committed);
                sinceCall[i] = at - called;
            }
        }
        new Latencies(sinceCall).print(name + ".write-to-event", report);
        Latencies latencies = new Latencies(sinceCommit);
        latencies.print(name + ".commit-to-event", report);
        return latencies;
    }

    /** Measures the throughput of four writer threads. */
    private void throughput(SubscriptionNode node, int count, Sight sight, String name) throws InterruptedException {
        int writers = 4;
        long expected = sight.events.get() + (long) matchingWrites * writers;
        long began = System.nanoTime();
        Parallel.run(writers, writer -> {
            Random chosen = new Random(writer);
            for (int i = 0; i < matchingWrites; i++) {
                // The address differs in each write, since equal values would be no change.
                node.write(Statement.of(
                        "UPDATE services SET port = port + 1, address = ? WHERE id = ?",
                        "10." + writer + "." + i,
                        chosen.nextInt(count)));
            }
        });
        long written = System.nanoTime();
        // Several commits to one row may be evaluated together, so there may be fewer events than writes.
        sight.awaitQuiet(expected);
        double seconds = (sight.last - began) / 1e9;
        report.line(name + ".writes", "%.0f/s", matchingWrites * writers / ((written - began) / 1e9));
        report.line(
                name + ".events",
                "%.0f/s, %d events for %d writes",
                (sight.events.get() - expected + (long) matchingWrites * writers) / seconds,
                sight.events.get() - expected + (long) matchingWrites * writers,
                matchingWrites * writers);
    }

    /** Counts the events that subscribers have received. */
    private static final class Sight {

        private final AtomicLong events = new AtomicLong();
        private volatile long last;

        void seen(long now) {
            synchronized (this) {
                last = now;
                events.incrementAndGet();
                notifyAll();
            }
        }

        /** Waits for the event with the given number. Returns the time of the last event. */
        synchronized long await(long number) throws InterruptedException {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            while (events.get() < number) {
                if (System.nanoTime() - end > 0) {
                    throw new BenchmarkException("timeout while waiting for an event");
                }
                wait(1000);
            }
            return last;
        }

        /** Waits until the given number of events has been received, or none for half a second. */
        synchronized void awaitQuiet(long number) throws InterruptedException {
            long before = -1;
            while (events.get() < number && events.get() != before) {
                before = events.get();
                wait(500);
            }
        }
    }
}
