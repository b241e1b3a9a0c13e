package dev.corrosion.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/** Makes names of files, and makes changes of names durable. A flushed file alone can lose its new name in a power failure. */
public final class Directories {

    private static final NodeLog log = new NodeLog(Directories.class);

    private static final int MAX_NAME_LENGTH = 60;

    private Directories() {}

    /** Returns a name that all file systems accept, and keep apart from those for other texts. */
    public static String fileName(String text) {
        String plain = text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_-]", "_");
        plain = plain.substring(0, Math.min(plain.length(), MAX_NAME_LENGTH));
        return plain.equalsIgnoreCase(text) ? plain : plain + "-" + Integer.toHexString(text.hashCode());
    }

    /** Renames a file that was flushed, and flushes the directory of its new name. */
    public static void move(Path file, Path target, CopyOption... options) throws IOException {
        Files.move(file, target, options);
        flushAbove(target);
    }

    /** Flushes a finished file and renames it, so that after a crash the target has its old content or all of the new. */
    public static void replace(Path finished, Path target) throws IOException {
        flushFile(finished);
        move(finished, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Flushes the content of a file. Not for an open database: closing the file drops the locks of this process. */
    public static void flushFile(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }

    /** Flushes the directory that contains a file or directory. */
    public static void flushAbove(Path file) {
        flush(file.toAbsolutePath().resolveSibling(""));
    }

    /** Flushes a directory, if the system can do that. Windows cannot. */
    public static void flush(Path directory) {
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        } catch (IOException e) {
            log.debug("Cannot flush the directory {}: {}", directory, e.toString());
        }
    }
}
