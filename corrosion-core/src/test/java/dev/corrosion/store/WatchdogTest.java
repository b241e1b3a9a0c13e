package dev.corrosion.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchdogTest {

    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    private final Watchdog watchdog = new Watchdog();

    @AfterEach
    void close() {
        watchdog.close();
    }

    /** Task that is due after this time, and never again once it was checked. */
    private static final class Task implements Watchdog.Watched {
        private final long due;
        private final CountDownLatch checked = new CountDownLatch(1);

        Task(long nanos) {
            this.due = System.nanoTime() + nanos;
        }

        @Override
        public void check(long now) {
            if (now - due >= 0) {
                checked.countDown();
            }
        }

        @Override
        public long untilCheck(long now) {
            return checked.getCount() == 0 ? Watchdog.NEVER : Math.max(0, due - now);
        }
    }

    @Test
    void tasksThatEndInTimeCauseNoCheck() throws InterruptedException {
        AtomicInteger checks = new AtomicInteger();
        watchdog.watch(new Watchdog.Watched() {
            @Override
            public void check(long now) {
                checks.incrementAndGet();
            }

            @Override
            public long untilCheck(long now) {
                return Watchdog.NEVER;
            }
        });
        for (int i = 0; i < 10_000; i++) {
            Task task = new Task(HOUR);
            watchdog.watch(task);
            watchdog.unwatch(task);
        }
        Task late = new Task(0);
        watchdog.watch(late);

        assertThat(late.checked.await(2, TimeUnit.MINUTES)).isTrue();
        // A check visits the tasks in any order, so the counting task may come after the late one.
        await().until(() -> checks.get() > 0);
        assertThat(checks).hasValue(1);
    }

    @Test
    void earlierDeadlineIsCheckedBeforeLaterOnes() throws InterruptedException {
        Task later = new Task(HOUR);
        Task earlier = new Task(TimeUnit.MILLISECONDS.toNanos(30));
        watchdog.watch(later);
        watchdog.watch(earlier);

        assertThat(earlier.checked.await(2, TimeUnit.MINUTES)).isTrue();
        assertThat(later.checked.getCount()).isEqualTo(1);
    }
}
