package dev.corrosion.node.lookups;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.antientropy.AntiEntropy;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sync.VersionSets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The other members, as far as a follower needs them. Thread-safe. */
record Sources(NodeContext context, MemberView members, AntiEntropy antiEntropy) {

    /** Returns the members that may be asked over an existing link: those of this region, and the others. */
    List<List<ActorId>> candidates(Set<ActorId> untrusted) {
        List<ActorId> near = new ArrayList<>();
        List<ActorId> far = new ArrayList<>();
        for (MemberRecord member : members.members()) {
            if (member.state() == Member.State.ALIVE
                    && member.canWrite()
                    && !untrusted.contains(member.id())
                    && context.transport().hasLink(member.address())) {
                (member.region().equals(members.region()) ? near : far).add(member.id());
            }
        }
        return List.of(near, far);
    }

    /**
     * Compares with the neighbours until each of these versions is found, and completes with those that none has. A neighbour that
     * does not answer may have them all, unless it cannot write: a damaged one never answers.
     */
    CompletableFuture<Map<ActorId, RangeSet>> search(Map<ActorId, RangeSet> missing) {
        CompletableFuture<Map<ActorId, RangeSet>> left = CompletableFuture.completedFuture(missing);
        for (MemberRecord member : witnesses(missing)) {
            left = left.thenCompose(versions -> versions.isEmpty()
                    ? CompletableFuture.completedFuture(versions)
                    : antiEntropy
                            .lacking(member)
                            .thenApply(offered -> VersionSets.minus(versions, offered))
                            .exceptionally(failure -> member.canWrite() ? Map.of() : versions));
        }
        // A comparison does not name the versions that have arrived meanwhile.
        return left.thenApply(versions -> VersionSets.missing(versions, context.ledger()::of));
    }

    /** Returns the neighbours and the authors of these versions. */
    List<MemberRecord> witnesses(Map<ActorId, RangeSet> missing) {
        Set<ActorId> neighbours = members.neighbourhood().members();
        return members.members().stream()
                .filter(MemberRecord::isPresent)
                .filter(member -> neighbours.contains(member.id()) || missing.containsKey(member.id()))
                .sorted(Comparator.comparing(member -> !neighbours.contains(member.id())))
                .toList();
    }

    String describe(ActorId id) {
        return members.find(id).map(MemberRecord::name).orElse("") + " (" + id.shortId() + ")";
    }
}
