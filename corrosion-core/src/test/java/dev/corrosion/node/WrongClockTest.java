package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose clocks are wrong at their start. */
class WrongClockTest {

    @Test
    @Tag("medium")
    void warnsOfMemberFromTheFutureUntilItRestarts(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion right = cluster.start("right");
            Corrosion ahead = start(cluster, 3);
            await().untilAsserted(() -> assertThat(clockWarnings(right))
                    .filteredOn(warning -> warning.contains("in the future"))
                    .singleElement()
                    .asString()
                    .startsWith("wrong ("));
            assertThat(clockWarnings(ahead)).noneMatch(warning -> warning.contains("in the future"));
            cluster.stop(ahead);

            Corrosion corrected = start(cluster, 0);

            await().untilAsserted(() -> assertThat(right.status().members())
                    .filteredOn(Member::isPresent)
                    .extracting(member -> member.startedAt().toEpochMilli())
                    .containsExactly(corrected.status().startedAt().toEpochMilli()));
            await().until(() -> clockWarnings(right).isEmpty());
        }
    }

    @Test
    void supersedesItsLastRunUnlessNobodyCouldAcceptThat(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory)) {
            long ahead = incarnationOfRun(cluster, 3);
            assertThat(incarnationOfRun(cluster, 0)).isGreaterThan(ahead);

            long decadesAhead = incarnationOfRun(cluster, 8000);
            assertThat(incarnationOfRun(cluster, 0)).isLessThan(decadesAhead);
        }
    }

    private static long incarnationOfRun(TestCluster cluster, int daysAhead) {
        Corrosion node = start(cluster, daysAhead);
        Statement own = Statement.of(
                "SELECT incarnation FROM corrosion_members WHERE started_at = ?",
                node.status().startedAt().toEpochMilli());
        long incarnation = await().until(() -> node.query(own), rows -> !rows.isEmpty())
                .get(0)
                .getLong("incarnation");
        cluster.stop(node);
        return incarnation;
    }

    private static Corrosion start(TestCluster cluster, int daysAhead) {
        return cluster.start(
                cluster.options("wrong", TestCluster.NO_SECRET),
                SnapshotPolicy.NEVER,
                new TestHost(Clock.offset(Clock.systemUTC(), Duration.ofDays(daysAhead))));
    }

    private static List<String> clockWarnings(Corrosion node) {
        return node.status().warnings().stream()
                .filter(text -> text.contains("clocks"))
                .toList();
    }
}
