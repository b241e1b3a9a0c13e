package dev.corrosion.transport.quic;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.LibraryDirectory;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import io.netty.handler.codec.quic.Quic;
import io.netty.util.Version;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Loads the native library of Netty's QUIC codec, which is extracted from its JAR into a temporary directory. */
final class QuicLibrary {

    private static final String WORK_DIRECTORY = "io.netty.native.workdir";
    private static final String TEMPORARY_DIRECTORY = "java.io.tmpdir";

    /** Message of the dynamic linker if a file system is mounted with noexec. */
    private static final String NO_EXEC = "failed to map segment";

    /** Versions before 4.2.18, whose library needs glibc. */
    private static final Pattern WITHOUT_MUSL = Pattern.compile("4\\.2\\.(\\d|1[0-7])\\..*");

    /** Guarded by {@link #WORK_DIRECTORY}. */
    private static boolean unpacked;

    private QuicLibrary() {}

    /**
     * Checks that the library is available.
     *
     * @throws CorrosionException if it cannot be loaded, with the remedy
     */
    static void require() {
        if (Musl.isUsedByThisProcess()) {
            // Before the library is loaded, which can crash the JVM. A jar that hides its version gets a try.
            Version netty = Version.identify(Quic.class.getClassLoader()).get("netty-codec-native-quic");
            if (netty != null) {
                requireSupportOfMusl(netty.artifactVersion());
            }
        }
        if (LibraryDirectory.OUTLIVES_PROCESS) {
            unpackIntoOwnDirectory();
        }
        if (!Quic.isAvailable()) {
            Throwable cause = Quic.unavailabilityCause();
            throw new OpeningException(
                    Reason.NATIVE_LIBRARY, "cannot load the native library of QUIC" + reason(cause), cause);
        }
    }

    /** Netty deletes its copy after loading it and at the exit, and Windows refuses both. */
    private static void unpackIntoOwnDirectory() {
        // The text is one object for all class loaders, which share the system property.
        synchronized (WORK_DIRECTORY) {
            if (!unpacked) {
                unpacked = true;
                String temporary = System.getProperty("io.netty.tmpdir", System.getProperty(TEMPORARY_DIRECTORY, ""));
                try {
                    LibraryDirectory.load(
                            Path.of(System.getProperty(WORK_DIRECTORY, temporary)), WORK_DIRECTORY, Quic::isAvailable);
                } catch (Exception e) {
                    // Netty then chooses the directory, and its failure is reported.
                }
            }
        }
    }

    static void requireSupportOfMusl(String nettyVersion) {
        if (WITHOUT_MUSL.matcher(nettyVersion).matches()) {
            throw new OpeningException(
                    Reason.MUSL,
                    "this process runs on musl, as on Alpine Linux, where the QUIC library of Netty " + nettyVersion
                            + " does not load; set the property netty.version of the build to 4.2.18.Final or later");
        }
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
                + ". Supported are Linux, macOS and Windows on x86_64, and Linux and macOS on aarch64, where glibc must"
                + " be 2.32 or later, or 2.33 with older versions of Netty. On musl, Netty must be 4.2.18 or later."
                + " Windows on ARM needs a JDK for x86_64. Check that the netty-codec-native-quic jar of this platform"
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
