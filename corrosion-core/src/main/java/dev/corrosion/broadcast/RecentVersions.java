package dev.corrosion.broadcast;

import dev.corrosion.protocol.broadcast.VersionId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Window of recent versions, to detect duplicates and to answer requests. Bounded; the oldest are dropped. */
final class RecentVersions {

    /** The requests of a peer span about 4 s. Changes that stayed longer would only fill the old generation of the heap. */
    private static final long KEPT_NANOS = Duration.ofSeconds(5).toNanos();

    private record Kept(OutgoingVersion item, long since) {}

    private final int maxVersions;
    private final long maxBytes;
    private final Map<VersionId, Optional<OutgoingVersion>> items = new HashMap<>();
    private final Deque<VersionId> order = new ArrayDeque<>();
    private final Deque<Kept> kept = new ArrayDeque<>();
    private long keptBytes;

    RecentVersions(int maxVersions, long maxBytes) {
        this.maxVersions = maxVersions;
        this.maxBytes = maxBytes;
    }

    /** Returns false if the version is already known. */
    boolean add(OutgoingVersion item, long now) {
        if (items.putIfAbsent(item.id(), Optional.of(item)) != null) {
            return false;
        }
        order.add(item.id());
        kept.add(new Kept(item, now));
        keptBytes += item.bytes();
        while (!kept.isEmpty() && (keptBytes > maxBytes || now - kept.element().since() > KEPT_NANOS)) {
            OutgoingVersion oldest = kept.remove().item();
            keptBytes -= oldest.bytes();
            items.put(oldest.id(), Optional.empty());
        }
        if (order.size() > maxVersions) {
            VersionId oldest = order.remove();
            if (items.remove(oldest).isPresent()) {
                keptBytes -= kept.remove().item().bytes();
            }
        }
        return true;
    }

    void clear() {
        items.clear();
        order.clear();
        kept.clear();
        keptBytes = 0;
    }

    boolean contains(VersionId id) {
        return items.containsKey(id);
    }

    /** Returns the version; empty if it is unknown or its changes were dropped. */
    Optional<OutgoingVersion> find(VersionId id) {
        return items.getOrDefault(id, Optional.empty());
    }

    /** Returns the newest versions, oldest first. */
    List<VersionId> newest(int count) {
        List<VersionId> newest = new ArrayList<>(order);
        return newest.subList(Math.max(0, newest.size() - count), newest.size());
    }
}
