package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.ApplyEvent;
import dev.corrosion.node.replication.ApplyQueue;
import dev.corrosion.node.replication.HoldBackStatus;
import dev.corrosion.node.replication.ReceivedVersions;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.sync.VersionSets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Tells from the ledger of a peer what this node lacks. */
final class LedgerDifference {

    private final ActorId self;
    private final Ledger ledger;
    private final ApplyQueue queue;
    private final HoldBackStatus holdBack;
    private final HorizonAlignment horizons;
    private final Predicate<ActorId> present;

    /** @param present whether a member is alive or suspect; called on the event loop */
    LedgerDifference(
            NodeContext context, Replication replication, HorizonAlignment horizons, Predicate<ActorId> present) {
        this.self = context.self();
        this.ledger = context.ledger();
        this.queue = replication.queue();
        this.holdBack = replication.applier().holdBack();
        this.horizons = horizons;
        this.present = present;
    }

    /**
     * Returns what this node needs to show all that a peer shows. That includes the versions which the peer has skipped,
     * as long as their author can supply them.
     */
    ApplyEvent.Compared shown(long task, ActorId peer, Map<ActorId, ActorVersions> holds, boolean consistent) {
        Map<ActorId, RangeSet> needed = new TreeMap<>();
        holds.forEach((actor, theirs) -> {
            RangeSet applied = theirs.applied();
            if (!actor.equals(self) && !applied.isEmpty()) {
                long last = applied.ranges().get(applied.ranges().size() - 1).last();
                needed.put(actor, present.test(actor) ? applied.plus(1, last) : applied);
            }
        });
        return new ApplyEvent.Compared(task, peer, VersionSets.missing(needed, ledger::of), consistent);
    }

    /** Returns the versions that the peer has and that are not applied here. */
    Map<ActorId, RangeSet> lacking(ActorId peer, Map<ActorId, ActorVersions> holds) {
        Map<ActorId, RangeSet> lacking = new TreeMap<>();
        for (Map.Entry<ActorId, ActorVersions> entry : holds.entrySet()) {
            ActorId actor = entry.getKey();
            ActorVersions mine = ledger.of(actor);
            if (entry.getValue().head() > mine.head()) {
                heard(peer, actor, entry.getValue().head());
            }
            RangeSet missing = entry.getValue().missingAt(mine);
            if (!actor.equals(self) && !missing.isEmpty()) {
                lacking.put(actor, missing);
            }
        }
        return lacking;
    }

    /**
     * Records the highest version of an actor before anything below it is fetched, since that may arrive in any order:
     * a node that has skipped versions takes a head among them as the sign that its database is an older copy (rule
     * V8). Own versions are not fetched; the applier decides what unknown ones mean.
     */
    private void heard(ActorId peer, ActorId actor, long version) {
        queue.submit(new ReceivedVersions(peer, new VersionHead(actor, version), horizons.horizon()));
    }

    /** Returns the {@link #missing} versions without the pushed ones that wait for the writer. */
    Map<ActorId, RangeSet> unreceived(Map<ActorId, RangeSet> versions) {
        return versions.isEmpty() ? versions : missing(VersionSets.minus(versions, queue.pushedVersions()));
    }

    /** Returns the versions that are neither applied nor held back here. */
    Map<ActorId, RangeSet> missing(Map<ActorId, RangeSet> versions) {
        return VersionSets.missing(VersionSets.minus(versions, holdBack.versions()), ledger::of);
    }
}
