package dev.corrosion.benchmarks.support;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints results and compares them with targets. */
public final class Report {

    private final PrintStream out;
    private final Map<String, Double> results = new LinkedHashMap<>();

    public Report(PrintStream out) {
        this.out = out;
    }

    /** Prints a line. */
    public void line(String name, String format, Object... values) {
        copy(name + ": " + String.format(Locale.ROOT, format, values));
    }

    /** Prints a line of another report. */
    public void copy(String line) {
        out.println(line);
        out.flush();
    }

    /** Prints the seconds since a time of {@link System#nanoTime}. */
    public void elapsed(String name, long since) {
        line(name, "%.1f s", (System.nanoTime() - since) / 1e9);
    }

    /** Prints the Java version, operating system and number of processors. */
    public void environment() {
        line(
                "environment",
                "Java %s, %s %s, %d processors",
                Runtime.version(),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                Runtime.getRuntime().availableProcessors());
    }

    /** Prints the {@link #environment} and the load average of the machine, which should be low. */
    public void environmentAndLoad() {
        environment();
        line(
                "load",
                "%.2f runnable processes, average over the last minute",
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    /** Records a result under the name of its target. */
    public void result(String name, double value) {
        results.put(name, value);
    }

    /** Prints a line for each target that has a result. */
    public void targets(List<Target> targets) {
        for (Target target : targets) {
            Double value = results.get(target.name());
            if (value != null) {
                line(target.name(), "%s", target.judge(value));
            }
        }
    }

    /** Returns the median. */
    public static double median(List<Double> values) {
        List<Double> sorted = new ArrayList<>(values);
        sorted.sort(null);
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }
}
