package dev.corrosion.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class HandoverTests {

    @AfterEach
    void clearThread() {
        TransactionSynchronizationManager.clear();
    }

    /** A batch has a task and a synchronization for each row, and keeps them until its commit, so copies would take quadratic heap. */
    @Test
    void taskReadsTheSynchronizationsOfItsTransactionOnlyToSuspendThem() {
        AtomicInteger reads = new AtomicInteger();
        List<TransactionSynchronization> owners = new AbstractList<>() {
            @Override
            public TransactionSynchronization get(int index) {
                reads.incrementAndGet();
                return new TransactionSynchronization() {};
            }

            @Override
            public int size() {
                return 100;
            }
        };

        new Handover().run(owners, () -> {});
        assertThat(reads).hasValue(0);

        TransactionSynchronizationManager.getSynchronizations().forEach(TransactionSynchronization::suspend);
        assertThat(reads).hasValue(100);
    }
}
