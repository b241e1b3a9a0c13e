package dev.corrosion.benchmarks.figures;

import dev.corrosion.benchmarks.support.Benchmark;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the benchmarks of {@code tables.md} one after the other, and prints its tables with their results. */
@Command(name = "figures", description = """
        Measures the figures of the README and of docs/reference/performance.md, and prints them as tables.
        Needs Linux, wrk and dnsperf. Also measures consul and haproxy if they are on the PATH.
        """, footer = """
        The whole output of each benchmark goes to standard error.
        """)
public final class FiguresBenchmark extends Benchmark {

    /** The command line of the benchmarks. */
    public interface CommandLine {
        int run(List<String> arguments, PrintStream out, PrintStream err) throws Exception;
    }

    @Option(names = "--corrosion", required = true, description = "bin/corrosion of an unpacked distribution")
    private Path corrosion = Path.of("");

    @Option(names = "--jars", required = true, description = "builds of src/application")
    private Path jars = Path.of("");

    @Option(names = "--eureka", description = "jar of a Eureka server")
    private Optional<Path> eureka = Optional.empty();

    @Option(names = "--only", description = "some of the benchmarks")
    private String only = all(names());

    private final CommandLine benchmarks;
    private final PrintStream err;

    public FiguresBenchmark(CommandLine benchmarks, PrintStream err) {
        this.benchmarks = benchmarks;
        this.err = err;
    }

    private static Object[] names() {
        return tables().stream().map(FigureTable::benchmark).distinct().toArray();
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
    @Override
    public void run() throws Exception {
        List<Object> chosen = choices("--only", only, names());
        List<FigureTable> tables = tables().stream()
                .filter(table -> chosen.contains(table.benchmark()))
                .toList();
        Map<String, Path> programs = new HashMap<>(Map.of("corrosion", corrosion, "jars", jars));
        eureka.ifPresent(path -> programs.put("eureka", path));
        for (String name : List.of("consul", "haproxy")) {
            installed(name).ifPresent(path -> programs.put(name, path));
        }
        List<String> failed = new ArrayList<>();
        for (FigureTable table : tables) {
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            report.copy("$ " + table.command());
            try (PrintStream captured = new PrintStream(output, true, StandardCharsets.UTF_8)) {
                if (benchmarks.run(table.arguments(programs), captured, err) == 0) {
                    report.copy(table.fill(output.toString(StandardCharsets.UTF_8), programs.keySet()) + "\n");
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
