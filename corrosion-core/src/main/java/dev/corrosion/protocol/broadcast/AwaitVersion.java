package dev.corrosion.protocol.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.message.Message;

/**
 * Request to confirm as soon as a version is stored on the receiver's disk. Answered by {@link VersionHeld}.
 *
 * @param timeoutMillis time after which the sender stops waiting
 */
public record AwaitVersion(ActorId actor, long version, long timeoutMillis) implements Message {}
