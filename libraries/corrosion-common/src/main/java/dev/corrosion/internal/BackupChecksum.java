package dev.corrosion.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Checksum of a backup, in the 20 bytes of SQLite's header that are reserved and that SQLite ignores: "CRB1", the length of the
 * file, and its CRC-32C and CRC-32 with zeros in this place. The backup stays one ordinary database, and cutting it cannot remove
 * the checksum. No connection of this process may have the file open.
 */
public final class BackupChecksum {

    private static final int MAGIC = 0x43524231;
    private static final int FROM = 72;
    private static final int TO = 92;

    /** Position of the two format versions, which are both 1 in a backup. */
    private static final int VERSIONS = 18;

    private static final byte WAL_VERSION = 2;

    private BackupChecksum() {}

    /** Writes the checksum into a complete backup. The caller flushes the file. */
    public static void add(Path file) throws IOException {
        write(file, compute(file));
    }

    /** Removes the checksum from a file that is going to change. */
    public static void remove(Path file) throws IOException {
        write(file, new byte[TO - FROM]);
    }

    /**
     * Returns whether the file has a checksum, right or wrong. One that a node has opened as its database has none: it is in WAL
     * mode, and the bytes are left over. No change of a single byte makes a backup look like a file without a checksum.
     */
    public static boolean isPresent(Path file) throws IOException {
        byte[] header = header(file);
        boolean opened = header[VERSIONS] == WAL_VERSION && header[VERSIONS + 1] == WAL_VERSION;
        return !opened && !Arrays.equals(Arrays.copyOfRange(header, FROM, TO), new byte[TO - FROM]);
    }

    /** Reads the whole file and returns whether it has the right checksum. */
    public static boolean matches(Path file) throws IOException {
        return Arrays.equals(Arrays.copyOfRange(header(file), FROM, TO), compute(file));
    }

    private static byte[] header(Path file) throws IOException {
        try (InputStream in = SlicedIo.input(file)) {
            return Arrays.copyOf(in.readNBytes(TO), TO);
        }
    }

    private static byte[] compute(Path file) throws IOException {
        CRC32C first = new CRC32C();
        CRC32 second = new CRC32();
        long length = 0;
        byte[] buffer = new byte[SlicedIo.SLICE_BYTES];
        try (InputStream in = SlicedIo.input(file)) {
            int read = in.readNBytes(buffer, 0, buffer.length);
            Arrays.fill(buffer, FROM, TO, (byte) 0);
            while (read > 0) {
                first.update(buffer, 0, read);
                second.update(buffer, 0, read);
                length += read;
                read = in.read(buffer);
            }
        }
        return ByteBuffer.allocate(TO - FROM)
                .putInt(MAGIC)
                .putLong(length)
                .putInt((int) first.getValue())
                .putInt((int) second.getValue())
                .array();
    }

    private static void write(Path file, byte[] field) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(FROM);
            out.write(field);
        }
    }
}
