package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives restored files to the user of the node, who is often not the one who restores them. Needs POSIX permissions.
 *
 * @param isNamed whether the operator has named the user; otherwise it is the owner of the directory
 * @param isGroupNamed whether the operator has named the group, too
 * @param isRoot whether the directory belongs to root, which says nothing about the user of the node
 * @param groupWrites whether the directory is meant to be written by its group, as a volume with Kubernetes' fsGroup is
 */
record DataOwner(
        UserPrincipal user,
        GroupPrincipal group,
        boolean isNamed,
        boolean isGroupNamed,
        boolean isRoot,
        boolean groupWrites) {

    private static final int SET_GROUP = 02000;
    private static final int GROUP_WRITE = 020;
    private static final int OTHERS_WRITE = 02;

    /**
     * Finds the owner.
     *
     * @param directory the data directory, or the nearest one above it that exists
     * @param named USER or USER:GROUP, by name or number
     * @throws CorrosionException if they are unknown
     */
    static DataOwner of(Path directory, @Nullable String named) throws IOException {
        PosixFileAttributes present = Files.readAttributes(directory, PosixFileAttributes.class);
        if (named == null) {
            int mode = (int) Files.getAttribute(directory, "unix:mode");
            boolean likeTmp = (mode & OTHERS_WRITE) != 0 && (mode & SET_GROUP) == 0;
            boolean root = (int) Files.getAttribute(directory, "unix:uid") == 0;
            return new DataOwner(
                    present.owner(), present.group(), false, false, root, (mode & GROUP_WRITE) != 0 && !likeTmp);
        }
        UserPrincipalLookupService names = directory.getFileSystem().getUserPrincipalLookupService();
        String[] parts = named.split(":", 2);
        try {
            GroupPrincipal group = parts.length > 1 ? names.lookupPrincipalByGroupName(parts[1]) : present.group();
            return new DataOwner(names.lookupPrincipalByName(parts[0]), group, true, parts.length > 1, false, false);
        } catch (UserPrincipalNotFoundException e) {
            throw BackupCheck.refusal(
                    "--owner " + named + " names an unknown user or group; numbers are accepted, too");
        }
    }

    /**
     * Hands over a new file or directory.
     *
     * @throws CorrosionException if the owner was named and cannot get it
     */
    void give(Path path) throws IOException {
        PosixFileAttributeView view = Objects.requireNonNull(
                Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS));
        try {
            view.setGroup(group);
            view.setOwner(user);
        } catch (FileSystemException e) {
            if (isGroupNamed && !view.readAttributes().group().equals(group)) {
                throw BackupCheck.refusal("this user cannot give files to the group " + group.getName()
                        + "; restore as a member of it or as root");
            }
            if (isNamed && !view.getOwner().equals(user)) {
                throw BackupCheck.refusal(
                        "this user cannot give files to " + user.getName() + "; restore as that user or as root");
            }
        }
        PosixFileAttributes now = view.readAttributes();
        // Root has restored into its own directory, or a user into that of another one: the node has only the group.
        boolean needsGroup = isRoot == now.owner().equals(user);
        if (needsGroup && groupWrites && now.group().equals(group)) {
            Set<PosixFilePermission> shared =
                    PosixFilePermissions.fromString(now.isDirectory() ? "rwxrwx---" : "rw-rw----");
            shared.addAll(now.permissions());
            view.setPermissions(shared);
        }
    }
}
