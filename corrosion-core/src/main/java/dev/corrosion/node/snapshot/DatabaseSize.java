package dev.corrosion.node.snapshot;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Size of a database's content, without the WAL and the free pages of its file. A snapshot has this size.
 *
 * @param bytes size of the pages in use
 * @param replaceable whether a snapshot may replace the database; it would delete tables that are not replicated
 */
public record DatabaseSize(long bytes, boolean replaceable) {

    /** How long to wait for a reader; after that the file size is used. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Reads the size; may block for a moment. */
    public static DatabaseSize of(Database database) {
        try {
            return database.read(
                    connection -> new DatabaseSize(
                            usedBytes(connection),
                            SnapshotDatabase.unreplicated(connection).isEmpty()),
                    PATIENCE);
        } catch (CorrosionException e) {
            return new DatabaseSize(database.bytes(), true);
        }
    }

    /** Reads the size on another thread, or returns the file size at once if the executor is overloaded. */
    public static CompletableFuture<DatabaseSize> measure(Database database, Executor executor) {
        try {
            return CompletableFuture.supplyAsync(() -> of(database), executor);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(new DatabaseSize(database.bytes(), true));
        }
    }

    private static long usedBytes(Connection connection) throws SQLException {
        return (PlainSql.number(connection, "PRAGMA page_count") - PlainSql.number(connection, "PRAGMA freelist_count"))
                * PlainSql.number(connection, "PRAGMA page_size");
    }
}
