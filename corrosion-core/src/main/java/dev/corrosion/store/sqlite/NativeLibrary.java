package dev.corrosion.store.sqlite;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Explains why SQLite's native library cannot be loaded. The driver unpacks it from its jar into a temporary directory.
 */
final class NativeLibrary {

    private NativeLibrary() {}

    static String advice() {
        String sqlite = System.getProperty("org.sqlite.tmpdir");
        String property = sqlite == null ? "java.io.tmpdir" : "org.sqlite.tmpdir";
        Path directory = Path.of(sqlite == null ? System.getProperty("java.io.tmpdir", "") : sqlite);
        String advice = "; start the JVM with -D" + property
                + "=<a writable directory without noexec>, such as one on the volume of the database";
        if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
            return "SQLite cannot be loaded: its library is unpacked into " + directory + " (" + property
                    + "), which is not writable" + advice;
        }
        return "SQLite cannot be loaded from " + directory + " (" + property
                + "), into which its library is unpacked: the"
                + " directory is mounted with noexec, or there is no library for " + System.getProperty("os.name")
                + " on "
                + System.getProperty("os.arch") + advice;
    }
}
