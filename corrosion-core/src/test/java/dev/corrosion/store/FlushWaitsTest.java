package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.internal.UnflushedWriteException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FlushWaitsTest {

    private final List<Runnable> answers = new ArrayList<>();
    private final FlushWaits waits = new FlushWaits(Path.of("a.db"), Duration.ofSeconds(2), answers::add);

    private static void assertUnknown(CompletableFuture<?> wait, String reason) {
        assertThat(wait).isDone();
        assertThatThrownBy(wait::join)
                .cause()
                .isInstanceOf(UnflushedWriteException.class)
                .hasMessageContainingAll("a.db", reason);
    }

    @Test
    void eachWaitHasTheWholeTimeout() {
        CompletableFuture<?> first = waits.add();
        waits.check(); // may come at once
        CompletableFuture<?> second = waits.add();
        waits.check();
        assertThat(first).isNotDone();

        waits.check();
        answers.forEach(Runnable::run);

        assertUnknown(first, "within 2 s");
        assertThat(second).isCompleted();
    }

    @Test
    void aStallEndsOnlyThePresentWaits() {
        CompletableFuture<?> before = waits.add();
        waits.diskStalled();

        assertUnknown(before, "does not answer");
        assertThat(waits.add()).isNotDone();
    }

    @Test
    void aFailedFlushEndsLaterWaitsToo() {
        CompletableFuture<?> before = waits.add();
        waits.flushFailed(new IOException("Input/output error"));

        assertUnknown(before, "Input/output error");
        assertUnknown(waits.add(), "Input/output error");
    }
}
