package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.crdt.replica.Tombstones.Epoch;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.sync.HorizonMismatch;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.store.Database;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.sync.SnapshotEvent;
import dev.corrosion.transport.Peer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Keeps the horizon of this node equal to those of its peers (G3). {@link TombstoneRule} decides. Thread-safe.
 */
public final class HorizonAlignment {

    private static final QueuedLog log = new QueuedLog(HorizonAlignment.class);

    /** Carries out decisions that concern other components. */
    public interface Listener {

        /** Tells how the horizon of a peer relates to that of this node, which may call for a snapshot. */
        void report(SnapshotEvent event);

        /** Returns whether this node is current, which a part of a divided cluster without the majority is not (G1). */
        boolean isCurrent();

        /** A peer has collected a tombstone of this actor that this database has never sent, so it is an older copy (V8). */
        void copyFound();

        /** Returns whether this node is known to be a copy. Its ledger then lists versions whose content it may lack. */
        boolean isCopy();

        /** Local rows were recorded again, as this version, which is committed and must now be published. */
        void recorded(long version);

        /** A member must be shown the ledger of this node. */
        void compareWith(ActorId member);
    }

    private final NodeContext context;
    private final Database database;
    private final Replica replica;
    private final Ledger ledger;
    private final MemberView members;
    private @Nullable Listener listener;
    private final TombstoneRule rule;
    private final SnapshotBasis basis;
    private final AtomicBoolean servedStored = new AtomicBoolean();
    private final AtomicBoolean backupStored = new AtomicBoolean();
    private final AtomicBoolean comparedStored = new AtomicBoolean();
    private volatile boolean hasCompared;
    private volatile HorizonFingerprint known;

    /** State in the database when it is opened. */
    public record State(Horizon horizon, Epoch epoch, boolean hasServed, boolean hasBackup, Duration incompleteFor) {

        public static State load(Connection connection, Replica replica, Ledger ledger, Clock clock)
                throws SQLException {
            Tombstones tombstones = replica.tombstones(connection);
            Epoch kept = tombstones.epoch();
            // After a clock was set back, the epoch must still be able to age.
            boolean usable = kept.startedAt() > 0 && kept.startedAt() <= clock.millis();
            if (!usable) {
                kept = new Epoch(TombstoneEpoch.point(ledger.snapshot()), clock.millis());
                tombstones.keep(kept);
            }
            tombstones.dropNumbers(ledger.snapshot().keySet());
            return new State(
                    tombstones.horizon(),
                    kept,
                    tombstones.hasServed(),
                    tombstones.hasBackup(),
                    tombstones.incompleteFor());
        }
    }

    public HorizonAlignment(NodeContext context, MemberView members, State state) {
        this.context = context;
        this.database = context.database();
        this.replica = context.replica();
        this.ledger = context.ledger();
        this.basis = new SnapshotBasis(context, state.incompleteFor());
        this.members = members;
        this.known = HorizonFingerprint.of(state.horizon());
        this.rule = new TombstoneRule(
                replica.own().id(),
                context.options().tombstoneRetention().toMillis(),
                state.horizon(),
                new TombstoneEpoch(state.epoch().passed(), state.epoch().startedAt()));
        if (state.hasServed()) {
            rule.served();
            servedStored.set(true);
        }
        if (state.hasBackup()) {
            rule.backedUp();
            backupStored.set(true);
        }
        members.addListener((before, after) -> {
            if (before != null && (before.startedAt() != after.startedAt() || !after.isPresent())) {
                rule.interrupted(after.id());
            }
        });
    }

    /** Must be called before the transport delivers the first message. */
    public void start(Listener listener) {
        this.listener = listener;
    }

    Listener listener() {
        return Objects.requireNonNull(listener, "not started");
    }

    TombstoneRule rule() {
        return rule;
    }

    void tick() {
        basis.tick(rule.horizon(), members);
    }

    public Horizon horizon() {
        return rule.horizon();
    }

