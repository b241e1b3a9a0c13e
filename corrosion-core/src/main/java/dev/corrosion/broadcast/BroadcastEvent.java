package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import java.net.InetSocketAddress;

/** Event handled by the state machine. */
public sealed interface BroadcastEvent {

    /** The present members have changed. */
    record ViewChanged(Routes routes) implements BroadcastEvent {}

    /** A local version was committed that fits a frame. */
    record Committed(VersionPart part) implements BroadcastEvent {}

    /** A local version was committed that peers must fetch, usually because it is too large to be pushed. */
    record CommittedLarge(long version) implements BroadcastEvent {}

    /** A frame was received: changes, a head, an announcement or a request. */
    record Received(ActorId from, InetSocketAddress address, Message message) implements BroadcastEvent {}

    /** The transport dropped a frame to this peer. */
    record Shed(InetSocketAddress to) implements BroadcastEvent {}

    /** The transport has replaced a dead link to a peer, with which frames may have been lost. */
    record LinkReplaced(InetSocketAddress to) implements BroadcastEvent {}

    /** A snapshot has replaced the database, so remembered changes may belong to rows that it no longer has. */
    record ContentReplaced() implements BroadcastEvent {}

    /** Tombstones were collected, so remembered changes would give a new node rows whose deletion it never gets. */
    record HorizonMoved() implements BroadcastEvent {}

    /** The timer has fired. */
    record Tick() implements BroadcastEvent {}

    /** The queued events have been handled: send what was collected. */
    record Flush() implements BroadcastEvent {}
}
