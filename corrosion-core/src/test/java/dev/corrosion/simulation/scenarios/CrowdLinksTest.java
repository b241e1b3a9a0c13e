package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import dev.corrosion.Member;
import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Tier;
import dev.corrosion.feature.Software;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The links of a node do not grow with the fleet. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class CrowdLinksTest {

    private static final int SIZE = Tier.choose(36, 120);
    private static final int MAX_LINKS = 30;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** The night also waits for a round of verification. */
    private static final Duration IDLE = Tier.choose(MINUTE, Duration.ofMinutes(12));

    private final Path directory;

    CrowdLinksTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void emptyNodesThatStartAtOnceBecomeCurrentAndKeepFewLinks() {
        try (Crowd crowd = new Crowd(directory, 20, 1)) {
            crowd.form();
            crowd.world.run(Duration.ofSeconds(45));
            crowd.insert(crowd.draw(1).get(0));
            crowd.awaitNotes(Duration.ofSeconds(1));
            assertThat(mostOpenLinks(crowd)).as("fewer than in a full mesh").isBetween(2, 18);
        }
    }

    /** The steps share a cluster, because its start takes most of the time. The nodes of a single region get no name for it. */
    @LongerAtNight
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void idlesWritesAndGrowsWithFewLinks(int regions) {
        // With this retention, the first reports to the coordinator are sent within three minutes, and the next after
        // fifteen.
        try (Crowd crowd = new Crowd(directory, SIZE, regions, Duration.ofHours(1))) {
            crowd.world.namesRegions = regions > 1;
            crowd.print("current after " + crowd.form() + " s, with " + crowd.load());
            crowd.insert(crowd.draw(1).get(0));
            crowd.world.run(MINUTE.multipliedBy(3));
            assertSoftly(softly -> {
                idle(crowd, softly);
                writeAfterSilence(crowd, softly);
                join(crowd, softly);
            });
        }
    }

    private static void idle(Crowd crowd, SoftAssertions softly) {
        Crowd.Load idle = crowd.loadDuring(IDLE);
        crowd.print("idle for " + IDLE + ": " + idle + ", at most " + mostOpenLinks(crowd) + " open links, "
                + Crowd.present(crowd.running().get(0)).stream()
                        .map(Member::region)
                        .distinct()
                        .count() + " regions");
        softly.assertThat(idle.handshakes()).as("handshakes while idle").isZero();
        softly.assertThat(mostOpenLinks(crowd)).as("open links").isBetween(2, MAX_LINKS);
    }

    private static void writeAfterSilence(Crowd crowd, SoftAssertions softly) {
        Crowd.Load before = crowd.load();
        List<Long> millis = crowd.draw(5).stream()
                .map(writer -> millisToReachAll(crowd, writer))
                .sorted()
                .toList();
        long handshakes = crowd.load().minus(before).handshakes();
        crowd.print("first writes reach all after " + millis + " ms, with " + handshakes + " handshakes");
        softly.assertThat(handshakes).as("handshakes for first writes").isZero();
        softly.assertThat(Collections.max(millis)).as("ms of a first write").isLessThan(1000);
    }

    private static long millisToReachAll(Crowd crowd, Machine writer) {
        long begin = crowd.world.time.now();
        String note = "note WHERE id = " + crowd.insert(writer);
        for (Machine reader : crowd.running()) {
            while (Crowd.count(reader, note) == 0) {
                assertThat(crowd.world.time.now() - begin)
                        .as("%s waits", reader)
                        .isLessThan(MINUTE.toNanos());
                crowd.world.run(Duration.ofMillis(1));
            }
        }
        return Duration.ofNanos(crowd.world.time.now() - begin).toMillis();
    }

    private static void join(Crowd crowd, SoftAssertions softly) {
        List<Machine> others = crowd.running();
        Machine joiner = crowd.add();
        joiner.schema += "CREATE TABLE extra (id INTEGER PRIMARY KEY NOT NULL, text TEXT);";
        joiner.software = new Software("99.0", Software.current().features());
        joiner.start();
        crowd.await("are current", List.of(joiner), Crowd::isCurrent, Duration.ofSeconds(10));
        crowd.awaitNotes(Duration.ZERO);
        crowd.awaitWhole(Duration.ofSeconds(10));
        crowd.world.write(joiner, "INSERT INTO extra VALUES (1, 'new')");
        double table = crowd.await("have the new table", others, CrowdLinksTest::hasExtraRow, MINUTE);
        double software =
                crowd.await("know the new software", others, machine -> knowsSoftware(machine, joiner), MINUTE);
        crowd.world.run(MINUTE);
        crowd.requireAll("have software that the new node knows", others, machine -> knowsSoftware(joiner, machine));

        long links = joiner.process().transport().links().opened();
        crowd.print("a node joins with " + links + " links; all have its table after " + table + " s, and its software "
                + software + " s later");
        softly.assertThat(links).as("links to join").isBetween(2L, (long) MAX_LINKS);
    }

    private static boolean hasExtraRow(Machine machine) {
        return Crowd.count(machine, "sqlite_schema WHERE name = 'extra'") == 1 && Crowd.count(machine, "extra") == 1;
    }

    private static boolean knowsSoftware(Machine observer, Machine subject) {
        return Crowd.present(observer).stream()
                .anyMatch(member -> member.id().equals(Crowd.id(subject))
                        && member.software() != null
                        && member.software().equals(subject.software.version()));
    }

    private static int mostOpenLinks(Crowd crowd) {
        return crowd.world.running().stream()
                .mapToInt(process -> process.transport().links().open())
                .max()
                .orElseThrow();
    }
}
