package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares complete views, digest first: a request contains only a digest; if the digests differ, the reply contains
 * the complete view of the receiver; if the requester learns nothing from it, it sends its own view. A member that is
 * considered gone is told so, because otherwise it could not refute.
 *
 * <p>After members have joined or left, a node compares with its successor until both agree. The successors form one cycle, so a
 * node that has missed a rumor is the successor of one that has not, even if its own view has long been quiet.
 */
final class ViewExchange {

    /** Periodic comparisons that are left out in a row while members join or leave. Rumors on their way make all views differ then. */
    private static final int MAX_SKIPPED = 3;

    /** Comparisons with the successor after a change. Views that still differ are left to the periodic comparison. */
    private static final int MAX_ATTEMPTS = 4;

    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable members;
    private final Neighbours neighbours;
    private final MembershipUpdates news;
    private final RepairBudget budget;
    private final EffectCollector outbox;
    private boolean settling;
    private int skipped;
    private long revision;
    private long settledAt;
    private boolean timerRunning;
    private int attempts;

    /** The successor that has been asked, until its view agrees. */
    private @Nullable ActorId awaited;

    ViewExchange(
            SwimConfig config,
            LocalMember self,
            MemberTable members,
            Neighbours neighbours,
            MembershipUpdates news,
            RepairBudget budget,
            EffectCollector outbox) {
        this.config = config;
        this.self = self;
        this.members = members;
        this.neighbours = neighbours;
        this.news = news;
        this.budget = budget;
        this.outbox = outbox;
    }

    void ask(InetSocketAddress address) {
        outbox.add(new SwimEffect.Exchange(address, new PushPull(self.record(), digest(), List.of())));
    }

    void requested(PushPull question, long now) {
        news.hear(question, now);
        boolean wantsAnswer = question.members().isEmpty() && question.digest() != digest();
        outbox.add(new SwimEffect.Answer(
                wantsAnswer ? everything(question.from(), now) : new PushPull(self.record(), digest(), List.of())));
    }

    void received(PushPull answer, long now) {
        news.hear(answer, now);
        MemberRecord from = answer.from();
        if (from.id().equals(awaited) && answer.digest() == digest()) {
            awaited = null;
        }
        boolean hasMore = !answer.members().isEmpty() || isTakenForGone(from);
        if (hasMore && answer.digest() != digest()) {
            outbox.add(new SwimEffect.Exchange(from.address(), everything(from, now)));
        }
    }

    void periodDue(long now) {
        startPeriod(1);
        if (!settling || skipped++ == MAX_SKIPPED) {
            askNeighbour();
        }
        news.forgetGone(now);
    }

    /** After a partition both sides consider each other down and stop probing: only this exchange reunites them. */
    void askDownMember() {
        MemberRecord down = members.chooseDown();
        if (down != null) {
            ask(down.address());
        }
    }

    /** @param share the part of the period that is left, which keeps nodes that start together out of step */
    void startPeriod(double share) {
        outbox.timer(new SwimTimer.PushPullPeriod(), (long) (share * config.pushPullNanos(members.clusterSize())));
    }

    /** A node whose neighbours change may miss a rumor, so it compares its view once members have stopped joining and leaving. */
    void compareWhenSettled(long now) {
        if (revision != members.revision()) {
            revision = members.revision();
            settledAt = now + quietTime();
            settling = true;
            attempts = 0;
            if (!timerRunning) {
                startTimer(quietTime());
            }
        }
    }

    void settledDue(long now) {
        timerRunning = false;
        if (settling && now - settledAt < 0) {
            startTimer(settledAt - now);
        } else if (settling || (awaited != null && budget.hasRoom())) {
            settling = false;
            askSuccessor();
        }
    }

    private void askSuccessor() {
        skipped = 0;
        MemberRecord successor = neighbours.nextAlive();
        awaited = successor == null ? null : successor.id();
        if (successor != null) {
            ask(successor.address());
            if (++attempts < MAX_ATTEMPTS) {
                startTimer(quietTime());
            }
        }
    }

    private long quietTime() {
        return outbox.longestPause() * 3 / 2;
    }

    private void startTimer(long nanos) {
        timerRunning = true;
        outbox.timer(new SwimTimer.ViewSettled(), nanos);
    }

    private void askNeighbour() {
        skipped = 0;
        neighbours.choose(1, true).forEach(member -> ask(member.address()));
    }

    private long digest() {
        return members.digest() + MemberTable.digest(self.record());
    }

    /**
     * Gone members are announced for half of the retention time and remembered by the receiver for the other half, so
     * that they do not circulate forever.
     */
    private PushPull everything(MemberRecord to, long now) {
        long deadline = now - config.options().retention().toNanos() / 2;
        List<MemberRecord> told = members.presentOrGoneSince(deadline);
        MemberRecord held = members.get(to.id());
        if (held != null && isTakenForGone(to) && !told.contains(held)) {
            told.add(held);
        }
        return new PushPull(self.record(), digest(), told);
    }

    private boolean isTakenForGone(MemberRecord member) {
        MemberRecord held = members.get(member.id());
        return held != null && !held.isPresent();
    }
}
