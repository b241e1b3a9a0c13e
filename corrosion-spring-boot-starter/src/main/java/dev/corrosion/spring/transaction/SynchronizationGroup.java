package dev.corrosion.spring.transaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Stands for consecutive synchronizations that have the same order. Spring sorts all synchronizations for each savepoint and suspension,
 * so a batch with a synchronization and a savepoint for each row would otherwise take quadratic time.
 */
final class SynchronizationGroup implements TransactionSynchronization {

    /** So many of a class stay outside of groups, since code may search Spring's list for the one that it has registered. */
    private static final int VISIBLE_OF_CLASS = 16;

    private static final String PACKAGE_OF_EVENTS = TransactionalApplicationListener.class.getPackageName();

    /** A group passes on none of these, which would again take time for each member. */
    private static final Set<String> INNER_CALLBACKS = Set.of("savepoint", "savepointRollback", "suspend", "resume");

    /** A native image may hide methods from reflection, so each of the callbacks has to be found. */
    private static final ClassValue<Boolean> WITHOUT_INNER_CALLBACKS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Arrays.stream(type.getMethods())
                            .filter(method -> method.getDeclaringClass() == TransactionSynchronization.class)
                            .filter(method -> INNER_CALLBACKS.contains(method.getName()))
                            .count()
                    == INNER_CALLBACKS.size();
        }
    };

    private static final Logger log = LoggerFactory.getLogger(SynchronizationGroup.class);

    private final List<TransactionSynchronization> members = new ArrayList<>();
    private final int order;

    SynchronizationGroup(int order) {
        this.order = order;
    }

    /**
     * Returns whether a synchronization may be a member. No application looks for those of events.
     *
     * @param earlier the number of synchronizations of its class that the transaction has got from tasks
     */
    static boolean accepts(TransactionSynchronization synchronization, int earlier) {
        Class<?> type = synchronization.getClass();
        return type.getPackageName().equals(PACKAGE_OF_EVENTS)
                || (earlier >= VISIBLE_OF_CLASS
                        && !(synchronization instanceof PriorityOrdered)
                        && WITHOUT_INNER_CALLBACKS.get(type));
    }

    void add(TransactionSynchronization member) {
        members.add(member);
    }

    @Override
    public int getOrder() {
        return order;
    }

    /** The transaction goes on, so a member may cause further ones. */
    @Override
    public void flush() {
        List.copyOf(members).forEach(TransactionSynchronization::flush);
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        members.forEach(member -> member.beforeCommit(readOnly));
    }

    /** As in Spring, a failure in this phase affects neither the other synchronizations nor the transaction. */
    @Override
    public void beforeCompletion() {
        for (TransactionSynchronization member : members) {
            try {
                member.beforeCompletion();
            } catch (RuntimeException | Error e) {
                log.error("TransactionSynchronization.beforeCompletion threw exception", e);
            }
        }
    }

    @Override
    public void afterCommit() {
        TransactionSynchronizationUtils.invokeAfterCommit(members);
    }

    @Override
    public void afterCompletion(int status) {
        TransactionSynchronizationUtils.invokeAfterCompletion(members, status);
    }
}
