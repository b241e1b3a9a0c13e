package dev.corrosion.spring.autoconfigure;

import dev.corrosion.internal.BackOff;
import java.time.Duration;

/** Decides when a context is restarted after an error, and when that is given up. Counts time in checks. Not thread-safe. */
final class RecoveryPolicy {

    static final Duration INTERVAL = Duration.ofSeconds(1);

    /** Checks without a lack of memory before a restart, which needs memory itself. */
    private static final int CALM = 2;

    /** Checks for which a failed node may wait for memory, or for its close. */
    static final int PATIENCE = 180;

    private static final BackOff BETWEEN = new BackOff(Duration.ofSeconds(10), Duration.ofMinutes(5));

    /** Checks after a restart from which the next error counts as the first. */
    private static final int FORGOTTEN = 600;

    enum Step {
        WAIT,
        RESTART,
        GIVE_UP
    }

    private long shortages;
    private boolean suspect;
    private long calm = CALM;
    private long starved;
    private long restarts;
    private long sinceRestart = FORGOTTEN;

    /** @param shortages see {@link dev.corrosion.internal.Errors#shortages} */
    RecoveryPolicy(long shortages) {
        this.shortages = shortages;
    }

    /**
     * @param failed whether a thread of a node has failed
     * @param possible whether the context can be restarted now
     */
    Step check(long shortagesNow, boolean failed, boolean possible) {
        calm = shortagesNow == shortages ? calm + 1 : 0;
        suspect |= calm == 0;
        shortages = shortagesNow;
        starved = failed && calm < CALM ? starved + 1 : 0;
        if (starved > PATIENCE) {
            return Step.GIVE_UP;
        }
        if (++sinceRestart > FORGOTTEN) {
            restarts = 0;
        }
        boolean rested =
                restarts == 0 || sinceRestart >= BETWEEN.after(restarts - 1).dividedBy(INTERVAL);
        if (!(suspect || failed) || !possible || calm < CALM || !rested) {
            return Step.WAIT;
        }
        suspect = false;
        restarts++;
        sinceRestart = 0;
        return Step.RESTART;
    }
}
