package dev.corrosion.benchmarks.embedded;

import dev.corrosion.benchmarks.support.Benchmark;
import dev.corrosion.benchmarks.support.DiskFlush;
import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures one writer and two listeners, in three processes, with Corrosion and with Hazelcast by turns. */
@Command(name = "embedded", description = """
        Measures the way of a write to the listeners of two other processes, beside Hazelcast's ReplicatedMap.
        """)
public final class EmbeddedBenchmark extends Benchmark {

    private static final int MEMBERS = 3;
    private static final int WRITER = 0;
    private static final int THREADS = 16;
    private static final double NANOS_PER_MILLI = 1e6;

    @Option(names = "--rate", paramLabel = "1..1000", description = "writes per second")
    private int rate = 200;

    @Option(
            names = "--warm-up",
            paramLabel = "1..600",
            description = "seconds at that rate, after a tenth of them at full speed")
    private int warmUp = 100;

    @Option(names = "--rounds", paramLabel = "1..100", description = "rounds of each product")
    private int rounds = 3;

    @Option(names = "--seconds", paramLabel = "1..600", description = "length of a round")
    private int seconds = 5;

    @Override
    public void run() throws IOException {
        report.environmentAndLoad();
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
            new Latencies(numbers(String.join(" ", delays))).print(name + ".heard", report);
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
