package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.store.WaitingWrite;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuspensionRuleTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # checks, rested, template, blocked, waiting, action
            0,   true,  true,  true,  SINGLE,      KEEP_WRITER
            1,   true,  true,  true,  SINGLE,      LET_WRITES_PASS
            1,   false, true,  true,  SINGLE,      KEEP_WRITER
            99,  true,  false, true,  SINGLE,      KEEP_WRITER
            99,  true,  true,  false, SINGLE,      KEEP_WRITER
            99,  true,  true,  true,  TRANSACTION, KEEP_WRITER
            99,  true,  true,  true,  RECEIVED,    KEEP_WRITER
            499, true,  true,  false, SINGLE,      KEEP_WRITER
            500, false, true,  false, TRANSACTION, RELEASE_WRITER
            100, false, true,  true,  SINGLE,      RELEASE_WRITER
            100, true,  false, true,  TRANSACTION, RELEASE_WRITER
            100, true,  true,  true,  RECEIVED,    RELEASE_WRITER
            999, true,  false, false, SINGLE,      KEEP_WRITER
            999, true,  false, true,  RECEIVED,    KEEP_WRITER
            999, true,  true,  false, RECEIVED,    KEEP_WRITER
            999, true,  true,  true,  ,            KEEP_WRITER
            """)
    void decides(
            long checks,
            boolean rested,
            boolean template,
            boolean blocked,
            WaitingWrite waiting,
            SuspensionRule.Action action) {
        assertThat(SuspensionRule.decide(checks, rested, template, () -> blocked, kind -> kind == waiting))
                .isEqualTo(action);
    }

    @Test
    void onlyAThreadThatWaitsForAnotherIsBlocked() throws InterruptedException {
        Thread test = Thread.currentThread();

        assertThat(SuspensionRule.isBlocked(test)).isFalse();
        assertThat(isBlockedIn(() -> new CountDownLatch(1).await(1, TimeUnit.HOURS)))
                .isTrue();
        assertThat(isBlockedIn(() -> {
                    TimeUnit.HOURS.timedJoin(test, 1);
                    return true;
                }))
                .isTrue();
        assertThat(isBlockedIn(() -> {
                    TimeUnit.HOURS.sleep(1); // until the interrupt
                    return true;
                }))
                .isFalse();
    }

    private static boolean isBlockedIn(Callable<Boolean> waiting) throws InterruptedException {
        Thread thread = new Thread(new FutureTask<>(waiting));
        thread.start();
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        boolean blocked = SuspensionRule.isBlocked(thread);
        thread.interrupt();
        thread.join();
        return blocked;
    }
}
