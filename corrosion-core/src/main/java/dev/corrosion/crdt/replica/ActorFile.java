package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.internal.FileMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Small file next to the database that records which versions may have been used, whatever happens to the database. It
 * prevents that a version is used twice after a power failure, and detects an older copy of the database that was put
 * in its place (rules V7 and V8).
 *
 * <p>Text, updated in place: one line, a second with the {@link RunHistory}, and a third that says whether there are members. Files of
 * earlier releases may lack the later lines. Thread-safe.
 */
final class ActorFile implements AutoCloseable {

    private static final String SUFFIX = ".actor";
    private static final int MAX_BYTES = 512;
    private static final String UNKNOWN = "-";
    private static final String MEMBERS = "members";
    private static final int FIELDS = 5;

    private final FileChannel channel;
    private Content content;
    private int length = Integer.MAX_VALUE;

    /**
     * @param actor actor whose versions these are
     * @param inode position of the database in the file system, which a copy does not share; "-" if unsupported
     * @param reserved no version above this has been used
     * @param announced no version above this has been announced to others; all up to it are on disk
     * @param closed whether the database was closed in order, with the announced version as its last
     * @param members whether the database knows other nodes; null if an earlier release has written the file
     */
    record Content(
            ActorId actor,
            String inode,
            long reserved,
            long announced,
            boolean closed,
            RunHistory runs,
            @Nullable Boolean members) {

        /** Returns whether the database is the file that was written. Earlier releases have recorded nothing on Windows. */
        boolean isOf(Path database) throws IOException {
            return inode.equals(UNKNOWN) || inode.equals(ActorFile.inode(database));
        }

        private Content withMembers(boolean members) {
            return new Content(actor, inode, reserved, announced, closed, runs, members);
        }

        private Content with(long reserved, long announced, boolean closed) {
            return new Content(actor, inode, reserved, announced, closed, runs, members);
        }

        private Content with(RunHistory runs) {
            return new Content(actor, inode, reserved, announced, closed, runs, members);
        }

        private String text() {
            String fields = String.join(
                    " ",
                    actor.toString(),
                    inode,
                    Long.toString(reserved),
                    Long.toString(announced),
                    closed ? "closed" : "open");
            return line(fields) + line(runs.text()) + (members == null ? "" : line(members ? MEMBERS : "alone"));
        }

        private static @Nullable Content parse(String text) {
            String[] fields = intactLine(text, 0).orElse("").split(" ", -1);
            if (fields.length != FIELDS) {
                return null;
            }
            return new Content(
                    new ActorId(UUID.fromString(fields[0])),
                    fields[1],
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    fields[4].equals("closed"),
                    intactLine(text, 1).map(RunHistory::parse).orElse(RunHistory.NONE),
                    intactLine(text, 2).map(MEMBERS::equals).orElse(null));
        }

        private static String line(String fields) {
            return fields + " " + check(fields) + "\n";
        }

        /** Returns a line without its checksum, if that is right. */
        private static Optional<String> intactLine(String text, int index) {
            String line = text.lines().skip(index).findFirst().orElse("");
            String fields = line.substring(0, Math.max(0, line.lastIndexOf(' ')));
            return Optional.of(fields)
                    .filter(found -> !found.isEmpty() && line(found).equals(line + "\n"));
        }

        private static String check(String fields) {
            CRC32 crc = new CRC32();
            crc.update(fields.getBytes(StandardCharsets.UTF_8));
            return Long.toHexString(crc.getValue());
        }
    }

    private ActorFile(FileChannel channel, Content content) {
        this.channel = channel;
        this.content = content;
    }

    private static Path beside(Path database) {
        return database.resolveSibling(database.getFileName() + SUFFIX);
    }

    /** Reads the file. Returns null if it does not exist or is damaged. */
    static @Nullable Content read(Path database) throws IOException {
        Path file = beside(database);
        if (!Files.exists(file) || Files.size(file) > MAX_BYTES) {
            return null;
        }
        return Content.parse(
                Files.readString(file, StandardCharsets.ISO_8859_1)); // which, unlike UTF-8, takes any bytes
    }

    /** Opens the file for a database. The content is on disk when this returns. */
    static ActorFile open(Path database, Content content) throws IOException {
        FileChannel channel =
                FileMode.openPrivate(beside(database), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        ActorFile file = new ActorFile(channel, content);
        try {
            file.write(content, true);
            return file;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Returns the inode of a file, without the device, whose number may change with a reboot. Java tells no inode on Windows, but a copy
     * has another time of creation there.
     */
    static String inode(Path database) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(database, BasicFileAttributes.class);
        String key = String.valueOf(attributes.fileKey());
        int from = key.indexOf("ino=");
        return from < 0 ? "created=" + attributes.creationTime().toMillis() : key.substring(from, key.length() - 1);
    }

    /**
     * Returns whether the file lies in a lower layer of an overlay mount, such as the image of a container. All containers see the same
     * inode there, but opening the file for writing copies it, which changes its ctime. On other file systems that changes nothing.
     */
    static boolean isInImage(Path database) throws IOException {
        Path file = beside(database);
        if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return false;
        }
        Object before = Files.getAttribute(file, "unix:ctime");
        FileChannel.open(file, StandardOpenOption.WRITE).close();
        return !before.equals(Files.getAttribute(file, "unix:ctime"));
    }

    /** Records the start of a run, and returns the last starts. On disk when this returns. */
    synchronized List<Long> started(long millis) throws IOException {
        write(content.with(content.runs().withStart(millis)), true);
        return content.runs().starts();
    }

    /** Records that a peer knows of no copy. */
    synchronized void checked() throws IOException {
        if (content.runs().fork() != RunHistory.CHECKED) {
            write(content.with(content.runs().withFork(RunHistory.CHECKED)), false);
        }
    }

    /** Records whether the database knows other nodes. */
    synchronized void hasMembers(boolean members) throws IOException {
        if (!Boolean.valueOf(members).equals(content.members())) {
            write(content.withMembers(members), false);
        }
    }

    /** Reserves versions up to this one. On disk when this returns. */
    synchronized void reserve(long version) throws IOException {
        write(content.with(version, content.announced(), false), true);
    }

    /** Records that all versions up to this one are on disk and may be announced to others. */
    synchronized void announce(long version) throws IOException {
        if (version > content.announced()) {
            write(content.with(content.reserved(), version, false), false);
        }
    }

    /** Records that the database was closed with this version as its last. */
    synchronized void closed(long version) throws IOException {
        write(content.with(version, version, true), true);
    }

    private void write(Content next, boolean toDisk) throws IOException {
        byte[] bytes = next.text().getBytes(StandardCharsets.UTF_8);
        channel.write(ByteBuffer.wrap(bytes), 0);
        if (bytes.length < length) {
            channel.truncate(bytes.length);
        }
        length = bytes.length;
        if (toDisk) {
            channel.force(true);
        }
        content = next;
    }

    @Override
    public synchronized void close() throws IOException {
        channel.close();
    }
}
