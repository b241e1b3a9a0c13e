package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.protocol.membership.MemberRecord;
import java.time.Duration;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node of a large cluster compares with the coordinator. Moving the horizon needs the ledger of every member (G1, G4).
 * If each node gathered them, each pair of nodes would need a handshake, so only the coordinator does. Not thread-safe.
 */
final class CoordinatorReports {

    /** Reports in each retention time, so that every epoch of the coordinator gets some. */
    private static final int PER_RETENTION = 4;

    private static final int SPREADS_PER_RETENTION = 32;

    /** Retention times after the last write in which its tombstones, if any, have been collected. */
    private static final int ACTIVE_RETENTIONS = 8;

    /** A coordinator forgets the reports when it restarts, and a new generation needs reports under the present horizon. */
    private record Report(ActorId coordinator, long startedAt, Horizon horizon) {}

    private final Duration retention;

    private Map<ActorId, ActorVersions> ledger = Map.of();
    private long writtenAt;
    private @Nullable Report last;
    private long reportedAt;

    CoordinatorReports(Duration retention) {
        this.retention = retention;
    }

    /** Returns whether to report now, and assumes that the node does. */
    boolean isDue(MemberRecord coordinator, Horizon horizon, Map<ActorId, ActorVersions> here, long now) {
        if (!here.equals(ledger)) {
            ledger = here;
            writtenAt = now;
        }
        Report report = new Report(coordinator.id(), coordinator.startedAt(), horizon);
        boolean active = here.values().stream().anyMatch(versions -> versions.head() > 0)
                && isWithin(now - writtenAt, retention.multipliedBy(ACTIVE_RETENTIONS));
        if (!active || (report.equals(last) && isWithin(now - reportedAt, retention.dividedBy(PER_RETENTION)))) {
            return false;
        }
        last = report;
        reportedAt = now;
        return true;
    }

    /** Draws the time until a due report is sent. Reports become due on all nodes at once, and their handshakes would fill a slow link. */
    Duration delay(RandomGenerator random) {
        return Duration.ofMillis(
                random.nextLong(1 + retention.dividedBy(SPREADS_PER_RETENTION).toMillis()));
    }

    private static boolean isWithin(long nanos, Duration limit) {
        return Duration.ofNanos(nanos).compareTo(limit) < 0;
    }
}
