package dev.corrosion.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Directory with a known name in a place where all users may create one, so that another user may have been first. File systems
 * without POSIX owners apply their own rules; Windows gives each user a temporary directory. Thread-safe.
 */
public final class OwnDirectory {

    /** The directory, or the link that leads to it, belongs to another user. */
    public static final class TakenException extends IOException {

        TakenException(Path directory, UserPrincipal owner) {
            super(directory + " belongs to the user " + owner.getName());
        }
    }

    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");

    private final Path path;
    private volatile @Nullable UserPrincipal user;

    public OwnDirectory(Path path) {
        this.path = path.toAbsolutePath();
    }

    /** Returns the folder in which the nodes of this user that have no settings keep their secret and find each other. */
    public static Path forDevelopment() {
        String user = Directories.fileName(System.getProperty("user.name"));
        return Path.of(System.getProperty("java.io.tmpdir"), "corrosion-development-" + user);
    }

    /**
     * Creates the directory unless it exists, and closes it to others. Call it before each use, since systems delete old temporary
     * files.
     *
     * @throws TakenException if it belongs to another user
     */
    public Path claim() throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            FileMode.createPrivateDirectory(path);
        }
        if (FileMode.isSupported(path)) {
            requireOwn(path);
            requireOwn(path.toRealPath());
            if (Files.isDirectory(path) && !Files.getPosixFilePermissions(path).equals(PRIVATE)) {
                close();
            }
        }
        return path;
    }

    private void close() {
        try {
            Files.setPosixFilePermissions(path, PRIVATE);
        } catch (IOException ignored) {
            // Mounts with fixed modes refuse it. Files of others are still recognized by their owner.
        }
    }

    /** Requires that a file, or a link and not its target, belongs to this user. Others may have had access to the directory. */
    public void requireOwn(Path file) throws IOException {
        if (FileMode.isSupported(file)) {
            UserPrincipal owner = Files.getOwner(file, LinkOption.NOFOLLOW_LINKS);
            if (!owner.equals(user())) {
                throw new TakenException(file, owner);
            }
        }
    }

    /** Takes the owner of a new file, since the user of a container may have no name, and a mount may map users. */
    private UserPrincipal user() throws IOException {
        UserPrincipal known = user;
        if (known == null) {
            Path parent = path.resolveSibling(".");
            if (Files.isWritable(parent)) {
                Path probe = Files.createTempFile(parent, "corrosion-", null);
                try {
                    known = Files.getOwner(probe);
                } finally {
                    Files.delete(probe);
                }
            } else {
                known = path.getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName(System.getProperty("user.name"));
            }
            user = known;
        }
        return known;
    }
}
