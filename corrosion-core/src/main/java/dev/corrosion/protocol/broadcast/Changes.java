package dev.corrosion.protocol.broadcast;

import dev.corrosion.protocol.message.Message;
import java.util.List;

/**
 * Changes, sent by broadcast or in answer to a {@code SyncFetch}.
 *
 * @param keyTick the last tick of the sender's {@code KeyClock}; 0 if it has none, or the changes are not on the wire
 */
public record Changes(List<VersionPart> parts, long keyTick) implements Message {

    public Changes {
        parts = List.copyOf(parts);
    }

    public Changes(List<VersionPart> parts) {
        this(parts, 0);
    }

    /** Returns the approximate size in memory, in bytes. */
    public long estimatedBytes() {
        long bytes = 0;
        for (VersionPart part : parts) {
            bytes += part.estimatedBytes();
        }
        return bytes;
    }
}
