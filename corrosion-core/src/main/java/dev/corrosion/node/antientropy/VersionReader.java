package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ChangePage;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.replica.ChangeReader;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SyncFetch;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads versions frame by frame in their current state: of a version that later ones have overwritten, only the
 * remaining changes are read. One thread at a time.
 */
final class VersionReader {

    /** Bytes of changes in one frame; a single change may be larger. */
    static final int FRAME_BYTES = 128 << 10;

    /** Frames of a large version that are read at once. A reader loses its cache with each commit between two reads. */
    private static final int FRAMES_OF_A_READ = 8;

    /** Ranges of empty versions in one frame. */
    private static final int MAX_EMPTY_RANGES = 1000;

    private record Wanted(ActorId actor, VersionRange range) {}

    private final List<ReplicatedTable> tables;
    private final Replica replica;
    private final int frameBytes;
    private final Deque<Wanted> ranges = new ArrayDeque<>();

    /** Requested versions that this node has not had so far. */
    private final Map<ActorId, RangeSet> unavailable = new LinkedHashMap<>();

    /** Current range and position; null before the first. */
    private @Nullable Wanted current;

    private long version;
    private long seq;
    private long allBytes;

    /** Changes read of the current version, and whether one of them fills a cell. */
    private long count;

    private boolean fillsCells;

    /** Whether a sentinel stands for overwritten cells of that version, so that its count says nothing. */
    private boolean overwritten;

    /**
     * Creates a reader.
     *
     * @param frameBytes bytes of changes in one frame
     */
    VersionReader(Replica replica, List<SyncFetch.Wanted> wanted, int frameBytes) {
        this.frameBytes = frameBytes;
        this.replica = replica;
        this.tables = replica.tables();
        wanted.forEach(one -> unavailable.merge(one.actor(), one.versions(), RangeSet::plus));
    }

    /** Adds the requested versions that this node has now. Of others it could not know whether anything is left. */
    void include(Function<ActorId, ActorVersions> ledger) {
        unavailable.replaceAll((actor, versions) -> {
            RangeSet held = versions.intersect(ledger.apply(actor).applied());
            held.ranges().forEach(range -> ranges.add(new Wanted(actor, range)));
            return versions.minus(held);
        });
        unavailable.values().removeIf(RangeSet::isEmpty);
        if (current == null) {
            advance();
        }
    }

    boolean isDone() {
        return current == null;
    }

    /** Returns whether the last version was read completely. */
    boolean isBetweenVersions() {
        return seq == 0;
    }

    /** Returns the size of all changes read so far. */
    long bytes() {
        return allBytes;
    }

    private void advance() {
        current = ranges.poll();
        version = current == null ? 0 : current.range().first();
        seq = 0;
    }

    private void next(long following) {
        version = following;
        seq = 0;
        if (current != null && version > current.range().last()) {
            advance();
        }
    }

    /** Returns the messages of the next frames, until they have this size. A frame is empty if the skipped versions need none. */
    List<List<Message>> read(Connection connection, long maxBytes) throws SQLException {
        List<List<Message>> frames = new ArrayList<>();
        long before = allBytes;
        try (ChangeReader reader = ChangeReader.of(connection, tables)) {
            reader.nameInserts();
            do {
                frames.add(read(reader));
            } while (!isDone()
                    && allBytes - before
                            < Math.max(maxBytes, isBetweenVersions() ? 0 : (long) FRAMES_OF_A_READ * frameBytes));
        }
        return frames;
    }

    private List<Message> read(ChangeReader reader) throws SQLException {
        List<VersionPart> parts = new ArrayList<>();
        EmptyRanges empty = new EmptyRanges();
        int bytes = 0;
        while (current != null && bytes < frameBytes && empty.count < MAX_EMPTY_RANGES) {
            ActorId actor = current.actor();
            if (seq == 0 && skipToSurviving(reader, current, empty)) {
                continue;
            }
            ChangePage page = reader.read(actor, version, seq, frameBytes - bytes);
            if (!page.complete()) {
                // It contains records of a table that was dropped here: other nodes have the complete version.
                next(version + 1);
            } else if (seq == 0 && page.last() && page.changes().isEmpty()) {
                empty.add(actor, new VersionRange(version, version));
                next(version + 1);
            } else {
                VersionPart part = part(actor, page);
                parts.add(part);
                bytes += part.estimatedBytes();
                if (page.last()) {
                    next(version + 1);
                } else {
                    seq = part.toSeq() + 1;
                }
            }
        }
        allBytes += bytes;
        List<Message> messages = new ArrayList<>();
        if (!parts.isEmpty()) {
            messages.add(new Changes(parts, replica.keys().last()));
        }
        messages.addAll(empty.messages());
        return messages;
    }

    private VersionPart part(ActorId actor, ChangePage page) {
        List<Change> changes = page.changes();
        // The rest of a version may be overwritten between two pages: then an empty part ends it.
        long toSeq = changes.isEmpty() ? seq : changes.get(changes.size() - 1).seq();
        count = (seq == 0 ? 0 : count) + changes.size();
        fillsCells = (seq > 0 && fillsCells) || page.fillsCells();
        overwritten = (seq > 0 && overwritten) || page.namesInsert();
        boolean intact = page.last()
                && !overwritten
                && actor.equals(replica.own().id())
                && replica.recorder().sizes().isIntact(version, count);
        return new VersionPart(actor, version, seq, toSeq, page.last(), changes, intact && fillsCells, intact);
    }

    /** Skips versions of which nothing is left. Returns whether the position has moved. */
    private boolean skipToSurviving(ChangeReader reader, Wanted wanted, EmptyRanges empty) throws SQLException {
        long last = wanted.range().last();
        long found = reader.nextSurviving(wanted.actor(), version, last);
        if (found == version) {
            return false;
        }
        long end = found == 0 ? last : found - 1;
        empty.add(wanted.actor(), new VersionRange(version, end));
        next(end + 1);
        return true;
    }

    /** Collects empty versions, one message per run of an actor. */
    private static final class EmptyRanges {

        private final List<Message> done = new ArrayList<>();
        private final List<VersionRange> ranges = new ArrayList<>();
        private @Nullable ActorId actor;
        private int count;

        void add(ActorId of, VersionRange range) {
            if (!of.equals(actor)) {
                flush();
                actor = of;
            }
            ranges.add(range);
            count++;
        }

        List<Message> messages() {
            flush();
            return done;
        }

        private void flush() {
            if (actor != null && !ranges.isEmpty()) {
                done.add(new EmptyVersions(actor, ranges));
                ranges.clear();
            }
        }
    }
}
