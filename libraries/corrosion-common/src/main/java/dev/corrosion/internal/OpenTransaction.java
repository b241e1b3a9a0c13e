package dev.corrosion.internal;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A transaction of a node's DataSource, in which the template runs its statements. Thread-safe. */
public interface OpenTransaction {

    /** Name of the client info that marks the JDBC connection of another process, whose transactions are never suspended. */
    String REMOTE_CLIENT = "corrosion.remote-client";

    /** SQL state of a transaction that has failed because of a concurrent write. */
    String SERIALIZATION_FAILURE = "40001";

    /**
     * Limits of one call, besides the node's timeouts for writes and queries.
     *
     * @param timeout time that the transaction has left; null for no limit
     * @param cancelled completes when the caller stops waiting
     */
    record Limits(@Nullable Duration timeout, CompletableFuture<?> cancelled) {}

    boolean isReadOnly();

    /** Returns whether a framework's callback has begun it, after the end of the application's transaction on the same connection. */
    boolean belongsToCallback();

    /**
     * Runs all statements or none, in a transaction that is not read-only.
     *
     * @return their result, with the version that the commit will create unless another write passes the transaction
     */
    WriteResult write(List<Statement> statements, Limits limits);

    void query(Statement statement, Consumer<Row> rows, Limits limits);

    /** Notes that the caller knows of a write that the snapshot of a read-only transaction may lack. */
    void markOutdated();

    boolean isOutdated();

    /** Returns whether the transaction has lost or never had its lock, and the idle timeout has passed since a {@link System#nanoTime}. */
    boolean hasTimedOutSince(long nanos);
}
