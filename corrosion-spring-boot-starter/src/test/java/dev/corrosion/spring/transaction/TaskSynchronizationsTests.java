package dev.corrosion.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class TaskSynchronizationsTests {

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

        new TaskSynchronizations().run(owners, () -> {});
        assertThat(reads).hasValue(0);

        TransactionSynchronizationManager.getSynchronizations().forEach(TransactionSynchronization::suspend);
        assertThat(reads).hasValue(100);
    }

    /** Spring lists all synchronizations for each savepoint, of which a batch may have one for each row. */
    @Test
    void listingTheSynchronizationsBuildsNoFurtherSet() {
        AtomicInteger hashes = new AtomicInteger();
        class Hashed implements TransactionSynchronization {
            @Override
            public int hashCode() {
                hashes.incrementAndGet();
                return 0;
            }

            @Override
            public boolean equals(@Nullable Object other) {
                return this == other;
            }
        }
        List<TransactionSynchronization> both = List.of(new Hashed(), new Hashed());
        TransactionSynchronizationManager.initSynchronization();
        SynchronizationSetTests.inTask(() -> TransactionSynchronizationManager.registerSynchronization(both.get(0)));
        TransactionSynchronizationManager.registerSynchronization(both.get(1));
        hashes.set(0);

        List<TransactionSynchronization> listed = TransactionSynchronizationManager.getSynchronizations();

        assertThat(hashes).hasValue(0);
        assertThat(listed).containsSequence(both);
    }
}
