package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.RangeSet;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * This node's database or a peer's snapshot, as it was before the one is merged into the other.
 *
 * @param holds its versions, including those of this node
 */
record TransferSide(
        Connection connection, List<ReplicatedTable> tables, Map<ActorId, ActorVersions> holds, Horizon horizon) {

    ActorVersions of(ActorId actor) {
        return holds.getOrDefault(actor, ActorVersions.NONE);
    }

    boolean holds(@Nullable SiteStamp write) {
        return write != null && of(write.site()).contains(write.version());
    }

    long floor(String table) {
        return horizon.floor(table);
    }

    /** Returns whether the row is a tombstone that counts as collected on this side. */
    boolean isCollected(String table, StoredRow row) {
        SiteStamp deletion = row.creation();
        return !row.lives() && deletion != null && horizon.covers(table, row.cl(), deletion.site(), deletion.version());
    }

    /** Returns whether no version is held by both sides. */
    boolean sharesNothingWith(TransferSide other) {
        return holds.entrySet().stream().allMatch(actor -> actor.getValue()
                .applied()
                .intersect(other.of(actor.getKey()).applied())
                .isEmpty());
    }

    /**
     * Returns whether this side is still fetching its first copy, and lacks versions that both its cluster and the other
     * side have. Its ledger then does not tell what its cluster has seen.
     */
    boolean isTooIncompleteFor(TransferSide other) {
        return !horizon.isHeldBy(holds)
                && other.holds.entrySet().stream().anyMatch(actor -> {
                    ActorVersions mine = of(actor.getKey());
                    long known = Math.max(mine.head(), horizon.versions().getOrDefault(actor.getKey(), 0L));
                    RangeSet lacking = actor.getValue().missingAt(mine);
                    return !lacking.isEmpty() && lacking.ranges().get(0).first() <= known;
                });
    }
}
