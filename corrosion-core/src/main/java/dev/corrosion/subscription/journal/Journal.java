package dev.corrosion.subscription.journal;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.store.Database;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.subscription.journal.JournalQueue.Taken;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.event.Level;

/**
 * Stores the delivered state of durable queries in a file next to the database, so that subscribers can continue after
 * a restart. Everything is written and on disk before it is delivered, so no subscriber ever continues from a change
 * that the file does not contain.
 *
 * <p>Tasks of one query run in order; those of different queries take turns and share a transaction, so that one flush
 * covers all of them. Adding tasks is thread-safe.
 */
public final class Journal implements AutoCloseable {

    private static final QueuedLog log = new QueuedLog(Journal.class);

    /** Stands for none. */
    private static final ByteBuffer MAINTENANCE = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final Database database;
    private final JournalTables tables;
    private final Clock clock;
    private final SubscriptionLimits limits;

    private final JournalQueue queue = new JournalQueue();

    /** Whether a read has failed since the last check. That fails its task, but does not end the writer. */
    private final AtomicBoolean suspect = new AtomicBoolean();

    /**
     * Open until it is closed.
     *
     * @param limits retention time and maximum size
     */
    private Journal(JournalSettings setting, Database database, JournalTables tables, SubscriptionLimits limits) {
        this.clock = setting.clock();
        this.database = database;
        this.tables = tables;
        this.limits = limits;
    }

    /** Opens or creates the file. A damaged file is replaced, and its subscribers have to subscribe again. */
    public static Journal open(JournalSettings setting, SubscriptionLimits limits) {
        JournalTables tables = new JournalTables(setting.owner(), setting.clock());
        Database database;
        try {
            database = setting.opening().apply(setting.file(), tables);
        } catch (CorrosionException e) {
            if (!SqlErrors.isDamaged(e)) {
                throw e;
            }
            if (isDamaged(setting.file(), () -> {
                setting.opening().apply(setting.file(), tables).close();
                return Optional.empty();
            })) {
                log.warn(
                        "The journal of durable subscriptions {} is damaged and is created again; returning subscribers get an"
                                + " error and must subscribe again: {}",
                        setting.file(),
                        String.valueOf(e.getCause()));
                discard(setting.file());
            }
            database = setting.opening().apply(setting.file(), tables);
        }
        Journal journal = new Journal(setting, database, tables, limits);
        database.damageSigns().listen(() -> journal.suspect.set(true));
        return journal;
    }

    private static boolean isDamaged(Path file, FileCheck.Check check) {
        try {
            return FileCheck.confirmed(file, check).isPresent();
        } catch (IOException | SQLException e) {
            throw new CorrosionException(
                    "the journal " + file + " cannot be read; check the disk, and subscribe again: " + e, e);
        }
    }

    private static void discard(Path file) {
        for (String suffix : List.of("", "-wal", "-shm")) {
            try {
                Files.deleteIfExists(file.resolveSibling(file.getFileName() + suffix));
            } catch (IOException e) {
                throw new CorrosionException(
                        "failed to delete the damaged journal " + file + suffix + " cannot be deleted: " + e, e);
            }
        }
    }

    public long now() {
        return clock.millis();
    }

    /**
     * Checks that there is room for another query.
     *
     * @throws CorrosionException if there is none
     */
    public void requireRoom(JournalTables known) throws SQLException {
        long bytes = known.bytes();
        if (bytes > limits.journalBytes()) {
            throw new CorrosionException("it has " + (bytes >> 20) + " MiB, more than its limit of "
                    + (limits.journalBytes() >> 20) + " MiB: raise the limit, or use fewer durable queries");
        }
    }

    /** Removes queries that have not been used for the retention time. */
    public void forgetOld() {
        add(MAINTENANCE, new Forgetting());
    }

    /** Removes a part of one query; the rest and other queries follow. */
    private final class Forgetting implements JournalTask {

        private boolean done;

        @Override
        public void write(JournalTables known) throws SQLException {
            long query = known.unused(now() - limits.journalAge().toMillis());
            done = query == 0;
            if (!done) {
                known.remove(query, JournalTables.MAX_REMOVED);
            }
        }

        @Override
        public void written() {
            if (!done) {
                forgetOld();
            }
        }

        @Override
        public void failed(Throwable reason) {
            log.log(
                    SqlErrors.levelOf(reason, Level.WARN),
                    "Failed to remove old durable queries; it will be tried again: {}",
                    reason.toString());
        }

        @Override
        public int rows() {
            return JournalTables.MAX_REMOVED;
        }
    }

    /** Returns the query of a durable subscription, if it is known. Blocks. */
    public Optional<Statement> find(UUID id) {
        return database.read(connection -> Optional.ofNullable(JournalTables.find(connection, id)));
    }

    public Set<Long> inUse() {
        return tables.inUse;
    }

    public long fileBytes() {
        return database.bytes();
    }

    public long waitingBytes() {
        return queue.bytes();
    }

    /** Returns whether the journal has failed. */
    boolean isBroken() {
        return database.writerFailure().isPresent()
                || (suspect.getAndSet(false)
                        && isDamaged(
                                database.file(), () -> database.read(connection -> FileCheck.find(connection, false))));
    }

    /**
     * Queues a task.
     *
     * @param query key of the query; tasks with the same key run in order
     */
    public void add(ByteBuffer query, JournalTask task) {
        if (queue.add(query, task)) {
            work();
        }
    }

    /**
     * Returns whether the queue is full, so that callers should stop producing; then the task runs when there is room.
     */
    public boolean isFull(Runnable whenRoom) {
        return queue.whenRoom(whenRoom);
    }

    /** Hands the next batch to the writer of the journal. Does not block; one batch is in progress at a time. */
    private void work() {
        List<Taken> batch = queue.take();
        if (batch.isEmpty()) {
            return;
        }
        WriteTask<Boolean> write = new WriteTask<>() {
            @Override
            public Boolean run(Connection connection) throws SQLException {
                for (Taken taken : batch) {
                    taken.task().write(tables);
                }
                return true;
            }

            @Override
            @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
            public void committed(Boolean result) {
                database.flushed().whenComplete((done, failure) -> {
                    if (failure == null) {
                        written(batch);
                    } else {
                        failed(batch, failure);
                    }
                });
            }
        };
        database.writeInternal(write).exceptionally(failure -> {
            failed(batch, failure);
            return false;
        });
    }

    private void written(List<Taken> batch) {
        for (Taken taken : batch) {
            if (taken.last()) {
                queue.remove(taken);
            }
            tell(() -> taken.task().written());
        }
        goOn(batch);
    }

    private void failed(List<Taken> batch, Throwable reason) {
        if (reason instanceof DatabaseClosedException) {
            log.debug("the node is closing; pending events of durable subscriptions are not delivered");
            return;
        }
        if (batch.size() > 1) {
            queue.oneByOne(batch);
        } else {
            log.log(
                    SqlErrors.levelOf(reason, Level.WARN),
                    "Failed to write the journal of durable subscriptions: {}",
                    reason.toString());
            queue.remove(batch.get(0));
            tell(() -> batch.get(0).task().failed(reason));
        }
        goOn(batch);
    }

    private static void tell(Runnable outcome) {
        try {
            outcome.run();
        } catch (RuntimeException e) {
            log.error("Failed to deliver after writing the journal", e);
        }
    }

    private void goOn(List<Taken> batch) {
        queue.endTurn(batch);
        queue.room().forEach(Journal::tell);
        work();
    }

    @Override
    public void close() {
        database.close();
    }
}
