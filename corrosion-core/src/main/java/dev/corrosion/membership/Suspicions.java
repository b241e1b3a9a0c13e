package dev.corrosion.membership;

import dev.corrosion.ActorId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Suspicion subprotocol of Lifeguard. The timeout of a suspect is long while only one member accuses it, and shrinks
 * with each further accuser to {@code max - (max - min) * ln(c + 1) / ln(k + 1)} with {@code c} of {@code k}
 * confirmations.
 *
 * <p>Beyond Lifeguard, a member that refuted recently gets more time, because it has proved to come back: each
 * refutation adds the minimum timeout once more, and its weight halves every {@link #HALF_LIFE}.
 */
final class Suspicions {

    /** Suspects that wait for a probe by this node. */
    private static final int MAX_TO_VERIFY = 8;

    /** In nanoseconds. */
    static final long HALF_LIFE = 600_000_000_000L;

    private static final long FALSE_ALARM_HALF_LIFE = Duration.ofMinutes(1).toNanos();

    /** Smaller weights count as zero. */
    private static final double LEAST_CREDIT = 0.01;

    /** Weighted number of recent refutations. */
    private record Credit(double refutations, long at) {

        double now(long now) {
            return refutations * Math.pow(0.5, (double) (now - at) / HALF_LIFE);
        }
    }

    private static final class Case {
        private final long began;
        private final long min;
        private final long max;
        private final int wanted;
        private final List<ActorId> accusers = new ArrayList<>();
        private long due;
        private boolean probed;

        Case(long began, long min, long max, int wanted) {
            this.began = began;
            this.min = min;
            this.max = max;
            this.wanted = wanted;
            this.due = began + max;
        }

        /** Returns false if the accuser is already known. */
        boolean accusedBy(ActorId accuser) {
            if (accusers.size() > wanted || accusers.contains(accuser)) {
                return false;
            }
            accusers.add(accuser);
            int confirmations = accusers.size() - 1;
            if (confirmations > 0) {
                double done = Math.log(confirmations + 1.0) / Math.log(wanted + 1.0);
                due = Math.min(due, began + max - (long) ((max - min) * Math.min(1, done)));
            }
            return true;
        }
    }

    private final Map<ActorId, Case> cases = new HashMap<>();
    private final Map<ActorId, Credit> credits = new HashMap<>();
    private final Deque<ActorId> toVerify = new ArrayDeque<>();
    private double falseAlarms;
    private long falseAlarmsAt;

    /**
     * Opens a suspicion.
     *
     * @param min timeout after all confirmations
     * @param max timeout without confirmations
     * @param wanted number of confirmations for the minimum timeout
     * @return when the timeout ends
     */
    long open(ActorId suspect, @Nullable ActorId accuser, long now, long min, long max, int wanted) {
        Case opened = new Case(now, min, wanted == 0 ? min : max, wanted);
        if (accuser != null) {
            opened.accusedBy(accuser);
        }
        cases.put(suspect, opened);
        return opened.due;
    }

    /** Adds an accuser and returns whether it counts as a new confirmation. */
    boolean confirm(ActorId suspect, ActorId accuser) {
        Case open = cases.get(suspect);
        return open != null && open.accusedBy(accuser);
    }

    /** Records that a suspect has not answered a probe of this node. */
    void probed(ActorId suspect) {
        Case open = cases.get(suspect);
        if (open != null) {
            open.probed = true;
        }
    }

    boolean isProbed(ActorId member) {
        Case open = cases.get(member);
        return open != null && open.probed;
    }

    /** Extends the timeout. */
    void postpone(ActorId suspect, long due) {
        Case open = cases.get(suspect);
        if (open != null) {
            open.due = due;
        }
    }

    long began(ActorId suspect) {
        return Objects.requireNonNull(cases.get(suspect)).began;
    }

    /** Returns when the timeout of a suspect ends. */
    long due(ActorId suspect) {
        Case open = cases.get(suspect);
        if (open == null) {
            throw new IllegalStateException(suspect + " is not suspected");
        }
        return open.due;
    }

    /** Returns whether the timer belongs to the current timeout. */
    boolean isDue(SwimTimer.Suspicion timer) {
        Case open = cases.get(timer.member());
        return open != null && open.due == timer.due();
    }

    /** Records a refutation, before the suspicion is closed. */
    void refuted(ActorId id, long now) {
        double refutations = credit(id, now) + 1;
        credits.put(id, new Credit(refutations, now));
        Case open = cases.get(id);
        if (open != null && !open.accusers.isEmpty()) {
            falseAlarms = falseAlarms(now) + 1 / refutations;
            falseAlarmsAt = now;
        }
    }

    /**
     * Returns the weighted number of recent accusations in the whole cluster that were refuted. Repeated accusations of one member
     * weigh less and less, since they say nothing about the other members.
     */
    double falseAlarms(long now) {
        return falseAlarms == 0
                ? 0
                : falseAlarms * Math.pow(0.5, (double) (now - falseAlarmsAt) / FALSE_ALARM_HALF_LIFE);
    }

    /** Returns the weighted number of recent refutations. */
    double credit(ActorId id, long now) {
        Credit credit = credits.get(id);
        if (credit == null) {
            return 0;
        }
        double left = credit.now(now);
        if (left < LEAST_CREDIT) {
            credits.remove(id);
            return 0;
        }
        return left;
    }

    /** Removes everything about a member. */
    void forget(ActorId id) {
        credits.remove(id);
    }

    void close(ActorId suspect) {
        cases.remove(suspect);
    }

    /** Queues a suspect for a probe by this node. */
    void verify(ActorId suspect) {
        if (toVerify.size() < MAX_TO_VERIFY && !toVerify.contains(suspect)) {
            toVerify.add(suspect);
        }
    }

    /** Returns the next suspect to probe, or null. */
    @Nullable ActorId nextToVerify() {
        ActorId next = toVerify.poll();
        while (next != null && !cases.containsKey(next)) {
            next = toVerify.poll();
        }
        return next;
    }
}
