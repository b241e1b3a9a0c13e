package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.sync.HandOverReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Decides which members a stopping node asks to take over its versions, and when it gives up. The node asks a few members, and more while
 * none of them fetches. It waits for as long as one makes progress.
 *
 * <p>A node cannot know whose disk outlasts the stop. So while it finds no member that keeps running, it gives its versions to all that
 * stop, and stays until it has theirs.
 *
 * <p>Time is counted in ticks, so that a pause of this node is not taken for the silence of others. Not thread-safe.
 */
public final class HandOverSchedule {

    public static final Duration TICK = Duration.ofMillis(20);

    /** Longest wait without progress. It outlasts the longest pause between two attempts to open a link. */
    private static final long STALL = ticks(6000);

    /** Wait for a first answer if other nodes are known to have all writes of this one. */
    private static final long SHORT_SILENCE = ticks(1000);

    /** Wait for a seed node or an absent member to answer a probe. */
    private static final long SEARCH = ticks(500);

    private static final long MAX_PAUSE = ticks(200);
    private static final long ONE_MORE_MEMBER = ticks(60);
    private static final int FIRST_MEMBERS = 2;
    private static final int MAX_MEMBERS = 16;

    /** Fetches without a result after which further ones are no progress, as on a full disk. */
    private static final int MAX_FAILED_FETCHES = 5;

    /** Why no member has taken over. */
    public enum Failure {
        LAST_NODE("no other member keeps running"),
        UNREACHABLE("no other node answers or accepts this one (see earlier warnings)"),
        NOT_STORED("the members that answer do not store them (see their logs)"),
        TIMED_OUT("the time for the shutdown is over (raise spring.lifecycle.timeout-per-shutdown-phase)"),
        DISK_STALLED("the disk does not answer, and a transaction is sent only after its flush"),
        DAMAGED("the database is damaged, and passes its writes on only when it has healed"),
        COPIED("a copy of the database has the same actor ID");

        private final String reason;

        Failure(String reason) {
            this.reason = reason;
        }

        public String reason() {
            return reason;
        }
    }

    private static final class Attempt {
        private boolean answered;
        private boolean stopping;
        private boolean unfinished;

        /** Whether the member needs no further version of this node, or would not fetch it. */
        private boolean served;

        private boolean fetching;
        private long missing = Long.MAX_VALUE;
        private int failedFetches;
        private long askAt;
        private long progressAt;
        private long answeredAt;
    }

    private final Map<ActorId, Attempt> attempts = new HashMap<>();
    private long now;
    private long foundAt;
    private List<ActorId> lastPresent = List.of();
    private boolean stays;
    private boolean safe;

    /** Number of members that are being asked again and again. */
    private long polled;

    private static long ticks(long millis) {
        return millis / TICK.toMillis();
    }

    /**
     * Advances the time, and returns the members to ask now. Each request must be followed by {@link #ended}.
     *
     * @param present the members that are alive or suspect, in the order of preference
     */
    public List<ActorId> tick(List<ActorId> present) {
        now++;
        lastPresent = present;
        boolean staying = isStaying();
        polled = attempts(present).filter(this::isPending).count();
        // Members that stop must not delay the search for one that keeps running.
        List<Attempt> active = attempts(present)
                .filter(attempt -> isActive(attempt) && !attempt.stopping)
                .toList();
        long room = active.stream().anyMatch(attempt -> attempt.fetching)
                ? 0
                : Math.min(FIRST_MEMBERS + now / ONE_MORE_MEMBER, MAX_MEMBERS) - active.size();
        List<ActorId> due = new ArrayList<>();
        for (ActorId member : present) {
            Attempt attempt = attempts.get(member);
            if (attempt == null && room > 0) {
                room--;
                attempt = new Attempt();
                attempt.progressAt = staying ? now : foundAt;
                attempts.put(member, attempt);
            }
            if (attempt != null && isPending(attempt) && attempt.askAt <= now) {
                attempt.askAt = Long.MAX_VALUE;
                due.add(member);
            }
        }
        return due;
    }

    private Stream<Attempt> attempts(List<ActorId> members) {
        return members.stream().map(attempts::get).filter(Objects::nonNull);
    }

    /** Returns whether this node tries to give its versions to the member. */
    private boolean isActive(Attempt attempt) {
        boolean superfluous = safe && attempt.answered && !attempt.stopping;
        return !attempt.served && !superfluous && now - attempt.progressAt <= STALL;
    }

    /** Returns whether this node stays for the versions of the member. */
    private boolean isAwaited(Attempt attempt) {
        return stays && attempt.unfinished && now - attempt.answeredAt <= STALL;
    }

    private boolean isPending(Attempt attempt) {
        return isActive(attempt) || isAwaited(attempt);
    }

