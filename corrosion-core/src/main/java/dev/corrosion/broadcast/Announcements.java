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

/**
 * Announces new versions to a few neighbours after a short delay. Nothing is sent when nothing is new.
 *
 * <p>With a period, at most one round of announcements leaves in each period, unless enough versions wait to be worth a packet. The
 * first version after a quiet period thus has only the short delay.
 */
final class Announcements {

    /** Versions that are announced without waiting for the next period. */
    private static final int BATCH = 12;

    private final long delay;
    private final long period;
    private final long phase;
    private final Map<InetSocketAddress, Set<VersionId>> waiting = new LinkedHashMap<>();
    private long due = Broadcast.NEVER;
    private long nextPeriod = Long.MIN_VALUE;

    /** Creates announcements without a period. */
    Announcements(Duration delay) {
        this(delay, Duration.ofNanos(1), 0);
    }

    /** @param phase shifts the periods, so that the announcers of a member take turns */
    Announcements(Duration delay, Duration period, long phase) {
        this.delay = delay.toNanos();
        this.period = period.toNanos();
        this.phase = Math.floorMod(phase, this.period);
    }

    /** Adds a version. Beyond the limit of an announcement, versions are left to anti-entropy. */
    void add(InetSocketAddress to, VersionId id, long now) {
        Set<VersionId> announcement = waiting.computeIfAbsent(to, peer -> new LinkedHashSet<>());
        if (announcement.size() < Announcement.MAX_VERSIONS) {
            announcement.add(id);
            due = Math.min(due, announcement.size() < BATCH ? Math.max(now + delay, nextPeriod) : now + delay);
        }
    }

    /** Leaves out the versions that a peer has announced itself, so that only one end of a link announces each. */
    void knownBy(InetSocketAddress peer, List<VersionId> versions) {
        Set<VersionId> announcement = waiting.get(peer);
        if (announcement != null) {
            versions.forEach(announcement::remove);
        }
    }

    /** Lets the announcements that wait for the next period leave after the short delay. */
    void endPeriod(long now) {
        if (!waiting.isEmpty()) {
            due = Math.min(due, now + delay);
        }
    }

    /** Sends the announcements if they are due. */
    void tell(SendQueues outbox, long now) {
        if (now >= due) {
            due = Broadcast.NEVER;
            nextPeriod = now + period - Math.floorMod(now + phase, period);
            waiting.forEach(outbox::announce);
            waiting.clear();
        }
    }

    long wake() {
        return due;
    }
}
