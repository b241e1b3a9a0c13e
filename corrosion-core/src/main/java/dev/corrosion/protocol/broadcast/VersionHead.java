package dev.corrosion.protocol.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.message.Message;

/** Announcement of a version that is too large for a broadcast. The receiver fetches it. */
public record VersionHead(ActorId actor, long version) implements Message {}
