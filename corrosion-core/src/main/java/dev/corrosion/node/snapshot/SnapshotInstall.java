package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.tombstones.TombstoneCollector;
import dev.corrosion.node.tombstones.TombstoneEpoch;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.KeptTables;
import dev.corrosion.store.DatabaseBackup;
import dev.corrosion.store.WriteTask;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the content of the database with a snapshot, on the writer thread, after transferring the local versions
 * written up to that moment.
 */
public final class SnapshotInstall implements WriteTask<LocalChangesTransfer.Result> {

    private static final Logger log = LoggerFactory.getLogger(SnapshotInstall.class);

    /** Updates everything in memory that depends on the content. */
    public interface Listener {
        /** Called before the content changes, and again when the change is complete or has failed. */
        void contentChanges();

        /** The content has been replaced. Writer thread. */
        void replaced(Connection connection, LocalChangesTransfer.Result result) throws SQLException;
    }

    private final SnapshotDatabase copy;
    private final NodeContext context;
    private final Path file;
    private final List<SchemaSource> schema;
    private final Replica replica;
    private final Ledger ledger;
    private final TombstoneCollector tombstones;
    private final Clock clock;
    private final Listener listener;
    private @Nullable Connection live;

    /** Installs the snapshot in this file, and closes it in any case. */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes close the snapshot
    public static CompletableFuture<LocalChangesTransfer.Result> run(
            Path file, NodeContext context, TombstoneCollector tombstones, Listener listener) {
        List<SchemaSource> schema = Objects.requireNonNull(context.schema().get());
        SnapshotDatabase copy;
        try {
            copy = SnapshotDatabase.open(file, context, schema);
        } catch (SQLException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<LocalChangesTransfer.Result> installed = context.database()
                .writeInternal(new SnapshotInstall(copy, file, schema, context, tombstones, listener));
        installed.whenComplete((done, failure) -> copy.close());
        return installed;
    }

    private SnapshotInstall(
            SnapshotDatabase copy,
            Path file,
            List<SchemaSource> schema,
            NodeContext context,
            TombstoneCollector tombstones,
            Listener listener) {
        this.copy = copy;
        this.file = file;
        this.schema = schema;
        this.context = context;
        this.replica = context.replica();
        this.ledger = context.ledger();
        this.tombstones = tombstones;
        this.clock = context.clock();
        this.listener = listener;
    }

    @Override
    public boolean replacesContent() {
        return true;
    }

    @Override
    public LocalChangesTransfer.Result run(Connection connection) throws SQLException {
        live = connection;
        if (!schema.equals(context.schema().get())) {
            throw new CorrosionException("the schema has changed while the snapshot was prepared");
        }
        if (!SnapshotDatabase.unreplicated(connection).isEmpty()) {
            throw new CorrosionException("the database has tables that are not replicated, and a snapshot of another"
                    + " one would delete them: " + SnapshotDatabase.unreplicated(connection));
        }
        LocalChangesTransfer.Result result = copy.transaction(offline -> bring(connection, offline));
        DatabaseBackup.matchPageSize(copy.connection(), connection);
        copy.close();
        replica.own().reserve(Math.max(result.recorded(), replica.own().version()));
        listener.contentChanges();
        try {
            DatabaseBackup.restore(connection, file);
        } catch (SQLException e) {
            listener.contentChanges();
            throw e;
        }
        return result;
    }

    private LocalChangesTransfer.Result bring(Connection connection, Connection offline) throws SQLException {
        Map<ActorId, ActorVersions> here = context.committedVersions();
        // What a cluster of one has collected concerns only those who have had its rows.
        boolean stranger =
                copy.own().applied().isEmpty() && Set.of(context.self()).containsAll(writers(here));
        Horizon horizon = stranger ? Horizon.NONE : tombstones.horizon();
        boolean missedNothing =
                copy.horizon().equals(horizon) || copy.horizon().isPassedBy(here, horizon) || isOfStranger(here);
        if (!missedNothing && !horizon.isPassedBy(copy.ledger().snapshot(), copy.horizon())) {
            throw new CorrosionException(
                    "this node and the peer were separated for too long; an operator must decide which of them is to stay");
        }
        Replica prepared = copy.replica();
        prepared.own().advanceTo(offline, replica.own().version());
        new KeptTables(offline, prepared.schema(), context.options().application())
                .learn(ClusterTables.read(connection).all());
        LocalChangesTransfer carryOver = new LocalChangesTransfer(
                connection, replica.tables(), replica.own().id(), copy);
        LocalChangesTransfer.Result result;
        if (missedNothing) {
            carryOver.all(offline, here);
            result = new LocalChangesTransfer.Result(carryOver.leftOut(), 0);
        } else {
            result = carryOver.ownOnly(offline, replica.own().version(), stranger, clock.instant());
        }
        Tombstones there = prepared.tombstones(offline);
        there.extend(horizon);
        keepEpoch(there);
        MemberStore.createTable(offline);
        MemberStore.copy(connection, offline);
        return result;
    }

    /** Returns whether the copy has one writer only, of which the cluster of this node has nothing. */
    private boolean isOfStranger(Map<ActorId, ActorVersions> here) {
        Set<ActorId> theirs = writers(copy.ledger().snapshot());
        Set<ActorId> ours = writers(here);
        return theirs.size() == 1
                && copy.own().applied().isEmpty()
                && copy.horizon().generation() == 0
                && Collections.disjoint(theirs, ours)
                && !Set.of(context.self()).containsAll(ours);
    }

    private static Set<ActorId> writers(Map<ActorId, ActorVersions> holds) {
        return holds.entrySet().stream()
                .filter(actor -> !actor.getValue().applied().isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Continues the epoch of the peer, which has a point that the copy includes, unless it had just begun. */
    private void keepEpoch(Tombstones there) throws SQLException {
        Tombstones.Epoch epoch = there.epoch();
        if (epoch.passed().size() <= 1 || epoch.startedAt() > clock.millis()) {
            there.keep(new Tombstones.Epoch(TombstoneEpoch.point(copy.ledger().snapshot()), clock.millis()));
        }
    }

    @Override
    public void committed(LocalChangesTransfer.Result result) {
        Connection connection = Objects.requireNonNull(live);
        try {
            ledger.reload(connection);
            listener.replaced(connection, result);
            listener.contentChanges();
        } catch (SQLException e) {
            throw new CorrosionException("failed to read the new content: " + e, e);
        }
        log.info(
                "Snapshot installed; the database has {} replicated tables",
                replica.tables().size());
    }
}
