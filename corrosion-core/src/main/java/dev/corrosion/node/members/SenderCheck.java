package dev.corrosion.node.members;

import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.transport.Peer;

/** Rejects membership messages that name another sender than the link does, or a run far in the future. Any thread. */
final class SenderCheck {

    private final IncarnationCheck plausible;
    private final NodeCounters counters;
    private final RateLimitedLog warnings;

    SenderCheck(NodeContext context, IncarnationCheck plausible, QueuedLog log) {
        this.plausible = plausible;
        this.counters = context.counters();
        this.warnings = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, context.loop()::now);
    }

    /** Returns the sender that a {@link PushPull} or a {@link SwimPacket} names. */
    static MemberRecord sender(Message message) {
        return message instanceof PushPull view ? view.from() : ((SwimPacket) message).from();
    }

    /** Returns whether the message may be handled. A rejection is counted and logged. */
    boolean accepts(Peer from, Message message) {
        MemberRecord sender = sender(message);
        if (!sender.id().equals(from.actorId())) {
            return reject("Dropped a membership message of {}, which claims to come from {}", from, sender.id());
        }
        if (!isPlausible(message)) {
            return reject(
                    "Dropped a message from {}, which names a run more than ten years ahead of this node. Check the clocks of both machines, and restart a node that started with its clock ahead",
                    from);
        }
        return true;
    }

    private boolean isPlausible(Message message) {
        return message instanceof PushPull view ? plausible.isTrueOf(view) : plausible.isTrueOf((SwimPacket) message);
    }

    private boolean reject(String warning, Object... arguments) {
        counters.messagesRejected.increment();
        warnings.warn(warning, arguments);
        return false;
    }
}
