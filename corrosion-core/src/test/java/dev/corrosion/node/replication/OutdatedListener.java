package dev.corrosion.node.replication;

import dev.corrosion.subscription.Commit;
import dev.corrosion.sync.SyncEvent;

/** Listener of an {@link Applier} that only reports an outdated database. */
public record OutdatedListener(Runnable onOutdated) implements Applier.Listener {

    @Override
    public void applied(Commit commit) {}

    @Override
    public void versionsMissing(SyncEvent event) {}

    @Override
    public void databaseOutdated() {
        onOutdated.run();
    }
}
