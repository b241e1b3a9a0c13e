package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.simulation.scenarios.ReleaseChain.Demand;
import dev.corrosion.simulation.scenarios.ReleaseChain.Draft;
import dev.corrosion.simulation.scenarios.ReleaseChain.Kind;
import dev.corrosion.simulation.scenarios.ReleasedCluster.Platform;
import dev.corrosion.simulation.scenarios.ReleasedCluster.Verdict;
import dev.corrosion.simulation.simulator.LogsDisabled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Rolls chains of releases out on empty directories and on volumes. Both must give the same verdicts, and only a release with
 * allow-destructive may change a value. {@code -Dreleases.seeds=FROM..TO} selects the seeds.
 */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ReleasesTest {

    private static final int RELEASES = 10;

    private final Path directory;
    private final Map<Kind, Map<Verdict, Integer>> verdicts = new EnumMap<>(Kind.class);

    /** What the present seed has done, for the message of a failure. */
    private final List<String> story = new ArrayList<>();

    ReleasesTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static LongStream seeds() {
        return Seeds.few("releases", 1, 2);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void valuesSurviveTheirReleases(long seed) {
        run(seed);
    }

    @LongerAtNight
    @Test
    void manyChainsMeetAllVerdicts() {
        Seeds.upTo("releases", 20, 200).forEach(this::run);

        verdicts.forEach((kind, counts) -> System.out.println("releases: " + kind + " " + counts));
        if (Seeds.areFixed("releases")) {
            assertThat(kindsWith(Verdict.ADMITTED))
                    .contains(Kind.ADD, Kind.REMOVE, Kind.ADD_AGAIN, Kind.RENAME, Kind.RENAME_AGAIN)
                    .contains(Kind.DEFAULT, Kind.TIGHTEN, Kind.RETURN, Kind.SHARE);
            assertThat(kindsWith(Verdict.STOPPED)).contains(Kind.TIGHTEN, Kind.RETURN);
            assertThat(kindsWith(Verdict.REFUSED))
                    .contains(Kind.REMOVE, Kind.ADD_AGAIN_CHANGED, Kind.TYPE, Kind.DEFAULT, Kind.SHARE);
        }
    }

    private List<Kind> kindsWith(Verdict verdict) {
        return verdicts.entrySet().stream()
                .filter(counts -> counts.getValue().containsKey(verdict))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void run(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        ReleaseChain chain = new ReleaseChain(random);
        ReleasedTable first = chain.first();
        ReleasedTable shared =
                random.nextInt(4) == 0 ? new ReleasedTable(first.name(), first.key(), first.columns(), true) : null;
        long ofClusters = random.nextLong();
        Path disks = directory.resolve("seed" + seed);
        story.clear();
        story.add("FIRST" + (shared == null ? "" : ", which the neighbour shares") + "\n" + first.sql());
        try (ReleasedCluster empty = new ReleasedCluster(Platform.DEPLOYMENT, ofClusters, disks, first, shared);
                ReleasedCluster volumes =
                        new ReleasedCluster(Platform.STATEFUL_SET, ofClusters, disks, first, shared)) {
            run(chain, List.of(empty, volumes), Optional.ofNullable(shared), random);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "seed " + seed + ": " + e.getMessage() + "\nafter\n" + String.join("\n", story), e);
        }
    }

    private void run(
            ReleaseChain chain, List<ReleasedCluster> clusters, Optional<ReleasedTable> shared, Random random) {
        clusters.forEach(ReleasedCluster::begin);
        Optional<ReleasedTable> sharing = shared;
        ReleasedTable running = chain.first();
        ReleasedTable edited = running;
        for (int i = 0; i < RELEASES; i++) {
            Draft draft = chain.next(edited, running);
            Demand demand = chain.demand(draft, running, sharing);
            Verdict verdict = judge(draft, demand, clusters, cluster -> cluster.rollOut(draft));
            if (verdict != Verdict.REFUSED) {
                chain.add(draft.table());
            }
            running = verdict == Verdict.ADMITTED ? draft.table() : running;
            edited = verdict == Verdict.STOPPED && random.nextBoolean() ? draft.table() : running;
            if (verdict != Verdict.ADMITTED && random.nextBoolean()) {
                continue; // the next release is meant to mend it
            }
            story.add(verdict == Verdict.ADMITTED ? "" : "undone\n");
            clusters.forEach(ReleasedCluster::undo);
            int choice = random.nextInt(12);
            if (choice == 0) {
                story.add("the neighbour is replaced\n");
                clusters.forEach(ReleasedCluster::replaceNeighbour);
            } else if (choice == 1 && sharing.isEmpty()) {
                Draft copy = chain.copy(running);
                Demand ofCopy = chain.demandOfCopy(copy.table(), running);
                if (judge(copy, ofCopy, clusters, cluster -> cluster.rollOutToNeighbour(copy)) == Verdict.ADMITTED) {
                    sharing = Optional.of(copy.table());
                }
                clusters.forEach(ReleasedCluster::undo);
            }
        }
        story.add("the end");
        clusters.forEach(ReleasedCluster::end);
    }

    private Verdict judge(
            Draft draft, Demand demand, List<ReleasedCluster> clusters, Function<ReleasedCluster, Verdict> rollout) {
        story.add(draft.toString());
        List<Verdict> both = clusters.stream().map(rollout).toList();
        Verdict verdict = both.get(0);
        String reasons =
                String.join("\n", clusters.stream().map(ReleasedCluster::reason).toList());
        story.add(both.toString());
        assertThat(both.get(1)).as("the verdict on volumes%n%s%n", reasons).isEqualTo(verdict);
        if (demand != Demand.OPEN) {
            assertThat(verdict == Verdict.REFUSED ? Demand.REFUSAL : Demand.NO_REFUSAL)
                    .as("the verdict%n%s%n", reasons)
                    .isEqualTo(demand);
        }
        if (verdict == Verdict.STOPPED) {
            assertThat(clusters.get(0).rowsViolate(draft.table()).orElse(true))
                    .as("rows violate the stopped release%n%s%n", reasons)
                    .isTrue();
        }
        verdicts.computeIfAbsent(draft.kind(), kind -> new EnumMap<>(Verdict.class))
                .merge(verdict, 1, Integer::sum);
        return verdict;
    }
}
