package dev.corrosion.protocol.broadcast;

import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SyncFetch;
import java.util.List;

/** Changes, sent by broadcast or in answer to a {@link SyncFetch}. */
public record Changes(List<VersionPart> parts) implements Message {

    public Changes {
        parts = List.copyOf(parts);
    }
}
