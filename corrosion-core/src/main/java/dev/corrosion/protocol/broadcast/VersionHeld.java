package dev.corrosion.protocol.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.message.Message;

/** Answer to {@link AwaitVersion}: the version is stored on the sender's disk. */
public record VersionHeld(ActorId actor, long version) implements Message {}
