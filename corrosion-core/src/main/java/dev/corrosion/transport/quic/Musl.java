package dev.corrosion.transport.quic;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Detects musl, the C library of Alpine Linux, for which older versions of Netty have no QUIC library. What counts is what
 * this process runs on: systems with glibc may have musl installed as well.
 */
final class Musl {

    /** Files that a Linux process has mapped into its memory. */
    private static final Path MAPPED_FILES = Path.of("/proc/self/maps");

    /** musl's dynamic linker on all architectures. On Debian, that is a link to the second name. */
    private static final Pattern LINKER = Pattern.compile("/ld-musl-|musl/libc\\.so");

    private Musl() {}

    static boolean isUsedByThisProcess() {
        return isUsedBy(MAPPED_FILES);
    }

    /** @param mappedFiles list of the mapped files of a process; false if it cannot be read */
    static boolean isUsedBy(Path mappedFiles) {
        try {
            return LINKER.matcher(Files.readString(mappedFiles, StandardCharsets.ISO_8859_1))
                    .find();
        } catch (IOException notLinux) {
            return false;
        }
    }
}
