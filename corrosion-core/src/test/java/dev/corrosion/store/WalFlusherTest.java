package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalFlusherTest {

    private static final int ROUNDS = 50;

    private final CompletableFuture<Long> end = new CompletableFuture<>();

    @Test
    void spacesFlushesWhileCommitsOverlap(@TempDir Path directory) throws IOException {
        FileChannel wal =
                FileChannel.open(directory.resolve("wal"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try (WalFlusher flusher = new WalFlusher(wal, end::completeExceptionally)) {
            long start = System.nanoTime();

            flusher.whenDurable(() -> commitTwice(flusher, ROUNDS));

            assertThat(end.join() - start).isGreaterThanOrEqualTo(ROUNDS * WalFlusher.BUSY_INTERVAL_NANOS);
        }
    }

    @Test
    void allAnswersOfACommitShareOneFlush(@TempDir Path directory) throws IOException {
        FileChannel wal =
                FileChannel.open(directory.resolve("wal"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try (WalFlusher flusher = new WalFlusher(wal, end::completeExceptionally)) {
            for (int commit = 1; commit <= 3; commit++) {
                flusher.written();
                for (int write = 0; write < 3; write++) {
                    CompletableFuture<Long> flushes = new CompletableFuture<>();
                    flusher.answerWhenDurable(() -> flushes.complete(flusher.flushes()));

                    assertThat(flushes.join()).isEqualTo(commit);
                }
            }
        }
    }

    private void commitTwice(WalFlusher flusher, int left) {
        flusher.written();
        flusher.whenDurable(() -> {});
        flusher.whenDurable(left == 0 ? () -> end.complete(System.nanoTime()) : () -> commitTwice(flusher, left - 1));
    }
}
