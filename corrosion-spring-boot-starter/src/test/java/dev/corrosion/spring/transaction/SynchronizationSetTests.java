package dev.corrosion.spring.transaction;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.core.OverridingClassLoader;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

class SynchronizationSetTests {

    @Test
    void findsTheSetOfSpring() {
        assertThat(SynchronizationSet.isSupported()).isTrue();
    }

    @Test
    void withoutTheSetEachSynchronizationStillRunsOnceInEachPhase() throws ClassNotFoundException {
        Class<?> scenario = new OtherSpring().loadClass(CommitWithoutTheSet.class.getName());

        BeanUtils.instantiateClass(scenario, Runnable.class).run();
    }

    static void inTask(Runnable work) {
        TransactionBinding transaction = new TransactionBinding();
        CompletableFuture.runAsync(() -> transaction.run(work), task -> new Thread(task).start())
                .join();
    }

    /** Loads a Spring in which the private field has another name. */
    private static final class OtherSpring extends OverridingClassLoader {

        OtherSpring() {
            super(SynchronizationSetTests.class.getClassLoader());
        }

        @Override
        protected boolean isEligibleForOverriding(String name) {
            return name.startsWith("org.springframework.transaction.") || name.startsWith("dev.corrosion.spring.");
        }

        @Override
        protected byte[] transformIfNecessary(String name, byte[] bytes) {
            return name.equals(TransactionSynchronizationManager.class.getName())
                    ? new String(bytes, ISO_8859_1)
                            .replace("synchronizations", "SYNCHRONIZATIONS")
                            .getBytes(ISO_8859_1)
                    : bytes;
        }
    }

    static final class CommitWithoutTheSet implements Runnable {

        private final List<String> heard = new ArrayList<>();

        @Override
        public void run() {
            assertThat(SynchronizationSet.isSupported()).isFalse();
            TransactionSynchronizationManager.initSynchronization();
            try {
                inTask(() -> {
                    TransactionSynchronizationManager.bindResource("session", "of the task");
                    register("task");
                });
                inTask(() -> inTask(() -> register("inner task")));
                register("method");
                assertThat(TransactionSynchronizationManager.getSynchronizations())
                        .filteredOn(TaskSynchronizations.class::isInstance)
                        .hasSize(1);

                TransactionSynchronizationUtils.triggerBeforeCommit(false);
                assertThat(TransactionSynchronizationManager.getResource("session"))
                        .isEqualTo("of the task");
                TransactionSynchronizationUtils.triggerAfterCommit();
            } finally {
                TransactionSynchronizationManager.clear();
            }

            assertThat(heard)
                    .containsExactlyInAnyOrder(
                            "task before",
                            "inner task before",
                            "method before",
                            "task after",
                            "inner task after",
                            "method after");
        }

        private void register(String name) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    heard.add(name + " before");
                }

                @Override
                public void afterCommit() {
                    heard.add(name + " after");
                }
            });
        }
    }
}
