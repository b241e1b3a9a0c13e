package dev.corrosion.benchmarks.support;

import dev.corrosion.internal.Threads;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Process started by a benchmark. Requests are lines on its standard input, responses are lines on its standard output, in the same
 * order. All other output is written to a log file.
 *
 * <p>Not thread-safe.
 */
public final class NodeProcess implements AutoCloseable {

    /** Named by a string, since this package must not depend on those of the benchmarks. */
    public static final String MAIN_CLASS = "dev.corrosion.benchmarks.Benchmarks";

    /** Prefix of responses, which distinguishes them from other output. */
    public static final String ANSWER = "@";

    /** Prefix of the response to a failed request. */
    public static final String FAILURE = "failed ";

    /** Maximum number of responses that have not been read; there are never more pending requests. */
    private static final int MAX_ANSWERS = 1024;

    /** Number of clock readings requested from a process. */
    private static final int CLOCK_QUESTIONS = 20;

    private static final int LAST_LINES = 15;
    private static final String END = "";

    private final int index;
    private final Process process;
    private final BufferedWriter questions;
    private final Path log;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>(MAX_ANSWERS);

    /**
     * Starts a process with a subcommand and a working directory.
     *
     * @param program arguments of {@code java} that name the program
     */
    NodeProcess(int index, Path directory, List<String> jvm, List<String> program, String subCommand)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Programs.JAVA);
        command.addAll(jvm);
        command.addAll(program);
        command.add(subCommand);
        command.add(directory.toString());
        this.index = index;
        this.log = directory.resolve("log");
        this.process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        this.questions = process.outputWriter(StandardCharsets.UTF_8);
        Threads.daemon("node-" + index + "-answers", this::read).start();
    }

    public int index() {
        return index;
    }

    /** Sends a request and waits for the response. */
    public String ask(String question, Duration timeout) {
        ask(question);
        String answer = answer(timeout);
        if (answer == null) {
            throw silent(timeout);
        }
        return answer;
    }

    /**
     * Checks that {@link System#nanoTime} is comparable between this process and the other one, which Java does not guarantee. On
     * Linux it is CLOCK_MONOTONIC, which all processes share. Each reading of the process has to lie between two readings of this one.
     */
    public void requireSameClock(Duration timeout) {
        for (int i = 0; i < CLOCK_QUESTIONS; i++) {
            long before = System.nanoTime();
            long there = Long.parseLong(ask("clock", timeout));
            long after = System.nanoTime();
            if (there - before < 0 || after - there < 0) {
                throw new BenchmarkException("System.nanoTime is not comparable between processes on this machine:"
                        + " node " + index + " returned " + there + " between " + before + " and " + after
                        + ", so latencies between processes cannot be measured");
            }
        }
    }

    private void read() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(ANSWER)) {
                    answers.put(line.substring(ANSWER.length()));
                } else {
                    Files.writeString(log, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                }
            }
            answers.put(END);
        } catch (IOException e) {
            answers.add(FAILURE + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Sends a request. {@link #answer} returns the response. */
    public void ask(String question) {
        try {
            questions.write(question);
            questions.newLine();
            questions.flush();
        } catch (IOException e) {
            throw died(e);
        }
    }

    /**
     * Returns the next response, or null if there is none within the timeout.
     *
     * @throws BenchmarkException if the request failed or the process has ended
     */
    public @Nullable String answer(Duration timeout) {
        String answer;
        try {
            answer = answers.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchmarkException("interrupted", e);
        }
        if (answer != null && answer.equals(END)) {
            throw died(null);
        }
        if (answer != null && answer.startsWith(FAILURE)) {
            throw new BenchmarkException("node " + index + ": " + answer.substring(FAILURE.length()) + endOf(log));
        }
        return answer;
    }

    /**
     * Requires that the process is running.
     *
     * @throws BenchmarkException if it has ended
     */
    public void requireAlive() {
        if (!process.isAlive()) {
            throw died(null);
        }
    }

    public BenchmarkException silent(Duration timeout) {
        return new BenchmarkException(
                "node " + index + " did not respond within " + timeout.toSeconds() + " s" + endOf(log));
    }

    private BenchmarkException died(@Nullable IOException cause) {
        String status = "";
        try {
            status = process.waitFor(5, TimeUnit.SECONDS) ? " with status " + process.exitValue() : "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new BenchmarkException(
                "node " + index + " (process " + process.pid() + ") has ended" + status + endOf(log), cause);
    }

    /** Returns the warnings and errors that the process has logged. */
    public List<String> warnings() throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.startsWith("WARN ") || line.startsWith("ERROR "))
                .toList();
    }

    static String endOf(Path log) {
        try {
            List<String> lines = Files.readAllLines(log);
            return lines.isEmpty()
                    ? ""
                    : "; end of its log:\n"
                            + String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
        } catch (IOException e) {
            return "; cannot read its log: " + e;
        }
    }

    public void kill() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM. Keeps the standard input open, since closing it would terminate the process at once. */
    public void terminate() {
        process.toHandle().destroy();
    }

    /** Waits until the process has ended. */
    public void awaitEnd(Duration timeout) {
        try {
            if (!process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new BenchmarkException(
                        "node " + index + " did not end within " + timeout.toSeconds() + " s" + endOf(log));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BenchmarkException("interrupted", e);
        }
    }

    /** Closes the standard input, at which the process ends, and kills it if it does not end within 5 seconds. */
    @Override
    public void close() {
        try {
            questions.close();
            if (!process.waitFor(5, TimeUnit.SECONDS)) {
                kill();
            }
            process.waitFor();
        } catch (IOException e) {
            kill();
        } catch (InterruptedException e) {
            kill();
            Thread.currentThread().interrupt();
        }
    }
}
