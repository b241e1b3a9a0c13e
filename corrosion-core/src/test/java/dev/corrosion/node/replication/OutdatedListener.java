package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.VersionRange;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Listener of an {@link Applier} that only reports an outdated database. */
public record OutdatedListener(Runnable onOutdated) implements Applier.Listener {

    @Override
    public void applied(Map<ActorId, List<VersionRange>> versions, Set<String> tables, Set<String> hiding) {}

    @Override
    public void versionsMissing(ActorId peer) {}

    @Override
    public void versionsSkipped(ActorId actor, ActorId peer) {}

    @Override
    public void databaseOutdated() {
        onOutdated.run();
    }
}
