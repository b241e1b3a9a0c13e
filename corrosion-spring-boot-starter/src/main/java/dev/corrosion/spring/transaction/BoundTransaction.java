package dev.corrosion.spring.transaction;

import dev.corrosion.WriteException;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.OpenTransaction;
import java.util.Map;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The transaction of a node's DataSource that Spring has bound to a thread.
 *
 * @param millisLeft null without a timeout. After the deadline it throws, and forces a rollback
 */
public record BoundTransaction(
        OpenTransaction transaction, @Nullable LongSupplier millisLeft) {

    public static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.ConnectionHolder", BoundTransaction.class.getClassLoader());

    /** Returns the transaction of this thread; null if it has none on this node, or Spring has suspended it. */
    public static @Nullable BoundTransaction current(NodeInternals node) {
        return HAS_JDBC ? SpringJdbc.find(node, SpringJdbc.resources()) : null;
    }

    /** Returns the transaction among the resources of a thread. Only with {@link #HAS_JDBC}. */
    public static @Nullable BoundTransaction among(NodeInternals node, Map<Object, Object> resources) {
        return SpringJdbc.find(node, resources);
    }

    /**
     * Returns whether a write joins the transaction. In a callback after a read-only one, it is a transaction of its own.
     *
     * @throws WriteException if the application's transaction is read-only
     */
    public static boolean takesWrite(OpenTransaction transaction) {
        if (transaction.isReadOnly() && !transaction.belongsToCallback()) {
            throw new WriteException(
                    "cannot write in a read-only transaction; nothing was written. Remove readOnly = true from"
                            + " @Transactional, or move the write into a method of another bean with the propagation"
                            + " REQUIRES_NEW",
                    -1,
                    null);
        }
        return !transaction.isReadOnly();
    }

    /**
     * Checks a write with an acknowledgement. Other nodes can only confirm what is committed, so it would outlive a rollback.
     *
     * @throws WriteException unless a callback has begun the transaction
     */
    public static void requireAcknowledgeable(OpenTransaction transaction) {
        if (takesWrite(transaction) && !transaction.belongsToCallback()) {
            throw new WriteException(
                    "a write with an Acknowledgement cannot be part of the open transaction, and would stay after its"
                            + " rollback; nothing was written. Call execute(statements...).block() without the"
                            + " Acknowledgement, which joins the transaction. If another node must confirm the rows, pass"
                            + " all statements to one execute(acknowledgement, statements...) in a method without"
                            + " @Transactional, or make that call after the commit",
                    -1,
                    null);
        }
    }

    /** Loaded only with spring-jdbc. */
    private static final class SpringJdbc {

        static Map<Object, Object> resources() {
            return TransactionSynchronizationManager.isActualTransactionActive()
                    ? TransactionSynchronizationManager.getResourceMap()
                    : Map.of();
        }

        static @Nullable BoundTransaction find(NodeInternals node, Map<Object, Object> resources) {
            for (Map.Entry<Object, Object> bound : resources.entrySet()) {
                if (bound.getKey() instanceof DataSource source
                        && bound.getValue() instanceof ConnectionHolder holder
                        && holder.getConnectionHandle() != null) {
                    OpenTransaction transaction;
                    synchronized (holder) { // for the calls of a zip, a lazy proxy would open two connections
                        // The holder forgets its connection whenever an operator on another thread releases it.
                        transaction = node.transaction(source, holder.getConnectionHandle()::getConnection);
                    }
                    if (transaction != null) {
                        return new BoundTransaction(
                                transaction, holder.hasTimeout() ? holder::getTimeToLiveInMillis : null);
                    }
                }
            }
            return null;
        }
    }
}
