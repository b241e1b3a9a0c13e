package dev.corrosion.build;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/** Copies a closed database as the clone of a disk does, so that its node cannot tell at the start that it is a copy. */
public final class DiskClone {

    private DiskClone() {}

    public static void copy(Path database, Path target) throws IOException {
        Files.createDirectories(target.resolveSibling(""));
        Files.copy(database, target);
        List<String> lines = new ArrayList<>(Files.readAllLines(actorFile(database)));
        String[] fields = lines.get(0).split(" ", -1);
        String inode = Capability.INODES.isPresent()
                ? "ino=" + Files.getAttribute(target, "unix:ino")
                : "created="
                        + Files.readAttributes(target, BasicFileAttributes.class)
                                .creationTime()
                                .toMillis();
        String line = String.join(" ", fields[0], inode, fields[2], fields[3], fields[4]);
        CRC32 check = new CRC32();
        check.update(line.getBytes(StandardCharsets.UTF_8));
        lines.set(0, line + " " + Long.toHexString(check.getValue()));
        Files.write(actorFile(target), lines);
    }

    private static Path actorFile(Path database) {
        return database.resolveSibling(database.getFileName() + ".actor");
    }
}
