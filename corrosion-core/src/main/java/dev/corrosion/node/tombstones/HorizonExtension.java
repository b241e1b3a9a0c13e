package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.LocalTransaction;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.store.WriteTask;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the horizon of this node, to include that of a peer or to begin the next generation, and forgets what a new
 * generation makes superfluous. Completes with whether the horizon has moved.
 */
final class HorizonExtension implements WriteTask<Boolean> {

    private final Replica replica;
    private final Ledger ledger;
    private final Supplier<Map<ActorId, ActorVersions>> committedVersions;
    private final Clock clock;
    private final MemberView members;
    private final TombstoneRule rule;
    private final LongConsumer recorded;

    /** Null for the next generation. */
    private final @Nullable Horizon other;

    private Horizon extension = Horizon.NONE;
    private Set<ActorId> forgotten = Set.of();
    private boolean fresh;
    private long version;

    /**
     * @param other horizon of a peer; null to begin the next generation
     * @param recorded receives the version under which local rows were recorded again
     */
    HorizonExtension(
            NodeContext context,
            MemberView members,
            TombstoneRule rule,
            @Nullable Horizon other,
            LongConsumer recorded) {
        this.replica = context.replica();
        this.ledger = context.ledger();
        this.committedVersions = context::committedVersions;
        this.clock = context.clock();
        this.members = members;
        this.rule = rule;
        this.other = other;
        this.recorded = recorded;
    }

    @Override
    public Boolean run(Connection connection) throws SQLException {
        Map<ActorId, ActorVersions> here = ledger.snapshot();
        Horizon horizon = rule.horizon();
        Tombstones tombstones = replica.tombstones(connection);
        GoneActors gone = new GoneActors(tombstones, here, kept());
        // A write that awaits its flush is not in the ledger yet, but may be about to be pushed.
        fresh = rule.isFresh(committedVersions.get());
        if (other == null) {
            extension = horizon.nextGeneration(gone.find(horizon), clock.millis());
        } else if (fresh || other.isPassedBy(here, horizon)) {
            extension = other;
        } else {
            return false;
        }
        forgotten = gone.remove(connection, tombstones.extend(extension));
        if (fresh) {
            replica.recorder().begin(clock.instant());
            tombstones.liftOwnRows();
            LocalTransaction lifted = replica.recorder().finish();
            version = lifted.version();
        }
        return true;
    }

    private Set<ActorId> kept() {
        Set<ActorId> kept = new HashSet<>(Set.of(replica.own().id()));
        members.members().stream().map(MemberRecord::id).forEach(kept::add);
        return kept;
    }

    @Override
    public void committed(Boolean moved) {
        if (!moved) {
            return;
        }
        rule.extended(extension, fresh);
        if (!forgotten.isEmpty()) {
            rule.forgotten(forgotten);
            ledger.forgotten(forgotten);
        }
        if (version > 0) {
            recorded.accept(version);
        }
    }
}
