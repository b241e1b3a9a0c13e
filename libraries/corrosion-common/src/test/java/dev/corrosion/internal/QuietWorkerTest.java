package dev.corrosion.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

class QuietWorkerTest {

    @Test
    void ignoresTasksAfterItsOwnerHasDisposedOfIt() {
        AtomicInteger runs = new AtomicInteger();
        Scheduler.Worker worker = QuietWorker.from(Schedulers.immediate()).createWorker();
        worker.schedule(runs::incrementAndGet);

        worker.dispose();

        assertThat(worker.schedule(runs::incrementAndGet).isDisposed()).isTrue();
        assertThat(runs).hasValue(1);
    }

    @Test
    void passesOnOtherRejections() {
        Scheduler full = Schedulers.fromExecutor(task -> {
            throw new RejectedExecutionException("full");
        });
        Scheduler.Worker worker = QuietWorker.from(full).createWorker();

        assertThatThrownBy(() -> worker.schedule(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }
}
