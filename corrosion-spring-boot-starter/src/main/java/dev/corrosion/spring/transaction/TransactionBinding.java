package dev.corrosion.spring.transaction;

import dev.corrosion.internal.Caller;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Spring's transaction as the creating thread has it, for the tasks that another thread runs in its place. */
final class TransactionBinding {

    private final Thread caller = Caller.current();
    private final boolean active = TransactionSynchronizationManager.isActualTransactionActive();
    private final boolean readOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    private final @Nullable String name = TransactionSynchronizationManager.getCurrentTransactionName();
    private final @Nullable Integer isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();

    /** False in {@code afterCompletion}, where nothing can be registered any more. */
    private final boolean synchronizing = TransactionSynchronizationManager.isSynchronizationActive();

    private final TaskSynchronizations handover =
            synchronizing ? TaskSynchronizations.ofTransaction() : new TaskSynchronizations();
    private final Map<Object, Object> resources = Map.copyOf(TransactionSynchronizationManager.getResourceMap());
    private final List<TransactionSynchronization> synchronizations =
            synchronizing ? handover.owners(resources) : List.of();

    /** Returns whether the transaction has more than connections, such as an {@code EntityManager}, which serves only one thread. */
    boolean hasSession() {
        return resources.values().stream().anyMatch(one -> !(one instanceof ConnectionHolder));
    }

    Thread caller() {
        return caller;
    }

    /** Returns the resources of the transaction; none within {@code NOT_SUPPORTED}. */
    Map<Object, Object> resources() {
        return active ? resources : Map.of();
    }

    /** Lets the end of the transaction wait for a task. */
    void endAfter(CompletableFuture<?> task) {
        handover.endAfter(task);
    }

    /** Runs a task in the transaction, on a thread that has none. */
    void run(Runnable task) {
        Runnable forCaller = () -> Caller.represent(caller, () -> {
            task.run();
            return true;
        });
        try {
            resources.forEach(TransactionSynchronizationManager::bindResource);
            TransactionSynchronizationManager.setActualTransactionActive(active);
            TransactionSynchronizationManager.setCurrentTransactionReadOnly(readOnly);
            TransactionSynchronizationManager.setCurrentTransactionName(name);
            TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(isolation);
            if (synchronizing) {
                handover.run(synchronizations, forCaller);
            } else {
                forCaller.run();
            }
        } finally {
            TransactionSynchronizationManager.clear();
            List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())
                    .forEach(TransactionSynchronizationManager::unbindResource);
        }
    }
}
