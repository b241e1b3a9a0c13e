package dev.corrosion.node.snapshot;

import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Software;
import dev.corrosion.internal.Sha256;
import dev.corrosion.internal.SlicedIo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.ObjIntConsumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Kinds of the text that names a snapshot and proves it intact. It comes from the same peer as the content, over an
 * authenticated link, so it only has to reveal accidents.
 */
enum SnapshotChecksum {

    /** For peers without {@link Feature#SNAPSHOT_CRC}. In the JVM of an agent, it takes longer than the compression. */
    SHA_256,

    /** CRC-32C and CRC-32, as in backups. */
    CRC;

    private static final String CRC_PREFIX = "crc:";

    static SnapshotChecksum fastestFor(Software receiver) {
        return receiver.understands(Feature.SNAPSHOT_CRC) ? CRC : SHA_256;
    }

    static SnapshotChecksum kindOf(String checksum) {
        return checksum.startsWith(CRC_PREFIX) ? CRC : SHA_256;
    }

    boolean isKnownTo(Software receiver) {
        return this == SHA_256 || this == fastestFor(receiver);
    }

    String of(Path file) throws IOException {
        HexFormat hex = HexFormat.of();
        if (this == SHA_256) {
            MessageDigest digest = Sha256.newDigest();
            read(file, (bytes, length) -> digest.update(bytes, 0, length));
            return hex.formatHex(digest.digest());
        }
        CRC32C first = new CRC32C();
        CRC32 second = new CRC32();
        read(file, (bytes, length) -> {
            first.update(bytes, 0, length);
            second.update(bytes, 0, length);
        });
        return CRC_PREFIX + hex.toHexDigits((int) first.getValue()) + hex.toHexDigits((int) second.getValue());
    }

    private static void read(Path file, ObjIntConsumer<byte[]> parts) throws IOException {
        try (InputStream in = SlicedIo.input(file)) {
            byte[] buffer = new byte[SlicedIo.SLICE_BYTES];
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                parts.accept(buffer, length);
            }
        }
    }
}
