package dev.corrosion.node.security;

import dev.corrosion.Secrets;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.OwnDirectory;
import dev.corrosion.transport.identity.ClusterAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Random secret of all nodes of one user that have neither a secret nor certificates. It is a file in the user's private folder, so
 * the nodes of other users cannot join. While that file cannot be used, the process has a secret of its own. Thread-safe.
 */
public final class DevelopmentSecret {

    /**
     * The secret in use.
     *
     * @param failure why other processes cannot know it
     */
    public record Reading(ClusterAuthority authority, Optional<String> failure) {}

    private static final String FILE = "secret";
    private static final int KEY_BYTES = 32;

    /** One for each folder, so that the nodes of a process agree even without the file. */
    private static final Map<Path, DevelopmentSecret> OF_FOLDER = new ConcurrentHashMap<>();

    private final Path file;
    private final OwnDirectory folder;
    private String secret = newKey();
    private @Nullable ClusterAuthority authority;

    DevelopmentSecret(Path folder) {
        this.file = folder.resolve(FILE);
        this.folder = new OwnDirectory(folder);
    }

    public static DevelopmentSecret ofThisUser() {
        return OF_FOLDER.computeIfAbsent(OwnDirectory.forDevelopment(), DevelopmentSecret::new);
    }

    /** Returns an authority that no other node has. */
    public static ClusterAuthority unshared() {
        return ClusterAuthority.development(newKey());
    }

    /**
     * Reads the file, and creates it if necessary. Call it again and again: systems delete old temporary files, and another process
     * may then be the first to store its secret.
     */
    public synchronized Reading read() {
        Optional<String> failure = Optional.empty();
        try {
            String stored = agree();
            if (!stored.equals(secret)) {
                secret = stored;
                authority = null;
            }
        } catch (IOException e) {
            failure =
                    Optional.of("nodes in other processes refuse this one, because it has no corrosion.security.secret"
                            + " and cannot keep a random one in " + file + " ("
                            + (e instanceof FileSystemException ? e.toString() : e.getMessage())
                            + "). Have that folder deleted, or give all your nodes a directory of yours with -Djava.io.tmpdir,"
                            + " or set corrosion.security.secret");
        }
        if (authority == null) {
            authority = ClusterAuthority.development(secret);
        }
        return new Reading(authority, failure);
    }

    private String agree() throws IOException {
        folder.claim();
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            store(secret, false);
        }
        String stored = stored();
        if (stored == null) {
            // Others may know the content, which may be the present secret.
            store(newKey(), true);
            stored = stored();
        }
        if (stored == null) {
            throw new IOException("its file system lets other users read it");
        }
        return stored;
    }

    /** Returns null if the file is damaged, or if another user may have written or read it. */
    private @Nullable String stored() throws IOException {
        try {
            folder.requireOwn(file);
        } catch (OwnDirectory.TakenException e) {
            return null;
        }
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                || !FileMode.PRIVATE.permissions().containsAll(FileMode.of(file).permissions())) {
            return null;
        }
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        return Secrets.isRandomKey(text) ? text : null;
    }

    /** The file gets its name last, so that nobody reads a part of it. */
    private void store(String key, boolean replace) throws IOException {
        Path draft = Files.createTempFile(folder.claim(), FILE, null);
        try {
            Files.writeString(draft, key);
            if (replace) {
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                nameUnlessTaken(draft);
            }
        } catch (FileAlreadyExistsException ignored) {
            // Another process was first, and its secret counts.
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Only a link fails atomically if the name exists. Without links, the loser of a race takes the winner's secret later. */
    private void nameUnlessTaken(Path draft) throws IOException {
        try {
            Files.createLink(file, draft);
        } catch (UnsupportedOperationException | FileSystemException e) {
            Files.move(draft, file);
        }
    }

    private static String newKey() {
        byte[] bytes = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(bytes);
        return "random-key:" + Base64.getEncoder().encodeToString(bytes);
    }
}
