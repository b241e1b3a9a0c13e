package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.internal.DiskWait;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DiskStallTest {

    private final CompletableFuture<Boolean> probe = new CompletableFuture<>();
    private final AtomicLong flushes = new AtomicLong();
    private final DiskStall stall = new DiskStall(Path.of("a.db"), threads -> probe, flushes::get);

    private void busyFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            stall.check(LongStream.of(1));
        }
    }

    @Test
    void countsTheSilenceFromTheLastFlush() {
        busyFor(20);
        flushes.incrementAndGet();
        busyFor(15);
        assertThat(stall.error()).isEmpty();

        busyFor(1);
        assertThat(stall.error()).isPresent();

        probe.complete(true);
        assertThat(stall.error()).isEmpty();
    }

    @Test
    void callersAndChecksShareTheSilence() {
        assertThat(stall.call(DiskWait.REPORT, probe::join)).isPresent();
        assertThat(stall.isSilent(DiskWait.WRITE)).isFalse();
        busyFor(4);
        assertThat(stall.isSilent(DiskWait.WRITE)).isTrue();

        flushes.incrementAndGet();
        assertThat(stall.isSilent(DiskWait.REPORT)).isFalse();
        probe.complete(true);
    }

    @Test
    void beginsStopsButNoWritesOnAStalledDisk() {
        busyFor(21);
        AtomicBoolean written = new AtomicBoolean();
        AtomicBoolean stopping = new AtomicBoolean();

        assertThat(stall.call(DiskWait.LAST_WRITE, () -> written.set(true))).isPresent();
        assertThat(stall.call(DiskWait.STOP, () -> {
                    stopping.set(true);
                    probe.join();
                }))
                .isPresent();

        await().untilTrue(stopping);
        assertThat(written).isFalse();
        probe.complete(true);
    }

    @Test
    void throwsTheFailureOfTheWork() {
        IllegalStateException failure = new IllegalStateException();
        assertThatThrownBy(() -> stall.call(DiskWait.WRITE, () -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }
}
