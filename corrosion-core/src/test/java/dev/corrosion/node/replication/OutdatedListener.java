package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.subscription.Commit;

/** Listener of an {@link Applier} that only reports an outdated database. */
public record OutdatedListener(Runnable onOutdated) implements Applier.Listener {

    @Override
    public void applied(Commit commit) {}

    @Override
    public void versionsMissing(ActorId peer) {}

    @Override
    public void versionsAwaited(ActorId peer, ActorId actor) {}

    @Override
    public void versionOffered(ActorId peer, VersionId version) {}

    @Override
    public void databaseOutdated() {
        onOutdated.run();
    }
}
