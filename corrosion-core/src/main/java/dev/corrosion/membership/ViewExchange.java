package dev.corrosion.membership;

import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Compares complete views, digest first: a request contains only a digest; if the digests differ, the reply contains
 * the complete view of the receiver; if the requester learns nothing from it, it sends its own view. A member that is
 * considered gone is told so, because otherwise it could not refute.
 */
final class ViewExchange {

    /** Periodic comparisons that are left out in a row while members join or leave. Rumors on their way make all views differ then. */
    private static final int MAX_SKIPPED = 3;

    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable members;
    private final Neighbours neighbours;
    private final MembershipUpdates news;
    private final EffectCollector outbox;
    private boolean settling;
    private int skipped;
    private long revision;
    private long settledAt;

    ViewExchange(
            SwimConfig config,
            LocalMember self,
            MemberTable members,
            Neighbours neighbours,
            MembershipUpdates news,
            EffectCollector outbox) {
        this.config = config;
        this.self = self;
        this.members = members;
        this.neighbours = neighbours;
        this.news = news;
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
            settledAt = now + outbox.longestPause() * 3 / 2;
            if (!settling) {
                settledDue(now);
            }
        }
    }

    void settledDue(long now) {
        settling = now - settledAt < 0;
        if (settling) {
            outbox.timer(new SwimTimer.ViewSettled(), settledAt - now);
        } else {
            askNeighbour();
        }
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
