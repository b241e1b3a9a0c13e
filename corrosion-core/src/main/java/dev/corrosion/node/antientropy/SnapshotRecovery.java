package dev.corrosion.node.antientropy;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.node.replication.ApplyEvent;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.snapshot.LeftOutFiles;
import dev.corrosion.node.snapshot.LocalChangesTransfer;
import dev.corrosion.node.snapshot.SnapshotInstall;
import dev.corrosion.node.tombstones.TombstoneCollector;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.subscription.Subscriptions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Replaces the content of the database with a peer's snapshot, and updates every component that has cached any of it. */
final class SnapshotRecovery implements SnapshotInstall.Listener {

    private final NodeContext context;
    private final TombstoneCollector tombstones;
    private final Replication replication;
    private final Subscriptions subscriptions;
    private final SyncServer server;
    private final TableExchange tables;
    private final LeftOutFiles leftOut;

    SnapshotRecovery(
            NodeContext context,
            TombstoneCollector tombstones,
            Replication replication,
            Subscriptions subscriptions,
            SyncServer server,
            TableExchange tables,
            LeftOutFiles leftOut) {
        this.context = context;
        this.tombstones = tombstones;
        this.replication = replication;
        this.subscriptions = subscriptions;
        this.server = server;
        this.tables = tables;
        this.leftOut = leftOut;
    }

    CompletableFuture<LocalChangesTransfer.Result> install(Path snapshot) {
        return SnapshotInstall.run(snapshot, context, tombstones, leftOut, this);
    }

    @Override
    public void contentChanges() {
        server.contentChanges();
    }

    @Override
    public void replaced(Connection connection, LocalChangesTransfer.Result result) throws SQLException {
        tombstones.replaced(connection);
        tables.stored(ClusterTables.read(connection));
        replication.contentReplaced();
        context.loop().execute(() -> replication.queue().submit(new ApplyEvent.Tick()));
        context.counters().rowsLeftOut.add(result.leftOut());
        subscriptions.changed(
                context.replica().tables().stream().map(ReplicatedTable::name).collect(Collectors.toSet()));
        if (result.recorded() > 0) {
            replication.publish(result.recorded(), null);
        }
    }
}
