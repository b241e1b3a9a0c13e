package dev.corrosion.internal;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives a native library a directory of its own to be unpacked into, so that its file can be deleted without touching those of other
 * programs. That happens as soon as it is loaded, or else when a later process finds that the owner has ended.
 */
public final class LibraryDirectory {

    /** Whether the file of a loaded library cannot be deleted, as on Windows. */
    public static final boolean OUTLIVES_PROCESS =
            !FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

    private static final String PREFIX = "corrosion-library-";

    /** Has the ID of the owner, its start, since IDs are used again, and a random number. */
    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,18})-\\d+-\\d+");

    private LibraryDirectory() {}

    /**
     * Loads a library. Callers with the same property must exclude each other.
     *
     * @param property system property from which the loader takes its directory
     */
    public static void load(Path parent, String property, Callable<?> loader) throws Exception {
        if (OUTLIVES_PROCESS) {
            deleteUnused(parent);
        }
        Path directory =
                Files.createTempDirectory(parent, OUTLIVES_PROCESS ? prefixOf(ProcessHandle.current()) : PREFIX);
        String configured = System.setProperty(property, directory.toString());
        try {
            loader.call();
        } finally {
            if (configured == null) {
                System.clearProperty(property);
            } else {
                System.setProperty(property, configured);
            }
            if (!OUTLIVES_PROCESS) {
                delete(directory.toFile());
            }
        }
    }

    static String prefixOf(ProcessHandle owner) {
        return PREFIX + owner.pid() + "-"
                + owner.info().startInstant().orElse(Instant.EPOCH).toEpochMilli() + "-";
    }

    /** Spares the directories of running processes, which may have unpacked a library and not loaded it yet. */
    static void deleteUnused(Path parent) {
        for (File file : list(parent.toFile())) {
            Matcher name = NAME.matcher(file.getName());
            if (name.matches()
                    && isPlainDirectory(file.toPath())
                    && ProcessHandle.of(Long.parseLong(name.group(1)))
                            .filter(process ->
                                    process.isAlive() && file.getName().startsWith(prefixOf(process)))
                            .isEmpty()) {
                delete(file);
            }
        }
    }

    /** Returns false for links and junctions, which lead to the files of others. */
    private static boolean isPlainDirectory(Path path) {
        try {
            BasicFileAttributes attributes =
                    Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return attributes.isDirectory() && !attributes.isOther();
        } catch (IOException deletedByAnotherStart) {
            return false;
        }
    }

    private static void delete(File directory) {
        Arrays.stream(list(directory)).forEach(File::delete);
        directory.delete();
    }

    private static File[] list(File directory) {
        return Objects.requireNonNullElse(directory.listFiles(), new File[0]);
    }
}
