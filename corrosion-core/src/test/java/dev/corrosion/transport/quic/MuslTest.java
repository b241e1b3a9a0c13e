package dev.corrosion.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MuslTest {

    @Test
    void isDetectedByTheLinkerOfTheProcess(@TempDir Path directory) throws IOException {
        assertThat(Musl.isUsedBy(mapped(directory, "/lib/ld-musl-x86_64.so.1"))).isTrue();
        assertThat(Musl.isUsedBy(mapped(directory, "/lib/ld-musl-aarch64.so.1")))
                .isTrue();
        assertThat(Musl.isUsedBy(mapped(directory, "/usr/lib/x86_64-linux-musl/libc.so")))
                .isTrue();
        assertThat(Musl.isUsedBy(mapped(directory, "/usr/lib/x86_64-linux-gnu/libc.so.6")))
                .isFalse();
        assertThat(Musl.isUsedBy(directory.resolve("missing"))).isFalse();
    }

    private static Path mapped(Path directory, String file) throws IOException {
        return Files.writeString(
                directory.resolve("maps"), "7f21c5a00000-7f21c5a14000 r--p 00000000 08:01 1311 " + file + "\n");
    }
}
