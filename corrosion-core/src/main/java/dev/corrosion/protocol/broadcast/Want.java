package dev.corrosion.protocol.broadcast;

import dev.corrosion.protocol.message.Message;
import java.util.List;

/**
 * Request for versions announced by {@link Announcement}, if the receiver still has them in memory. Answered by {@link Changes}
 * or a {@link VersionHead}.
 */
public record Want(List<VersionId> versions) implements Message {

    public Want {
        versions = List.copyOf(versions);
    }
}
