package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.NodeActivity;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Progress of anti-entropy since the node was opened. The goal is what the first peer had at the first comparison,
 * since any later one moves on as long as anybody writes. Thread-safe.
 */
public final class SyncProgress {

    private final Ledger ledger;
    private final Clock clock;
    private final BooleanSupplier expectsRows;

    /** Guarded by this, like all fields below. */
    private long completed;

    private long failed;
    private @Nullable Instant last;

    /**
     * Versions that the first peer had and this node lacked; null before the first comparison, empty when all have
     * arrived.
     */
    private @Nullable Map<ActorId, RangeSet> missing;

    /** @param expectsRows whether rows of applied versions are about to become visible */
    public SyncProgress(Ledger ledger, Clock clock, BooleanSupplier expectsRows) {
        this.expectsRows = expectsRows;
        this.ledger = ledger;
        this.clock = clock;
    }

    /** @param lacking versions that the peer has and this node lacks */
    synchronized void compared(Map<ActorId, RangeSet> lacking) {
        completed++;
        last = clock.instant();
        if (missing == null) {
            missing = Map.copyOf(lacking);
        }
    }

    synchronized void failed() {
        failed++;
    }

    private synchronized boolean isSynced() {
        Map<ActorId, RangeSet> wanted = missing;
        if (wanted != null
                && !wanted.isEmpty()
                && wanted.entrySet().stream().allMatch(this::isHere)
                && !expectsRows.getAsBoolean()) {
            missing = Map.of();
        }
        return missing != null && missing.isEmpty();
    }

    private boolean isHere(Map.Entry<ActorId, RangeSet> versions) {
        return versions.getValue().minus(ledger.of(versions.getKey()).applied()).isEmpty();
    }

    public synchronized NodeActivity.Sync status() {
        return new NodeActivity.Sync(completed, failed, Optional.ofNullable(last), isSynced());
    }
}
