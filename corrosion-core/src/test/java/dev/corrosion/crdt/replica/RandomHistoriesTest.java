package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares random histories of databases with the reference model: after each step, a database must match its model,
 * and after all changes are exchanged, all tables must be equal.
 *
 * <p>{@code -Dcrdt.seeds=FROM..TO} runs other seeds, both included. A failing history is shortened as far as possible
 * before it is reported.
 */
class RandomHistoriesTest {

    private static final String SEEDS = "crdt.seeds";
    private static final String DEFAULT_SEEDS = Tier.choose("1..6", "1..30");

    /** Seeds beyond the default that found errors in histories of nodes. */
    private static final List<Long> REGRESSION_SEEDS = List.of(49L, 53L);

    /** Maximum number of runs that shorten a failing history. */
    private static final int MAX_SHRINKS = 300;

    private final Path directory;
    private int runs;

    RandomHistoriesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Tag("medium")
    @Tag("nightly")
    @Test
    void followsModelWhenMergingSingleChanges() throws IOException {
        runSeeds("stores", RandomHistory::run);
    }

    @Tag("medium")
    @Tag("nightly")
    @Test
    void followsModelWhenMergingWholeVersions() throws IOException {
        runSeeds("nodes", NodeHistory::run);
    }

    @Test
    void followsModelForRegressionSeeds() throws IOException {
        for (long seed : REGRESSION_SEEDS) {
            runSeed(NodeHistory::run, seed);
        }
    }

    /** Runs a history on files in the directory; returns the failure with the steps that led to it, or null. */
    private interface History {
        @Nullable String run(long seed, List<Long> steps, Path directory);
    }

    private void runSeeds(String what, History history) throws IOException {
        String[] range = System.getProperty(SEEDS, DEFAULT_SEEDS).split("\\.\\.", -1);
        long from = Long.parseLong(range[0]);
        long to = Long.parseLong(range[range.length - 1]);
        System.out.printf("random histories of %s: -D%s=%d..%d%n", what, SEEDS, from, to);
        for (long seed = from; seed <= to; seed++) {
            runSeed(history, seed);
        }
    }

    private void runSeed(History history, long seed) throws IOException {
        List<Long> steps = RandomHistory.steps(seed);
        String failure = run(history, seed, steps);
        if (failure != null) {
            failure = shrink(history, seed, steps, failure);
        }
        assertThat(failure).as("-D%s=%d..%d", SEEDS, seed, seed).isNull();
    }

    private @Nullable String run(History history, long seed, List<Long> steps) throws IOException {
        Path files = Files.createDirectory(directory.resolve("run" + ++runs));
        try {
            return history.run(seed, steps, files);
        } finally {
            try (Stream<Path> all = Files.walk(files)) {
                for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Removes ever smaller groups of steps as long as the rest still fails. */
    private String shrink(History history, long seed, List<Long> failing, String failure) throws IOException {
        List<Long> steps = failing;
        String shown = failure;
        int budget = MAX_SHRINKS;
        for (int piece = steps.size() / 2; piece > 0; piece /= 2) {
            for (int at = steps.size() - piece; at >= 0 && budget > 0; at -= piece) {
                List<Long> fewer = new ArrayList<>(steps);
                fewer.subList(at, at + piece).clear();
                budget--;
                String still = run(history, seed, fewer);
                if (still != null) {
                    steps = fewer;
                    shown = still;
                }
            }
        }
        return steps.size() + " of " + failing.size() + " steps are enough\n" + shown;
    }
}
