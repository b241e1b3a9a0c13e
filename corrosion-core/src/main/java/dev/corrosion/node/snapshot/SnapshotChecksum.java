package dev.corrosion.node.snapshot;

import dev.corrosion.internal.SlicedIo;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * The text that names a snapshot and proves it intact: its CRC-32C and CRC-32. It comes from the same peer as the content,
 * over an authenticated link, so it only has to reveal accidents.
 */
final class SnapshotChecksum {

    private SnapshotChecksum() {}

    static String of(Path file) throws IOException {
        CRC32C first = new CRC32C();
        CRC32 second = new CRC32();
        try (InputStream in = SlicedIo.input(file)) {
            byte[] buffer = new byte[SlicedIo.SLICE_BYTES];
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                first.update(buffer, 0, length);
                second.update(buffer, 0, length);
            }
        }
        HexFormat hex = HexFormat.of();
        return "crc:" + hex.toHexDigits((int) first.getValue()) + hex.toHexDigits((int) second.getValue());
    }
}
