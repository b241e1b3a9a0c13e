package dev.corrosion.jdbc;

import dev.corrosion.WriteException;
import dev.corrosion.store.QueuedWrite;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a waiting write of another thread can pass a transaction without harm. The write is tried after the
 * transaction and before it, and both orders must give the same rows and the results that the transaction has seen. The
 * caller rolls back after each step, so no failure of the write matters. On the writer thread.
 */
final class PassingTrial {

    private static final Logger log = LoggerFactory.getLogger(PassingTrial.class);

    /** A slower write is not worth trying twice. */
    private static final Duration MAX_DURATION = Duration.ofSeconds(1);

    private final SharedWriter writer;
    private final QueuedWrite write;

    /** Gives the write the same chance and time in both orders. */
    private final StatementLog statements;

    private RunningTransaction.@Nullable Draft expected;

    PassingTrial(SharedWriter writer, QueuedWrite write) {
        this.writer = writer;
        this.write = write;
        this.statements = new StatementLog(writer.functions(), StatementLog.MAX_BYTES);
    }

    /** Runs the write on top of the transaction. */
    void runAfter(Connection connection) {
        statements.add(StatementLog.Kind.READ, "", 0, (again, result) -> run(again));
        try {
            run(connection);
            expected = writer.running().draft(connection, StatementLog.MAX_BYTES);
        } catch (SQLException | RuntimeException e) {
            log.debug("A write cannot pass the open transaction: {}", e.toString());
        }
    }

    /** Runs the write and replays the transaction on top of it. If the order makes no difference, the write runs next. */
    void runBefore(Connection connection, BorrowedConnection transaction) {
        RunningTransaction.Draft after = expected;
        try {
            if (after != null && statements.isComplete()) {
                statements.replay(transaction, connection, true);
                transaction.log().replay(transaction, connection, false);
                if (after.hasSameValues(writer.running().draft(connection, StatementLog.MAX_BYTES))) {
                    write.advance();
                }
            }
        } catch (SQLException | RuntimeException e) {
            log.debug("A write cannot pass the open transaction: {}", e.toString());
        }
    }

    private void run(Connection connection) throws SQLException {
        CancellableCall call = new CancellableCall(writer.timer(), MAX_DURATION);
        call.begin(connection);
        try {
            Savepoints.atomically(connection, driver -> writer.running().write(driver, write.statements()));
        } catch (WriteException e) {
            log.trace("A waiting write fails, and so changes nothing", e);
        } catch (SQLException e) {
            throw new SQLException("the write has ended the trial", e); // without a code, which a replay would accept
        } finally {
            call.end();
        }
    }
}
