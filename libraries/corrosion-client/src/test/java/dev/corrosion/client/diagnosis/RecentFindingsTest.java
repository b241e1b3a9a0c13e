package dev.corrosion.client.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests that health neither waits for a slow diagnosis nor multiplies it. */
class RecentFindingsTest {

    private final Semaphore answers = new Semaphore(0);
    private final AtomicLong readings = new AtomicLong();
    private final AtomicLong nanos = new AtomicLong();
    private final RecentFindings recent =
            new RecentFindings(this::read, Duration.ofSeconds(5), Duration.ofMillis(1), nanos::get);

    private List<Finding> read() {
        long number = readings.incrementAndGet();
        answers.acquireUninterruptibly();
        return List.of(Finding.warning(Finding.Subject.SERVICES, "reading " + number));
    }

    private List<String> texts() {
        return recent.get().stream().map(Finding::text).toList();
    }

    @Test
    void answersWhileTheSourceHangsAndSaysSo() {
        for (int i = 0; i < 20; i++) {
            assertThat(texts()).singleElement().asString().contains("incomplete");
        }
        answers.release();
        await().until(() -> texts().equals(List.of("reading 1")));
        assertThat(readings).hasValue(1);

        nanos.set(Duration.ofSeconds(5).toNanos());
        assertThat(texts()).containsExactly("reading 1");
        nanos.set(Duration.ofSeconds(90).toNanos());
        assertThat(texts()).hasSize(2).last().asString().contains("90 s old");
        answers.release();
        await().until(() -> texts().equals(List.of("reading 2")));
        assertThat(readings).hasValue(2);
    }
}
