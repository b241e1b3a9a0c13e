package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Sites;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** While no fault lasts and the load fits, no write is older than a second, and no bound of the hold-back queue is reached. */
@ExtendWith(LogsDisabled.class)
class SteadyLoadTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Path directory;

    SteadyLoadTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Tag("medium")
    @ParameterizedTest
    @CsvSource({"DOCUMENT, 1", "DOCUMENT, 2", "QUEUE, 1"})
    void aFarNodeKeepsUp(SteadyLoad.Kind kind, int writers) {
        check(3, 2, kind, writers, 100, 0, 3);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "3, 2, DOCUMENT, 3, 100, 0",
        "3, 2, DOCUMENT, 1, 300, 0",
        "3, 2, DOCUMENT, 1, 100, 0.01",
        "3, 2, SHARED_DOCUMENT, 3, 100, 0",
        "3, 2, QUEUE, 2, 200, 0",
        "3, 2, HEARTBEATS, 1, 100, 0",
        "3, 2, FILES, 2, 100, 0",
        "12, 2, DOCUMENT, 1, 100, 0",
        "12, 4, DOCUMENT, 3, 100, 0",
        "36, 6, DOCUMENT, 1, 100, 0",
        "36, 6, DOCUMENT, 3, 100, 0",
    })
    void allNodesKeepUp(int size, int regions, SteadyLoad.Kind kind, int writers, int roundTripMillis, double loss) {
        check(size, regions, kind, writers, roundTripMillis, loss, 4);
    }

    /** {@code -Dcrowd.size} and {@code -Dcrowd.regions} change the cluster. */
    @Tag("long")
    @Test
    void manyRegionsKeepUp() {
        int size = Integer.getInteger("crowd.size", 80);
        check(size, Integer.getInteger("crowd.regions", 4), SteadyLoad.Kind.DOCUMENT, 1, 100, 0, 3);
    }

    private void check(
            int size, int regions, SteadyLoad.Kind kind, int writers, int roundTripMillis, double loss, int seconds) {
        try (Sites sites = new Sites(directory, size, regions, SECOND)) {
            sites.limit(100_000);
            sites.stretch(Duration.ofMillis(roundTripMillis), loss);

            Duration oldest = new SteadyLoad(sites.crowd, kind).run(sites.world.machines.subList(0, writers), seconds);

            sites.crowd.print(kind + " of " + writers + " writers: the oldest write took " + oldest.toMillis() + " ms");
            assertThat(oldest).isLessThanOrEqualTo(SECOND);
            assertThat(outOfOrder(sites)).isZero();
        }
    }

    @Tag("long")
    @Test
    void aNodeBehindANarrowLinkSkipsRevisions() {
        try (Sites sites = new Sites(directory, 3, SECOND)) {
            sites.limit(1000);
            sites.stretch(Duration.ofMillis(100), 0);

            Duration oldest =
                    new SteadyLoad(sites.crowd, SteadyLoad.Kind.DOCUMENT).run(sites.world.machines.subList(0, 1), 20);

            sites.crowd.print("behind a narrow link, the oldest write took " + oldest.toMillis() + " ms");
            assertThat(oldest).isLessThanOrEqualTo(Duration.ofSeconds(3));
            assertThat(outOfOrder(sites)).isZero();
        }
    }

    private static long outOfOrder(Sites sites) {
        return sites.world.running().stream()
                .flatMap(process -> process.node().metrics().stream())
                .filter(metric -> metric.name().equals("corrosion.versions.out.of.order"))
                .map(metric -> (long) metric.value())
                .reduce(Long::sum)
                .orElseThrow();
    }
}
