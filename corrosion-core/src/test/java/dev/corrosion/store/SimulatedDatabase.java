package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Quietly;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.DamageSigns;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** SQLite database without threads. Its host decides when writes run, and when they survive a power failure. */
public final class SimulatedDatabase implements Database {

    /** Host of the database. */
    public interface Host {

        /** Schedules a task after those before it. */
        void later(Runnable task);

        /** Runs the task when the disk has flushed everything written so far. */
        void whenFlushed(Runnable task);

        /** Runs the task when the disk has flushed another file, even if the writer is busy. */
        default void whenProbed(Runnable task) {
            whenFlushed(task);
        }

        /** Returns whether the disk is full. */
        boolean isDiskFull();

        /** Returns whether a full disk becomes the {@link Database#diskError}. */
        default boolean reportsDiskErrors() {
            return true;
        }

        /** Called after each commit and the update of state in memory. */
        void committed();

        /** Returns the seed of SQL's {@code random()} in writes, which generates integer keys. */
        default long seed() {
            return 0;
        }
    }

    private static final long CHECKPOINT_BYTES = 256 << 10;

    private final Path file;
    private final Host host;
    private final ConnectionSetup setup;
    private final Connection connection;
    private final Connection reader;
    private final Transaction transaction;
    private final ThreadActivity activity = new ThreadActivity();
    private final DamageSigns damageSigns = new DamageSigns();
    private @Nullable Throwable writerFailure;
    private final DiskStall stall;
    private final FlushWaits flushWaits;

    /** Numbers of the writes and flushes in progress. */
    private final Set<Long> pending = new LinkedHashSet<>();

    /** Tasks with open files, which the system would close when the process ends. */
    private final Set<AutoCloseable> withFiles = new LinkedHashSet<>();

    private long begun;
    private long flushes;
    private long flushedBytes;

    /** Snapshots that subscriptions have taken. */
    public long snapshots;

    public long reads;

    /** Number of checkpoints that have emptied the WAL. */
    private long generation;

    /** Rows written by all transactions so far. */
    private long rows;

    private boolean closed;
    private CompletableFuture<?> lastWrite = new CompletableFuture<>();
    private Optional<String> diskError = Optional.empty();

    private SimulatedDatabase(Path file, Host host, ConnectionSetup setup) throws SQLException {
        this.file = file;
        this.host = host;
        this.setup = setup;
        this.stall = new DiskStall(
                file,
                threads -> {
                    CompletableFuture<Boolean> answer = new CompletableFuture<>();
                    host.whenProbed(() -> answer.complete(true));
                    return answer;
                },
                () -> flushes);
        this.flushWaits = new FlushWaits(file, DatabaseOptions.DEFAULTS.writeTimeout(), this::whenDurable);
        this.connection = ConnectionFactory.openWriter(file);
        SplittableRandom random = new SplittableRandom(host.seed());
        org.sqlite.Function.create(
                connection,
                "random",
                new org.sqlite.Function() {
                    @Override
                    protected void xFunc() throws SQLException {
                        result(random.nextLong());
                    }
                },
                0,
                0);
        setup.configure(connection);
        this.transaction = new Transaction(connection);
        this.reader = ConnectionFactory.openReader(file, ConnectionFactory.READER_CACHE_KIB);
        try (Statement statement = reader.createStatement()) {
            // SQLite loses rows with an automatic index of a WITHOUT ROWID table on a column of its key in another
            // collation (seeds 2300 and 3221 of the subscription oracle), so its results cannot be used here.
            statement.execute("PRAGMA automatic_index = OFF");
        }
        this.flushedBytes = walBytes();
    }

    public static SimulatedDatabase open(Path file, Host host, ConnectionSetup setup) {
        try {
            return new SimulatedDatabase(file, host, setup);
        } catch (SQLException e) {
            throw new CorrosionException("cannot open " + file, e);
        }
    }

    @Override
    public Path file() {
        return file;
    }

    @Override
    public long bytes() {
        return walBytes();
    }

    @Override
    public DatabaseLoad load() {
        return new DatabaseLoad(0, walBytes(), 0, 0, 0, 0, 0, 0, diskError());
    }

    @Override
    public Optional<String> diskError() {
        return stall.error().or(() -> diskError);
    }

    @Override
    public void checkDisk() {
        stall.check(pending.stream().mapToLong(Long::longValue));
        if (isStalled()) {
            flushWaits.diskStalled();
        }
        flushWaits.check();
    }

