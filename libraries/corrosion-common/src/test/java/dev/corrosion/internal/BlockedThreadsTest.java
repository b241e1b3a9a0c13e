package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BlockedThreadsTest {

    private final BlockedThreads threads = new BlockedThreads();

    private int blockedAfterLooksAt(Thread thread) {
        IntStream.range(0, 4 * BlockedThreads.STACK_LOOKS).forEach(i -> threads.lookAt(List.of(thread)));
        return threads.count();
    }

    @Test
    void threadThatComputesNeverCounts() {
        assertThat(blockedAfterLooksAt(Thread.currentThread())).isZero();
    }

    @Test
    void threadThatWaitsForInputCountsUntilItsTaskEnds() throws IOException {
        Pipe pipe = Pipe.open();
        try (Pipe.SourceChannel source = pipe.source()) {
            Thread reader = new Thread(new FutureTask<>(() -> source.read(ByteBuffer.allocate(1))));
            reader.start();
            await().until(() -> blockedAfterLooksAt(reader) == 1);

            threads.taskEnded(reader);
            assertThat(threads.count()).isZero();
        } finally {
            pipe.sink().close();
        }
    }
}
