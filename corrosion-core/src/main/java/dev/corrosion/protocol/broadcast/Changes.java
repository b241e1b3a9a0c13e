package dev.corrosion.protocol.broadcast;

import dev.corrosion.protocol.message.Message;
import java.util.List;

/** Changes, sent by broadcast or in answer to a {@code SyncFetch}. */
public record Changes(List<VersionPart> parts) implements Message {

    public Changes {
        parts = List.copyOf(parts);
    }
}
