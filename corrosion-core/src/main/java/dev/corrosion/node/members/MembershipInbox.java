package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.PeerQuota;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;

/**
 * Bounds the member records in received messages that wait for the event loop, which take some hundred bytes each. A packet has a
 * few, and a view as many as there are members. Views have their own quota, so that no probe is dropped because a view waits.
 * Thread-safe.
 */
public final class MembershipInbox {

    /** Share of one peer; packets beyond it are dropped, as the network may do. */
    public static final int MAX_PACKET_RECORDS_OF_A_PEER = 1024;

    /** As many members as a node can know. */
    private static final int MAX_VIEW_RECORDS_OF_A_PEER = 16_384;

    /** The bound of each quota for all peers together. */
    private static final int MAX_RECORDS = 65_536;

    private final EventLoop loop;
    private final PeerQuota packets;
    private final PeerQuota views;

    MembershipInbox(EventLoop loop) {
        this.loop = loop;
        this.packets = new PeerQuota(MAX_RECORDS, MAX_PACKET_RECORDS_OF_A_PEER, "membership records", loop::now);
        this.views = new PeerQuota(MAX_RECORDS, MAX_VIEW_RECORDS_OF_A_PEER, "membership records in views", loop::now);
    }

    /** Runs the task on the event loop, unless the quota of the peer is exhausted. Returns whether the task was accepted. */
    boolean offer(ActorId from, SwimPacket packet, Runnable task) {
        return offer(packets, from, 1 + packet.gossip().size(), task);
    }

    /** A request with only a digest counts as a packet, so that a peer cannot queue thousands. */
    boolean offer(ActorId from, PushPull view, Runnable task) {
        return offer(
                view.members().isEmpty() ? packets : views,
                from,
                1 + view.members().size(),
                task);
    }

    private boolean offer(PeerQuota quota, ActorId from, int records, Runnable task) {
        if (!quota.acquire(from, records)) {
            return false;
        }
        loop.execute(() -> {
            quota.release(from, records);
            task.run();
        });
        return true;
    }
}
