package dev.corrosion.node.snapshot;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.store.sqlite.CopyProgress;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Throttles the writing of a copy, so that the node keeps most of the processor and the disk. The thread sleeps twice
 * as long as it works. It flushes the file in small parts, since commits would wait behind a large flush. Used by one
 * thread.
 */
final class PacedProgress implements CopyProgress, AutoCloseable {

    private static final NodeLog log = new NodeLog(PacedProgress.class);

    /** Work between two rests. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Bytes after which the copy is flushed. */
    private static final long FLUSH_BYTES = 256L << 10;

    private final Path copy;
    private final CopyProgress progress;
    private @Nullable FileChannel channel;
    private long flushed;
    private long resumedAt = System.nanoTime();

    PacedProgress(Path copy, CopyProgress progress) {
        this.copy = copy;
        this.progress = progress;
    }

    @Override
    public boolean onProgress(long written, long expected) {
        flush(written);
        long worked = System.nanoTime() - resumedAt;
        if (worked >= SLICE_NANOS) {
            try {
                TimeUnit.NANOSECONDS.sleep(2 * worked);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
            resumedAt = System.nanoTime();
        }
        return progress.onProgress(written, expected);
    }

    private void flush(long written) {
        if (written - flushed < FLUSH_BYTES) {
            return;
        }
        try {
            FileChannel open = channel;
            if (open == null && Files.exists(copy)) {
                open = FileChannel.open(copy, StandardOpenOption.WRITE);
                channel = open;
            }
            if (open != null) {
                open.force(false);
            }
        } catch (IOException e) {
            log.debug("Failed to flush a part of {}: {}", copy, e.toString()); // the last flush reports it
        }
        flushed = written;
    }

    /** To be called after the copy: closing any handle of a file drops SQLite's locks on it. */
    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
