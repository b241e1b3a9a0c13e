package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.crdt.replica.CheckpointCounts;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.node.tombstones.TombstoneEpoch;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.schema.KeptTables;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.sync.SnapshotScheduler;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the content of the database with a snapshot, on the writer thread, after transferring the versions that
 * it lacks and saving the rows that must be left out.
 */
public final class SnapshotInstall implements WriteTask<LocalChangesTransfer.Result>, AutoCloseable {

    private static final NodeLog log = new NodeLog(SnapshotInstall.class);

    /** Updates everything in memory that depends on the content. */
    public interface Listener {
        /** Returns whether an incomplete snapshot must do, because no better one is to be expected. */
        boolean isCompleteCopyLost();

        /** Copies further state of this node into the snapshot, which has that of the peer. Writer thread. */
        void copyOwnState(Connection database, Connection snapshot) throws SQLException;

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
    private final HorizonAlignment horizons;
    private final LeftOutFiles leftOut;
    private final Clock clock;
    private final Listener listener;
    private @Nullable Connection live;

    /** Installs the snapshot in this file, and closes it in any case. */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes close the snapshot
    public static CompletableFuture<LocalChangesTransfer.Result> run(
            Path file, NodeContext context, HorizonAlignment horizons, LeftOutFiles leftOut, Listener listener) {
        List<SchemaSource> schema = Objects.requireNonNull(context.schema().get());
        SnapshotDatabase copy;
        try {
            copy = SnapshotDatabase.open(file, context, schema);
        } catch (SQLException e) {
            return CompletableFuture.failedFuture(e);
        }
        SnapshotInstall install = new SnapshotInstall(copy, file, schema, context, horizons, leftOut, listener);
        CompletableFuture<LocalChangesTransfer.Result> installed =
                context.database().writeInternal(install);
        installed.whenComplete((done, failure) -> install.close());
        return installed;
    }

    private SnapshotInstall(
            SnapshotDatabase copy,
            Path file,
            List<SchemaSource> schema,
            NodeContext context,
            HorizonAlignment horizons,
            LeftOutFiles leftOut,
            Listener listener) {
        this.copy = copy;
        this.file = file;
        this.schema = schema;
        this.context = context;
        this.replica = context.replica();
        this.ledger = context.ledger();
        this.horizons = horizons;
        this.leftOut = leftOut;
        this.clock = context.clock();
        this.listener = listener;
    }

    @Override
    public void close() {
        copy.close();
    }

    @Override
    public boolean replacesContent() {
        return true;
    }

    @Override
    public LocalChangesTransfer.Result run(Connection connection) throws SQLException {
        live = connection;
        if (replica.own().isGivenUp()) { // the snapshot may have other content in place of this node's versions
            throw new CorrosionException("this node must first take a new identity");
        }
        if (!schema.equals(context.schema().get())) {
            throw new CorrosionException("the schema has changed while the snapshot was prepared");
        }
        if (!SnapshotDatabase.unreplicated(connection).isEmpty()) {
            throw new CorrosionException("the database has tables that are not replicated, and a snapshot of another"
                    + " one would delete them: " + SnapshotDatabase.unreplicated(connection));
        }
        copy.transaction(offline -> adopt(connection, offline));
        LocalChangesTransfer.Result result;
        try (LeftOutFile rows = leftOut.begin(copy.connection(), copy.replica().tables())) {
            result = copy.transaction(offline -> bring(connection, offline, rows));
            DatabaseBackup.matchPageSize(copy.connection(), connection);
            leftOut.keep(rows);
        }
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

    /** Copies this node's own state into the snapshot, with the tables that it stores but no longer declares. */
    private boolean adopt(Connection connection, Connection offline) throws SQLException {
        Replica prepared = copy.replica();
        prepared.own().advanceTo(offline, replica.own().version());
        prepared.keys().used(replica.keys().last());
        prepared.keys().store(offline);
        new KeptTables(offline, prepared.schema(), context.options().application())
                .learn(ClusterTables.read(connection).all());
        MemberStore.createTable(offline);
        MemberStore.copy(connection, offline);
        SnapshotDatabase.copyDatabaseName(connection, offline);
        CheckpointCounts.copy(connection, offline, context.self());
        listener.copyOwnState(connection, offline);
        return true;
    }

    private LocalChangesTransfer.Result bring(Connection connection, Connection offline, LeftOutFile rows)
            throws SQLException {
        Map<ActorId, ActorVersions> inCopy = new TreeMap<>(copy.ledger().snapshot());
        inCopy.put(context.self(), copy.own());
        TransferSide there = new TransferSide(offline, copy.replica().tables(), inCopy, copy.horizon());
        TransferSide here = new TransferSide(
                connection, replica.tables(), new TreeMap<>(context.committedVersions()), horizons.horizon());
        boolean onlyWriter = Set.of(context.self()).containsAll(writers(here.holds()));
        // If only this node has written here, and the peer has none of its versions, the peer cannot have missed a
        // deletion. This node's horizon is then irrelevant.
        Horizon horizon = onlyWriter && copy.own().applied().isEmpty() ? Horizon.NONE : here.horizon();
        boolean behind = !there.horizon().isPassedBy(here.holds(), horizon);
        boolean ahead = !horizon.isPassedBy(there.holds(), there.horizon());
        if (ahead && !behind) {
            throw new CorrosionException("the snapshot may contain rows that this node knows to be deleted");
        }
        if ((behind && there.isTooIncompleteFor(here) && !listener.isCompleteCopyLost())
                || (ahead && !horizon.isHeldBy(here.holds()))) {
            throw new CorrosionException("one of the two nodes has not yet received the data of its cluster."
                    + " If no member has that data any more, start that node with an empty data directory");
        }
        Tombstones collected = copy.replica().tombstones(offline);
        collected.extend(horizon);
        RowTransferRule rule = new RowTransferRule(
                context.self(), here, there, context.options().tombstoneRetention());
        LocalChangesTransfer.Result result;
        try (LocalChangesTransfer transfer =
                new LocalChangesTransfer(copy.replica(), copy.ledger(), here, there, rule, rows)) {
            result = transfer.run(behind, ahead, clock.instant());
        }
        keepEpoch(collected);
        // The source of an incomplete snapshot has stopped waiting. Otherwise each node of a rollout would wait anew.
        collected.keepIncompleteFor(
                there.horizon().isHeldBy(there.holds())
                        ? Duration.ZERO
                        : SnapshotScheduler.longestIncomplete(context.options().tombstoneRetention()));
        Optional<PreviousIdentity> previous = OwnActor.copyPrevious(connection, offline);
        if (previous.isPresent()) {
            // Without an entry in the ledger, the next start would count all versions of that actor as applied.
            Ledger.adopt(offline, previous.get().actorId(), 0);
        }
        return result;
    }

    private static Set<ActorId> writers(Map<ActorId, ActorVersions> holds) {
        return holds.entrySet().stream()
                .filter(actor -> !actor.getValue().applied().isEmpty())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Continues the peer's round of tombstone collection (its epoch), so that replacing nodes does not delay
     * collection. Starts a new round if the peer's covers at most one actor, or began in the future by this clock.
     */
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
