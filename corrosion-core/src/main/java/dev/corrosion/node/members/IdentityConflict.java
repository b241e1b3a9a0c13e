package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.store.sqlite.SqlErrors;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports that another live node has the actor ID of this one. Thread-safe. */
final class IdentityConflict {

    private static final QueuedLog log = new QueuedLog(Membership.class);

    /** How long a conflict is reported after it was last seen. */
    private static final long REPORTED_NANOS = Duration.ofMinutes(1).toNanos();

    private record Seen(InetSocketAddress address, long at) {}

    private final ActorId self;
    private volatile @Nullable Seen last;

    IdentityConflict(ActorId self) {
        this.self = self;
    }

    void seen(InetSocketAddress address, long now) {
        boolean isNew = describe(now).isEmpty();
        last = new Seen(address, now);
        if (isNew) {
            log.error("Identity conflict: {}", describe(now).orElseThrow());
        }
    }

    Optional<String> describe(long now) {
        return Optional.ofNullable(last)
                .filter(seen -> now - seen.at() < REPORTED_NANOS)
                .map(seen -> "the node at " + seen.address() + " has the same actor id as this one (" + self
                        + "): one database file is a copy of the other. Stop one of the nodes, and "
                        + SqlErrors.START_ANEW);
    }
}
