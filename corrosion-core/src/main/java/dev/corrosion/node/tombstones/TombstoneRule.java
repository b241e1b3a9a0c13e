package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when tombstones are collected, and which nodes may exchange changes afterwards. Free of clocks, threads and
 * SQLite; docs/internals/tombstones.md explains the reasons. Thread-safe.
 */
final class TombstoneRule {

    /** Relation of two nodes. */
    enum Relation {
        /** Same horizon: changes may be exchanged. */
        EQUAL,
        /**
         * Neither has missed a deletion, but one does not know everything that was collected and must learn it first.
         */
        TO_BE_ALIGNED,
        /** The peer may have missed a deletion. */
        PEER_BEHIND,
        /** This node may have missed a deletion. */
        SELF_BEHIND,
        /** Each may have missed deletions: they belonged to two parts of a partitioned cluster, or to two clusters. */
        PARTED
    }

    /** This part of the retention of members allows for finding a member down, and for a member's start after that of this node. */
    private static final int MARGINS_PER_RETENTION = 96;

    private final ActorId self;
    private final long retentionMillis;
    private final Set<ActorId> admitted = new HashSet<>();
    private final Set<ActorId> behind = new HashSet<>();

    /** Peers that have asked under the present horizon. */
    private final Set<ActorId> aligned = new HashSet<>();

    /** Members that have asked in this run. Their questions count only for the present epoch. */
    private final Set<ActorId> met = new HashSet<>();

    private volatile Horizon horizon;
    private volatile boolean hasMetAnybody;
    private volatile boolean hasServed;
    private volatile boolean hasBackup;
    private TombstoneEpoch epoch;

    /** Epoch of a peer, which this new node will continue when it has everything up to its point. */
    private @Nullable TombstoneEpoch offered;

    TombstoneRule(ActorId self, long retentionMillis, Horizon horizon, TombstoneEpoch epoch) {
        this.self = self;
        this.retentionMillis = retentionMillis;
        this.horizon = horizon;
        this.epoch = epoch;
    }

    Horizon horizon() {
        return horizon;
    }

    /** Returns whether the node has no versions of others, so that it cannot have missed anything. */
    private static boolean isFresh(ActorId actor, Map<ActorId, ActorVersions> holds, Horizon horizon) {
        return horizon.isNone() && holds.keySet().stream().allMatch(actor::equals);
    }

    /** Returns the same for this node, unless others may have got rows from it or from its backup, and deleted them. */
    boolean isFresh(Map<ActorId, ActorVersions> here) {
        return isFresh(self, here, horizon)
                && !((hasServed || hasBackup)
                        && here.getOrDefault(self, ActorVersions.NONE).head() > 0);
    }

    /**
     * Returns whether new rows may be pushed to peers. A fresh node raises its rows when it learns its first horizon, which would
     * undo a deletion by a peer that has received them unnoticed. Peers fetch them instead, which ends the freshness.
     */
    boolean mayPush() {
        return hasServed || hasMetAnybody || !horizon.isNone();
    }

    /** Records that a peer was allowed to fetch versions from this database. */
    void served() {
        hasServed = true;
    }

    /** Records that a backup may have rows of this database, which can be restored on any node. */
    void backedUp() {
        hasBackup = true;
    }

    /** Returns whether this node has nothing of others, without cost once it is false. */
    private boolean hasNothingOfOthers(Supplier<Map<ActorId, ActorVersions>> here) {
        if (!hasMetAnybody) {
            hasMetAnybody = !isFresh(self, here.get(), horizon);
        }
        return !hasMetAnybody;
    }

    /** Handles a request of a peer for changes. */
    synchronized Relation asked(
            ActorId peer,
            Map<ActorId, ActorVersions> holds,
            Horizon theirs,
            Map<ActorId, ActorVersions> here,
            MemberPresence known) {
        boolean iPass = isFresh(here) || theirs.isPassedBy(here, horizon);
        boolean theyPass = isFresh(peer, holds, theirs) || horizon.isPassedBy(holds, theirs);
        admitted.remove(peer);
        behind.remove(peer);
        if (theyPass) {
            epoch.shown(peer, holds, here);
        } else {
            behind.add(peer);
        }
        if (horizon.equals(theirs)) {
            if (known.counted().contains(peer)) {
                admitted.add(peer);
                aligned.add(peer);
            }
            return Relation.EQUAL;
        }
        if (iPass) {
            return theyPass ? Relation.TO_BE_ALIGNED : Relation.PEER_BEHIND;
        }
        return theyPass || givesWay(here, theirs) ? Relation.SELF_BEHIND : Relation.PARTED;
    }

    /** Returns whether this node's side takes the snapshot first if two are {@link Relation#PARTED}. Only one side does. */
    boolean mergesFirst(Horizon theirs) {
        return Comparator.<Horizon>comparingInt(side -> side.versions().size())
                        .thenComparing(side -> side.fingerprint().toString())
                        .compare(horizon, theirs)
                < 0;
    }

    /** Handles the horizon that a peer sent instead of changes. */
    Relation answered(Horizon theirs, boolean theyAreBehind, Map<ActorId, ActorVersions> here) {
        if (isFresh(here) || theirs.isPassedBy(here, horizon)) {
            return theyAreBehind ? Relation.PEER_BEHIND : Relation.TO_BE_ALIGNED;
        }
        return theyAreBehind && !givesWay(here, theirs) ? Relation.PARTED : Relation.SELF_BEHIND;
    }

    /** Returns whether this node has collected as a cluster of one, and now joins the peer's like a new node. */
    private boolean givesWay(Map<ActorId, ActorVersions> here, Horizon theirs) {
        return !hasServed && here.keySet().stream().allMatch(self::equals) && !theirs.mentions(self);
    }

