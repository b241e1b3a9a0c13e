package dev.corrosion.jdbc;

import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.store.QueuedWrite;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a waiting write of another thread or node can pass a transaction without harm. The write is tried after the
 * transaction and before it, and both orders must give the same rows and results. The same must hold for all else that the
 * write would pass: the outer transactions, and the writes that wait ahead of it. The caller rolls back after each step, so
 * no failure of the write matters. On the writer thread.
 */
final class PassingTrial {

    private static final NodeLog log = new NodeLog(PassingTrial.class);

    /** A slower write is not worth trying twice. */
    private static final Duration MAX_DURATION = Duration.ofSeconds(1);

    private final SharedWriter writer;
    private final BorrowedWriter transaction;
    private final List<Object> keys;
    private final Runnable advance;
    private final SqlConsumer<Connection> write;
    private final Writes ahead;
    private RunningTransaction.@Nullable Draft expected;

    private PassingTrial(
            SharedWriter writer, BorrowedWriter transaction, QueuedWrite candidate, List<QueuedWrite> ahead) {
        this.writer = writer;
        this.transaction = transaction;
        this.keys = List.of(candidate);
        this.advance = candidate::advance;
        this.write = new Writes(writer, transaction, List.of(candidate));
        this.ahead = new Writes(writer, transaction, ahead);
    }

    /** Received versions have no order among the local writes that wait, so none of these counts as ahead. */
    PassingTrial(SharedWriter writer, BorrowedWriter transaction, PriorityChanges.Received candidate) {
        this.writer = writer;
        this.transaction = transaction;
        this.keys = candidate.keys();
        this.advance = candidate::advance;
        this.write = connection -> {
            writer.functions().serve(null);
            candidate.rehearse(connection);
        };
        this.ahead = new Writes(writer, transaction, List.of());
    }

    /** Returns the trial of the first untried write whose thread has no earlier write waiting, or null. */
    static @Nullable PassingTrial next(SharedWriter writer, BorrowedWriter transaction, Set<Object> tried) {
        List<QueuedWrite> waiting = writer.database().queuedWrites();
        Set<Thread> threads = new HashSet<>();
        for (int i = 0; i < waiting.size(); i++) {
            QueuedWrite write = waiting.get(i);
            if (threads.add(write.origin()) && !tried.contains(write)) {
                return new PassingTrial(writer, transaction, write, waiting.subList(0, i));
            }
        }
        return null;
    }

    /** Returns whether a statement of the write changes fewer rows alone than on top of a suspended transaction. */
    static boolean needsRows(SharedWriter writer, BorrowedWriter suspended, QueuedWrite write, Connection connection) {
        Writes tried = new Writes(writer, suspended, List.of(write));
        try {
            List<Long> alone = tried.countAfter(connection, nothing -> {});
            List<Long> onTop = tried.countAfter(connection, suspended::tryReplay);
            return alone.size() == onTop.size()
                    && IntStream.range(0, alone.size()).anyMatch(i -> alone.get(i) < onTop.get(i));
        } catch (SQLException | RuntimeException e) {
            log.debug("A waiting write cannot be tried: {}", e.toString());
            return false;
        }
    }

    /** Returns what identifies the write among those that were tried. */
    List<Object> keys() {
        return keys;
    }

    /** Lets the write run next. */
    void advance() {
        advance.run();
    }

    /** Runs the write on top of the transaction. */
    void runAfter(Connection connection) {
        try {
            write.accept(connection);
            expected = writer.running().draft(connection, StatementLog.MAX_BYTES);
        } catch (SQLException | RuntimeException e) {
            log.debug("A write cannot pass the open transaction: {}", e.toString());
        }
    }

    /** Runs the other orders while the transactions are suspended, and returns whether the write is harmless. */
    boolean runBefore(Connection connection, List<BorrowedWriter> outer) {
        RunningTransaction.Draft after = expected;
        try {
            boolean harmless = after != null && after.hasSameValues(rows(connection, write, transaction::tryReplay));
            for (BorrowedWriter passed : outer) {
                harmless = harmless && commutes(connection, passed::tryReplay);
            }
            return harmless && (ahead.writes.isEmpty() || commutes(connection, ahead));
        } catch (SQLException | RuntimeException e) {
            log.debug("A write cannot pass the open transaction: {}", e.toString());
            return false;
        }
    }

    private boolean commutes(Connection connection, SqlConsumer<Connection> passed) throws SQLException {
        RunningTransaction.Draft after = rows(connection, passed, write);
        return after != null && after.hasSameValues(rows(connection, write, passed));
    }

    private RunningTransaction.@Nullable Draft rows(
            Connection connection, SqlConsumer<Connection> first, SqlConsumer<Connection> second) throws SQLException {
        return Savepoints.withoutEffect(connection, driver -> {
            first.accept(driver);
            second.accept(driver);
            return writer.running().draft(driver, StatementLog.MAX_BYTES);
        });
    }

    /** Waiting writes. Each run gets the same chance and time, and fails unless it gives the results of the first. */
    private static final class Writes implements SqlConsumer<Connection> {

        private final SharedWriter writer;
        private final BorrowedWriter transaction;
        private final List<QueuedWrite> writes;
        private final StatementLog firstRun;

        /** Rows that each statement of the last write has changed. */
        private List<Long> counts = List.of();

        Writes(SharedWriter writer, BorrowedWriter transaction, List<QueuedWrite> writes) {
            this.writer = writer;
            this.transaction = transaction;
            this.writes = writes;
            this.firstRun = new StatementLog(writer.functions(), StatementLog.MAX_BYTES);
        }

        /** Returns the rows that each statement would change; empty if the write would fail. */
        List<Long> countAfter(Connection connection, SqlConsumer<Connection> earlier) throws SQLException {
            counts = List.of();
            Savepoints.withoutEffect(connection, driver -> {
                earlier.accept(driver);
                try {
                    accept(driver);
                } catch (SQLException e) {
                    if (!SqlExceptions.isConflict(e)) { // other results than in the first run are expected
                        throw e;
                    }
                }
                return true;
            });
            return counts;
        }

        @Override
        public void accept(Connection connection) throws SQLException {
            if (firstRun.hasWrites()) {
                firstRun.replay(transaction, connection, false);
            } else {
                runAll(connection, firstRun.add(StatementLog.Kind.WRITE, "", 0, this::runAll));
            }
            if (!firstRun.isComplete()) {
                throw new SQLException("the write is too large for a trial");
            }
        }

        private void runAll(Connection connection, StatementLog.Entry results) throws SQLException {
            CancellableCall call = new CancellableCall(writer.timer(), MAX_DURATION);
            call.begin(connection);
            try {
                for (QueuedWrite one : writes) {
                    runOne(connection, one, results);
                }
            } catch (SQLException e) {
                // Without a code, which a replay would accept.
                throw new SQLException("the write has ended the trial", e);
            } finally {
                call.end();
            }
        }

        private void runOne(Connection connection, QueuedWrite one, StatementLog.Entry results) throws SQLException {
            try {
                Savepoints.atomically(connection, driver -> {
                    WriteResult result = writer.running().write(driver, one.statements(), false);
                    counts = result.rowsAffectedBy();
                    results.written(result);
                    return true;
                });
            } catch (WriteException e) {
                if (e.getCause() instanceof SQLException cause && CancellableCall.isInterrupt(cause)) {
                    throw cause;
                }
                results.count(-1L - e.statementIndex());
            }
        }
    }
}
