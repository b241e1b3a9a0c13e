package dev.corrosion.benchmarks.embedded;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.DiskFlush;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Measures one writer and two listeners, in three processes, with Corrosion and with Hazelcast by turns. */
public final class EmbeddedBenchmark {

    public static final String HELP = """
            embedded: the way of a write to the listeners of two other processes, beside Hazelcast's ReplicatedMap
              --rate N         writes per second (200)
              --warm-up N      seconds at that rate, after a tenth of them at full speed (100)
              --rounds N       rounds of each product (3)
              --seconds N      length of a round (5)
            """;

    private static final int MEMBERS = 3;
    private static final int WRITER = 0;
    private static final int THREADS = 16;
    private static final double NANOS_PER_MILLI = 1e6;

    private final Report report;
    private final int rate;
    private final int warmUp;
    private final int rounds;
    private final int seconds;

    public EmbeddedBenchmark(Arguments given, Report report) {
        this.report = report;
        this.rate = given.number("--rate", 200, 1, 1000);
        this.warmUp = given.number("--warm-up", 100, 1, 600);
        this.rounds = given.number("--rounds", 3, 1, 100);
        this.seconds = given.number("--seconds", 5, 1, 600);
    }

    public void run() throws IOException {
        report.environment();
        report.load();
        DiskFlush.measure().print("disk.flush", report);
        try (Product corrosion = new Product("corrosion");
                Product hazelcast = new Product("hazelcast")) {
            corrosion.start(EmbeddedMember.CORROSION_COMMAND);
            hazelcast.start(EmbeddedMember.HAZELCAST_COMMAND);
            List<Product> both = List.of(corrosion, hazelcast);
            both.parallelStream().forEach(product -> product.ask(WRITER, "paced " + rate + " " + warmUp));
            for (int round = 0; round < rounds; round++) {
                both.forEach(Product::measure);
            }
            both.forEach(Product::print);
        }
    }

    private final class Product extends ProcessGroup {

        private final String name;
        private final List<String> delays = new ArrayList<>();
        private final List<Double> writerCpu = new ArrayList<>();
        private final List<Double> listenerCpu = new ArrayList<>();

        Product(String name) throws IOException {
            super("embedded-" + name, List.of("-Xmx256m", "-XX:+UseSerialGC"), Duration.ofMinutes(12));
            this.name = name;
        }

        void start(String command) throws IOException {
            for (int i = 0; i < MEMBERS; i++) {
                join(command);
                node(i).requireSameClock(Duration.ofMinutes(1));
            }
            askAll("await-others " + (MEMBERS - 1));
            askOthers(WRITER, member -> "listen");
            ask(WRITER, "unpaced 4 " + Math.max(1, warmUp / 10));
        }

        void measure() {
            int writes = rate * seconds;
            askOthers(WRITER, member -> "record");
            List<String> before = askAll("cpu");
            ask(WRITER, "paced " + rate + " " + seconds);
            List<String> after = askAll("cpu");
            delays.addAll(askOthers(WRITER, member -> "delays " + writes));
            for (int member = 0; member < MEMBERS; member++) {
                long nanos = Long.parseLong(after.get(member)) - Long.parseLong(before.get(member));
                (member == WRITER ? writerCpu : listenerCpu).add(nanos / NANOS_PER_MILLI / writes);
            }
        }

        void print() {
            new Latencies(delays.stream()
                            .flatMap(answer -> Arrays.stream(answer.split(" ", -1)))
                            .mapToLong(Long::parseLong)
                            .toArray())
                    .print(name + ".heard", report);
            report.line(name + ".cpu.writer", "%.2f ms a write", Report.median(writerCpu));
            report.line(name + ".cpu.listener", "%.2f ms a write", Report.median(listenerCpu));
            report.line(
                    name + ".rate",
                    "%s writes/s from %d threads",
                    ask(WRITER, "unpaced " + THREADS + " " + seconds),
                    THREADS);
        }
    }
}
