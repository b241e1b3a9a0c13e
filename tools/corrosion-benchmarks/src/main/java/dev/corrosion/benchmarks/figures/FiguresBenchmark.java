package dev.corrosion.benchmarks.figures;

import dev.corrosion.benchmarks.support.Arguments;
import dev.corrosion.benchmarks.support.BenchmarkException;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Runs the benchmarks of {@code tables.md} one after the other, and prints its tables with their results. */
public final class FiguresBenchmark {

    public static final String HELP = """
            figures: measures the figures of the README and of docs/reference/performance.md, and prints them as tables.
            Needs Linux, wrk and dnsperf. Also measures consul and haproxy if they are on the PATH.

              --corrosion PATH  bin/corrosion of an unpacked distribution (required)
              --jars DIRECTORY  builds of src/application (required)
              --eureka JAR      a Eureka server
              --only "..."      some of: discovery calls start cost subscriptions crowd beside-consul (default all)

            The whole output of each benchmark goes to standard error.
            """;

    /** The command line of the benchmarks. */
    public interface CommandLine {
        int run(List<String> arguments, PrintStream out, PrintStream err) throws Exception;
    }

    private final Map<String, Path> programs = new HashMap<>();
    private final List<FigureTable> tables = new ArrayList<>(tables());

    public FiguresBenchmark(Arguments given) {
        programs.put("corrosion", given.requiredPath("--corrosion"));
        programs.put("jars", given.requiredPath("--jars"));
        given.path("--eureka").ifPresent(path -> programs.put("eureka", path));
        for (String name : List.of("consul", "haproxy")) {
            installed(name).ifPresent(path -> programs.put(name, path));
        }
        List<String> chosen = given.choices(
                "--only", tables.stream().map(FigureTable::benchmark).distinct().toList());
        tables.removeIf(table -> !chosen.contains(table.benchmark()));
    }

    static List<FigureTable> tables() {
        try (InputStream text = Objects.requireNonNull(FiguresBenchmark.class.getResourceAsStream("tables.md"))) {
            return FigureTable.parse(new String(text.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<Path> installed(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, program))
                .filter(path -> Files.isRegularFile(path) && Files.isExecutable(path))
                .findFirst();
    }

    /** Runs all benchmarks, also after one has failed, since a run takes long. */
    public void run(CommandLine benchmarks, PrintStream out, PrintStream err) throws Exception {
        List<String> failed = new ArrayList<>();
        for (FigureTable table : tables) {
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            out.println("$ " + table.command());
            try (PrintStream captured = new PrintStream(output, true, StandardCharsets.UTF_8)) {
                if (benchmarks.run(table.arguments(programs), captured, err) == 0) {
                    out.println(table.fill(output.toString(StandardCharsets.UTF_8), programs.keySet()) + "\n");
                } else {
                    failed.add(table.benchmark());
                }
            } catch (IOException | BenchmarkException e) {
                err.println(e.getMessage());
                failed.add(table.benchmark());
            }
            output.writeTo(err);
        }
        if (!failed.isEmpty()) {
            throw new BenchmarkException(
                    "Benchmarks have failed. Repeat them with --only \"" + String.join(" ", failed) + "\"");
        }
    }
}
