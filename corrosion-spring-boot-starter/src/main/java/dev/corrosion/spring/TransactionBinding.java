package dev.corrosion.spring;

import dev.corrosion.internal.Caller;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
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

    private final Handover handover = synchronizing ? Handover.ofTransaction() : new Handover();
    private final Map<Object, Object> resources = Map.copyOf(TransactionSynchronizationManager.getResourceMap());
    private final List<TransactionSynchronization> synchronizations =
            synchronizing ? handover.owners(resources) : List.of();

    /** Resources that a task has bound, such as a session of MyBatis, with the synchronizations that release them. */
    private record Registered(Map<Object, Object> resources, List<TransactionSynchronization> synchronizations) {

        /** Returns false if the current thread has its own. */
        boolean bind() {
            boolean free = resources.keySet().stream().noneMatch(TransactionSynchronizationManager::hasResource);
            if (free) {
                resources.forEach(TransactionSynchronizationManager::bindResource);
            }
            return free;
        }
    }

    /** Returns whether the transaction has more than connections, such as an {@code EntityManager}, which serves only one thread. */
    boolean hasSession() {
        return resources.values().stream()
                .anyMatch(one -> !(one instanceof ConnectionHolder || one instanceof Handover));
    }

    Thread caller() {
        return caller;
    }

    /** Returns the resources of the transaction; none within {@code NOT_SUPPORTED}. */
    Map<Object, Object> resources() {
        return active ? resources : Map.of();
    }

    /** Lets the end of the transaction wait for a task. */
    @SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"}) // removes by identity
    void endAfter(CompletableFuture<?> task) {
        handover.unfinished.add(task);
        task.thenRun(() -> handover.unfinished.remove(task));
    }

    /** Runs a task in the transaction, on a thread that has none. */
    void run(Runnable task) {
        try {
            Inherited inherited = bind();
            Set<Object> given = Set.copyOf(
                    TransactionSynchronizationManager.getResourceMap().keySet());
            Caller.represent(caller, () -> {
                task.run();
                return true;
            });
            if (synchronizing) {
                Map<Object, Object> bound = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
                bound.keySet().removeAll(given);
                List<TransactionSynchronization> added =
                        new ArrayList<>(TransactionSynchronizationManager.getSynchronizations());
                added.remove(inherited);
                handover.add(new Registered(bound, added));
            }
        } finally {
            TransactionSynchronizationManager.clear();
            List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())
                    .forEach(TransactionSynchronizationManager::unbindResource);
        }
    }

    private Inherited bind() {
        resources.forEach(TransactionSynchronizationManager::bindResource);
        TransactionSynchronizationManager.setActualTransactionActive(active);
        TransactionSynchronizationManager.setCurrentTransactionReadOnly(readOnly);
        TransactionSynchronizationManager.setCurrentTransactionName(name);
        TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(isolation);
        Inherited inherited = new Inherited(synchronizations);
        for (Registered earlier : handover.withResources) {
            if (earlier.bind()) {
                inherited.owners.addAll(earlier.synchronizations());
            }
        }
        if (synchronizing) {
            TransactionSynchronizationManager.initSynchronization();
            TransactionSynchronizationManager.registerSynchronization(inherited);
        }
        return inherited;
    }

    /** Stands for the owners of the resources that a task was given, so that its {@code REQUIRES_NEW} does not use them. */
    private static final class Inherited implements TransactionSynchronization {

        final List<TransactionSynchronization> owners;

        Inherited(List<TransactionSynchronization> owners) {
            this.owners = new ArrayList<>(owners);
        }

        @Override
        public void suspend() {
            owners.forEach(TransactionSynchronization::suspend);
        }

        @Override
        public void resume() {
            owners.forEach(TransactionSynchronization::resume);
        }
    }

    /** Gives the thread of a transaction what tasks have registered for its end. */
    private static final class Handover implements TransactionSynchronization {

        final Set<CompletableFuture<?>> unfinished = ConcurrentHashMap.newKeySet();

        /** Later tasks use these, or each would take another connection from a pool. */
        final Queue<Registered> withResources = new ConcurrentLinkedQueue<>();

        private final Queue<Registered> registered = new ConcurrentLinkedQueue<>();

        private volatile Registered owned = new Registered(Map.of(), List.of());
        private volatile boolean completing;

        /** It is a resource, since Spring copies and sorts all synchronizations for a search, and each event adds one. */
        static Handover ofTransaction() {
            if (TransactionSynchronizationManager.getResource(Handover.class) instanceof Handover known) {
                return known;
            }
            Handover first = new Handover();
            TransactionSynchronizationManager.registerSynchronization(first);
            first.resume();
            return first;
        }

        /** Returns synchronizations among which are those that release the resources of the current thread. */
        List<TransactionSynchronization> owners(Map<Object, Object> resources) {
            Registered known = owned;
            if (!known.resources().equals(resources)) {
                known = new Registered(resources, TransactionSynchronizationManager.getSynchronizations());
                owned = known;
            }
            return known.synchronizations();
        }

        @Override
        public void suspend() {
            if (!completing) {
                TransactionSynchronizationManager.unbindResourceIfPossible(Handover.class);
            }
        }

        @Override
        public void resume() {
            if (!completing) {
                TransactionSynchronizationManager.bindResource(Handover.class, this);
            }
        }

        private void release() {
            suspend();
            completing = true;
        }

        void add(Registered late) {
            if (!late.resources().isEmpty()) {
                withResources.add(late);
            }
            if (!late.resources().isEmpty() || !late.synchronizations().isEmpty()) {
                registered.add(late);
            }
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            takeOver().forEach(late -> late.beforeCommit(readOnly));
        }

        @Override
        public void beforeCompletion() {
            List<TransactionSynchronization> late = takeOver();
            release();
            late.forEach(TransactionSynchronization::beforeCompletion);
        }

        @Override
        public void afterCompletion(int status) {
            List<TransactionSynchronization> late = takeOver();
            release();
            late.forEach(one -> one.afterCompletion(status));
        }

        /** Returns the synchronizations that have missed the phase that Spring is running. */
        private List<TransactionSynchronization> takeOver() {
            unfinished.forEach(CompletableFuture::join);
            withResources.clear();
            List<TransactionSynchronization> late = new ArrayList<>();
            for (Registered next = registered.poll(); next != null; next = registered.poll()) {
                boolean bound = next.bind();
                for (TransactionSynchronization one : next.synchronizations()) {
                    late.add(bound ? one : new Displaced(one, next.resources()));
                }
            }
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                late.forEach(TransactionSynchronizationManager::registerSynchronization);
            }
            return late;
        }
    }

    /** A synchronization of a task, for whose resources the method has later bound its own. Each must release the right ones. */
    private static final class Displaced implements TransactionSynchronization {

        private final TransactionSynchronization owner;

        /** Those that are not bound at the moment. Shared by the synchronizations of the task. */
        private final Map<Object, Object> others;

        private final Set<Object> keys;

        Displaced(TransactionSynchronization owner, Map<Object, Object> resources) {
            this.owner = owner;
            this.others = resources;
            this.keys = Set.copyOf(resources.keySet());
        }

        @Override
        public int getOrder() {
            return owner.getOrder();
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            withOwnResources(() -> owner.beforeCommit(readOnly));
        }

        @Override
        public void beforeCompletion() {
            withOwnResources(owner::beforeCompletion);
        }

        @Override
        public void afterCommit() {
            withOwnResources(owner::afterCommit);
        }

        @Override
        public void afterCompletion(int status) {
            withOwnResources(() -> owner.afterCompletion(status));
        }

        private void withOwnResources(Runnable phase) {
            keys.forEach(this::swap);
            try {
                phase.run();
            } finally {
                keys.forEach(this::swap);
            }
        }

        private void swap(Object key) {
            Object former = TransactionSynchronizationManager.unbindResourceIfPossible(key);
            Object next = former == null ? others.remove(key) : others.put(key, former);
            if (next != null) {
                TransactionSynchronizationManager.bindResource(key, next);
            }
        }
    }
}
