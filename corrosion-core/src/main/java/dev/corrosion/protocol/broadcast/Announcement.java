package dev.corrosion.protocol.broadcast;

import dev.corrosion.protocol.message.Message;
import java.util.List;

/** Announcement of versions that the sender has. The receiver answers with a {@link Want} if it misses any. */
public record Announcement(List<VersionId> versions) implements Message {

    /** Maximum number of versions in a message. */
    public static final int MAX_VERSIONS = 512;

    public Announcement {
        versions = List.copyOf(versions);
    }
}
