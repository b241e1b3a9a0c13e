package dev.corrosion.broadcast;

import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import org.jspecify.annotations.Nullable;

/** A version to be sent, with its changes or only its number. Compared by identity. */
final class OutgoingVersion {

    private static final int ID_BYTES = 32;

    private final VersionId id;
    private final @Nullable VersionPart part;
    private final int bytes;

    /** Creates an entry that is sent with its changes. */
    OutgoingVersion(VersionPart part) {
        this(new VersionId(part.actor(), part.version()), part);
    }

    /** Creates an entry with an existing number object. */
    OutgoingVersion(VersionId id, VersionPart part) {
        this.id = id;
        this.part = part;
        this.bytes = part.estimatedBytes();
    }

    /** Creates an entry that is only announced. */
    OutgoingVersion(VersionId id) {
        this.id = id;
        this.part = null;
        this.bytes = ID_BYTES;
    }

    VersionId id() {
        return id;
    }

    @Nullable VersionPart part() {
        return part;
    }

    /** Returns whether the version is worth a second hop in a small cluster, to cross to each region only once. */
    boolean isLarge() {
        return part == null || bytes >= Routes.LARGE_BYTES;
    }

    int bytes() {
        return bytes;
    }
}
