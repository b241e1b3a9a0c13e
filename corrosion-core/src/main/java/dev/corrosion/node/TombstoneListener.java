package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.node.tombstones.TombstoneCollector;
import java.util.concurrent.CompletableFuture;

/** Carries out the decisions of the tombstone collection. */
record TombstoneListener(NodeParts parts) implements TombstoneCollector.Listener {

    @Override
    public void compareWith(ActorId member) {
        parts.antiEntropy().versionsMissing(member);
    }

    @Override
    public CompletableFuture<Boolean> behind(ActorId peer) {
        return parts.antiEntropy().replaceDatabase(peer);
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
    public void stuck(String reason) {
        parts.replication().writer().refuse(reason);
    }

    @Override
    public void recovered(String reason) {
        parts.replication().writer().stopRefusing(reason);
    }

    @Override
    public void recorded(long version) {
        parts.replication().publish(version, null);
    }
}
