package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.internal.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the versions of this actor, each only once.
 *
 * <p>Versions are counted in memory. Before one is used, a block is reserved in the {@link ActorFile}. After a crash,
 * counting continues after the block, because the last versions may have been lost in a power failure and must not be
 * reused with different content. Nobody else has seen the lost ones, since a version is announced only when it is on
 * disk. On the writer thread, except for {@link #announce} and {@link #committed()}.
 */
final class Versions {

    private static final NodeLog log = new NodeLog(Versions.class);

    /** Number of versions reserved at a time, which costs one small write to disk. */
    static final long BLOCK = 4096;

    private @Nullable ActorFile file;
    private long reserved = Long.MAX_VALUE;
    private volatile long committed;
    private long pending;
    private long saved;
    private long onDisk;
    private long firstCommitted;
    private long fork;

    /**
     * Checks whether the database replaced the one that the file belongs to, or the file is missing.
     *
     * @param actor identity in the database
     * @param version last version that the database shows
     * @return reason for a new identity; null if the database is unchanged
     */
    static @Nullable String copied(Path database, ActorId actor, long version) throws IOException {
        ActorFile.Content known = ActorFile.read(database);
        if (known == null) {
            return "the file " + database.getFileName() + ".actor, which belongs to it, is missing or damaged";
        }
        if (!known.actor().equals(actor)) {
            return "the file beside it belongs to " + known.actor();
        }
        if (!known.isOf(database)) {
            return "it is not at the place in the file system where it was written";
        }
        if (ActorFile.isInImage(database)) {
            return "it is part of an image, from which other containers may start too";
        }
        if (version < known.announced() || version > known.reserved()) {
            return "its last version is " + version + ", but version " + known.announced() + " was written";
        }
        return null;
    }

    /**
     * Starts counting.
     *
     * @param database null if nothing outlives the process
     * @param known content of the file; null if it cannot be trusted
     * @param last last version that the database shows
     */
    void open(@Nullable Path database, ActorId actor, ActorFile.@Nullable Content known, long last) throws IOException {
        long from = known == null ? last : Math.max(last, known.closed() ? known.announced() : known.reserved());
        if (from > last) {
            log.info(
                    "The node was not stopped in order: its versions continue after {}, the last one on disk is {}",
                    from,
                    last);
        }
        onDisk = last;
        committed = from;
        firstCommitted = from;
        RunHistory runs = known == null ? RunHistory.NONE : known.runs();
        fork = runs.fork() == RunHistory.CHECKED ? last : Math.min(last, runs.fork());
        if (database != null) {
            reserved = from + BLOCK;
            // The database shows nothing of the skipped versions: if they were announced, it would look like an older
            // copy at the next start.
            file = ActorFile.open(
                    database,
                    new ActorFile.Content(
                            actor,
                            ActorFile.inode(database),
                            reserved,
                            last,
                            false,
                            runs.withFork(fork),
                            known == null ? null : known.members()));
        }
    }

    /** Records the start of this run, and returns those of the last runs. */
    List<Long> started(long millis) throws IOException {
        return file == null ? List.of(millis) : file.started(millis);
    }

    /** See {@link OwnActor#checked}. */
    void checked() {
        ActorFile opened = file;
        if (opened != null) {
            try {
                opened.checked();
            } catch (IOException e) {
                // The fork then stays earlier than it need be, so more writes would be recorded again.
                log.debug("Failed to write the file next to the database: {}", e.toString());
            }
        }
    }

    /** See {@link OwnActor#hasMembers}. */
    void hasMembers(boolean members) {
        ActorFile opened = file;
        if (opened != null) {
            try {
                opened.hasMembers(members);
            } catch (IOException e) {
                // After damage, the table of the members decides alone then.
                log.debug("Failed to write the file next to the database: {}", e.toString());
            }
        }
    }

    /** See {@link OwnActor#fork}. */
    long fork() {
        return fork;
    }

    /** Returns the last version that the database contained when it was opened. */
    long onDisk() {
        return onDisk;
    }

    /** Returns the value of {@link #committed} when the database was opened. */
    long firstCommitted() {
        return firstCommitted;
    }

    /** Returns the version for the next transaction, if it records something. */
    long next() {
        long next = last() + 1;
        if (next > reserved) {
            try {
                Objects.requireNonNull(file).reserve(next + BLOCK);
            } catch (IOException e) {
                throw new CorrosionException(
                        "failed to reserve versions next to the database, so nothing can be written: " + e, e);
            }
            reserved = next + BLOCK;
        }
        return next;
    }

    /** Reserves versions up to this one, which another database with the same identity has used. */
    void reserve(long version) throws IOException {
        if (version > reserved) {
            Objects.requireNonNull(file).reserve(version + BLOCK);
            reserved = version + BLOCK;
        }
    }

    /** Records that the database contains versions up to this one. */
    void advance(long version) {
        committed = Math.max(committed, version);
    }

    /** Returns the last version as the running SQLite transaction sees it. */
    long last() {
        return pending == 0 ? committed : pending;
    }

    /** Returns the last committed version. Any thread. */
    long committed() {
        return committed;
    }

    /** Records that the version will be committed with the running SQLite transaction. */
    void used(long version) {
        pending = version;
    }

    /** Sets the point to which {@link #undo} returns. */
    void save() {
        saved = pending;
    }

    /** Releases the versions used since {@link #save}. */
    void undo() {
        pending = saved;
    }

    void commit() {
        if (pending != 0) {
            committed = pending;
        }
        rollBack();
    }

    void rollBack() {
        pending = 0;
        saved = 0;
    }

    /** Records that all versions up to this one are on disk and may be announced. Any thread. */
    void announce(long version) {
        ActorFile opened = file;
        if (opened != null) {
            try {
                opened.announce(version);
            } catch (IOException e) {
                // This only protects against older copies; the reserved versions are already on disk.
                log.warn("Failed to write the file next to the database: {}", e.toString());
            }
        }
    }

    /** Records that the database is closed and on disk. */
    void close(boolean complete) {
        ActorFile opened = file;
        if (opened == null) {
            return;
        }
        file = null;
        try (opened) {
            if (complete) {
                opened.closed(committed);
            }
        } catch (IOException e) {
            log.warn(
                    "Failed to write the file next to the database; some versions will be skipped at the next start: {}",
                    e + "");
        }
    }
}
