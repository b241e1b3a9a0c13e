package dev.corrosion.jdbc;

import dev.corrosion.internal.Caller;
import dev.corrosion.store.Database;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * The node's writer, and the transactions that have borrowed it.
 *
 * <p>A thread never waits for its own transactions. They form a stack: a new write of the thread suspends the latest one,
 * takes the writer directly from it and hands the writer directly back. So no write of another thread comes between what a
 * method has read in its transaction and what it writes separately. Thread-safe.
 */
final class SharedWriter {

    private final Database database;
    private final RunningTransaction running;
    private final PriorityChanges priority;
    private final Scheduler timer;

    /** In the order of their beginning. One that has failed by a conflict stays until its thread knows of that. */
    private final Queue<BorrowedWriter> borrowers = new ConcurrentLinkedQueue<>();

    SharedWriter(Database database, RunningTransaction running, PriorityChanges priority, Scheduler timer) {
        this.timer = timer;
        this.database = database;
        this.running = running;
        this.priority = priority;
    }

    Database database() {
        return database;
    }

    RunningTransaction running() {
        return running;
    }

    RepeatableFunctions functions() {
        return running.functions();
    }

    Scheduler timer() {
        return timer;
    }

    PriorityChanges priority() {
        return priority;
    }

    void add(BorrowedWriter borrower) {
        borrowers.add(borrower);
    }

    void remove(BorrowedWriter borrower) {
        borrowers.remove(borrower);
    }

    void abortAll(Supplier<SQLException> reason) {
        borrowers.forEach(borrower -> borrower.abort(reason));
    }

    /** Returns the transactions of the {@link Caller}, the latest first. */
    List<BorrowedWriter> ofCaller() {
        return of(Caller.current());
    }

    private List<BorrowedWriter> of(Thread thread) {
        List<BorrowedWriter> found = new ArrayList<>();
        for (BorrowedWriter borrower : borrowers) {
            if (borrower.lastUser().equals(thread)) {
                found.add(0, borrower);
            }
        }
        return found;
    }

    /** Returns the transactions that the thread of a transaction has begun before it, the latest first. */
    List<BorrowedWriter> outerOf(BorrowedWriter borrower) {
        List<BorrowedWriter> own = of(borrower.lastUser());
        return own.subList(own.indexOf(borrower) + 1, own.size());
    }

    /**
     * Makes a transaction the latest of the caller, if the caller has begun others after it.
     *
     * @param requeue queues the transaction so that it runs next
     */
    void passLaterTransactions(BorrowedWriter borrower, Wait wait, Supplier<WriterTurn> requeue) throws SQLException {
        List<BorrowedWriter> own = ofCaller();
        for (BorrowedWriter later : own.subList(0, Math.max(0, own.indexOf(borrower)))) {
            if (!later.hasTurn()) {
                continue;
            }
            WriterTurn queued = later.letPass(wait, null, () -> {
                if (borrowers.remove(borrower)) {
                    borrowers.add(borrower);
                }
                return requeue.get();
            });
            if (queued != null) {
                return;
            }
        }
    }

    /**
     * Fails a write of the caller if one of its earlier transactions has a conflict of which the caller does not know. The
     * write might depend on an outdated read.
     *
     * @param borrower the transaction of the write; null for a single write
     */
    void reportEarlierConflict(@Nullable BorrowedWriter borrower) throws SQLException {
        for (BorrowedWriter earlier : before(borrower)) {
            earlier.reportConflict();
        }
    }

    /** Queues a write. */
    interface Submission<T> {

        /** Queues the write, so that it runs next if that is asked for. */
        T submit(boolean next) throws SQLException;
    }

    /**
     * Queues a write of the caller so that it passes the caller's earlier transactions.
     *
     * @param borrower the transaction that needs the writer; null for a {@code single} write
     */
    <T> T passEarlierTransactions(
            @Nullable BorrowedWriter borrower, Wait wait, @Nullable SeparateWrite single, Submission<T> write)
            throws SQLException {
        for (BorrowedWriter earlier : before(borrower)) {
            T submitted = earlier.letPass(wait, single, () -> write.submit(true));
            if (submitted != null) {
                return submitted;
            }
        }
        return write.submit(false);
    }

    private List<BorrowedWriter> before(@Nullable BorrowedWriter borrower) {
        List<BorrowedWriter> own = ofCaller();
        return own.subList(own.indexOf(borrower) + 1, own.size());
    }
}
