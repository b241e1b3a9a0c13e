package dev.corrosion.store.file;

import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * File of an open database, without its WAL. Detects that another file has its name, or that another database was
 * written into it. Only checkpoints change the file, and those of the node are reported to this class. Writer thread
 * only, except {@link #state}.
 */
final class MainFile {

    /** State of the file. */
    enum State {
        IN_PLACE,
        /** Written by another program, which either ran a checkpoint or overwrote the file. */
        WRITTEN,
        MISSING,
        REPLACED
    }

    /** Layout of the header of a SQLite file. */
    private static final int HEADER_BYTES = 100;

    private static final int WRITE_FORMAT = 18;
    private static final int WAL_FORMAT = 2;
    private static final int CHANGE_COUNTER = 24;
    private static final int PAGES = 28;
    private static final int SCHEMA_COOKIE = 40;
    private static final int AUTO_VACUUM = 52;
    private static final ByteBuffer MAGIC = ByteBuffer.wrap("SQLite format 3".getBytes(StandardCharsets.US_ASCII));

    private static final int HEADER_LOOKS = 50;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Path file;
    private final FileChannel channel;

    /** Null where files have no inode. */
    private final @Nullable Object key;

    private volatile FileTime written;
    private volatile long bytes;
    private ByteBuffer header;

    /** Pages of the database at the last two checks. 0 if unknown; only a database with auto-vacuum is asked. */
    private long pages;

    private long previousPages;

    /**
     * The fewest pages that the next checkpoint can write into the header. A checkpoint writes the header that is the latest at its
     * start, or none, and the next one cannot have started before the check that precedes a change of the header.
     */
    private long fewestPages;

    /**
     * Records the current state of the file.
     *
     * @param channel of the file, open for reading
     */
    MainFile(Path file, FileChannel channel) throws IOException {
        this.file = file;
        this.channel = channel;
        BasicFileAttributes attributes = attributes();
        this.key = attributes.fileKey();
        this.written = attributes.lastModifiedTime();
        this.bytes = attributes.size();
        this.header = readHeader();
    }

    private BasicFileAttributes attributes() throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class);
    }

    /** Returns the current state. Any thread. */
    State state() throws IOException {
        BasicFileAttributes now;
        try {
            now = attributes();
        } catch (NoSuchFileException e) {
            return State.MISSING;
        }
        if (!Objects.equals(key, now.fileKey())) {
            return State.REPLACED;
        }
        boolean same = now.size() == bytes && now.lastModifiedTime().equals(written);
        return same ? State.IN_PLACE : State.WRITTEN;
    }

    /**
     * Checks that the file is still this database.
     *
     * @throws FileLostException if not, after saving what can be saved
     */
    void require(Connection writer) throws IOException {
        State state = state();
        if (state == State.MISSING || state == State.REPLACED) {
            throw FileLossHandler.saveCopy(writer, file, state);
        }
        previousPages = pages;
        pages = hasAutoVacuum() ? countPages(writer) : 0;
        fewestPages = Math.min(fewestPages, pages);
        if (state == State.WRITTEN) {
            if (!isSameDatabase(writer)) {
                throw staysWithoutHeader() ? FileLossHandler.keepWal(file) : FileLossHandler.discardWal(file);
            }
            checkpointed();
        }
    }

    private boolean hasAutoVacuum() {
        return header.remaining() == HEADER_BYTES && header.getInt(AUTO_VACUUM) != 0;
    }

    private static long countPages(Connection writer) {
        try {
            return PlainSql.number(writer, "PRAGMA page_count");
        } catch (SQLException e) {
            return 0; // an unknown size is no reason to discard the WAL
        }
    }

    /** Records the state after a checkpoint of the node. */
    void checkpointed() throws IOException {
        BasicFileAttributes now = attributes();
        if (Objects.equals(key, now.fileKey())) {
            written = now.lastModifiedTime();
            bytes = now.size();
            ByteBuffer before = header;
            header = readHeader();
            if (!header.equals(before)) {
                fewestPages = Math.min(previousPages, pages);
            }
        }
    }

    /**
     * Returns whether the file, after it was written, may still be this database. The WAL is discarded if not, so that needs a header
     * which no checkpoint can have written: one of an older copy, or of a copy by SQLite, which is not in WAL mode.
     *
     * <p>In WAL mode, the change counter never falls, but may stay the same for as long as the writer is open. The schema cookie rises
     * with each change of the schema, and when the content is replaced. Otherwise only auto-vacuum makes a database smaller. A checkpoint
     * writes the header of a commit, so its cookie is not above the writer's, and its size is a recent one.
     */
    private boolean isSameDatabase(Connection writer) throws IOException {
        ByteBuffer now = readHeader();
        if (now.remaining() < HEADER_BYTES || now.get(WRITE_FORMAT) != WAL_FORMAT) {
            return false;
        }
        if (header.remaining() < HEADER_BYTES) {
            return true; // everything was still in the WAL
        }
        int changes = now.getInt(CHANGE_COUNTER) - header.getInt(CHANGE_COUNTER);
        if (changes != 0) {
            return changes > 0;
        }
        int schemaChanges = now.getInt(SCHEMA_COOKIE) - header.getInt(SCHEMA_COOKIE);
        if (schemaChanges != 0) {
            return schemaChanges > 0 && hasReached(writer, now.getInt(SCHEMA_COOKIE));
        }
        return now.getInt(PAGES) >= header.getInt(PAGES) || (hasAutoVacuum() && now.getInt(PAGES) >= fewestPages);
    }

    /** Returns whether the writer, which reads the header from the WAL or its cache, has this schema cookie or a later one. */
    private static boolean hasReached(Connection writer, int cookie) {
        try {
            return (int) PlainSql.number(writer, "PRAGMA schema_version") - cookie >= 0;
        } catch (SQLException e) {
            return true; // an unknown cookie is no reason to discard the WAL
        }
    }

    /** Returns whether the file is no database. It waits a moment, since a file that is being overwritten is empty at first. */
    private boolean staysWithoutHeader() throws IOException {
        for (int i = 0; i < HEADER_LOOKS; i++) {
            ByteBuffer now = readHeader();
            if (now.remaining() == HEADER_BYTES
                    && now.slice(0, MAGIC.remaining()).equals(MAGIC)) {
                return false;
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        return true;
    }

    private ByteBuffer readHeader() throws IOException {
        ByteBuffer read = ByteBuffer.allocate(HEADER_BYTES);
        channel.read(read, 0);
        return read.flip();
    }
}
