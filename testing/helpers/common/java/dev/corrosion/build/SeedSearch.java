package dev.corrosion.build;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * The part of {@code .ci/seeds} that runs in each module: it launches the module's seeded tests with one seed after the other. A failed
 * seed goes into the report and does not fail this test, or Maven would skip the modules that depend on this one.
 */
@EnabledIfSystemProperty(named = "search.extent", matches = ".+")
class SeedSearch {

    private static final Path RESULTS = Project.ROOT.resolve("target/seeds");
    private static final int MAX_FIRST_SEED = 900_000_000;
    private static final int MAX_MESSAGE = 300;

    /** A line of {@code .ci/seeded-tests}. */
    private record Entry(String name, int share, String module, String property, List<String> tests) {

        static Entry parse(String line) {
            List<String> words = List.of(line.strip().split(" +", -1));
            return new Entry(
                    words.get(0),
                    Integer.parseInt(words.get(1)),
                    words.get(2),
                    words.get(3),
                    words.subList(4, words.size()));
        }
    }

    @Test
    @Timeout(value = 100, unit = TimeUnit.DAYS) // each seed has the ordinary limit
    void runsTheTestsOfThisModule() throws IOException {
        List<String> names = List.of(System.getProperty("search.names", "").split(",", -1));
        String[] extent = System.getProperty("search.extent", "").split("\\.\\.", -1);
        List<Entry> entries = Files.readAllLines(Project.ROOT.resolve(".ci/seeded-tests")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Entry::parse)
                .filter(entry -> names.contains(entry.name()))
                .toList();
        int shares = entries.stream().mapToInt(Entry::share).sum();
        String folder = Path.of("").toAbsolutePath().getFileName().toString();
        for (Entry entry : entries) {
            if (!List.of(folder, "corrosion-" + folder).contains(entry.module())) {
                continue;
            }
            if (extent.length == 2) {
                run(entry, Long.parseLong(extent[0]), seed -> seed <= Long.parseLong(extent[1]));
            } else {
                long end = System.nanoTime()
                        + Duration.ofMinutes(Long.parseLong(extent[0])).toNanos() / shares * entry.share();
                run(entry, new SecureRandom().nextInt(MAX_FIRST_SEED), seed -> System.nanoTime() - end < 0);
            }
        }
    }

    private static void run(Entry entry, long first, LongPredicate goesOn) throws IOException {
        long begun = System.nanoTime();
        long seed = first;
        int failed = 0;
        do {
            failed += passes(entry, seed) ? 0 : 1;
        } while (goesOn.test(++seed));
        report(String.format(
                Locale.ROOT,
                "%-14s %6d passed %4d failed %6d s   seeds %d..%d",
                entry.name(),
                seed - first - failed,
                failed,
                Duration.ofNanos(System.nanoTime() - begun).toSeconds(),
                first,
                seed - 1));
    }

    private static boolean passes(Entry entry, long seed) throws IOException {
        String range = seed + ".." + seed;
        System.out.println("== .ci/seeds " + range + " " + entry.name()); // names the seed if the JVM hangs or dies
        System.setProperty(entry.property(), entry.property().endsWith(".seeds") ? range : String.valueOf(seed));
        TestExecutionSummary summary = launch(entry);
        if (summary.getFailures().isEmpty()) {
            if (summary.getTestsSucceededCount() == 0) {
                throw new IllegalStateException(".ci/seeded-tests names no test in " + entry);
            }
            return true;
        }
        Path details = RESULTS.resolve(entry.name() + "-" + seed + ".txt");
        try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(details))) {
            summary.printFailuresTo(out);
        }
        String message = summary.getFailures().get(0).getException().toString().replaceAll("\\s+", " ");
        report(
                "FAILED, repeat with: .ci/seeds " + range + " " + entry.name(),
                "    " + message.substring(0, Math.min(MAX_MESSAGE, message.length())),
                "    " + Project.ROOT.relativize(details));
        return false;
    }

    private static TestExecutionSummary launch(Entry entry) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        List<DiscoverySelector> tests =
                entry.tests().stream().flatMap(SeedSearch::select).toList();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(tests)
                                .build(),
                        listener);
        return listener.getSummary();
    }

    private static Stream<DiscoverySelector> select(String test) {
        String[] parts = test.split("#", -1);
        ClassSelector whole = DiscoverySelectors.selectClass("dev.corrosion." + parts[0]);
        if (parts.length == 1) {
            return Stream.of(whole);
        }
        return Stream.of(whole.getJavaClass().getDeclaredMethods())
                .filter(method -> method.getName().matches(parts[1].replace("*", ".*")))
                .map(method -> DiscoverySelectors.selectMethod(whole.getJavaClass(), method));
    }

    private static void report(String... lines) throws IOException {
        Files.write(RESULTS.resolve("report.txt"), List.of(lines), StandardOpenOption.APPEND);
    }
}
