package dev.corrosion.benchmarks.support;

import java.util.Arrays;

/** Sorted durations. */
public final class Latencies {

    private static final double NANOS_PER_MILLI = 1e6;

    private final long[] sorted;

    public Latencies(long[] nanos) {
        this.sorted = nanos.clone();
        Arrays.sort(sorted);
    }

    /** Returns a quantile by the nearest-rank method in milliseconds, or NaN if there are no durations. */
    public double quantile(double quantile) {
        if (sorted.length == 0) {
            return Double.NaN;
        }
        int rank = Math.max(1, (int) Math.ceil(quantile * sorted.length));
        return sorted[rank - 1] / NANOS_PER_MILLI;
    }

    /** Prints the median, the 99th percentile and the maximum. */
    public void print(String name, Report report) {
        report.line(name + ".p50", "%.2f ms", quantile(0.5));
        report.line(name + ".p99", "%.2f ms", quantile(0.99));
        report.line(name + ".max", "%.2f ms", quantile(1));
    }
}
