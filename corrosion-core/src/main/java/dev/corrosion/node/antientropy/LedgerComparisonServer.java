package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.sync.HorizonMismatch;
import dev.corrosion.protocol.sync.SyncDigest;
import dev.corrosion.protocol.sync.SyncEqual;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.protocol.sync.SyncMessage;
import dev.corrosion.protocol.sync.SyncRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of a {@link LedgerComparison}. The tombstone rule always receives the complete ledger of the
 * peer, however little of it was sent: equal digests show that the rest is the same as here. Thread-safe.
 */
final class LedgerComparisonServer {

    /** Tombstone rule; see {@link HorizonAlignment#asked}. */
    interface Rule {
        @Nullable HorizonMismatch asked(ActorId peer, Map<ActorId, ActorVersions> holds, Horizon theirs);
    }

    private final Ledger ledger;
    private final Supplier<HorizonFingerprint> horizons;
    private final LongSupplier databaseBytes;
    private final Rule rule;

    LedgerComparisonServer(
            Ledger ledger, Supplier<HorizonFingerprint> horizons, LongSupplier databaseBytes, Rule rule) {
        this.ledger = ledger;
        this.horizons = horizons;
        this.databaseBytes = databaseBytes;
        this.rule = rule;
    }

    /** Returns whether the peer has the same versions. */
    SyncMessage answer(ActorId peer, SyncDigest theirs) {
        Ledger.State here = ledger.state();
        HorizonFingerprint horizon = horizons.get();
        if (!theirs.holds().equals(here.digest().whole()) || !theirs.horizon().equals(horizon.fingerprint())) {
            return LedgerComparison.buckets(here, horizon);
        }
        HorizonMismatch instead = rule.asked(peer, here.holds(), horizon.horizon());
        return instead == null ? new SyncEqual() : instead;
    }

    /** Returns the versions of the actors that may differ. */
    SyncMessage answer(ActorId peer, SyncRequest request) {
        Ledger.State here = ledger.state();
        HorizonFingerprint horizon = horizons.get();
        Horizon theirs = request.collected();
        if (theirs == null && request.horizon().equals(horizon.fingerprint())) {
            theirs = horizon.horizon();
        }
        if (theirs == null || request.rest() != here.digest().rest(request.bits(), request.buckets())) {
            return LedgerComparison.buckets(here, horizon);
        }
        Map<ActorId, ActorVersions> mine = LedgerComparison.of(here.holds(), request.bits(), request.buckets());
        Map<ActorId, ActorVersions> all = new HashMap<>(here.holds());
        all.keySet().removeAll(mine.keySet());
        all.putAll(LedgerComparison.of(request.holds(), request.bits(), request.buckets()));
        HorizonMismatch instead = rule.asked(peer, all, theirs);
        return instead == null ? new SyncHolds(mine, databaseBytes.getAsLong()) : instead;
    }
}
