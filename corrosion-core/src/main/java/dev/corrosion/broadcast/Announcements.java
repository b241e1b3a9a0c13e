package dev.corrosion.broadcast;

import dev.corrosion.protocol.broadcast.Announcement;
import dev.corrosion.protocol.broadcast.VersionId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Announces new versions to a few neighbours after a short delay. Nothing is sent when nothing is new. */
final class Announcements {

    private final long delay;
    private final Map<InetSocketAddress, Set<VersionId>> waiting = new LinkedHashMap<>();
    private long due = Broadcast.NEVER;

    Announcements(Duration delay) {
        this.delay = delay.toNanos();
    }

    /** Adds a version. Beyond the limit of an announcement, versions are left to anti-entropy. */
    void add(InetSocketAddress to, VersionId id, long now) {
        Set<VersionId> announcement = waiting.computeIfAbsent(to, peer -> new LinkedHashSet<>());
        if (announcement.size() < Announcement.MAX_VERSIONS) {
            announcement.add(id);
            due = Math.min(due, now + delay);
        }
    }

    /** Leaves out the versions that a peer has announced itself, so that only one end of a link announces each. */
    void knownBy(InetSocketAddress peer, List<VersionId> versions) {
        Set<VersionId> announcement = waiting.get(peer);
        if (announcement != null) {
            versions.forEach(announcement::remove);
        }
    }

    /** Sends the announcements if they are due. */
    void tell(SendQueues outbox, long now) {
        if (now >= due) {
            due = Broadcast.NEVER;
            waiting.forEach(outbox::announce);
            waiting.clear();
        }
    }

    long wake() {
        return due;
    }
}
