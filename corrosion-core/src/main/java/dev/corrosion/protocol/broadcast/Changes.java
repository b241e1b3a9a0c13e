package dev.corrosion.protocol.broadcast;

import dev.corrosion.protocol.message.Message;
import java.util.List;

/** Changes, sent by broadcast or in answer to a {@code SyncFetch}. */
public record Changes(List<VersionPart> parts) implements Message {

    public Changes {
        parts = List.copyOf(parts);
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
