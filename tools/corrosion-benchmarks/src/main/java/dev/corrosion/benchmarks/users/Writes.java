package dev.corrosion.benchmarks.users;

import dev.corrosion.benchmarks.support.Latencies;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Report;
import java.util.List;

/** The figures of a series of writes, in milliseconds. */
record Writes(double cpu, double p50, double p99) {

    /** Returns the answer to the request {@code write}. */
    static String answer(Chat chat, Audience<?> audience, List<String> words) throws InterruptedException {
        Latencies times = chat.write(audience, Integer.parseInt(words.get(0)), Integer.parseInt(words.get(1)));
        return times.quantile(0.5) + " " + times.quantile(0.99);
    }

    /**
     * Has a node write, after a warm-up of half the time.
     *
     * @param evaluator the node with the live queries, whose CPU time counts
     */
    static Writes measure(ProcessGroup group, int writer, int evaluator, int rate, int seconds) {
        group.ask(writer, "write " + rate + " " + (seconds + 1) / 2);
        double before = cpuMillis(group, evaluator);
        String[] times = group.ask(writer, "write " + rate + " " + seconds).split(" ", -1);
        double cpu = (cpuMillis(group, evaluator) - before) / rate / seconds;
        return new Writes(cpu, Double.parseDouble(times[0]), Double.parseDouble(times[1]));
    }

    static double cpuMillis(ProcessGroup group, int node) {
        return Long.parseLong(group.ask(node, "cpu")) / 1e6;
    }

    void print(String name, Report report) {
        report.line(name + ".cpu", "%.2f ms for a write", cpu);
        report.line(name + ".p50", "%.2f ms", p50);
        report.line(name + ".p99", "%.2f ms", p99);
    }
}
