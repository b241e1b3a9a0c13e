package dev.corrosion.transport.quic;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import io.netty.handler.codec.quic.Quic;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/** Loads the native library of Netty's QUIC codec, which is extracted from its JAR into a temporary directory. */
final class QuicLibrary {

    private static final String WORK_DIRECTORY = "io.netty.native.workdir";
    private static final String TEMPORARY_DIRECTORY = "java.io.tmpdir";

    /** Message of the dynamic linker if a file system is mounted with noexec. */
    private static final String NO_EXEC = "failed to map segment";

    /** Reason and remedy on Alpine Linux. */
    static final String MUSL = ": this process runs on musl, as on Alpine Linux, and the library needs glibc. Use an"
            + " image with glibc, such as eclipse-temurin:17-jre, or run the node as an agent on such a system and set"
            + " corrosion.agent=http://<host of the agent>:8788 here";

    private QuicLibrary() {}

    /**
     * Checks that the library is available.
     *
     * @throws CorrosionException if it cannot be loaded, with the remedy
     */
    static void require() {
        if (!Quic.isAvailable()) {
            throw failure(Quic.unavailabilityCause(), Musl.isUsedByThisProcess());
        }
    }

    static CorrosionException failure(Throwable cause, boolean musl) {
        String message = "cannot load the native library of QUIC" + (musl ? MUSL : reason(cause));
        return new OpeningException(musl ? Reason.MUSL : Reason.NATIVE_LIBRARY, message, cause);
    }

    static String reason(Throwable cause) {
        String configured = System.getProperty(WORK_DIRECTORY);
        String property = configured == null ? TEMPORARY_DIRECTORY : WORK_DIRECTORY;
        Path directory = Path.of(configured == null ? System.getProperty(TEMPORARY_DIRECTORY, "") : configured);
        String location = ": it is extracted into " + directory + " (" + property + "), ";
        String advice = ". Start the JVM with -D" + property
                + "=<directory> and a writable directory without noexec, for example on the volume of the"
                + " database";
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            return location + "which is not writable" + advice;
        }
        if (stackTrace(cause).contains(NO_EXEC)) {
            return location + "which is mounted with noexec" + advice;
        }
        return " on " + System.getProperty("os.name") + " " + System.getProperty("os.arch") + ": " + cause
                + ". Supported are Linux with glibc, macOS and Windows on x86_64, and Linux and macOS on"
                + " aarch64. Check that the netty-codec-native-quic jar of this platform"
                + " has the same version as netty-codec-classes-quic";
    }

    /**
     * Returns the stack trace as text. Netty tries several names and reports the failures as causes and suppressed
     * exceptions.
     */
    private static String stackTrace(Throwable cause) {
        StringWriter text = new StringWriter();
        cause.printStackTrace(new PrintWriter(text));
        return text.toString();
    }
}
