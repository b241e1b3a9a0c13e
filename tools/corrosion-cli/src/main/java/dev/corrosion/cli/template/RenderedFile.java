package dev.corrosion.cli.template;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.FileMode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File that is replaced as a whole, so that other programs never read half of it. The files beside it begin with a dot, which
 * hides them from programs that read the whole directory.
 *
 * @param path no symbolic link
 */
record RenderedFile(Path path) {

    private static final int MAX_LINKS = 40;

    private static final Logger log = LoggerFactory.getLogger(RenderedFile.class);

    /**
     * Returns the file that the target leads to, which need not exist.
     *
     * @throws CorrosionException if it is a directory or a device, or has no directory
     */
    static RenderedFile of(Path target) throws IOException {
        Path path = followLinks(target);
        if (Files.isSymbolicLink(path) || (Files.exists(target) && !Files.isRegularFile(target))) {
            throw new CorrosionException(
                    "the target " + target + " is not a regular file; name a file or a link to one");
        }
        if (!Files.isDirectory(Objects.requireNonNull(path.getParent()))) {
            throw new CorrosionException("cannot write " + target + "; create the directory " + path.getParent());
        }
        return new RenderedFile(path);
    }

    static Path followLinks(Path target) throws IOException {
        Path path = target.toAbsolutePath();
        for (int i = 0; i < MAX_LINKS && Files.isSymbolicLink(path); i++) {
            path = path.resolveSibling(Files.readSymbolicLink(path));
        }
        return path;
    }

    /**
     * Replaces the content and returns whether it has changed. Owner, group and permissions are kept.
     *
     * @param needsReload whether a change makes a reload due
     */
    boolean replace(String text, boolean needsReload) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        boolean exists = Files.exists(path);
        if (exists && Arrays.equals(Files.readAllBytes(path), content)) {
            return false;
        }
        Path temporary = beside(UUID.randomUUID() + ".new");
        try {
            if (exists && FileMode.isSupported(path)) {
                writeLikePresent(temporary, content);
            } else {
                Files.write(temporary, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            }
            if (needsReload) {
                FileMode.createPrivate(reloadMark()); // first, so that no end of this process loses the reload
            }
            Directories.move(temporary, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
        return true;
    }

    private void writeLikePresent(Path temporary, byte[] content) throws IOException {
        PosixFileAttributes present = Files.readAttributes(path, PosixFileAttributes.class);
        Files.copy(path, temporary, StandardCopyOption.COPY_ATTRIBUTES); // the only way to an ACL
        PosixFileAttributeView view =
                Objects.requireNonNull(Files.getFileAttributeView(temporary, PosixFileAttributeView.class));
        view.setPermissions(FileMode.PRIVATE.permissions());
        try {
            view.setGroup(present.group());
            view.setOwner(present.owner());
        } catch (FileSystemException e) {
            requireSameReaders(present, view.readAttributes());
        }
        Files.write(temporary, content, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
        view.setPermissions(present.permissions());
    }

    /** Only root can give files away. Others may take a file over, unless its group would no longer read it. */
    private void requireSameReaders(PosixFileAttributes before, PosixFileAttributes now) {
        Set<PosixFilePermission> mode = before.permissions();
        String owner = before.owner().getName() + ":" + before.group().getName();
        if (!now.group().equals(before.group())
                && mode.contains(PosixFilePermission.GROUP_READ)
                && !mode.contains(PosixFilePermission.OTHERS_READ)) {
            throw new CorrosionException(path + " was not replaced, since it could not stay with " + owner
                    + "; run the command as a member of this group or as root");
        }
        log.error(
                "{} now belongs to {}:{}; only root can give it to {}",
                path,
                now.owner().getName(),
                now.group().getName(),
                owner);
    }

    /** Returns whether the file has changed since the last successful reload, in this process or an earlier one. */
    boolean isReloadDue() {
        return Files.exists(reloadMark());
    }

    void reloaded() throws IOException {
        Files.deleteIfExists(reloadMark());
    }

    private Path reloadMark() {
        return beside("reload");
    }

    private Path beside(String suffix) {
        return path.resolveSibling("." + path.getFileName() + "." + suffix);
    }
}
