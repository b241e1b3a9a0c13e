package dev.corrosion.jdbc;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A single write, whose thread may have an open transaction.
 *
 * <p>The write does not see the rows of that transaction, although the code that wrote them ran first. So it is rehearsed
 * on top of them, and fails if the real run changes another number of rows.
 */
public final class SeparateWrite {

    /** The node's queue of writes. */
    public interface Queue {

        /**
         * Queues a write.
         *
         * @param next whether the write must run next and alone
         * @param rowsAffected rows that each statement must change, or null for any
         */
        CompletableFuture<WriteResult> add(List<Statement> statements, boolean next, @Nullable List<Long> rowsAffected);
    }

    private final DataSources node;
    private final List<Statement> statements;
    private final Queue queue;
    private @Nullable List<Long> rowsAffected;
    private volatile @Nullable CompletableFuture<WriteResult> outcome;

    SeparateWrite(DataSources node, List<Statement> statements, Queue queue) {
        this.node = node;
        this.statements = statements;
        this.queue = queue;
    }

    /** Runs the write within the open transaction, and undoes it. */
    void rehearse(Connection connection, RunningTransaction.Draft draft) throws SQLException {
        CancellableCall call = node.newCall(node.timeouts().writeTimeout());
        BorrowedConnection.Work<List<Long>> write = driver -> {
            WriteResult result = node.running().write(driver, statements, false);
            draft.noteRehearsal(driver, this::hasSucceeded);
            return result.rowsAffectedBy();
        };
        rowsAffected = call.run(connection, driver -> Savepoints.withoutEffect(driver, write));
    }

    CompletableFuture<WriteResult> submit(boolean next) {
        CompletableFuture<WriteResult> written = queue.add(statements, next, rowsAffected);
        outcome = written;
        return written;
    }

    private boolean hasSucceeded() {
        CompletableFuture<WriteResult> written = outcome;
        return written != null && !written.isCompletedExceptionally();
    }
}
