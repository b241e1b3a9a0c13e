package dev.corrosion.spring;

import java.util.ArrayList;
import java.util.List;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Stands for the synchronizations of consecutive events whose listeners have the same order. Spring sorts all synchronizations for each
 * savepoint and suspension, so a batch with an event and a savepoint for each row would otherwise take quadratic time.
 */
final class EventGroup implements TransactionSynchronization {

    private static final String PACKAGE_OF_EVENTS = TransactionalApplicationListener.class.getPackageName();

    private final List<TransactionSynchronization> members = new ArrayList<>();
    private final int order;

    EventGroup(int order) {
        this.order = order;
    }

    /** Those of events only wait for the end of the transaction, and no application looks for them. */
    static boolean accepts(TransactionSynchronization synchronization) {
        return synchronization.getClass().getPackageName().equals(PACKAGE_OF_EVENTS);
    }

    void add(TransactionSynchronization member) {
        members.add(member);
    }

    @Override
    public int getOrder() {
        return order;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        members.forEach(member -> member.beforeCommit(readOnly));
    }

    @Override
    public void beforeCompletion() {
        members.forEach(TransactionSynchronization::beforeCompletion);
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
