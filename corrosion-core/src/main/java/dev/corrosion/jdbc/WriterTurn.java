package dev.corrosion.jdbc;

import dev.corrosion.Statement;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.store.WriteDeadlines;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One task of the writer thread, during which a {@link BorrowedWriter} has the connection. Thread-safe. */
final class WriterTurn implements TransactionRunner.Body {

    private static final NodeLog log = new NodeLog(WriterTurn.class);

    /** Where the turn is queued. */
    enum Place {
        LAST,
        NEXT,

        /** Next, and as if the transaction had kept the writer; see {@link TransactionRunner.Body#resumes}. */
        RESUMED
    }

    private final BiConsumer<WriterTurn, Connection> borrower;
    private final Place place;
    private final @Nullable List<Statement> statements;
    private final CompletableFuture<Boolean> granted = new CompletableFuture<>();
    private final CountDownLatch over = new CountDownLatch(1);
    private volatile boolean committing;
    private volatile @Nullable SQLException failure;
    private volatile @Nullable CompletableFuture<?> outcome;

    /** @param borrower runs on the writer thread, and returns when the turn is over */
    WriterTurn(BiConsumer<WriterTurn, Connection> borrower, Place place, @Nullable List<Statement> statements) {
        this.borrower = borrower;
        this.place = place;
        this.statements = statements;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // granted receives the failure
    void enqueue(TransactionRunner runner, Duration timeout) {
        CompletableFuture<?> written = runner.write(this, timeout);
        outcome = written;
        if (granted.isCompletedExceptionally()) {
            written.cancel(false); // ended before there was a task to cancel
        }
        written.whenComplete((result, failed) -> {
            if (failed != null) {
                granted.completeExceptionally(failed);
            }
        });
    }

    @Override
    public boolean runsNext() {
        return place != Place.LAST;
    }

    @Override
    public boolean resumes() {
        return place == Place.RESUMED;
    }

    @Override
    public @Nullable List<Statement> statements() {
        return statements;
    }

    @Override
    public void run(Connection connection) throws SQLException {
        borrower.accept(this, connection);
        SQLException last = failure;
        if (!committing) {
            if (last != null) {
                throw last; // the writer thread checks whether the disk failed
            }
            throw new RolledBackException();
        }
    }

    void grant() {
        granted.complete(true);
    }

    boolean isGranted() {
        return granted.isDone() && !granted.isCompletedExceptionally();
    }

    /**
     * Waits for {@link #grant}, or until the caller cancels.
     *
     * @return the reason why the turn will not come, or null
     */
    @Nullable Throwable awaitGrant(Wait wait, WriteDeadlines deadlines, boolean interruptible)
            throws InterruptedException, TimeoutException {
        CompletableFuture<?> either = CompletableFuture.anyOf(granted, wait.cancelled());
        long started = System.nanoTime();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    either.get(wait.nanosLeft(started, deadlines), TimeUnit.NANOSECONDS);
                    return null;
                } catch (TimeoutException e) {
                    if (wait.nanosLeft(started, deadlines) == 0) {
                        throw e;
                    }
                } catch (InterruptedException e) {
                    if (interruptible) {
                        throw e;
                    }
                    interrupted = true;
                }
            }
        } catch (ExecutionException e) {
            return cause(e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Notes the last SQLite error of a statement. */
    void failed(SQLException last) {
        failure = last;
    }

    /** Lets the writer thread commit or roll back. */
    void end(boolean commit) {
        committing = commit;
        granted.completeExceptionally(new RolledBackException());
        over.countDown();
    }

    /** Removes the task from the queue, where it would count as a waiting write until its turn. */
    void leaveQueue() {
        CompletableFuture<?> waiting = outcome;
        if (waiting != null) {
            waiting.cancel(false);
        }
    }

    boolean isOver() {
        return over.getCount() == 0;
    }

    /** Waits on the writer thread for the {@link #end}. */
    void awaitEnd(long nanos) {
        try {
            over.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // The writer thread does not end by an interrupt.
            log.debug("Ignoring an interrupt of the writer thread", e);
        }
    }

    /** Waits for the commit or rollback, and returns the reason if nothing was committed. */
    @Nullable Throwable awaitOutcome() {
        CompletableFuture<?> ending = outcome;
        try {
            if (ending != null) {
                ending.join();
            }
            return null;
        } catch (CompletionException | CancellationException e) {
            return cause(e);
        }
    }

    private static Throwable cause(Exception e) {
        Throwable cause = e;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
