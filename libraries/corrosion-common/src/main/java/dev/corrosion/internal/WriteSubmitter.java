package dev.corrosion.internal;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A node that takes a transaction without a thread that waits for it. Internal, for the server of the HTTP API. */
public interface WriteSubmitter {

    /** Returns the node as a submitter; one that takes nothing if it can only write by blocking, or is null. */
    static WriteSubmitter of(@Nullable Corrosion node) {
        return node instanceof WriteSubmitter submitter ? submitter : statements -> null;
    }

    /** Returns whether the transaction would pass others that wait for the writer. Does not block or fail. */
    default boolean hasPriority(List<Statement> statements) {
        return false;
    }

    /**
     * Submits a transaction. What {@link Corrosion#write(Statement...)} throws is thrown here or fails the future.
     *
     * @return completes after the commit. Dependent stages run on threads of the database and must not block.
     *     Null if this node can only write by blocking; nothing was submitted then
     */
    @Nullable CompletableFuture<WriteResult> submit(List<Statement> statements);
}
