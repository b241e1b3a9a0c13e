package dev.corrosion.benchmarks.subscription;

import dev.corrosion.Statement;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.Parallel;
import dev.corrosion.benchmarks.support.Report;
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
import reactor.core.Disposable;

/** Measures the latency and memory of subscriptions, and their cost for writes that do not match any of them. */
public final class SubscriptionBenchmark {

    static final List<Target> TARGETS = List.of(
            Target.atMost("subscriptions-1.commit-to-event.p99", 5, "%.2f ms"),
            Target.atMost("subscriptions-10000.commit-to-event.p99", 10, "%.2f ms"),
            Target.atMost("subscriptions-10000.matchless", 20, "%.1f us"),
            Target.atMost("subscriptions-10000.heap", 10, "%.2f KB"));

    /** Number of unmatched writes before each matching one. Evaluation pauses after unmatched writes. */
    private static final int OTHERS = 20;

    private static final int TIMEOUT_SECONDS = 120;

    private final SubscriptionOptions options;
    private final Report report;
    private final Random random = new Random(1);

    public SubscriptionBenchmark(SubscriptionOptions options, Report report) {
        this.options = options;
        this.report = report;
    }

    public void run() throws IOException, InterruptedException {
        try (TemporaryDirectory temporary = TemporaryDirectory.create("corrosion-subscriptions")) {
            Path directory = temporary.path();
            try (SubscriptionNode node =
                    new SubscriptionNode(Files.createTempDirectory(directory, "node"), options.rows())) {
                for (int count : options.counts()) {
                    measure(node, count, name(count));
                    measureDurable(node, count, name(count) + ".durable");
                }
            }
            for (int count : options.counts()) {
                new SubscriptionWriteCost(options, directory, count).measure(name(count) + ".matchless", report);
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
        int writes = Math.max(1, options.writes() / (1 + others / 2));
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
        long expected = sight.events.get() + (long) options.writes() * writers;
        long began = System.nanoTime();
        Parallel.run(writers, writer -> {
            Random chosen = new Random(writer);
            for (int i = 0; i < options.writes(); i++) {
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
        report.line(name + ".writes", "%.0f/s", options.writes() * writers / ((written - began) / 1e9));
        report.line(
                name + ".events",
                "%.0f/s, %d events for %d writes",
                (sight.events.get() - expected + (long) options.writes() * writers) / seconds,
                sight.events.get() - expected + (long) options.writes() * writers,
                options.writes() * writers);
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
