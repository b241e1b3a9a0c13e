package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class FailureLogTest {

    private final Queue<SubstituteLoggingEvent> lines = new ArrayDeque<>();
    private final FailureLog failures =
            new FailureLog(new EventRecordingLogger(new SubstituteLogger("test", lines, false), lines));

    @Test
    void reportsTheFirstFailureAndTheRecoveryOfEachOutage() {
        failures.succeeded("works");
        failures.failed("fails");
        failures.failed("fails");
        failures.succeeded("works");
        failures.failed("fails");
        assertThat(lines)
                .extracting(SubstituteLoggingEvent::getLevel)
                .containsExactly(Level.WARN, Level.DEBUG, Level.INFO, Level.WARN);
    }

    @Test
    void reportsANewReason() {
        failures.failedBecause("full", "fails");
        failures.failedBecause("locked", "fails");
        assertThat(lines).extracting(SubstituteLoggingEvent::getLevel).containsExactly(Level.WARN, Level.WARN);
        assertThat(failures.count()).isEqualTo(2);
    }
}
