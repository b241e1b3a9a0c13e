package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The evidence against each suspect. A suspicion is <em>confirmed</em> if a probe of this node has failed, or those of two other nodes
 * have. One report is not enough, since its sender may be the node that is cut off. An unconfirmed suspicion spreads so that the member can
 * refute it, but the rest of the node sees that member alive.
 *
 * <p>A member that has refuted confirmed suspicions gets more time for the next, because it has proved to come back.
 */
final class Suspicions {

    /** Accusers that confirm a suspicion. */
    static final int ACCUSERS = 2;

    /** A refutation counts half after this time, which is longer than the usual gaps between full garbage collections. */
    private static final long HALF_LIFE = Duration.ofMinutes(10).toNanos();

    /** Weighted number of recent refutations. */
    private record Credit(double refutations, long at) {}

    /** Why a member is suspected. */
    enum Evidence {
        /** Only one other node says so. The member is shown as alive, and is probed if it does not refute in time. */
        UNCONFIRMED,
        /** The same for a member that this node has not seen alive, and so shows as a suspect. */
        UNCONFIRMED_NEWCOMER,
        /** The member is only known from the last run of this node. It is down unless it is heard of in time. */
        REMEMBERED,
        /** Probes have failed. The member is down unless it refutes in time. */
        CONFIRMED;

        boolean sufficesForDown() {
            return this == CONFIRMED || this == REMEMBERED;
        }
    }

    static final class Case {
        final long began;
        final long timeout;
        final List<ActorId> accusers = new ArrayList<>();
        Evidence evidence;

        long due;

        Case(Evidence evidence, long began, long timeout) {
            this.evidence = evidence;
            this.began = began;
            this.timeout = timeout;
        }
    }

    private final Map<ActorId, Case> cases = new LinkedHashMap<>();
    private final Map<ActorId, Credit> credits = new HashMap<>();
    private long confirmations;

    Case open(ActorId suspect, Evidence evidence, long now, long timeout) {
        Case opened = new Case(evidence, now, timeout);
        cases.put(suspect, opened);
        return opened;
    }

    @Nullable Case of(ActorId member) {
        return cases.get(member);
    }

    void confirm(Case open) {
        open.evidence = Evidence.CONFIRMED;
        confirmations++;
    }

    /** Returns how many suspicions have ever been confirmed. */
    long confirmations() {
        return confirmations;
    }

    boolean isConfirmed(ActorId member) {
        Case open = cases.get(member);
        return open != null && open.evidence == Evidence.CONFIRMED;
    }

    /** Returns whether a suspect has had its time to refute. */
    boolean isOverdue(ActorId member, long now) {
        Case open = cases.get(member);
        return open != null && now - open.began >= open.timeout;
    }

    /** Returns whether a member has been suspected without a refutation since before this time. */
    boolean isSuspectedSince(ActorId member, long time) {
        Case open = cases.get(member);
        return open != null && time - open.began >= 0;
    }

    boolean isAccusedBy(ActorId member, ActorId accuser) {
        Case open = cases.get(member);
        return open != null && open.accusers.contains(accuser);
    }

    int accusers(ActorId member) {
        Case open = cases.get(member);
        return open == null ? 0 : open.accusers.size();
    }

    Set<ActorId> suspects() {
        return Collections.unmodifiableSet(cases.keySet());
    }

    /** Returns a member as the rest of the node sees it. */
    MemberRecord shown(MemberRecord member) {
        Case open = cases.get(member.id());
        return open == null || open.evidence != Evidence.UNCONFIRMED ? member : member.with(Member.State.ALIVE);
    }

    void close(ActorId suspect) {
        cases.remove(suspect);
    }

    void refuted(ActorId id, long now) {
        credits.put(id, new Credit(refutations(id, now) + 1, now));
    }

    boolean hasRefutedAfter(ActorId id, long time) {
        Credit credit = credits.get(id);
        return credit != null && credit.at() - time > 0;
    }

    /** Returns the weighted number of recent refutations. */
    double refutations(ActorId id, long now) {
        Credit credit = credits.get(id);
        return credit == null ? 0 : credit.refutations() * Math.pow(0.5, (double) (now - credit.at()) / HALF_LIFE);
    }

    void forget(ActorId id) {
        credits.remove(id);
    }
}