    /** Returns the horizon with its fingerprint. */
    public HorizonFingerprint known() {
        Horizon horizon = rule.horizon();
        HorizonFingerprint kept = known;
        if (!kept.horizon().equals(horizon)) {
            kept = HorizonFingerprint.of(horizon);
            known = kept;
        }
        return kept;
    }

    /**
     * Handles a request of a peer for versions.
     *
     * @param holds all versions that the peer has
     * @param theirs its horizon
     * @return the reply that must be sent instead of changes; null if changes may be exchanged
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the peer asks again, whether this succeeds or not
    public @Nullable HorizonMismatch asked(ActorId peer, Map<ActorId, ActorVersions> holds, Horizon theirs) {
        Horizon horizon = rule.horizon();
        if (!mayJudge(theirs)) {
            return new HorizonMismatch(horizon, true);
        }
        TombstoneRule.Relation relation = rule.asked(peer, holds, theirs, ledger.snapshot(), members());
        note(peer, relation, theirs);
        switch (relation) {
            case EQUAL -> {
                served();
                return null;
            }
            case TO_BE_ALIGNED, PEER_BEHIND -> {
                align(theirs);
                return new HorizonMismatch(horizon, false);
            }
            case SELF_BEHIND, PARTED -> {
                if (theirs.isHeldBy(holds)) {
                    listener().report(new SnapshotEvent.CompletePeerSeen());
                }
                return new HorizonMismatch(horizon, true);
            }
        }
        throw new IllegalStateException(relation.toString());
    }

    /**
     * Returns whether the ledger tells if this node has passed a horizon. That of an older copy does not: it lists the numbers of the
     * deletions that it has missed, since it has skipped them or used them again. Such a node must first take a new identity.
     */
    private boolean mayJudge(Horizon theirs) {
        OwnActor own = replica.own();
        long collected = theirs.versions().getOrDefault(own.id(), 0L);
        if (collected > rule.horizon().versions().getOrDefault(own.id(), 0L)) {
            if (collected > own.version()
                    || own.isSkipped(collected)
                    || (!hasCompared && collected > own.lastShared())) {
                listener().copyFound();
            }
            if (listener().isCopy()) {
                return false;
            }
        }
        compared();
        return true;
    }

    /** Records a comparison with a peer, after which that may have any version of this node. */
    @SuppressWarnings("FutureReturnValueIgnored") // the next comparison tries again
    public void compared() {
        hasCompared = true;
        if (comparedStored.compareAndSet(false, true)) {
            database.writeInternal(connection -> {
                        replica.own().compared(connection);
                        return true;
                    })
                    .thenCompose(done -> database.durable())
                    .thenRun(() -> {
                        replica.own().hasMembers(true);
                        if (!listener().isCopy()) {
                            replica.own().checked(); // a node that is only asked would wait long for that
                        }
                    })
                    .whenComplete((done, failure) -> comparedStored.set(failure == null));
        }
    }

    private void served() {
        rule.served();
        storeOnce(servedStored, connection -> replica.tombstones(connection).served());
    }

