package dev.corrosion.jdbc;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Decides when an idle transaction is suspended for the writes of other threads.
 *
 * <p>A method may be waiting for one of those writes, and would then wait for ever. A write that does the transaction no
 * harm therefore passes it as soon as its thread is blocked. Any other work would fail a method that is merely slow, and
 * Java does not tell what a thread waits for. So that work passes only after a deadlock timeout, which depends on two signs
 * of a deadlock: the thread is blocked on another thread, and the method uses the template, whose calls change threads as
 * a matter of course. Without either sign there is no timeout.
 */
final class SuspensionRule {

    static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

    /** 1 s. Unlike time, checks do not add up while the whole process is paused. */
    private static final int CHECKS_WITH_BOTH_SIGNS = 100;

    private static final int CHECKS_WITH_ONE_SIGN = 300;

    enum Action {
        KEEP_WRITER,

        /** Lets one write pass if its {@link PassingTrial} succeeds, and takes the writer back. */
        TRY_WRITE,

        /** Gives up the writer until the next call of the transaction. */
        RELEASE_WRITER
    }

    /**
     * What waits for the writer.
     *
     * @param untried a local write that can have a trial
     * @param local any local write or transaction
     * @param received changes of other nodes
     */
    record Waiting(boolean untried, boolean local, boolean received) {}

    private SuspensionRule() {}

    /** @param idleChecks checks since the last call of the transaction */
    static Action decide(long idleChecks, boolean usesTemplate, BooleanSupplier blocked, Waiting waiting) {
        if (idleChecks >= CHECKS_WITH_ONE_SIGN && waiting.local() && (usesTemplate || blocked.getAsBoolean())) {
            return Action.RELEASE_WRITER;
        }
        boolean any = waiting.local() || waiting.received();
        if (idleChecks >= CHECKS_WITH_BOTH_SIGNS && any && usesTemplate && blocked.getAsBoolean()) {
            return Action.RELEASE_WRITER;
        }
        return idleChecks > 0 && waiting.untried() && blocked.getAsBoolean() ? Action.TRY_WRITE : Action.KEEP_WRITER;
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
