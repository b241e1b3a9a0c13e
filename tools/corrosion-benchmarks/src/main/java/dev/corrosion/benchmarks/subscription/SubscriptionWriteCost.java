package dev.corrosion.benchmarks.subscription;

import dev.corrosion.benchmarks.subscription.SubscriptionThreads.Group;
import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.Nodes;
import dev.corrosion.benchmarks.support.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;

/**
 * Measures the additional cost of writes that do not match any subscription. Compares two nodes in this process that differ only in
 * their subscriptions. Blocks of writes alternate between them in the order ABBA or BAAB, so that disturbances that last longer than a
 * block affect both, and a linear drift cancels out. Both nodes receive the same writes. The same measurement before there are
 * subscriptions serves as a control. All of this is repeated for several pairs of nodes, since the scheduling of their threads can
 * cause a difference that lasts as long as the pair. The node that is opened first and the second one have the subscriptions in turn.
 */
final class SubscriptionWriteCost {

    static final int PAIRS = 4;

    /** Number of writes in a block, which take some milliseconds. */
    private static final int BLOCK = 100;

    /** Time after a block during which CPU time is still attributed to it. */
    private static final long SETTLING_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    private static final int NANOS_PER_MICRO = 1000;

    private final int rows;
    private final int rounds;
    private final Path directory;
    private final int count;
    private final SubscriptionThreads threads = new SubscriptionThreads();

    /** Results without and with subscriptions. */
    private final Findings control = new Findings();

    private final Findings findings = new Findings();

    private static final class Findings {
        private final SubscriptionDifference.Pairs wall = new SubscriptionDifference.Pairs();
        private final SubscriptionDifference.Pairs cpu = new SubscriptionDifference.Pairs();
        private final Map<Group, SubscriptionDifference.Pairs> byGroup = new EnumMap<>(Group.class);

        /** Medians of the completed pairs of nodes, and results of the current one. */
        private final List<String> ofPairs = new ArrayList<>();

        private SubscriptionDifference.Pairs ofPair = new SubscriptionDifference.Pairs();

        void endPair() {
            ofPairs.add(String.format(Locale.ROOT, "%.1f", ofPair.difference().median()));
            ofPair = new SubscriptionDifference.Pairs();
        }

        void add(Turns without, Turns with) {
            wall.add(without.micros(without.wall), with.micros(with.wall));
            ofPair.add(without.micros(without.wall), with.micros(with.wall));
            cpu.add(without.cpuMicros(), with.cpuMicros());
            for (Group group : Group.values()) {
                byGroup.computeIfAbsent(group, any -> new SubscriptionDifference.Pairs())
                        .add(without.cpuMicros(group), with.cpuMicros(group));
            }
        }

        void print(String name, Report report) {
            report.line(name, "%s", wall.difference());
            report.line(name + ".pairs", "%s us more", String.join(", ", ofPairs));
            report.line(name + ".cpu", "%s", cpu.difference());
            byGroup.forEach((group, pairs) -> report.line(name + ".cpu." + group.label(), "%s", pairs.difference()));
        }
    }

    /** Times of the blocks of one node in a round. */
    private static final class Turns {
        private final Map<Group, Long> cpu = new EnumMap<>(Group.class);
        private long wall;
        private int writes;

        double micros(long nanos) {
            return (double) nanos / NANOS_PER_MICRO / writes;
        }

        double cpuMicros() {
            return micros(cpu.values().stream().mapToLong(Long::longValue).sum());
        }

        double cpuMicros(Group group) {
            return micros(cpu.getOrDefault(group, 0L));
        }
    }

    /** @param directory directory for the databases, which the caller deletes */
    SubscriptionWriteCost(int rows, int rounds, Path directory, int count) {
        this.rows = rows;
        this.rounds = rounds;
        this.directory = directory;
        this.count = count;
    }

    void measure(String name, Report report) throws IOException, InterruptedException {
        for (int pair = 0; pair < PAIRS; pair++) {
            measure(pair % 2 == 1);
            control.endPair();
            findings.endPair();
        }
        control.print(name + ".control", report);
        findings.print(name, report);
        report.result(name, findings.wall.difference().median());
    }

    private void measure(boolean secondSubscribes) throws IOException, InterruptedException {
        try (SubscriptionNode first = open();
                SubscriptionNode second = open()) {
            SubscriptionNode with = secondSubscribes ? second : first;
            SubscriptionNode without = secondSubscribes ? first : second;
            Random random = new Random(1);
            compare(without, with, random, new Findings()); // warm-up
            compare(without, with, random, control);
            List<Disposable> subscriptions = with.subscribe(count, false, change -> {
                throw new BenchmarkException("unexpected event for an unmatched write: " + change);
            });
            compare(without, with, random, new Findings());
            compare(without, with, random, findings);
            subscriptions.forEach(Disposable::dispose);
        }
    }

    private SubscriptionNode open() throws IOException {
        return new SubscriptionNode(Files.createTempDirectory(directory, "node"), rows);
    }

    private void compare(SubscriptionNode without, SubscriptionNode with, Random random, Findings findings) {
        for (int i = 0; i < rounds; i++) {
            Turns a = new Turns();
            Turns b = new Turns();
            long seed = random.nextLong();
            long next = random.nextLong();
            boolean plainFirst = i % 2 == 0;
            for (long same : new long[] {seed, next}) {
                block(plainFirst ? without : with, same, plainFirst ? a : b);
                block(plainFirst ? with : without, same, plainFirst ? b : a);
                plainFirst = !plainFirst;
            }
            findings.add(a, b);
        }
    }

    private void block(SubscriptionNode node, long seed, Turns turns) {
        Random random = new Random(seed);
        Map<Group, Long> cpu = threads.cpu();
        long began = System.nanoTime();
        for (int i = 0; i < BLOCK; i++) {
            node.writeBeyond(count, random);
        }
        turns.wall += System.nanoTime() - began;
        turns.writes += BLOCK;
        Nodes.sleepUntil(System.nanoTime() + SETTLING_NANOS);
        threads.cpu().forEach((group, then) -> turns.cpu.merge(group, then - cpu.getOrDefault(group, 0L), Long::sum));
    }
}