    /**
     * Must be called before each backup. A node that restores it gets the rows with their present causal length, and
     * may delete them, so this node must not raise them any more (G2).
     */
    public void backingUp() {
        if (rule.horizon().isNone()) {
            rule.backedUp();
            storeOnce(backupStored, connection -> replica.tombstones(connection).backedUp());
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the next call tries again
    private void storeOnce(AtomicBoolean stored, SqlConsumer<Connection> mark) {
        if (stored.compareAndSet(false, true)) {
            database.writeInternal(connection -> {
                        mark.accept(connection);
                        return true;
                    })
                    .whenComplete((done, failure) -> stored.set(failure == null));
        }
    }

    /** Handles such a reply. Completes with whether the horizon has moved, so that the peer should be asked again. */
    public CompletableFuture<Boolean> answered(ActorId peer, HorizonMismatch answer) {
        if (!mayJudge(answer.horizon())) {
            return CompletableFuture.completedFuture(false);
        }
        TombstoneRule.Relation relation = rule.answered(answer.horizon(), answer.behind(), ledger.snapshot());
        note(peer, relation, answer.horizon());
        return relation == TombstoneRule.Relation.TO_BE_ALIGNED || relation == TombstoneRule.Relation.PEER_BEHIND
                ? align(answer.horizon())
                : CompletableFuture.completedFuture(false);
    }

    /**
     * Returns whether versions received from a peer may be merged. On the writer thread, in the transaction that merges them.
     *
     * @param requestedUnder the horizon of this node when it requested them; null if they arrived without a request
     */
    public boolean admits(ActorId from, @Nullable Horizon requestedUnder) {
        if (requestedUnder != null) {
            return requestedUnder.equals(rule.horizon());
        }
        // A current node without a horizon has none to learn. Fetching instead would take long over the many hops of a
        // large cluster.
        return rule.admits(from, ledger::snapshot)
                || (rule.horizon().isNone() && listener().isCurrent());
    }

    /** See {@link TombstoneRule#mayPush}. */
    public boolean mayPush() {
        return rule.mayPush();
    }

    MemberPresence members() {
        return MemberPresence.of(members.members(), listener().isCurrent());
    }

    private void note(ActorId peer, TombstoneRule.Relation relation, Horizon theirs) {
        boolean parted = relation == TombstoneRule.Relation.PARTED;
        basis.note(peer, parted || relation == TombstoneRule.Relation.PEER_BEHIND);
        if (parted) {
            List<ActorId> lower = members.neighbours().stream()
                    .map(MemberRecord::id)
                    .filter(id -> id.compareTo(context.self()) < 0)
                    .toList();
            listener().report(new SnapshotEvent.Parted(peer, rule.mergesFirst(theirs), lower));
        } else if (relation == TombstoneRule.Relation.SELF_BEHIND) {
            listener().report(new SnapshotEvent.Behind(peer, !rule.horizon().isNone()));
        } else {
            listener().report(new SnapshotEvent.Passed(peer));
        }
    }

    /** See {@link Listener#isCopy}. */
    public boolean isCopy() {
        return listener().isCopy();
    }

    /** See {@link SnapshotBasis#of}. Also null while this node is known to be a copy, whose ledger lists versions that it lacks. */
    public @Nullable Object snapshotBasis() {
        Object value = basis.of(known());
        return isCopy() ? null : value;
    }

    /** Reloads the state after the database was replaced. On the writer thread, after the commit. */
    public void replaced(Connection connection) throws SQLException {
        Tombstones tombstones = replica.tombstones(connection);
        Epoch epoch = tombstones.epoch();
        rule.replaced(tombstones.horizon(), new TombstoneEpoch(epoch.passed(), epoch.startedAt()));
        basis.replaced(tombstones.incompleteFor());
        listener().report(new SnapshotEvent.Replaced());
    }

    /** Joins a peer's horizon if this node has missed nothing. Completes with whether the own horizon has moved. */
    private CompletableFuture<Boolean> align(Horizon other) {
        if (rule.horizon().join(other).equals(rule.horizon())) {
            return CompletableFuture.completedFuture(false);
        }
        return database.writeInternal(extension(other)).exceptionally(failure -> {
            log.log(
                    SqlErrors.levelOf(failure, Level.WARN),
                    "Failed to store the tombstone horizon; it will be tried again: {}",
                    failure.toString());
            return false;
        });
    }

    HorizonExtension extension(@Nullable Horizon other) {
        return new HorizonExtension(context, members, rule, other, listener()::recorded);
    }

    /** Records that a peer has asked. */
    public void met(Peer peer) {
        rule.met(peer.actorId());
    }

    /** Returns the epoch that a new node continues; null if there is none. */
    public @Nullable Epoch offer() {
        TombstoneEpoch mine = rule.offer();
        return mine == null ? null : new Epoch(mine.point(), mine.startedAt());
    }

    /** Receives the epoch of a peer. */
    public void offered(Epoch theirs) {
        rule.offered(new TombstoneEpoch(theirs.passed(), theirs.startedAt()));
    }
}
