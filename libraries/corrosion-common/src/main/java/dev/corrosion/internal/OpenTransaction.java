package dev.corrosion.internal;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A transaction of a node's DataSource, in which the template runs its statements. Thread-safe. */
public interface OpenTransaction {

    /** Returns whether all other writes of the node wait for this transaction. */
    boolean holdsWriter();

    /**
     * Runs all statements or none.
     *
     * @return their result, with the version that the commit will create; null if the caller must run them in a
     *     transaction of their own, because this one has ended or is read-only
     */
    @Nullable WriteResult write(List<Statement> statements);

    /** Runs a query. Returns false if the caller must run it, as for {@link #write}, or after {@link #markOutdated}. */
    boolean query(Statement statement, Consumer<Row> rows);

    /** Notes that the caller knows of a write that the snapshot of a read-only transaction may lack. */
    void markOutdated();

    /**
     * Frees the writer for a write that cannot take part, by a commit of what the template has done so far, and warns of
     * that. Does nothing once JDBC has used the transaction.
     */
    void commitEarly();
}
