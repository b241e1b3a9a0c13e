package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import java.net.InetSocketAddress;

/**
 * A present member as seen by the broadcast.
 *
 * @param address address on which it listens
 * @param region name of its region, whose members are near each other; empty if it has none
 */
public record BroadcastPeer(ActorId id, InetSocketAddress address, String region) {}
