package dev.corrosion.internal;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads and writes files and sockets in small slices. The JDK copies each read or write through a direct buffer of its size, and the
 * thread keeps that buffer. Buildpacks limit direct memory to 10 MB, which a pool of threads would otherwise use up.
 */
public final class SlicedIo {

    public static final int SLICE_BYTES = 8 << 10;

    private SlicedIo() {}

    public static InputStream input(Path file) throws IOException {
        return input(Files.newInputStream(file));
    }

    /** Reads from the position of the channel. */
    public static InputStream input(FileChannel channel) {
        return input(Channels.newInputStream(channel));
    }

    public static InputStream input(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return in.read(bytes, offset, Math.min(length, SLICE_BYTES));
            }
        };
    }

    /** Writes at the position of the channel. */
    public static OutputStream output(FileChannel channel) {
        return output(Channels.newOutputStream(channel));
    }

    public static OutputStream output(OutputStream target) {
        return new FilterOutputStream(target) {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int done = 0; done < length; done += SLICE_BYTES) {
                    out.write(bytes, offset + done, Math.min(length - done, SLICE_BYTES));
                }
            }
        };
    }

    public static byte[] readAll(Path file) throws IOException {
        try (InputStream in = input(file)) {
            return in.readAllBytes();
        }
    }
}
