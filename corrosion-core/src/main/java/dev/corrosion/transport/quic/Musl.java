package dev.corrosion.transport.quic;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects musl, the C library of Alpine Linux, for which Netty has no QUIC library. What counts is what this process
 * runs on: systems with glibc may have musl installed as well.
 */
final class Musl {

    /** Files that a Linux process has mapped into its memory. */
    private static final Path MAPPED_FILES = Path.of("/proc/self/maps");

    /** Beginning of the name of musl's dynamic linker on all architectures. */
    private static final String LINKER = "/ld-musl-";

    private Musl() {}

    static boolean isUsedByThisProcess() {
        return isUsedBy(MAPPED_FILES);
    }

    /** @param mappedFiles list of the mapped files of a process; false if it cannot be read */
    static boolean isUsedBy(Path mappedFiles) {
        try {
            return new String(Files.readAllBytes(mappedFiles), StandardCharsets.ISO_8859_1).contains(LINKER);
        } catch (IOException notLinux) {
            return false;
        }
    }
}
