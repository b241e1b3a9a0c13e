package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.crdt.PreviousIdentity;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.node.antientropy.SyncMarks;
import dev.corrosion.node.antientropy.SyncProgress;
import dev.corrosion.node.damage.DamageWatch;
import dev.corrosion.node.damage.Healing;
import dev.corrosion.node.damage.StartCheck;
import dev.corrosion.node.members.MemberStore;
import dev.corrosion.node.replication.Applier;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ClusterMark;
import dev.corrosion.schema.ProposedSchema;
import dev.corrosion.schema.SchemaMigration;
import dev.corrosion.schema.UnadmittedTables;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sync.InitialSync;
import dev.corrosion.sync.SyncStateMachine;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * State read from the database when the node opens it.
 *
 * @param runs the members, and this node under its previous identity
 * @param unfinished previous identity, if the ledger lacks some of the versions that it had used
 * @param confirmed see {@link SyncMarks#isConfirmed}
 * @param healing whether it takes the place of a damaged database, and has not healed yet
 * @param damage see {@link StartCheck#damage}
 * @param lostWrites see {@link StartCheck#hasLostWrites}
 * @param undecided the admission of its tables, if the running node has to decide it
 */
record StartupState(
        Ledger ledger,
        List<MemberRecord> members,
        List<MemberRecord> runs,
        @Nullable PreviousIdentity unfinished,
        HorizonAlignment.State tombstones,
        boolean joining,
        boolean confirmed,
        SyncStateMachine.Memory memory,
        boolean healing,
        Optional<String> damage,
        boolean lostWrites,
        Optional<Admission> undecided) {

    private static final NodeLog log = new NodeLog(StartupState.class);

    /**
     * Migrates the database to the declared schema, then reads the state.
     *
     * @param named whether it is a named database, which expects other holders even if it has no seed nodes
     */
    static StartupState load(
            Connection connection,
            Replica replica,
            CorrosionOptions options,
            Clock clock,
            boolean named,
            StartCheck check,
            ProposedSchema schema,
            Optional<Admission> unanswered)
            throws SQLException {
        boolean isNew =
                PlainSql.number(connection, "SELECT count(*) FROM sqlite_schema WHERE name = '__corrosion_heads'") == 0;
        boolean healing = check.isHealedBy(replica.own(), isNew);
        MemberStore.createTable(connection); // declared views may read it
        MemberStore.remember(connection, check.members(), clock.millis());
        // Rows of a table that becomes replicated are changes of this actor, so this is a recorded transaction.
        replica.recorder().begin(clock.instant());
        UnadmittedTables.withdraw(connection, replica.schema(), schema, SyncMarks.isJoining(connection));
        boolean expectsPeers = healing || !options.cluster().bootstrap().isEmpty();
        Optional<Admission> undecided =
                expectsPeers || ClusterMark.isClustered(connection) ? unanswered : Optional.empty();
        if (undecided.isPresent()) {
            UnadmittedTables.mark(connection, undecided.get().news());
        } else {
            UnadmittedTables.admit(connection);
        }
        SchemaMigration.apply(connection, replica.schema(), schema, options.allowDestructiveSchema());
        long version = replica.recorder().finish().version();
        if (!expectsPeers) {
            SyncMarks.clearJoining(connection);
            SyncMarks.confirm(connection); // the operator says that this node is the first
        } else {
            SyncMarks.setJoiningIfNew(connection);
        }
        if (named || expectsPeers) {
            ClusterMark.markClustered(connection);
        }
        label(
                connection,
                named ? DatabaseNames.ofDirectory(options.database().resolveSibling("")) : DatabaseNames.GLOBAL);
        PartialVersions.createTable(connection);
        Ledger.createTables(connection);
        List<MemberRecord> runs = MemberStore.load(connection);
        PreviousIdentity previous = replica.own().previous().orElse(null);
        if (previous != null) {
            log.warn(
                    "This node now has the identity {}; it was {} until its database turned out to be a copy",
                    replica.own().id(),
                    previous.actorId());
            // If the database was an older copy, its own versions were recorded when that was detected; this does not
            // change them.
            Ledger.adopt(connection, previous.actorId(), previous.version());
            MemberStore.remove(connection, previous.actorId());
        }
        Ledger ledger = Ledger.load(
                connection, replica.own().id(), Math.max(version, replica.own().version()));
        if (check.damage().isPresent()) {
            previous = null; // it stays on record, since its writes are carried over
        } else if (previous != null && ledger.of(previous.actorId()).prefix() >= previous.version()) {
            replica.own().forgetPrevious(connection);
            previous = null;
        }
        List<MemberRecord> members = MemberStore.load(connection);
        List<MemberRecord> others = members.stream()
                .filter(member -> !member.id().equals(replica.own().id()))
                .toList();
        replica.own().hasMembers(check.damage().isPresent() || (!isNew && !others.isEmpty()));
        return new StartupState(
                ledger,
                members,
                runs,
                previous,
                HorizonAlignment.State.load(connection, replica, ledger, clock),
                SyncMarks.isJoining(connection),
                SyncMarks.isConfirmed(connection),
                SyncMarks.load(connection, others, replica.own().isCopy()),
                healing,
                check.damage(),
                check.hasLostWrites(),
                undecided);
    }

    /** Records which database this is, so that a backup of it is not restored into another one. */
    private static void label(Connection connection, @Nullable String name) throws SQLException {
        if (name != null) {
            PlainSql.update(connection, "REPLACE INTO __corrosion_meta VALUES (?, ?)", DatabaseNames.LABEL, name);
        }
    }

    SyncProgress progress(NodeContext context, MemberView view, Applier applier) {
        Optional<String> reason =
                healing ? Optional.of(Healing.reason(context.database().file())) : Optional.empty();
        Optional<String> waiting =
                damage.map(text -> DamageWatch.reason(context.database().file(), text));
        return new SyncProgress(
                context, view, applier, start(context.self()), confirmed, memory, reason, waiting, lostWrites);
    }

    /** Returns what the database has had of a cluster. */
    private InitialSync.Start start(ActorId self) {
        if (healing) {
            return InitialSync.Start.HEALING;
        }
        if (joining) {
            return InitialSync.Start.JOINING;
        }
        boolean alone = Set.of(self).containsAll(ledger.snapshot().keySet())
                && members.stream().allMatch(member -> member.id().equals(self));
        return alone && damage.isEmpty() ? InitialSync.Start.ALONE : InitialSync.Start.MEMBER;
    }
}
