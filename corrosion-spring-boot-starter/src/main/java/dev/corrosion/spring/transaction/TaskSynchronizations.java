package dev.corrosion.spring.transaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.springframework.core.OrderComparator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives the thread of a transaction what tasks on other threads register: their synchronizations in the order of registration, and
 * their resources when the transaction ends.
 */
final class TaskSynchronizations implements TransactionSynchronization {

    private final Set<CompletableFuture<?>> unfinished = ConcurrentHashMap.newKeySet();

    /** Later tasks use these, or each would take another connection from a pool. */
    private final Queue<Task> withResources = new ConcurrentLinkedQueue<>();

    /** What the thread of the transaction has not seen yet. */
    private final Queue<OfTask> arrived = new ConcurrentLinkedQueue<>();

    private final OfMethod ofMethod = new OfMethod();

    private volatile Owners owned = new Owners(Map.of(), List.of());

    private record Owners(Map<Object, Object> resources, List<TransactionSynchronization> synchronizations) {}

    /** Returns the instance of the current thread's transaction, whose synchronization must be active. */
    static TaskSynchronizations ofTransaction() {
        SynchronizationSet known = SynchronizationSet.current();
        if (known != null) {
            return known.handover();
        }
        if (!SynchronizationSet.isSupported()) {
            for (TransactionSynchronization one : TransactionSynchronizationManager.getSynchronizations()) {
                if (one instanceof TaskSynchronizations registered) {
                    return registered;
                }
            }
        }
        TaskSynchronizations first = new TaskSynchronizations();
        TransactionSynchronizationManager.registerSynchronization(first);
        first.ofMethod.install();
        return first;
    }

    /** Returns synchronizations among which are those that release the resources of the current thread. */
    List<TransactionSynchronization> owners(Map<Object, Object> resources) {
        Owners known = owned;
        if (!known.resources().equals(resources)) { // Spring sorts all synchronizations, and each event adds one
            known = new Owners(resources, TransactionSynchronizationManager.getSynchronizations());
            owned = known;
        }
        return known.synchronizations();
    }

    /** Lets the end of the transaction wait for a task. */
    @SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"}) // removes by identity
    void endAfter(CompletableFuture<?> task) {
        unfinished.add(task);
        task.thenRun(() -> unfinished.remove(task));
    }

    /**
     * Runs a task on a thread that has the resources of the transaction, and no synchronization yet.
     *
     * @param owners the synchronizations that release those resources
     */
    void run(List<TransactionSynchronization> owners, Runnable work) {
        Task task = new Task(owners);
        for (Task earlier : withResources) {
            if (earlier.bind()) {
                task.ofEarlierTasks.addAll(earlier.synchronizations);
            }
        }
        Set<Object> given =
                Set.copyOf(TransactionSynchronizationManager.getResourceMap().keySet());
        TransactionSynchronizationManager.initSynchronization();
        TransactionSynchronizationManager.registerSynchronization(task);
        task.ofThread.install();
        work.run();
        task.finish(given);
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void resume() {
        ofMethod.install();
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        takeOver().forEach(late -> late.beforeCommit(readOnly));
    }

    @Override
    public void beforeCompletion() {
        takeOver().forEach(TransactionSynchronization::beforeCompletion);
    }

    @Override
    public void afterCommit() {
        takeOver().forEach(TransactionSynchronization::afterCommit);
    }

    @Override
    public void afterCompletion(int status) {
        takeOver().forEach(late -> late.afterCompletion(status));
    }

    /** Returns the synchronizations that have missed the phase that Spring is running. */
    private List<TransactionSynchronization> takeOver() {
        unfinished.forEach(CompletableFuture::join);
        for (Task task = withResources.poll(); task != null; task = withResources.poll()) {
            task.handedOver = task.bind();
        }
        ofMethod.lastGroups.clear(); // Spring is about to run them, so they must not grow
        List<TransactionSynchronization> late = new ArrayList<>(arrivals());
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            late.forEach(TransactionSynchronizationManager::registerSynchronization);
        }
        OrderComparator.sort(late);
        return late;
    }

    private List<OfTask> arrivals() {
        List<OfTask> all = new ArrayList<>();
        for (OfTask next = arrived.poll(); next != null; next = arrived.poll()) {
            all.add(next);
        }
        return all;
    }

    /** The synchronizations on the thread of the transaction. */
    private final class OfMethod extends SynchronizationSet {

        /** What Spring sees in place of the synchronizations whose task is not handed over yet. */
        private final IdentityHashMap<TransactionSynchronization, OfTask> placeholders = new IdentityHashMap<>();

        /** The synchronizations in groups. One that is registered again must run once, as in Spring's set. */
        private final Set<TransactionSynchronization> grouped = new HashSet<>();

        private final Map<Class<?>, Integer> countsByClass = new HashMap<>();

        /** The groups after which nothing else has been registered, by their order. */
        final Map<Integer, SynchronizationGroup> lastGroups = new HashMap<>();

        @Override
        TaskSynchronizations handover() {
            return TaskSynchronizations.this;
        }

        @Override
        public boolean add(TransactionSynchronization synchronization) {
            arrivals().forEach(this::put);
            return synchronization instanceof OfTask ofTask ? put(ofTask) : append(synchronization);
        }

        private boolean append(TransactionSynchronization synchronization) {
            boolean added = !grouped.contains(synchronization) && registered.add(synchronization);
            if (added) {
                lastGroups.clear();
            }
            return added;
        }

