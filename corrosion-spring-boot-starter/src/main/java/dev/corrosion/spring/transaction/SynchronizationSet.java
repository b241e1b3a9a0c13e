package dev.corrosion.spring.transaction;

import java.lang.reflect.Field;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Takes the place of the set in which Spring keeps the synchronizations of one thread. Listeners hear events in the order of that
 * set. Reactor runs no code on a thread whose {@code block} returns, so only the set can take over the synchronizations of a chain
 * before the method adds its next one. Spring drops the set with the transaction.
 */
abstract class SynchronizationSet extends AbstractSet<TransactionSynchronization> {

    private static final @Nullable ThreadLocal<Set<TransactionSynchronization>> OF_SPRING = find();

    final Set<TransactionSynchronization> registered = new LinkedHashSet<>();

    private final Thread thread = Thread.currentThread();

    @SuppressWarnings("unchecked") // the type of the field
    private static @Nullable ThreadLocal<Set<TransactionSynchronization>> find() {
        try {
            Field field = TransactionSynchronizationManager.class.getDeclaredField("synchronizations");
            field.setAccessible(true);
            return (ThreadLocal<Set<TransactionSynchronization>>) field.get(null);
        } catch (ReflectiveOperationException | RuntimeException e) {
            return null;
        }
    }

    /** Returns false with a version of Spring that has no such set. Synchronizations are then handed over at the commit. */
    static boolean isSupported() {
        return OF_SPRING != null;
    }

    /** Returns the set of the current thread; null if it still has that of Spring. */
    static @Nullable SynchronizationSet current() {
        return OF_SPRING != null && OF_SPRING.get() instanceof SynchronizationSet own ? own : null;
    }

    /** Replaces the set of the creating thread, which Spring makes anew after each suspension. Does nothing on other threads. */
    final void install() {
        if (OF_SPRING != null && thread.equals(Thread.currentThread()) && current() == null) {
            registered.addAll(OF_SPRING.get());
            OF_SPRING.set(this);
        }
    }

    abstract TaskSynchronizations handover();

    /** Returns what Spring is to see. */
    abstract Collection<TransactionSynchronization> content();

    @Override
    public final Iterator<TransactionSynchronization> iterator() {
        return content().iterator();
    }

    @Override
    public final int size() {
        return content().size();
    }

    @Override
    public final Object[] toArray() {
        return content().toArray();
    }
}
