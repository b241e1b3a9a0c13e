package dev.corrosion.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.node.ProcessHost;
import dev.corrosion.store.ThreadActivity;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

    private final ThreadActivity loop = new ThreadActivity();
    private final LongAdder stalls = new LongAdder();
    private volatile boolean copying;
    private final StallDetector detector =
            new StallDetector(new ProcessHost(), Map.of("event loop", loop), thread -> copying, stalls);

    private static long later(Duration duration) {
        return System.nanoTime() + duration.toNanos();
    }

    @Test
    void reportsLongTaskAsStallUntilItEnds() {
        loop.begin();
        detector.check(later(Duration.ofSeconds(4)));
        assertThat(detector.stalled()).isEmpty();

        detector.check(later(Duration.ofSeconds(6)));
        detector.check(later(Duration.ofSeconds(9)));
        assertThat(detector.stalled())
                .singleElement()
                .asString()
                .contains("event loop")
                .contains("9 s");
        assertThat(stalls.sum()).isEqualTo(1);

        loop.end();
        detector.check(later(Duration.ofSeconds(10)));
        assertThat(detector.stalled()).isEmpty();
        detector.close();
    }

    @Test
    void givesTheInstallationOfACopyMoreTime() {
        copying = true;
        loop.begin();
        detector.check(later(Duration.ofSeconds(30)));
        assertThat(stalls.sum()).isZero();

        detector.check(later(StallDetector.COPY_THRESHOLD.plusSeconds(1)));
        assertThat(stalls.sum()).isEqualTo(1);
        detector.close();
    }

    @Test
    void countsEachLongTaskAsOneStall() {
        loop.begin();
        detector.check(later(Duration.ofSeconds(6)));
        loop.begin();
        detector.check(later(Duration.ofSeconds(7)));
        detector.check(later(Duration.ofSeconds(14)));
        assertThat(stalls.sum()).isEqualTo(2);
        detector.close();
    }

    @Test
    void tracksCurrentTaskOfEventLoop() {
        ThreadEventLoop threadLoop = new ThreadEventLoop("test", failure -> {});
        ThreadActivity[] seen = {threadLoop.occupation()};
        boolean[] busy = {false};
        threadLoop.execute(() -> busy[0] = seen[0].current().isPresent());
        threadLoop.execute(() -> {});
        Awaitility.await().untilAsserted(() -> {
            assertThat(busy[0]).isTrue();
            assertThat(seen[0].current()).isEmpty();
        });
        threadLoop.close();
        detector.close();
    }
}
