package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.IncompleteRows;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A version that has arrived completely and is not applied yet, or a range of empty ones. Equal to itself only. */
final class PendingVersion {

    private static final long CHANGE_BYTES = 100;

    /** One version alone does not fill the queue, however large it is. */
    private static final long MAX_COUNTED_CHANGES = HoldBackQueue.MAX_BYTES / 4 / CHANGE_BYTES;

    final ActorId actor;
    final VersionRange range;

    /** The whole version, or the part that has completed those on disk; null for empty versions. */
    final @Nullable VersionPart part;

    /** The message, reduced to this version. */
    final ReceivedVersions received;

    /** Time of its arrival, by the clock of {@link HoldBackQueue}. */
    final long since;

    /** Estimated size, including parts on disk, since they make the transaction longer that applies them. */
    final long bytes;

    /** Whether it changes one of the {@link PriorityTables}. */
    final boolean priority;

    /** Whether its parts on disk were found to update a missing row. They are not read again to ask that. */
    boolean lackedInsert;

    /** Whether a merge in sets has begun. If the version is still pending, that has failed and is not tried again. */
    boolean triedSets;

    PendingVersion(ReceivedVersions received, VersionPart part, boolean priority, long since) {
        this(
                received.with(new Changes(List.of(part))),
                part.actor(),
                new VersionRange(part.version(), part.version()),
                part,
                priority,
                since);
    }

    PendingVersion(ReceivedVersions received, ActorId actor, VersionRange empty, long since) {
        this(received.with(new EmptyVersions(actor, List.of(empty))), actor, empty, null, false, since);
    }

    private PendingVersion(
            ReceivedVersions received,
            ActorId actor,
            VersionRange range,
            @Nullable VersionPart part,
            boolean priority,
            long since) {
        this.received = received;
        this.actor = actor;
        this.range = range;
        this.part = part;
        this.priority = priority;
        this.since = since;
        long stored = part == null ? 0 : Math.min(part.fromSeq(), MAX_COUNTED_CHANGES) * CHANGE_BYTES;
        this.bytes = ApplyQueue.bytes(received.message()) + stored;
    }

    /** Returns whether it is known to be as its author wrote it. */
    boolean isIntact() {
        return !received.fetched() || (part != null && part.intact());
    }

    /** Returns what this version alone says about its rows. */
    IncompleteRows.Evidence evidence() {
        boolean isOriginal = isIntact() && (part == null || !part.fillsCells());
        return isOriginal ? IncompleteRows.Evidence.ORIGINAL : IncompleteRows.Evidence.NONE;
    }
}
