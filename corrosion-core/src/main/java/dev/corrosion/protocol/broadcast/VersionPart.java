package dev.corrosion.protocol.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import java.util.List;

/**
 * Part of a version: its remaining changes with sequence numbers from {@code fromSeq} to {@code toSeq}.
 *
 * @param actor author of the version
 * @param version number of the version
 * @param fromSeq first covered sequence number
 * @param toSeq last covered sequence number
 * @param last whether this part ends the version
 * @param changes changes by sequence number; those overwritten by later versions are missing
 * @param fillsCells whether an update in a pushed or intact version wrote a cell for the first time, as in a column that is
 *     newer than its row. Such a change looks like one of an insert
 * @param intact whether this part ends a fetched version that is known to have lost no change
 * @param estimatedBytes approximate size in memory and in a frame; kept because each queue asks for it
 */
public record VersionPart(
        ActorId actor,
        long version,
        long fromSeq,
        long toSeq,
        boolean last,
        List<Change> changes,
        boolean fillsCells,
        boolean intact,
        int estimatedBytes) {

    public VersionPart(
            ActorId actor,
            long version,
            long fromSeq,
            long toSeq,
            boolean last,
            List<Change> changes,
            boolean fillsCells,
            boolean intact) {
        this(actor, version, fromSeq, toSeq, last, changes, fillsCells, intact, estimate(changes));
    }

    public VersionPart(ActorId actor, long version, long fromSeq, long toSeq, boolean last, List<Change> changes) {
        this(actor, version, fromSeq, toSeq, last, changes, false, false);
    }

    public VersionPart {
        if (version < 1 || fromSeq < 0 || toSeq < fromSeq) {
            throw new IllegalArgumentException(
                    "invalid part of a version: version " + version + ", seq " + fromSeq + " to " + toSeq);
        }
        changes = List.copyOf(changes);
    }

    public boolean isWhole() {
        return fromSeq == 0 && last;
    }

    private static int estimate(List<Change> changes) {
        int bytes = 40;
        for (Change change : changes) {
            bytes += change.estimatedBytes();
        }
        return bytes;
    }
}