    @Override
    public boolean isStalled() {
        return stall.error().isPresent();
    }

    private Runnable tracked(Runnable work) {
        long number = begun++;
        pending.add(number);
        return () -> {
            pending.remove(number);
            work.run();
        };
    }

    @Override
    public <T> CompletableFuture<T> write(WriteTask<T> task) {
        CompletableFuture<T> outcome =
                stall.refusal().map(CompletableFuture::<T>failedFuture).orElseGet(() -> writeInternal(task));
        lastWrite = outcome;
        return outcome;
    }

    /** Returns the commit of the last call of {@link #write}. */
    public CompletableFuture<?> lastWrite() {
        return lastWrite;
    }

    @Override
    public <T> CompletableFuture<T> write(WriteTask<T> task, Duration timeout) {
        return write(task);
    }

    @Override
    public <T> CompletableFuture<T> writeInternal(WriteTask<T> task) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        if (task instanceof AutoCloseable open) {
            withFiles.add(open);
        }
        host.later(tracked(() -> run(task, outcome)));
        return outcome;
    }

    @Override
    public <T> CompletableFuture<T> maintain(WriteTask<T> task) {
        return writeInternal(task);
    }

    private <T> void run(WriteTask<T> task, CompletableFuture<T> outcome) {
        if (closed || writerFailure != null) {
            outcome.completeExceptionally(new DatabaseClosedException("the database is closed", null));
        } else if (outcome.isDone()) {
            return; // cancelled by the caller
        } else if (task.replacesContent()) {
            replace(task, outcome);
        } else {
            transact(task, outcome);
        }
    }

    private <T> void transact(WriteTask<T> task, CompletableFuture<T> outcome) {
        T result;
        activity.begin();
        activity.end(); // counted only
        try {
            transaction.begin();
            result = task.run(connection);
            boolean full = host.isDiskFull();
            diskError = full && host.reportsDiskErrors() ? Optional.of("the disk is full") : Optional.empty();
            if (full) {
                throw new SQLException("[SQLITE_FULL] (database or disk is full)", null, SqlErrors.FULL);
            }
            transaction.commit();
        } catch (SQLException | RuntimeException e) {
            rollBack(e);
            damageSigns.report(e);
            outcome.completeExceptionally(explained(e));
            return;
        }
        committed(task, result, outcome);
    }

    private <T> void replace(WriteTask<T> task, CompletableFuture<T> outcome) {
        T result;
        try {
            result = task.run(connection);
            setup.replaced(connection);
        } catch (SQLException | RuntimeException e) {
            outcome.completeExceptionally(explained(e));
            return;
        }
        committed(task, result, outcome);
    }

    private <T> void committed(WriteTask<T> task, T result, CompletableFuture<T> outcome) {
        setup.committed();
        task.committed(result);
        host.committed();
        outcome.complete(result);
    }

    private static Throwable explained(Exception e) {
        return e instanceof SQLException sql ? new CorrosionException(SqlErrors.explain(sql), e) : e;
    }

    private void rollBack(Exception cause) {
        try {
            transaction.rollBack();
        } catch (SQLException e) {
            cause.addSuppressed(e);
        }
        setup.rolledBack();
    }

    @Override
    public boolean isInternalWriteWaiting() {
        throw new AssertionError("the simulation has no JDBC transactions");
    }

    @Override
    public void advanceInternalWrites() {
        throw new AssertionError("the simulation has no JDBC transactions");
    }

    @Override
    public List<QueuedWrite> queuedWrites() {
        throw new AssertionError("the simulation has no JDBC transactions");
    }

    @Override
    public WriteDeadlines deadlines() {
        throw new AssertionError("the simulation has no JDBC transactions");
    }

    @Override
    public <T> T read(ReadTask<T> task) {
        reads++;
        if (closed) {
            throw new DatabaseClosedException("the database is closed", null);
        }
        try {
            return task.run(reader);
        } catch (SQLException e) {
            damageSigns.report(e);
            throw new CorrosionException(SqlErrors.explain(e), e);
        }
    }

    @Override
    public <T> T read(ReadTask<T> task, Duration timeout) {

        return read(task);
    }

    @Override
    public <T> T readBetweenCommits(Runnable between, ReadTask<T> task) {
        snapshots++;
        return read(connection -> {
            between.run();
            return task.run(connection);
        });
    }

    @Override
    public CompletableFuture<?> flushed() {
        return flushWaits.add();
    }

    @Override
    public void whenDurable(Runnable task) {
        long written = walBytes();
        long epoch = generation;
        host.whenFlushed(tracked(() -> {
            flushes++;
            if (closed) {
                return;
            }
            if (epoch == generation) {
                flushedBytes = Math.max(flushedBytes, written);
            }
            task.run();
            checkpoint();
        }));
    }

    /** Lets everything written so far reach the disk, as the operating system may do at any time. */
    public void flushNow() {
        flushedBytes = walBytes();
    }

    /** Runs a checkpoint if the WAL is large and completely on disk. */
    private void checkpoint() {
        if (closed || flushedBytes < CHECKPOINT_BYTES || flushedBytes < walBytes()) {
            return;
        }
        try {
            setup.checkpointing(connection);
            PlainSql.execute(connection, "PRAGMA wal_checkpoint(TRUNCATE)");
            setup.checkpointed(connection);
        } catch (SQLException e) {
            throw new CorrosionException("cannot checkpoint " + file, e);
        }
        generation++;
        flushedBytes = walBytes();
    }

    /** Returns the number of rows written by statements and triggers since the last call. */
    public long changedRows() {
        try (Statement statement = connection.createStatement();
                ResultSet counted = statement.executeQuery("SELECT total_changes()")) {
            counted.next();
            long changed = counted.getLong(1) - rows;
            rows += changed;
            return changed;
        } catch (SQLException e) {
            throw new CorrosionException("cannot count the changes of " + file, e);
        }
    }

    /** Returns the number of pages that are not free. */
    public long usedPages() {
        try (Statement statement = connection.createStatement();
                ResultSet pages = statement.executeQuery(
                        "SELECT page_count - freelist_count FROM pragma_page_count(), pragma_freelist_count()")) {
            pages.next();
            return pages.getLong(1);
        } catch (SQLException e) {
            throw new CorrosionException("cannot count the pages of " + file, e);
        }
    }

    /** Returns the writer connection, for operations that the product never performs. */
    public Connection backdoor() {
        return connection;
    }

    @Override
    public Connection openReader(int cacheKib) {
        return ConnectionFactory.openReader(file, cacheKib);
    }

    @Override
    public void registerReaders(PausableReaders others) {}

    @Override
    public Optional<Throwable> writerFailure() {
        return Optional.ofNullable(writerFailure);
    }

    @Override
    public DamageSigns damageSigns() {
        return damageSigns;
    }

    @Override
    public void endWrites(String damage) {
        writerFailure = SqlErrors.damage(damage);
    }

    @Override
    public ThreadActivity writerActivity() {
        return activity;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        withFiles.forEach(Quietly::close);
        try {
            if (writerFailure == null) {
                setup.closing(connection);
                setup.checkpointing(connection);
            }
            reader.close();
            connection.close();
            setup.closed(writerFailure == null);
        } catch (SQLException e) {
            throw new CorrosionException("cannot close " + file, e);
        }
    }

    /**
     * Simulates a power failure.
     *
     * @param kept fraction of the unflushed data that is on disk nevertheless, from 0 to 1
     */
    public void crash(double kept) {
        if (closed) {
            return;
        }
        closed = true;
        withFiles.forEach(Quietly::close);
        try {
            byte[] database = Files.readAllBytes(file);
            byte[] wal = Files.exists(wal()) ? Files.readAllBytes(wal()) : new byte[0];
            long survives = flushedBytes + Math.round(Math.max(0, wal.length - flushedBytes) * kept);
            Path actor = file.resolveSibling(file.getFileName() + ".actor");
            byte @Nullable [] known = Files.exists(actor) ? Files.readAllBytes(actor) : null;
            reader.close();
            connection.close(); // runs a checkpoint, so both files are restored
            setup.closed(false);
            Files.write(file, database);
            Files.write(wal(), Arrays.copyOf(wal, (int) Math.min(wal.length, survives)));
            Files.deleteIfExists(file.resolveSibling(file.getFileName() + "-shm"));
            if (known != null) {
                Files.write(actor, known);
            }
        } catch (SQLException | IOException e) {
            throw new CorrosionException("cannot simulate a crash of " + file, e);
        }
    }

    private Path wal() {
        return file.resolveSibling(file.getFileName() + "-wal");
    }

    private long walBytes() {
        try {
            return Files.exists(wal()) ? Files.size(wal()) : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
