package dev.corrosion.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.internal.OpeningException.Reason;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
                .contains(temporary.resolve("missing").toString(), "not writable", "-D" + DIRECTORY + "=");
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
                .contains("Supported are Linux", "no netty_quiche");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.2.1.Final", "4.2.9.Final", "4.2.17.Final"})
    void namesThePropertyToSetIfNettyIsTooOldForMusl(String version) {
        assertThatThrownBy(() -> QuicLibrary.requireSupportOfMusl(version))
                .hasMessageContainingAll(version, "netty.version", "4.2.18")
                .hasFieldOrPropertyWithValue("reason", Reason.MUSL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.2.18.Final", "4.2.100.Final", "4.3.0.Final", "unknown"})
    void triesOtherVersionsOnMusl(String version) {
        assertThatCode(() -> QuicLibrary.requireSupportOfMusl(version)).doesNotThrowAnyException();
    }
}