    /** Moves the horizon. Called before the transaction that moves it is committed. */
    synchronized void extended(Horizon extended, boolean wasFresh) {
        Horizon joined = horizon.join(extended);
        if (!joined.equals(horizon)) {
            aligned.clear();
        }
        horizon = joined;
        if (wasFresh) {
            admitted.clear();
        }
    }

    /** Resets the state after the database was replaced by a snapshot. */
    synchronized void replaced(Horizon now, TombstoneEpoch begun) {
        horizon = now;
        epoch = begun;
        met.clear();
        aligned.clear();
        admitted.clear();
        behind.clear();
    }

    /**
     * Returns whether changes that a peer sends without a request may be merged: only from peers that were compared
     * with since they joined, for then nothing was collected since that they have not received. A node that has not met
     * anybody accepts none, because it must learn the horizon with its first versions.
     */
    synchronized boolean admits(ActorId peer, Supplier<Map<ActorId, ActorVersions>> here) {
        return horizon.isNone() ? !hasNothingOfOthers(here) : admitted.contains(peer);
    }

    /** Records that a member is down, or has restarted, perhaps with an older state. */
    synchronized void interrupted(ActorId peer) {
        admitted.remove(peer);
        aligned.remove(peer);
    }

    /**
     * Returns the members that the epoch waits for. A member that is down and has never asked this node cannot show what it has, and
     * where nodes are replaced there is always such a member. It counts until the epoch is as old as a forgotten member: then it has
     * either been present since the epoch began, or been away for longer than a member may. If it lacks a deletion, G3 keeps it out.
     *
     * @param runMillis time since this node has started
     * @param memberMillis time after which a member that is down is forgotten
     */
    synchronized MemberPresence awaited(MemberPresence known, long nowMillis, long runMillis, long memberMillis) {
        met.retainAll(known.counted());
        long margin = memberMillis / MARGINS_PER_RETENTION;
        if (nowMillis - epoch.startedAt() - margin < memberMillis || runMillis < margin) {
            return known;
        }
        Set<ActorId> counted = new LinkedHashSet<>(known.counted());
        counted.removeIf(member -> !known.present().contains(member) && !met.contains(member));
        return new MemberPresence(counted, known.present(), known.current());
    }

    /** Records that a peer has asked. */
    synchronized void met(ActorId peer) {
        met.add(peer);
    }

    /** Returns the point up to which all members have received everything, if the epoch is complete; otherwise null. */
    synchronized @Nullable Map<ActorId, Long> collectable(
            MemberPresence known, Map<ActorId, ActorVersions> here, long nowMillis) {
        admitted.retainAll(known.present());
        behind.retainAll(known.counted());
        aligned.retainAll(known.present()); // an absent member may move its horizon
        boolean over = known.current()
                && epoch.isPassed(known, behind, here)
                && nowMillis - epoch.startedAt() >= retentionMillis;
        return over ? epoch.point() : null;
    }

    /**
     * Returns the part of the point that lies below the horizon, if the epoch is old enough; otherwise null. The node that has moved the
     * horizon has seen all members pass it, and no changes come from a node that has not (G3).
     */
    synchronized @Nullable Map<ActorId, Long> collectedByOthers(MemberPresence known, long nowMillis) {
        if (!known.current() || nowMillis - epoch.startedAt() < retentionMillis) {
            return null;
        }
        Map<ActorId, Long> point = new TreeMap<>(epoch.point());
        point.replaceAll(
                (actor, version) -> Math.min(version, horizon.versions().getOrDefault(actor, 0L)));
        return point;
    }

    /**
     * Returns whether the next generation may begin (G4): all present members have the horizon of this node, so that
     * nothing is dropped that one of them does not know.
     */
    synchronized boolean mayBeginGeneration(MemberPresence known, long nowMillis) {
        aligned.retainAll(known.counted());
        long age = nowMillis - horizon.generationStart();
        return known.current() && aligned.containsAll(known.present()) && (age >= retentionMillis || age < 0);
    }

    /** Removes actors that have been forgotten. */
    synchronized void forgotten(Set<ActorId> actors) {
        epoch = epoch.without(actors);
    }

    /** Returns the epoch for a new node; null if this node has none that is worth continuing. */
    synchronized @Nullable TombstoneEpoch offer() {
        return isOfNewNode(epoch) ? null : epoch;
    }

    /** Receives the epoch of a peer. */
    synchronized void offered(TombstoneEpoch theirs) {
        if (isOfNewNode(epoch)) {
            offered = theirs;
        }
    }

    /**
     * Replaces the epoch with which a new node started, whose point is empty: by that of a peer, so that epochs become
     * old enough even if no node does, or by a new one. Returns null if nothing changes.
     */
    synchronized @Nullable TombstoneEpoch replaceFirst(Map<ActorId, ActorVersions> here, long nowMillis) {
        TombstoneEpoch theirs = offered;
        if (!isOfNewNode(epoch) || here.keySet().stream().allMatch(self::equals)) {
            return null;
        }
        if (theirs == null || theirs.startedAt() > nowMillis) {
            met.clear();
            return begin(here, nowMillis);
        }
        if (!theirs.isHeld(here)) {
            return null;
        }
        offered = null;
        epoch = theirs;
        met.clear();
        return epoch;
    }

    private boolean isOfNewNode(TombstoneEpoch known) {
        return known.point().keySet().stream().allMatch(self::equals);
    }

    synchronized TombstoneEpoch begin(Map<ActorId, ActorVersions> here, long nowMillis) {
        epoch = new TombstoneEpoch(TombstoneEpoch.point(here), nowMillis);
        return epoch;
    }
}
