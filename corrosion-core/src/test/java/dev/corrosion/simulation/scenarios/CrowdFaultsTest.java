package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Tier;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LinkedTransport;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Many nodes fail at once, so that some lose all of their neighbours. */
@Tag("medium")
@Tag("nightly")
@ExtendWith(LogsDisabled.class)
class CrowdFaultsTest {

    /** Two thirds are still more than 16 members, below which each node talks to all. */
    private static final int SIZE = Tier.choose(27, 102);

    private static final int ZONES = 3;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** Time in which the links of the start close, so that only those to neighbours are left. */
    private static final Duration SETTLING = Duration.ofSeconds(40);

    /** Time in which dead members lose their votes. */
    private static final Duration PAUSE = Duration.ofSeconds(90);

    private final Path directory;

    CrowdFaultsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void findsEveryDeathOfHalfTheFleet() {
        int half = Tier.choose(18, 60);
        try (Crowd crowd = new Crowd(directory, 2 * half, 1)) {
            settle(crowd);
            kill(crowd, crowd.draw(half));
            crowd.insert(crowd.draw(1).get(0));
            crowd.awaitNotes(Duration.ofSeconds(1));
            assertThat(crowd.memberEvents("down")).as("no survivor was down").isEqualTo((long) half * half);
        }
    }

    /** After the second round the survivors are a minority of the first members, so the dead must have lost their votes. */
    @Test
    void staysCurrentWhileAZoneAndThenFurtherThirdsDie() {
        try (Crowd crowd = new Crowd(directory, SIZE, ZONES)) {
            settle(crowd);
            List<Machine> victims = firstZone(crowd);
            while (victims.size() > 2) {
                assertThat(kill(crowd, victims)).isLessThan(Tier.choose(12.0, 30.0));
                crowd.insert(crowd.draw(1).get(0));
                crowd.hold("stay current", crowd.running(), Crowd::isCurrent, PAUSE);
                crowd.awaitNotes(Duration.ZERO);
                victims = crowd.draw(crowd.running().size() / 3);
            }
        }
    }

    /** The minority finds the deaths one by one, and must not vote each out with the help of those that only seem alive. */
    @Test
    void minorityIsNotCurrentUntilThePartitionHeals() {
        int size = Tier.choose(36, 102);
        try (Crowd crowd = new Crowd(directory, size, ZONES)) {
            settle(crowd);
            List<Machine> minority = withOneStranger(crowd, size / 2 - 1);
            List<Machine> majority = crowd.runningExcept(minority);
            crowd.divide(minority);
            crowd.insert(minority.get(0));
            crowd.insert(majority.get(0));
            double isolated = crowd.await("are isolated", minority, machine -> !Crowd.isCurrent(machine), MINUTE);
            crowd.hold("stay isolated", minority, machine -> !Crowd.isCurrent(machine), PAUSE);
            crowd.requireAll("see their part", minority, Crowd.seesExactly(minority));
            crowd.requireAll(
                    "see their part and are current",
                    majority,
                    Crowd.seesExactly(majority).and(Crowd::isCurrent));

            crowd.world.links.heal();
            crowd.print("a minority is isolated after " + isolated + " s, and back after "
                    + crowd.awaitWhole(Scenario.CONVERGENCE) + " s");
            crowd.awaitNotes(MINUTE);
        }
    }

    @Test
    void restartsAsAWholeAndThenShrinksToAQuarter() {
        int size = Tier.choose(20, 48);
        try (Crowd crowd = new Crowd(directory, size, 1)) {
            crowd.form();
            crowd.draw(3).forEach(crowd::insert);
            crowd.world.run(Duration.ofSeconds(5));
            crowd.running().forEach(machine -> machine.crash(1));
            crowd.world.run(Duration.ofSeconds(5));
            crowd.print("current " + crowd.form() + " s after a restart of all, with "
                    + crowd.load().handshakes() + " handshakes");
            crowd.awaitNotes(Duration.ZERO);
            crowd.world.run(SETTLING);

            List<Machine> leaving = crowd.draw(size * 3 / 4);
            leaving.forEach(machine ->
                    crowd.world.time.in(Duration.ofMillis(crowd.world.random.nextInt(2000)), machine::leave));
            assertThat(crowd.world.runUntil(
                            () -> leaving.stream().allMatch(machine -> machine.running() == null), MINUTE))
                    .isTrue();
            crowd.print("whole " + crowd.awaitWhole(MINUTE) + " s after three quarters have left");
            crowd.insert(crowd.draw(1).get(0));
            crowd.hold("stay current", crowd.running(), Crowd::isCurrent, SETTLING);
            crowd.awaitNotes(Duration.ZERO);
        }
    }

    /** Draws machines, one of which has no link to the others, and so is the last to learn what they find out. */
    private static List<Machine> withOneStranger(Crowd crowd, int count) {
        List<Machine> all = crowd.draw(crowd.running().size());
        LinkedTransport stranger = all.get(0).process().transport();
        List<Machine> drawn = all.stream()
                .filter(machine -> !stranger.hasLinkTo(machine.address))
                .limit(count)
                .toList();
        assertThat(drawn).hasSize(count);
        return drawn;
    }

    private static void settle(Crowd crowd) {
        crowd.form();
        crowd.world.run(SETTLING);
    }

    private static List<Machine> firstZone(Crowd crowd) {
        return crowd.running().stream()
                .filter(machine -> machine.number % ZONES == 0)
                .toList();
    }

    private static double kill(Crowd crowd, List<Machine> victims) {
        victims.forEach(machine -> machine.crash(1));
        List<Machine> rest = crowd.running();
        double seconds = crowd.await("find every death", rest, Crowd.seesExactly(rest), MINUTE);
        crowd.print(rest.size() + " nodes know of " + victims.size() + " deaths after " + seconds + " s");
        return seconds;
    }
}
