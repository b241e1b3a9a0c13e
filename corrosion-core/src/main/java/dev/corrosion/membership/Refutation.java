package dev.corrosion.membership;

import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import org.jspecify.annotations.Nullable;

/** Responds to statements about this node itself. */
final class Refutation {

    private final SwimConfig config;
    private final LocalMember self;

    private final EffectCollector outbox;

    /** Timeout for a node elsewhere that may have this node's identity; null if no question is pending. */
    private SwimTimer.@Nullable ClaimTimeout claim;

    Refutation(SwimConfig config, LocalMember self, EffectCollector outbox) {
        this.config = config;
        this.self = self;

        this.outbox = outbox;
    }

    void hear(MemberRecord said) {
        if (said.incarnation() < self.record().incarnation()) {
            return;
        }
        if (said.address().equals(self.address())) {
            if (said.state() != Member.State.ALIVE
                    || said.incarnation() > self.record().incarnation()) {

                refute(said.incarnation());
            }
            return;
        }
        // Another node has, or had, this identity: possibly an earlier run of this node at another address. Ask it:
        // only a live node answers, and then both report the conflict. Without an answer, the identity is this node's.
        if (claim == null) {
            claim = new SwimTimer.ClaimTimeout(said.address(), said.incarnation());
            outbox.send(said.address(), new SwimPacket.Ping(0, self.id()));
            outbox.timer(claim, config.suspicionNanos(1));
        }
    }

    /** Returns whether the message was sent by another node with this node's identity. */
    boolean isRival(MemberRecord from) {
        if (!from.id().equals(self.id())) {
            return false;
        }
        if (!from.address().equals(self.address())) {
            claim = null;
            outbox.add(new SwimEffect.IdentityConflict(from.address()));
        }
        return true;
    }

    void unanswered(SwimTimer.ClaimTimeout timer) {
        if (timer.equals(claim)) {
            claim = null;
            if (self.record().incarnation() <= timer.incarnation()) {
                refute(timer.incarnation());
            }
        }
    }

    private void refute(long incarnation) {
        self.refute(incarnation);
        outbox.tell(new Rumor(self.record()));
        outbox.add(new SwimEffect.SelfChanged(self.record()));
    }
}
