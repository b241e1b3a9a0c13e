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
        private boolean fetching;
        private long missing = Long.MAX_VALUE;
        private int failedFetches;
        private long askAt;
        private long progressAt;
    }

    private final Map<ActorId, Attempt> attempts = new HashMap<>();
    private long now;
    private long foundAt;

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
        List<Attempt> active = attempts(present).filter(this::isActive).toList();
        long room = active.stream().anyMatch(attempt -> attempt.fetching)
                ? 0
                : Math.min(FIRST_MEMBERS + now / ONE_MORE_MEMBER, MAX_MEMBERS) - active.size();
        List<ActorId> due = new ArrayList<>();
        for (ActorId member : present) {
            Attempt attempt = attempts.get(member);
            if (attempt == null && room > 0) {
                room--;
                attempt = new Attempt();
                attempt.progressAt = foundAt;
                attempts.put(member, attempt);
            }
            if (attempt != null && isActive(attempt) && attempt.askAt <= now) {
                attempt.askAt = Long.MAX_VALUE;
                due.add(member);
            }
        }
        return due;
    }

    private Stream<Attempt> attempts(List<ActorId> members) {
        return members.stream().map(attempts::get).filter(Objects::nonNull);
    }

    private boolean isActive(Attempt attempt) {
        return !attempt.stopping && now - attempt.progressAt <= STALL;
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
        attempt.stopping = reply.stopping();
        attempt.fetching = reply.fetching() && attempt.failedFetches < MAX_FAILED_FETCHES;
        if (attempt.fetching) {
            attempt.progressAt = now;
            foundAt = now; // no further member is asked meanwhile, so their time begins if this one fails
        }
    }

    /** Records that a request has ended without a confirmation. */
    public void ended(ActorId member) {
        Objects.requireNonNull(attempts.get(member)).askAt = now + Math.min(now / 4, MAX_PAUSE);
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
        return now % MAX_PAUSE == 1 && attempts.values().stream().noneMatch(attempt -> attempt.answered);
    }

    /**
     * Returns why the node should give up, or nothing while it should wait.
     *
     * @param mayFindOthers whether there are seed nodes or absent members to look for
     * @param hasNewWrites whether this node has writes that no other is known to have
     */
    public Optional<Failure> failure(List<ActorId> present, boolean mayFindOthers, boolean hasNewWrites) {
        List<Attempt> answered =
                attempts(present).filter(attempt -> attempt.answered).toList();
        boolean someAreSilent = answered.size() < present.size();
        boolean searches = mayFindOthers && !hasMetStopping();
        if (answered.stream().anyMatch(this::isActive)
                || (someAreSilent && now - foundAt <= (hasNewWrites ? STALL : SHORT_SILENCE))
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