        private boolean put(OfTask ofTask) {
            if (registered.contains(ofTask.owner) || grouped.contains(ofTask.owner)) {
                return false;
            }
            int earlier = countsByClass.merge(ofTask.owner.getClass(), 1, Integer::sum) - 1;
            if (SynchronizationGroup.accepts(ofTask.owner, earlier)) {
                grouped.add(ofTask.owner);
                SynchronizationGroup group = lastGroups.computeIfAbsent(ofTask.getOrder(), SynchronizationGroup::new);
                group.add(ofTask);
                return registered.add(group);
            }
            if (!ofTask.task.handedOver) {
                placeholders.put(ofTask.owner, ofTask);
            }
            return append(ofTask.owner);
        }

        /** Spring calls this for each savepoint, so it usually copies nothing. */
        @Override
        Collection<TransactionSynchronization> content() {
            arrivals().forEach(this::put);
            placeholders.values().removeIf(ofTask -> ofTask.task.handedOver);
            if (placeholders.isEmpty()) {
                return registered;
            }
            List<TransactionSynchronization> content = new ArrayList<>(registered);
            content.replaceAll(one -> Objects.requireNonNullElse(placeholders.get(one), one));
            return content;
        }
    }

    /**
     * One task. As a synchronization on its thread, it stands for the owners of the resources that the task was given, so that its
     * {@code REQUIRES_NEW} does not use them.
     */
    private final class Task implements TransactionSynchronization {

        /** Shared by the tasks of a transaction. */
        final List<TransactionSynchronization> owners;

        final List<TransactionSynchronization> ofEarlierTasks = new ArrayList<>();

        final SynchronizationSet ofThread = new SynchronizationSet() {
            @Override
            TaskSynchronizations handover() {
                return TaskSynchronizations.this;
            }

            @Override
            public boolean add(TransactionSynchronization synchronization) {
                return registered.add(synchronization) && arrived.add(new OfTask(synchronization, Task.this));
            }

            @Override
            Set<TransactionSynchronization> content() {
                return registered;
            }
        };

        /** What the task has bound, such as a session of MyBatis; null while it runs. */
        volatile @Nullable Map<Object, @Nullable Object> resources;

        /** Those that release these resources are among them. */
        volatile List<TransactionSynchronization> synchronizations = List.of();

        /** Whether the task has ended, and the thread of the transaction has its resources, if there are any. */
        volatile boolean handedOver;

        Task(List<TransactionSynchronization> owners) {
            this.owners = owners;
        }

        @Override
        public void suspend() {
            owners.forEach(TransactionSynchronization::suspend);
            ofEarlierTasks.forEach(TransactionSynchronization::suspend);
        }

        @Override
        public void resume() {
            ofThread.install();
            owners.forEach(TransactionSynchronization::resume);
            ofEarlierTasks.forEach(TransactionSynchronization::resume);
        }

        void finish(Set<Object> given) {
            Map<Object, @Nullable Object> bound = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
            bound.keySet().removeAll(given);
            List<TransactionSynchronization> added =
                    new ArrayList<>(TransactionSynchronizationManager.getSynchronizations());
            added.remove(this);
            synchronizations = added;
            resources = bound;
            handedOver = bound.isEmpty();
            if (!bound.isEmpty()) {
                withResources.add(this);
            }
            if (!SynchronizationSet.isSupported()) {
                added.forEach(one -> arrived.add(new OfTask(one, this)));
            }
        }

        /** Binds the resources to the current thread. Returns false if that has its own. */
        boolean bind() {
            Map<Object, @Nullable Object> own = resources;
            if (own == null || own.keySet().stream().anyMatch(TransactionSynchronizationManager::hasResource)) {
                return false;
            }
            own.forEach(
                    (key, value) -> TransactionSynchronizationManager.bindResource(key, Objects.requireNonNull(value)));
            return true;
        }

        /** Runs a phase of one of the synchronizations. The method may have bound other resources, and each must release its own. */
        void withOwnResources(Runnable phase) {
            Map<Object, @Nullable Object> own = resources;
            if (own == null) {
                return; // the task hangs, and the transaction has given up on it
            }
            List<Object> keys = handedOver ? List.of() : List.copyOf(own.keySet());
            keys.forEach(key -> swap(own, key));
            try {
                phase.run();
            } finally {
                keys.forEach(key -> swap(own, key));
            }
        }

        /** Keeps a key whose resource is released, since a later phase must not see that of the method either. */
        private static void swap(Map<Object, @Nullable Object> unbound, Object key) {
            Object next = unbound.put(key, TransactionSynchronizationManager.unbindResourceIfPossible(key));
            if (next != null) {
                TransactionSynchronizationManager.bindResource(key, next);
            }
        }
    }

    /** Holds the place of a task's synchronization while the thread of the transaction lacks the resources of that task. */
    private static final class OfTask implements TransactionSynchronization {

        final TransactionSynchronization owner;
        final Task task;

        OfTask(TransactionSynchronization owner, Task task) {
            this.owner = owner;
            this.task = task;
        }

        @Override
        public int getOrder() {
            return owner.getOrder();
        }

        @Override
        public void flush() {
            if (task.handedOver) {
                owner.flush();
            }
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            task.withOwnResources(() -> owner.beforeCommit(readOnly));
        }

        @Override
        public void beforeCompletion() {
            task.withOwnResources(owner::beforeCompletion);
        }

        @Override
        public void afterCommit() {
            task.withOwnResources(owner::afterCommit);
        }

        @Override
        public void afterCompletion(int status) {
            task.withOwnResources(() -> owner.afterCompletion(status));
        }
    }
}
