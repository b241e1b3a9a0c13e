package dev.corrosion.broadcast;

import dev.corrosion.protocol.broadcast.Have;
import dev.corrosion.protocol.broadcast.VersionId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Announces new versions to a few neighbours after a short delay. Nothing is sent when nothing is new. */
final class DigestSender {

    private final long delay;
    private final Map<InetSocketAddress, Set<VersionId>> waiting = new LinkedHashMap<>();
    private long due = MissingVersions.NEVER;

    DigestSender(Duration delay) {
        this.delay = delay.toNanos();
    }

    /** Adds a version. Beyond the limit of a digest, versions are left to anti-entropy. */
    void add(InetSocketAddress to, VersionId id, long now) {
        Set<VersionId> digest = waiting.computeIfAbsent(to, peer -> new LinkedHashSet<>());
        if (digest.size() < Have.MAX_VERSIONS) {
            digest.add(id);
            due = Math.min(due, now + delay);
        }
    }

    /** Leaves out the versions that a peer has announced itself, so that only one end of a link announces each. */
    void knownBy(InetSocketAddress peer, List<VersionId> versions) {
        Set<VersionId> digest = waiting.get(peer);
        if (digest != null) {
            versions.forEach(digest::remove);
        }
    }

    /** Sends the digests if they are due. */
    void tell(SendQueues outbox, long now) {
        if (now >= due) {
            due = MissingVersions.NEVER;
            waiting.forEach(outbox::have);
            waiting.clear();
        }
    }

    long wake() {
        return due;
    }
}
