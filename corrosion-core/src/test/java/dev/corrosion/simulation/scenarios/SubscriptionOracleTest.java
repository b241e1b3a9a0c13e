package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.simulation.scenarios.SubscriptionOracle.Kind;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Subscriptions of complete nodes, compared with repeated runs of the same queries. A seed that fails can be repeated
 * with {@code -Dsubscription.seeds=SEED..SEED}, and is then added to {@code subscription/seeds.txt}.
 */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class SubscriptionOracleTest {

    private static final long[] FEW = {1, 2, 3};
    private static final int IN_CI = 5;
    private static final int NIGHTLY = 40;

    /** Seed of a history with many events. */
    private static final long BUG_SEED = 2;

    /** Number of the event that the planted bug changes, among those that it can change. */
    private static final int BUG_EVENT = 5;

    @Test
    void matchesRepeatedQueries(@TempDir Path directory) throws IOException {
        run(Seeds.few("subscription", FEW), Kind.SUBSCRIPTION, directory);
    }

    @LongerAtNight
    @Test
    void matchesRepeatedQueriesWithManySeeds(@TempDir Path directory) throws IOException {
        run(Seeds.many("subscription", IN_CI, NIGHTLY), Kind.SUBSCRIPTION, directory);
    }

    @Tag("nightly")
    @Test
    void matchesRepeatedQueriesThatCopyColumns(@TempDir Path directory) throws IOException {
        run(Seeds.upTo("copying", 2, NIGHTLY), Kind.COPYING, directory);
    }

    @Tag("nightly")
    @Test
    void matchesRepeatedQueriesWhileSchemasAndActorIdsChange(@TempDir Path directory) throws IOException {
        run(Seeds.upTo("changing", 1, NIGHTLY), Kind.CHANGING, directory);
    }

    @Tag("long")
    @Test
    void matchesQueriesOfManyUsers(@TempDir Path directory) throws IOException {
        run(Seeds.few("chat", 1), Kind.CHAT, directory);
    }

    @LongerAtNight
    @Test
    void matchesQueriesOfManyUsersWithManySeeds(@TempDir Path directory) throws IOException {
        run(Seeds.upTo("chat", IN_CI, NIGHTLY), Kind.CHAT, directory);
    }

    private static void run(LongStream seeds, Kind kind, Path directory) throws IOException {
        Map<String, Integer> counts = new TreeMap<>();
        Map<Long, String> failures = new TreeMap<>();
        for (long seed : seeds.toArray()) {
            Path own = Files.createDirectory(directory.resolve("seed" + seed));
            try (SubscriptionOracle oracle = new SubscriptionOracle(seed, own, PlantedBug.NONE, kind)) {
                oracle.run();
                oracle.counts().forEach((what, count) -> counts.merge(what, count, Integer::sum));
            } catch (AssertionError e) {
                System.out.println(kind.name().toLowerCase(Locale.ROOT) + ".seeds=" + seed + ".." + seed + " fails: "
                        + e.getMessage());
                failures.put(
                        seed, String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            }
            delete(own);
        }
        System.out.println("subscription oracle: " + counts);
        assertThat(failures).isEmpty();
    }

    @Test
    void repeatsHistoryWithSameSeed(@TempDir Path directory) throws IOException {
        List<String> hashes = new ArrayList<>();
        for (int run = 0; run < 2; run++) {
            Path own = Files.createDirectory(directory.resolve("run" + run));
            try (SubscriptionOracle oracle = new SubscriptionOracle(BUG_SEED, own, PlantedBug.NONE)) {
                oracle.run();
                hashes.add(oracle.hash() + oracle.counts());
            }
        }
        assertThat(hashes.get(1)).isEqualTo(hashes.get(0));
    }

    @Test
    void endsHistoryWhileANodeIsStopping(@TempDir Path directory) {
        try (SubscriptionOracle oracle = new SubscriptionOracle(1, directory, PlantedBug.NONE)) {
            Machine stopping = oracle.world.machines.get(0);
            oracle.world.machines.forEach(Machine::start);
            stopping.leave();

            oracle.end();

            assertThat(stopping.starts()).isEqualTo(2);
        }
    }

    @Test
    void detectsMissingChange(@TempDir Path directory) {
        assertDetected(
                directory,
                event -> event instanceof RowChange change && !change.last() ? null : event,
                "the id is not the next",
                "the query never gave this result");
    }

    @Test
    void detectsResultThatNeverExisted(@TempDir Path directory) {
        assertDetected(
                directory,
                event -> event instanceof RowChange change && !change.last() ? asLast(change) : event,
                "the query never gave this result");
    }

    @Test
    void detectsSnapshotWithMissingRow(@TempDir Path directory) {
        assertDetected(directory, event -> event instanceof RowSnapshot ? null : event, "has not given these rows");
    }

    private static RowChange asLast(RowChange change) {
        return new RowChange(
                change.type(),
                change.rowId(),
                change.row(),
                change.old(),
                change.changeId(),
                change.actor(),
                change.version(),
                true);
    }

    private static void assertDetected(
            Path directory, UnaryOperator<@Nullable SubscriptionEvent> bug, String... messages) {
        PlantedBug plantedBug = new PlantedBug() {
            private int changed;

            @Override
            public @Nullable SubscriptionEvent event(NodeRun process, SubscriptionEvent event) {
                SubscriptionEvent other = bug.apply(event);
                return event.equals(other) || ++changed != BUG_EVENT ? event : other;
            }
        };
        assertThatThrownBy(() -> {
                    try (SubscriptionOracle oracle = new SubscriptionOracle(BUG_SEED, directory, plantedBug)) {
                        oracle.run();
                    }
                })
                .isInstanceOf(AssertionError.class)
                .satisfies(failure -> assertThat(failure.getMessage()).containsAnyOf(messages));
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : deepestFirst) {
                Files.delete(file);
            }
        }
    }
}
