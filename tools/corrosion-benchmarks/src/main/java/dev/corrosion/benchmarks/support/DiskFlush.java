package dev.corrosion.benchmarks.support;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Measures the time to flush a few pages to disk, which is part of every latency: commits are sent to other nodes after that. */
public final class DiskFlush {

    private static final int FLUSHES = 300;

    /** Approximate number of bytes that a small transaction writes. */
    private static final int BYTES = 16 << 10;

    private DiskFlush() {}

    /** Overwrites an existing file, like SQLite usually does with the WAL. */
    public static Latencies measure() throws IOException {
        Path file = Files.createTempFile("corrosion-propagation", ".flush");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int i = 0; i < FLUSHES; i++) {
                channel.write(ByteBuffer.allocate(BYTES), (long) i * BYTES);
            }
            channel.force(true);
            long[] nanos = new long[FLUSHES];
            for (int i = 0; i < FLUSHES; i++) {
                channel.write(ByteBuffer.allocate(BYTES), (long) i * BYTES);
                long begun = System.nanoTime();
                channel.force(false);
                nanos[i] = System.nanoTime() - begun;
            }
            return new Latencies(nanos);
        } finally {
            Files.delete(file);
        }
    }
}
