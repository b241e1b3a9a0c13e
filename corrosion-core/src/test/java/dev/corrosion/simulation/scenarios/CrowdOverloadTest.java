package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import dev.corrosion.build.Tier;
import dev.corrosion.simulation.VirtualTime;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Processor;
import java.nio.file.Path;
import java.time.Duration;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are all short of CPU for a minute do not make more work for each other. */
@Tag("medium")
@Tag("nightly")
@ExtendWith(LogsDisabled.class)
class CrowdOverloadTest {

    private static final int SIZE = Tier.choose(24, 100);
    private static final int HELPERS_OF_A_PROBE = 8;
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int MAX_STALL_MILLIS = 1000;
    private static final Duration BETWEEN_STALLS = Duration.ofMillis(20);

    /** Allows for the timers that happen to fall into one minute and not into another. */
    private static final double TOLERANCE = 1.1;

    private final Crowd crowd;

    CrowdOverloadTest(@TempDir Path directory) {
        crowd = new Crowd(directory, SIZE, 1);
    }

    @AfterEach
    void close() {
        crowd.close();
    }

    @Test
    void shortageOfCpuCausesNoWork() {
        crowd.form();
        crowd.world.run(MINUTE);
        Processor processor = crowd.share(SIZE);
        Crowd.Load idle = crowd.loadDuring(MINUTE);
        double neededCores = processor.usedSeconds() / (double) MINUTE.toSeconds();
        assertSoftly(softly -> {
            // Stalls leave enough CPU for more messages, so only the nodes themselves can keep the traffic down.
            crowd.running().forEach(machine -> stallUntil(machine, crowd.world.time.now() + MINUTE.toNanos()));
            endure("stalls", idle, softly);

            processor.setCores(neededCores / 2);
            crowd.world.time.in(MINUTE, () -> processor.setCores(SIZE));
            endure("half of the needed CPU", idle, softly);
        });
    }

    private void stallUntil(Machine machine, long end) {
        VirtualTime time = crowd.world.time;
        if (time.now() < end) {
            Duration stall = Duration.ofMillis(crowd.world.random.nextInt(MAX_STALL_MILLIS));
            machine.pausedUntil = time.now() + stall.toNanos();
            time.in(stall.plus(BETWEEN_STALLS), () -> stallUntil(machine, end));
        }
    }

    private void endure(String shortage, Crowd.Load idle, SoftAssertions softly) {
        Crowd.Load before = crowd.load();
        long suspected = crowd.memberEvents("suspected");
        Crowd.Load load = crowd.loadDuring(MINUTE);
        double settled = crowd.awaitWhole(MINUTE);
        crowd.world.run(MINUTE.dividedBy(2));
        crowd.awaitWhole(Duration.ZERO);
        crowd.print(shortage + ": " + load + " instead of " + idle + "; "
                + (crowd.memberEvents("suspected") - suspected) / SIZE + " suspicions; whole after " + settled + " s");
        softly.assertThat((double) load.messages())
                .as("messages with %s", shortage)
                .isLessThan(idle.messages() * TOLERANCE);
        softly.assertThat((double) load.bytes()).as("bytes with %s", shortage).isLessThan(idle.bytes() * TOLERANCE);
        // Until a node notices its own stalls, its probe may ask helpers that have no link to the target.
        softly.assertThat(crowd.load().minus(before).handshakes())
                .as("handshakes with and after %s", shortage)
                .isLessThanOrEqualTo(Math.max(HELPERS_OF_A_PROBE, SIZE / 10));
        softly.assertThat(crowd.memberEvents("down"))
                .as("members down with %s", shortage)
                .isZero();
    }
}
