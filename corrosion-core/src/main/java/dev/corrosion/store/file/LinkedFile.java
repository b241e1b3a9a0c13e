package dev.corrosion.store.file;

import dev.corrosion.internal.NodeLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * File that SQLite keeps open and another program may delete. A second name (hard link) allows to restore the first
 * one. On file systems without hard links, deletion is only detected. Thread-safe.
 */
final class LinkedFile implements AutoCloseable {

    private static final NodeLog log = new NodeLog(LinkedFile.class);

    private final Path file;
    private final Path link;
    private final Object key;
    private final boolean linked;
    private volatile long bytes;

    /**
     * Links the file that currently has this name.
     *
     * @param link its second name; a link left by an earlier run is deleted
     */
    LinkedFile(Path file, Path link) throws IOException {
        this.file = file;
        this.link = link;
        Object found = key(file);
        if (found == null) {
            throw new NoSuchFileException(file.toString());
        }
        this.key = found;
        Files.deleteIfExists(link);
        this.linked = link();
    }

    private boolean link() {
        try {
            Files.createLink(link, file);
            return true;
        } catch (IOException | UnsupportedOperationException | SecurityException e) {
            log.debug("Failed to create a hard link to {}: {}", file, e.toString());
            return false;
        }
    }

    /** Returns the identity of the file with this name (device and inode), or null if there is none. */
    static @Nullable Object key(Path file) throws IOException {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    boolean isInPlace() throws IOException {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            bytes = now.size();
            return key.equals(now.fileKey());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Returns the size at the last check. */
    long bytes() {
        return bytes;
    }

    /** Restores the name of the file, even if another file has it now; returns false if that is impossible. */
    boolean restoreName() throws IOException {
        if (isInPlace()) {
            return true;
        }
        if (!linked || !key.equals(key(link))) {
            return false;
        }
        Path made = file.resolveSibling(link.getFileName() + "-new");
        Files.deleteIfExists(made);
        Files.createLink(made, link);
        Files.move(made, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        return true;
    }

    /** Deletes the second name. */
    @Override
    public void close() throws IOException {
        if (linked) {
            Files.deleteIfExists(link);
        }
    }
}
