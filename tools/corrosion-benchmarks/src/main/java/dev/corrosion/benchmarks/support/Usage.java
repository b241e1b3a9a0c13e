package dev.corrosion.benchmarks.support;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Resources used by a process.
 *
 * @param nanoTime time of the measurement, by {@link System#nanoTime}
 * @param cpuNanos CPU time of all threads in nanoseconds
 * @param residentBytes resident memory, or 0 if unknown
 * @param counters counters of the node
 */
public record Usage(long nanoTime, long cpuNanos, long residentBytes, Map<String, Long> counters) {

    private static final int KIB = 1024;

    public static Usage now(Map<String, Long> counters) {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new Usage(System.nanoTime(), system.getProcessCpuTime(), residentBytes("self"), counters);
    }

    public static long residentBytes(String process) {
        return status(process, "VmRSS:") * KIB;
    }

    /** Returns a number from Linux's status of a process, or 0 on other systems. */
    static long status(String process, String field) {
        Path status = Path.of("/proc", process, "status");
        if (!Files.isReadable(status)) {
            return 0;
        }
        try {
            return Files.readAllLines(status).stream()
                    .filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(0);
        } catch (IOException e) {
            throw new BenchmarkException("cannot read " + status, e);
        }
    }

    public static long heapAfterCollection() {
        var memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    /** Returns the CPU usage since an earlier measurement, in percent of a core. */
    public double cpuPercentSince(Usage before) {
        return 100.0 * (cpuNanos - before.cpuNanos) / (nanoTime - before.nanoTime);
    }

    public long countedSince(Usage before, String counter) {
        return counters.getOrDefault(counter, 0L) - before.counters.getOrDefault(counter, 0L);
    }

    public String toLine() {
        return nanoTime + " " + cpuNanos + " " + residentBytes + " "
                + counters.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(" "));
    }

    public static Usage parse(String line) {
        String[] words = line.split(" ", -1);
        Map<String, Long> counters = new TreeMap<>();
        Arrays.stream(words).skip(3).forEach(word -> {
            int equals = word.lastIndexOf('=');
            counters.put(word.substring(0, equals), Long.parseLong(word.substring(equals + 1)));
        });
        return new Usage(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]), counters);
    }
}
