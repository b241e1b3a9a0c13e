package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.store.file.FileGuard;
import dev.corrosion.store.sqlite.SizeLimits;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.Statements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointerTest {

    private static final int TRANSACTION_BYTES = 1 << 20;

    private final Path wal;
    private final TestDatabase test;

    CheckpointerTest(@TempDir Path directory) {
        wal = directory.resolve("data.db-wal");
        // Only the size of the WAL may end a read, however slow the writes are.
        DatabaseOptions patient = new DatabaseOptions(DatabaseOptions.DEFAULTS.writeTimeout(), Duration.ofHours(1));
        test = new TestDatabase(directory.resolve("data.db"), patient);
    }

    @AfterEach
    void close() {
        test.close();
    }

    /** Writes this amount, and returns the largest size of the WAL between two transactions. */
    private long write(int megabytes) throws IOException {
        long largest = 0;
        for (int i = 0; i < megabytes; i++) {
            test.database
                    .write(c -> TestDatabase.run(
                            c, "INSERT INTO large (bytes) VALUES (randomblob(" + TRANSACTION_BYTES + "))"))
                    .join();
            largest = Math.max(largest, Files.size(wal));
        }
        return largest;
    }

    @Test
    void walStaysSmallWithoutReads() throws IOException {
        assertThat(write(40)).isLessThan(SizeLimits.WAL_STEP_BYTES + Checkpointer.MARGIN_BYTES + 2 * TRANSACTION_BYTES);
    }

    @Test
    void walIsFlushedBeforeItsCheckpointAlthoughNobodyWaitsForIt() {
        for (int i = 0; i < Checkpointer.FLUSH_INTERVAL; i++) {
            test.database
                    .writeInternal(c -> TestDatabase.run(c, "INSERT INTO large (bytes) VALUES (x'00')"))
                    .join();
        }

        await().until(() -> test.database.load().flushes() > 0);
    }

    @Test
    void waitingWritesPrecedeTheCheckpointOfALargeTransactionUnlessTheDiskHasRunFull() {
        assertThat(walSeenBehind(70)).isGreaterThan(Checkpointer.STOP_BYTES);
        assertThat(walBytes().join()).isLessThan(TRANSACTION_BYTES);

        CompletableFuture<Long> refused = test.database.writeInternal(c -> {
            throw new SQLException("database or disk is full", null, SqlErrors.FULL);
        });
        assertThatThrownBy(refused::join).hasMessageContaining("full");
        assertThat(walSeenBehind(70)).isLessThan(TRANSACTION_BYTES);
    }

    /** Returns the size of the WAL for a write that has waited for a transaction of this size. */
    private long walSeenBehind(int megabytes) {
        TestDatabase.Hold hold = test.hold();
        CompletableFuture<Long> large = insert(megabytes);
        CompletableFuture<Long> seen = walBytes();
        hold.release();
        assertThat(large.join()).isEqualTo(megabytes);
        return seen.join();
    }

    private CompletableFuture<Long> insert(int megabytes) {
        return test.database.writeInternal(c -> TestDatabase.run(
                c,
                "INSERT INTO large (bytes) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT "
                        + megabytes + ") SELECT zeroblob(" + TRANSACTION_BYTES + ") FROM n"));
    }

    private CompletableFuture<Long> walBytes() {
        return test.database.writeInternal(c -> SqliteDatabase.size(wal));
    }

    @Tag("long")
    @Test
    void walStaysBoundedUnderOverlappingReads() throws IOException, InterruptedException {
        int threads = 4;
        AtomicBoolean done = new AtomicBoolean();
        AtomicInteger reads = new AtomicInteger();
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        CountDownLatch begun = new CountDownLatch(threads);
        for (int i = 0; i < threads; i++) {
            int lag = i;
            readers.add(CompletableFuture.runAsync(
                    () -> {
                        while (!done.get()) {
                            test.database.read(c -> {
                                begun.countDown();
                                long n = Statements.query(
                                                c,
                                                Statement.of("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1"
                                                        + " FROM n WHERE i < " + (20_000 + 7_000 * lag)
                                                        + ") SELECT count(*), (SELECT count(*) FROM large) FROM n"))
                                        .size();
                                reads.incrementAndGet();
                                return n;
                            });
                        }
                    },
                    task -> new Thread(task).start()));
        }
        TestDatabase.await(begun);

        long largest = write(220);
        done.set(true);

        assertThat(readers).allSatisfy(CompletableFuture::join);
        assertThat(reads.get()).isGreaterThan(50);
        assertThat(largest).isLessThan(Checkpointer.STOP_BYTES + 2 * SizeLimits.WAL_STEP_BYTES);
    }

    @Tag("medium")
    @Test
    void readThatBlocksCheckpointsIsCancelled() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Integer> read = CompletableFuture.supplyAsync(
                () -> test.database.read(c -> {
                    Statements.query(c, Statement.of("SELECT count(*) FROM large"));
                    begun.countDown();
                    return Statements.query(c, Statement.of(DeadlineTest.ENDLESS_READ))
                            .size();
                }),
                task -> new Thread(task).start());
        TestDatabase.await(begun);

        long largest = write(90);

        assertThatThrownBy(read::join)
                .hasCauseInstanceOf(DeadlineException.class)
                .hasMessageContaining("kept the WAL from being emptied");
        assertThat(largest).isLessThan(Checkpointer.STOP_BYTES + 2 * SizeLimits.WAL_STEP_BYTES);
        assertThat(write(1)).isLessThan(Checkpointer.STOP_BYTES);
    }

    @Tag("medium")
    @Test
    void writesContinueDespiteAReadThatCannotBeInterrupted() {
        assertThatThrownBy(() -> test.database.read(c -> {
                    Statements.query(c, Statement.of("SELECT count(*) FROM large"));
                    return writeUnchecked(80);
                }))
                .isInstanceOf(DeadlineException.class);
        assertThat(test.database.<Integer>read(c -> Statements.query(c, Statement.of("SELECT id FROM large"))
                        .size()))
                .isEqualTo(80);
    }

    @Test
    void writerDoesNotWaitForABackgroundRead() {
        Duration hour = Duration.ofHours(1);
        CountDownLatch begun = new CountDownLatch(1);
        ReadTask.Background<Integer> check = c -> {
            begun.countDown();
            return Statements.query(c, Statement.of(DeadlineTest.ENDLESS_READ)).size();
        };
        try (Watchdog watchdog = new Watchdog();
                ReaderPool pool = new ReaderPool(
                        test.database.file(), FileGuard.NONE, watchdog, new ReentrantLock(), () -> false)) {
            CompletableFuture<Integer> read = CompletableFuture.supplyAsync(
                    () -> pool.read(check, hour, null, false), task -> new Thread(task).start());
            TestDatabase.await(begun);

            assertThat(pool.pauseOrStop(hour, "the WAL is full")).isTrue();
            pool.resume();

            assertThatThrownBy(read::join).hasMessageContaining("the WAL is full");
        }
    }

    private long writeUnchecked(int megabytes) {
        try {
            return write(megabytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
