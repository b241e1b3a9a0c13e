package dev.corrosion.benchmarks.rolling;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.core.NestedExceptionUtils;
import tools.jackson.databind.json.JsonMapper;

/**
 * Results of a series of calls.
 *
 * @param calls total number of calls
 * @param p50 median latency of successful calls in milliseconds
 * @param p99 99th percentile of the latency in milliseconds
 * @param max maximum latency in milliseconds
 * @param failures failed calls
 */
record RollingResult(int calls, double p50, double p99, double max, List<Failure> failures) {

    /**
     * Failed call.
     *
     * @param begun start time before an instance was selected, by {@link System#nanoTime}
     * @param ended time of the failure
     * @param kind simple class name of the root cause
     */
    record Failure(long begun, long ended, String kind) {

        static Failure of(long begun, long ended, Throwable thrown) {
            String name =
                    NestedExceptionUtils.getMostSpecificCause(thrown).getClass().getSimpleName();
            return new Failure(begun, ended, name.isEmpty() ? "Throwable" : name);
        }
    }

    /** Returns the number of failures by type. */
    Map<String, Long> kinds() {
        return failures.stream().collect(Collectors.groupingBy(Failure::kind, TreeMap::new, Collectors.counting()));
    }

    /** Returns the number of failed calls that were started after the given time. */
    long begunAfter(long nanoTime) {
        return failures.stream()
                .filter(failure -> failure.begun() - nanoTime > 0)
                .count();
    }

    String toLine() {
        return JsonMapper.shared().writeValueAsString(this);
    }

    static RollingResult parse(String line) {
        return JsonMapper.shared().readValue(line, RollingResult.class);
    }
}
