package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
            # checks, template, blocked, waiting, action
            0,   true,  true,  untried,     KEEP_WRITER
            1,   true,  true,  untried,     TRY_WRITE
            299, false, true,  untried,     TRY_WRITE
            299, true,  false, untried,     KEEP_WRITER
            99,  true,  true,  transaction, KEEP_WRITER
            99,  true,  true,  received,    KEEP_WRITER
            100, true,  true,  untried,     RELEASE_WRITER
            100, true,  true,  transaction, RELEASE_WRITER
            100, true,  true,  received,    RELEASE_WRITER
            299, false, true,  transaction, KEEP_WRITER
            300, false, true,  transaction, RELEASE_WRITER
            300, true,  false, transaction, RELEASE_WRITER
            999, false, false, untried,     KEEP_WRITER
            999, false, true,  received,    KEEP_WRITER
            999, true,  false, received,    KEEP_WRITER
            999, true,  true,  nothing,     KEEP_WRITER
            """)
    void decides(long checks, boolean template, boolean blocked, String work, SuspensionRule.Action action) {
        boolean untried = work.equals("untried");
        SuspensionRule.Waiting waiting =
                new SuspensionRule.Waiting(untried, untried || work.equals("transaction"), work.equals("received"));

        assertThat(SuspensionRule.decide(checks, template, () -> blocked, waiting))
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
