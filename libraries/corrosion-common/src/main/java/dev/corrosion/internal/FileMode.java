package dev.corrosion.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Permissions of a file. Files with data are private from their creation on, since a later change would not exclude those who
 * have opened them. Existing files keep their permissions. File systems without POSIX permissions apply their own rules.
 */
public record FileMode(Set<PosixFilePermission> permissions) {

    public static final FileMode PRIVATE = parse("0600");

    /**
     * Parses an octal mode.
     *
     * @throws IllegalArgumentException unless it allows only reading and writing
     */
    public static FileMode parse(String octal) {
        // Also refuses 416 and the like, which YAML makes of 0640 without quotes.
        if (!octal.matches("0?[46][046][046]")) {
            throw new IllegalArgumentException("'" + octal + "' is not a mode for reading and writing, such as 0640");
        }
        String digits = octal.substring(octal.length() - 3);
        return new FileMode(Set.copyOf(PosixFilePermissions.fromString(
                digits.replace("0", "---").replace("4", "r--").replace("6", "rw-"))));
    }

    /** Gives this mode to a file that was created as a private one. */
    public void grant(Path file) throws IOException {
        if (isSupported(file) && !equals(PRIVATE)) { // mounts with fixed modes refuse any change
            Files.setPosixFilePermissions(file, permissions);
        }
    }

    /** Returns the mode of a file. */
    public static FileMode of(Path file) throws IOException {
        return isSupported(file) ? new FileMode(Files.getPosixFilePermissions(file)) : PRIVATE;
    }

    /** Creates an empty private file unless the file exists. Never opens an existing one, which would drop its locks. */
    public static void createPrivate(Path file) throws IOException {
        try {
            Files.createFile(file, attributes(file, PRIVATE.permissions));
        } catch (FileAlreadyExistsException ignored) {
            // keeps its mode
        }
    }

    /** Opens a file, which is private if it is created. */
    public static FileChannel openPrivate(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), attributes(file, PRIVATE.permissions));
    }

    /** Creates a private directory unless the directory exists. */
    public static void createPrivateDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, attributes(directory, PosixFilePermissions.fromString("rwx------")));
        }
    }

    /** Returns whether the file system has POSIX permissions. */
    public static boolean isSupported(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Returns the attributes that create a file with these permissions. */
    public static FileAttribute<?>[] attributes(Path file, Set<PosixFilePermission> permissions) {
        return isSupported(file)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
                : new FileAttribute<?>[0];
    }
}
