package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.sync.SnapshotEvent;

/** Carries out the decisions of the tombstone collection. */
record TombstoneListener(NodeParts parts) implements HorizonAlignment.Listener {

    @Override
    public void compareWith(ActorId member) {
        parts.antiEntropy().versionsMissing(member);
    }

    @Override
    public void report(SnapshotEvent event) {
        parts.antiEntropy().choice().report(event);
    }

    @Override
    public boolean isCurrent() {
        return parts.antiEntropy().progress().state().isCurrent();
    }

    @Override
    public void copyFound() {
        parts.identity().giveUp();
    }

    @Override
    public boolean isCopy() {
        return parts.identity().isGivenUp();
    }

    @Override
    public void recorded(long version) {
        parts.replication().publish(version, null);
    }
}
