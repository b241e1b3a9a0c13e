package dev.corrosion.benchmarks.crowd;

import dev.corrosion.benchmarks.support.BenchmarkException;
import dev.corrosion.benchmarks.support.ProcessGroup;
import dev.corrosion.benchmarks.support.Programs;
import dev.corrosion.benchmarks.support.Report;
import dev.corrosion.benchmarks.support.TemporaryDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Runs a benchmark in a process whose clocks are slow, as are those of its children. Needs Linux with glibc, and a C compiler. */
final class SlowClocks {

    private static final String FACTOR = "CORROSION_SLOW";

    private SlowClocks() {}

    /** Returns whether this process has slow clocks. */
    static boolean areOn() {
        return System.getenv(FACTOR) != null;
    }

    /** Runs a command line of the benchmarks, and copies its results to the report. */
    static void run(int factor, List<String> arguments, Report report) throws IOException, InterruptedException {
        try (TemporaryDirectory directory = TemporaryDirectory.create("slow-clocks")) {
            List<String> command = new ArrayList<>(List.of(Programs.JAVA));
            command.addAll(ProcessGroup.thisProgram());
            command.addAll(arguments);
            ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
            Map<String, String> environment = builder.environment();
            environment.put("LD_PRELOAD", compile(directory.path()).toString());
            environment.put(FACTOR, Integer.toString(factor));
            environment.put(FACTOR + "_MONOTONIC", Long.toString(System.nanoTime()));
            environment.put(
                    FACTOR + "_REALTIME", Long.toString(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis())));
            copyResults(builder.start(), report);
        }
    }

    private static void copyResults(Process process, Report report) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "stop-slow-benchmark"));
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            lines.lines().forEach(report::copy);
        }
        if (process.waitFor() != 0) {
            throw new BenchmarkException("the benchmark on slow clocks has ended with status " + process.exitValue());
        }
    }

    private static Path compile(Path directory) throws IOException {
        Path source = directory.resolve("slow.c");
        Path library = directory.resolve("slow.so");
        try (InputStream text = Objects.requireNonNull(SlowClocks.class.getResourceAsStream("slow.c"))) {
            Files.copy(text, source);
        }
        String output;
        try {
            output = Programs.output("cc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString());
        } catch (IOException e) {
            output = e.getMessage();
        }
        if (!Files.exists(library)) {
            throw new BenchmarkException("--slow needs Linux with glibc, and the C compiler cc: " + output);
        }
        return library;
    }
}
