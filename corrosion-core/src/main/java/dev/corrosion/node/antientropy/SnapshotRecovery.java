package dev.corrosion.node.antientropy;

import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.replica.ReplacedRow;
import dev.corrosion.node.replication.ApplyEvent;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.snapshot.LeftOutFiles;
import dev.corrosion.node.snapshot.LocalChangesTransfer;
import dev.corrosion.node.snapshot.SnapshotInstall;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.UnadmittedTables;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.subscription.Subscriptions;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Replaces the content of the database with a peer's snapshot, and updates every component that has cached any of it. */
final class SnapshotRecovery implements SnapshotInstall.Listener {

    private final NodeContext context;
    private final HorizonAlignment horizons;
    private final Replication replication;
    private final Subscriptions subscriptions;
    private final SyncServer server;
    private final TableExchange tables;
    private final LeftOutFiles leftOut;
    private final SnapshotChoice choice;

    SnapshotRecovery(
            NodeContext context,
            HorizonAlignment horizons,
            Replication replication,
            Subscriptions subscriptions,
            SyncServer server,
            TableExchange tables,
            LeftOutFiles leftOut,
            SnapshotChoice choice) {
        this.context = context;
        this.horizons = horizons;
        this.replication = replication;
        this.subscriptions = subscriptions;
        this.server = server;
        this.tables = tables;
        this.leftOut = leftOut;
        this.choice = choice;
    }

    CompletableFuture<LocalChangesTransfer.Result> install(Path snapshot) {
        CompletableFuture<LocalChangesTransfer.Result> installed;
        try {
            installed = SnapshotInstall.run(snapshot, context, horizons, leftOut, this);
        } catch (RuntimeException e) {
            installed = CompletableFuture.failedFuture(e);
        }
        return installed.whenComplete((done, failure) -> {
            if (failure != null && isUnplanned(failure)) {
                context.host()
                        .incidents()
                        .report(
                                "snapshot",
                                "this node failed to install a snapshot, and fetches versions or tries again: "
                                        + failure);
            }
        });
    }

    /** Saves rows that the snapshot of another node has left out. A failure must not stop the changes of all other rows. */
    void save(Connection connection, List<ReplacedRow> rows) {
        try {
            context.counters()
                    .rowsLeftOut
                    .add(leftOut.save(connection, context.replica().tables(), rows));
        } catch (SQLException | CorrosionException e) {
            context.host()
                    .incidents()
                    .report(
                            "replaced rows",
                            "a node that has returned replaced rows of the table "
                                    + rows.get(0).table() + ", and this node has failed to save them: "
                                    + Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /** A refusal, a stop and a failing disk are planned for, and are shown elsewhere if they last. */
    private static boolean isUnplanned(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql) {
                return SqlErrors.isCausedByStatement(sql);
            } else if (cause.getCause() == null) {
                return !(cause instanceof CorrosionException || cause instanceof IOException);
            }
        }
        return false;
    }

    @Override
    public boolean isCompleteCopyLost() {
        return choice.isCompleteCopyLost();
    }

    @Override
    public void copyOwnState(Connection database, Connection snapshot) throws SQLException {
        SyncMarks.copy(database, snapshot);
        UnadmittedTables.copy(database, snapshot);
    }

    @Override
    public void contentChanges() {
        server.contentChanges();
    }

    @Override
    public void replaced(Connection connection, LocalChangesTransfer.Result result) throws SQLException {
        horizons.replaced(connection);
        tables.stored(ClusterTables.read(connection));
        replication.contentReplaced();
        context.loop().execute(() -> replication.queue().submit(new ApplyEvent.Tick()));
        context.counters().rowsLeftOut.add(result.leftOut());
        subscriptions.schemaChanged(
                context.replica().tables().stream().map(ReplicatedTable::name).collect(Collectors.toSet()));
        if (result.recorded() > 0) {
            replication.publish(result.recorded(), null);
        }
    }
}
