package dev.corrosion.benchmarks.support;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.springframework.util.StringUtils;

/**
 * Process that is measured from outside. Unlike a {@link NodeProcess}, it knows nothing of the benchmark.
 *
 * @param port port of its HTTP server
 */
public record Program(Process process, int port, Path log) {

    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int POLL_MILLIS = 50;

    public static long cpuNanos(List<Program> programs) {
        return programs.stream()
                .mapToLong(program -> program.usage().cpuNanos())
                .sum();
    }

    public Usage usage() {
        Duration cpu = process.info().totalCpuDuration().orElseThrow(() -> failure("has no CPU time to read"));
        return new Usage(System.nanoTime(), cpu.toNanos(), Usage.residentBytes(Long.toString(process.pid())), Map.of());
    }

    /** Returns the highest resident memory so far, or 0 if unknown. */
    public long peakResidentBytes() {
        return Usage.status(Long.toString(process.pid()), "VmHWM:") << 10;
    }

    public long threads() {
        return Usage.status(Long.toString(process.pid()), "Threads:");
    }

    /** Waits until a GET has status 200. */
    public void await(String path) throws InterruptedException {
        await(path, body -> true);
    }

    /** Waits until the response to a GET is as expected. Fails at once if the process ends. */
    public void await(String path, Predicate<String> expected) throws InterruptedException {
        await(path, expected, PATIENCE);
    }

    public void await(String path, Predicate<String> expected, Duration patience) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        String last = "nothing";
        while (process.isAlive() && System.nanoTime() - deadline < 0) {
            try {
                last = HttpConnection.fetch(port, path);
                if (expected.test(last)) {
                    return;
                }
            } catch (IOException e) {
                last = e.toString();
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw failure(
                process.isAlive()
                        ? "still answers " + path + " with " + StringUtils.truncate(last)
                        : "has ended with status " + process.exitValue());
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Returns an exception with the end of the log. */
    public BenchmarkException failure(String what) {
        return new BenchmarkException("process " + process.pid() + " " + what + NodeProcess.endOf(log));
    }
}
