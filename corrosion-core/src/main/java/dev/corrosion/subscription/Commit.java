package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.ledger.VersionRange;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Content of a commit, as far as subscriptions need it.
 *
 * @param versions newly applied versions
 * @param tables tables changed by them
 * @param whole tables in which any row may have changed, without a version
 * @param changes all changes of the single version; empty if they are not in memory
 */
public record Commit(
        Map<ActorId, List<VersionRange>> versions, Set<String> tables, Set<String> whole, List<Change> changes) {

    /**
     * Creates a local version.
     *
     * @param changes all its changes, or none
     */
    public static Commit local(ActorId self, long version, Set<String> tables, List<Change> changes) {
        return new Commit(Map.of(self, List.of(new VersionRange(version, version))), tables, Set.of(), changes);
    }

    /** Creates a commit of remote versions, which have hidden visible rows in some tables. */
    public static Commit applied(Map<ActorId, List<VersionRange>> versions, Set<String> tables, Set<String> hiding) {
        return new Commit(versions, tables, hiding, List.of());
    }

    /** Creates a change of whole tables without a version. */
    public static Commit whole(Set<String> tables) {
        return new Commit(Map.of(), Set.of(), tables, List.of());
    }
}
