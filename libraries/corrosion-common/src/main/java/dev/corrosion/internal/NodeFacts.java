package dev.corrosion.internal;

import java.net.InetAddress;
import java.util.Optional;

/**
 * What a node knows of itself without reading its database, which its status does.
 *
 * @param mayStopLast whether it needs no warning that no other node keeps the data: in tests, in development mode, and without a cluster
 * @param requiresData whether no timeout lets it answer before it has had the data of its cluster. Its SQL waits meanwhile
 * @param isOnlySeed whether it has no present member, and all its seed nodes resolve to its own address. A name that lists the running
 *     nodes then shows that there is no other, whereas silence could also be a firewall
 * @param awaitsSeeds whether it is a new seed node that has met no node with data and no refusal, so that its cluster may be yet to begin
 * @param hasDiskFailure whether the disk is full or has failed. The node still answers queries then, and might not open again
 * @param hasDamagedRows whether it has found damaged rows, and therefore refuses all writes until it is opened again
 */
public record NodeFacts(
        Optional<InetAddress> advertisedHost,
        boolean mayStopLast,
        boolean requiresData,
        boolean isOnlySeed,
        boolean awaitsSeeds,
        boolean hasDiskFailure,
        boolean hasDamagedRows) {}
