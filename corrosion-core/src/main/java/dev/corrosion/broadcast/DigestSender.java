package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.Have;
import dev.corrosion.protocol.VersionId;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Announces received versions to two neighbours soon, and to up to two more a little later. Nothing is sent when nothing is new.
 */
final class DigestSender {

    
    private final long firstDelay;
    private final long secondDelay;
    
    private final List<VersionId> first = new ArrayList<>();
    private final List<VersionId> second = new ArrayList<>();
    private long firstAt = MissingVersions.NEVER;
    private long secondAt = MissingVersions.NEVER;

    DigestSender(BroadcastOptions options) {
        this.firstDelay = options.digestDelay().toNanos();
        this.secondDelay = options.secondDigestDelay().toNanos();
        
    }

    /** Adds a version. Beyond the limit of a digest, versions are left to anti-entropy. */
    void add(VersionId id, long now) {
        if (first.size() < Have.MAX_VERSIONS) {
            first.add(id);
            firstAt = Math.min(firstAt, now + firstDelay);
        }
        if (second.size() < Have.MAX_VERSIONS) {
            second.add(id);
            secondAt = Math.min(secondAt, now + secondDelay);
        }
    }

    /** Sends the digests that are due. */
    void tell(Routes routes, SendQueues outbox, long now) {
        if (now >= firstAt) {
            firstAt = MissingVersions.NEVER;
            routes.firstAnnounced().forEach(peer -> outbox.have(peer.address(), first)); first.clear();
        }
        if (now >= secondAt) {
            secondAt = MissingVersions.NEVER;
            routes.secondAnnounced().forEach(peer -> outbox.have(peer.address(), second)); second.clear();
        }
    }

    long wake() {
        return Math.min(firstAt, secondAt);
    }
}