    /** Sets whether this node can take the versions of members that stop too. */
    public void stay(boolean able) {
        stays = able;
    }

    /** Returns whether this node stays for a member. */
    public boolean isStaying() {
        return attempts(lastPresent).anyMatch(this::isAwaited);
    }

    /** Records that the versions of this node no longer depend on this hand-over, which goes on only for members that stop too. */
    public void safe() {
        safe = true;
    }

    /** Returns whether the member should stay for this node. A node that has given up on it must say so, or both would wait. */
    public boolean needs(ActorId member) {
        Attempt attempt = attempts.get(member);
        return attempt == null ? lastPresent.contains(member) : isActive(attempt);
    }

    /** Records that a member has seen this node hold all that it will ever write. */
    public void finished(ActorId member) {
        Attempt attempt = attempts.get(member);
        if (attempt != null) {
            attempt.unfinished = false;
        }
    }

    /** Records that a member which has answered needs no further version, or would not fetch it. */
    public void served(ActorId member) {
        Objects.requireNonNull(attempts.get(member)).served = true;
    }

    /**
     * Records the answer of a member.
     *
     * @param missing number of versions that the member lacks; empty if the tombstone horizons differ
     */
    public void answered(ActorId member, OptionalLong missing, HandOverReply reply) {
        Attempt attempt = Objects.requireNonNull(attempts.get(member));
        if (missing.orElse(Long.MAX_VALUE) < attempt.missing) {
            attempt.failedFetches = 0;
            attempt.progressAt = now;
        } else if (attempt.fetching && !reply.fetching()) {
            attempt.failedFetches++;
        }
        attempt.missing = missing.orElse(attempt.missing);
        attempt.answered = true;
        attempt.answeredAt = now;
        attempt.served = false;
        attempt.stopping = reply.stopping();
        attempt.unfinished = reply.unfinished();
        attempt.fetching = reply.fetching() && attempt.failedFetches < MAX_FAILED_FETCHES;
        if (attempt.fetching) {
            attempt.progressAt = now;
            foundAt = now; // no further member is asked meanwhile, so their time begins if this one fails
        }
    }

    /** Records that a request has ended without a confirmation. */
    public void ended(ActorId member) {
        // The rate of requests must not grow with the size of a cluster that stops as a whole.
        long pause = Math.min(Math.min(now / 4, MAX_PAUSE) * Math.max(1, polled / MAX_MEMBERS), STALL / 3);
        Objects.requireNonNull(attempts.get(member)).askAt = now + pause;
    }

    /** Records that the members must wait for this node, which commits a write or copies a snapshot. */
    public void busy() {
        for (Attempt attempt : attempts.values()) {
            if (attempt.answered) {
                attempt.progressAt = now;
                attempt.failedFetches = 0;
            }
        }
    }

    /** Records a sign that a node will soon be a member. */
    public void found() {
        foundAt = Math.min(now, STALL);
    }

    /** Returns whether to look for nodes that are no present members now. */
    public boolean isSearchDue() {
        return !safe && now % MAX_PAUSE == 1 && attempts.values().stream().noneMatch(attempt -> attempt.answered);
    }

    /**
     * Returns why the hand-over should end, or nothing while the node should wait. The end is no failure if the versions are {@link #safe}.
     *
     * @param mayFindOthers whether there are seed nodes or absent members to look for
     * @param hasNewWrites whether this node has writes that no other is known to have
     */
    public Optional<Failure> failure(List<ActorId> present, boolean mayFindOthers, boolean hasNewWrites) {
        List<Attempt> answered =
                attempts(present).filter(attempt -> attempt.answered).toList();
        boolean someAreSilent = answered.size() < present.size();
        boolean searches = mayFindOthers && !safe && !hasMetStopping();
        if (answered.stream().anyMatch(this::isPending)
                || (someAreSilent && now - foundAt <= (hasNewWrites && !safe ? STALL : SHORT_SILENCE))
                || (searches && now - foundAt <= SEARCH)) {
            return Optional.empty();
        }
        if (answered.stream().anyMatch(attempt -> !attempt.stopping)) {
            return Optional.of(Failure.NOT_STORED);
        }
        return Optional.of(someAreSilent || searches ? Failure.UNREACHABLE : Failure.LAST_NODE);
    }

    private boolean hasMetStopping() {
        return attempts.values().stream().anyMatch(attempt -> attempt.stopping);
    }

    /** Returns the number of versions that the most complete member lacked; empty if none has answered. */
    public OptionalLong missing() {
        return attempts.values().stream()
                .mapToLong(attempt -> attempt.missing)
                .filter(missing -> missing < Long.MAX_VALUE)
                .min();
    }
}
