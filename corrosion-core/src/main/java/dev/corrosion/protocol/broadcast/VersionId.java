package dev.corrosion.protocol.broadcast;

import dev.corrosion.ActorId;

/** Identifies a version of an actor. */
public record VersionId(ActorId actor, long version) {

    @Override
    public int hashCode() {
        // Computed for every change on every node. Actor IDs are random, so part of them suffices.
        return (int) (actor.value().getLeastSignificantBits() ^ ((version * 0x9E3779B97F4A7C15L) >>> 32));
    }
}
