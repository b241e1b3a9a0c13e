package dev.corrosion.jdbc;

import dev.corrosion.store.WaitingWrite;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides when an idle transaction is suspended for the writes of other threads.
 *
 * <p>A method may be waiting for one of those writes, and would then wait for ever. Java does not tell what a thread waits
 * for, so the rule is a deadlock timeout. Suspending a method that is merely slow fails it if the other write conflicts
 * with it. Therefore the timeout depends on two signs of a deadlock: the thread is blocked on another thread, and the
 * method uses the template, whose calls change threads as a matter of course. Without either sign there is no timeout.
 */
final class SuspensionRule {

    static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    /** 1 s. Unlike time, checks do not add up while the whole process is paused. */
    private static final int CHECKS_IF_BLOCKED = 100;

    /** 5 s, for a method that polls or calls its own application through a socket. */
    private static final int CHECKS_WITH_TEMPLATE = 500;

    enum Action {
        KEEP_WRITER,

        /** Lets single writes pass, and takes the writer back. Other transactions keep waiting. */
        LET_WRITES_PASS,

        /** Gives up the writer until the next call of the transaction. */
        RELEASE_WRITER
    }

    private SuspensionRule() {}

    /**
     * @param idleChecks checks since the last call of the transaction
     * @param rested whether the transaction has been idle for as long as its last replay took, which limits the share of replays
     */
    static Action decide(
            long idleChecks,
            boolean rested,
            boolean usesTemplate,
            BooleanSupplier blocked,
            Predicate<WaitingWrite> waiting) {
        boolean single = waiting.test(WaitingWrite.SINGLE);
        boolean local = single || waiting.test(WaitingWrite.TRANSACTION);
        if (idleChecks >= CHECKS_WITH_TEMPLATE && usesTemplate && local) {
            return Action.RELEASE_WRITER;
        }
        if (idleChecks >= CHECKS_IF_BLOCKED) {
            boolean awaited = local || (usesTemplate && waiting.test(WaitingWrite.RECEIVED));
            return awaited && blocked.getAsBoolean() ? Action.RELEASE_WRITER : Action.KEEP_WRITER;
        }
        return idleChecks > 0 && rested && usesTemplate && single && blocked.getAsBoolean()
                ? Action.LET_WRITES_PASS
                : Action.KEEP_WRITER;
    }

    /** Returns whether a thread waits for another one, as opposed to running, reading from a socket or sleeping. */
    static boolean isBlocked(Thread thread) {
        return switch (thread.getState()) {
            case BLOCKED, WAITING -> true;
            case TIMED_WAITING -> !isSleeping(thread);
            default -> false;
        };
    }

    private static boolean isSleeping(Thread thread) {
        for (StackTraceElement frame : thread.getStackTrace()) {
            if (frame.getClassName().equals(Thread.class.getName())
                    && frame.getMethodName().startsWith("sleep")) {
                return true;
            }
        }
        // A thread that has woken up meanwhile is not blocked either.
        return thread.getState() != Thread.State.TIMED_WAITING;
    }
}
