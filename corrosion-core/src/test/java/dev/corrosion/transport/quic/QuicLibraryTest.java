package dev.corrosion.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.internal.OpeningException.Reason;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

@ResourceLock(Resources.SYSTEM_PROPERTIES)
class QuicLibraryTest {

    private static final String DIRECTORY = "io.netty.native.workdir";

    @AfterEach
    void restore() {
        System.clearProperty(DIRECTORY);
    }

    @Test
    void reportsDirectoryThatIsNotWritable(@TempDir Path temporary) {
        System.setProperty(DIRECTORY, temporary.resolve("missing").toString());
        assertThat(QuicLibrary.reason(new UnsatisfiedLinkError("no netty_quiche")))
                .contains(temporary + "/missing", "not writable", "-D" + DIRECTORY + "=");
    }

    @Test
    void reportsDirectoryMountedWithNoexec(@TempDir Path temporary) {
        System.setProperty(DIRECTORY, temporary.toString());
        UnsatisfiedLinkError outer = new UnsatisfiedLinkError("could not load a native library");
        outer.addSuppressed(new UnsatisfiedLinkError("libnetty_quiche.so: failed to map segment from shared object"));
        assertThat(QuicLibrary.reason(outer)).contains("noexec", "-D" + DIRECTORY + "=");
    }

    @Test
    void reportsSupportedPlatforms(@TempDir Path temporary) {
        System.setProperty(DIRECTORY, temporary.toString());
        assertThat(QuicLibrary.reason(new UnsatisfiedLinkError("no netty_quiche")))
                .contains("Linux with glibc", "no netty_quiche");
    }

    @Test
    void failureTellsMuslFromOtherCauses() {
        UnsatisfiedLinkError cause = new UnsatisfiedLinkError("no netty_quiche");

        assertThat(QuicLibrary.failure(cause, true)).hasFieldOrPropertyWithValue("reason", Reason.MUSL);
        assertThat(QuicLibrary.failure(cause, false)).hasFieldOrPropertyWithValue("reason", Reason.NATIVE_LIBRARY);
    }
}
