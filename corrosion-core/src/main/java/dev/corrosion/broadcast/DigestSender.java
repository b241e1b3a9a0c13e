package dev.corrosion.broadcast;

import dev.corrosion.protocol.broadcast.Have;
import dev.corrosion.protocol.broadcast.VersionId;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Announces new versions to a few neighbours after a short delay. Nothing is sent when nothing is new. */
final class DigestSender {

    private final long delay;
    private final Map<InetSocketAddress, List<VersionId>> waiting = new LinkedHashMap<>();
    private long due = MissingVersions.NEVER;

    DigestSender(BroadcastOptions options) {
        this.delay = options.digestDelay().toNanos();
    }

    /** Adds a version. Beyond the limit of a digest, versions are left to anti-entropy. */
    void add(InetSocketAddress to, VersionId id, long now) {
        List<VersionId> digest = waiting.computeIfAbsent(to, peer -> new ArrayList<>());
        if (digest.size() < Have.MAX_VERSIONS) {
            digest.add(id);
            due = Math.min(due, now + delay);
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
