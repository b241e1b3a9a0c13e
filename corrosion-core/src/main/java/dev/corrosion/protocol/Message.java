package dev.corrosion.protocol;

/** A message between nodes. */
public sealed interface Message
        permits SwimPacket,
                PushPull,
                Changes,
                EmptyVersions,
                VersionHead,
                Have,
                Want,
                SyncMessage,
                KnownTables,
                ClockReading,
                AwaitVersion,
                VersionHeld {}
