package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ClusterTables;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The admission of the tables of a new node that has reached no member before it applied its schema. Until that node has its first copy,
 * it only proposes its declarations, because a cluster that had stored them would admit them at the next start. Not thread-safe.
 */
final class LateAdmission {

    /** Of two new nodes with contradicting tables, the earlier one stays. */
    private static final Comparator<TableDeclaration> ORDER =
            Comparator.comparingLong(TableDeclaration::since).thenComparing(TableDeclaration::application);

    private final Map<ActorId, List<TableDeclaration>> proposals = new HashMap<>();

    /** Null when there is nothing left to decide. */
    private @Nullable Admission admission;

    private List<TableDeclaration> withheld;
    private @Nullable Map<Long, String> running;
    private boolean surveying;
    private Optional<String> refusal = Optional.empty();

    /** @param known has the times at which an earlier start has first declared the tables */
    LateAdmission(@Nullable Admission admission, ClusterTables known) {
        this.admission = admission;
        this.withheld = admission == null
                ? List.of()
                : admission.news().stream()
                        .flatMap(one -> known.find(one.id()).stream())
                        .toList();
    }

    boolean isOpen() {
        return admission != null;
    }

    /** Returns the own declarations that no peer may store yet. */
    List<TableDeclaration> withheld() {
        return withheld;
    }

    /** Records what a peer has told. An own declaration that it has stored needs no admission. */
    void heard(ActorId peer, List<TableDeclaration> stored, List<TableDeclaration> proposed) {
        if (admission != null && refusal.isEmpty()) {
            proposals.put(peer, proposed);
            List<Long> ids = stored.stream().map(TableDeclaration::id).toList();
            withheld = withheld.stream().filter(one -> !ids.contains(one.id())).toList();
        }
    }

    void gone(ActorId peer) {
        proposals.remove(peer);
    }

    /** Returns true once if the members must be asked for their releases. The answer goes to {@link #surveyed}. */
    boolean beginsSurvey(ClusterTables cluster) {
        boolean begins = admission != null
                && refusal.isEmpty()
                && running == null
                && !surveying
                && admission.dependsOnMembers(cluster, Map.of());
        surveying |= begins;
        return begins;
    }

    void surveyed(Map<Long, String> found) {
        running = found;
        surveying = false;
    }

    /** Returns whether the schema is refused from now on. */
    boolean refuses(ClusterTables cluster) {
        if (admission == null || refusal.isPresent()) {
            return false;
        }
        refusal = admission.objection(cluster, running == null ? Map.of() : running);
        return refusal.isPresent();
    }

    Optional<String> refusal() {
        return refusal;
    }

    /**
     * Returns why the node must wait although it may have the data. A contradicting proposal does not refuse it: both may be new instances
     * of applications that the cluster knows.
     */
    Optional<String> delay(ClusterTables cluster) {
        if (admission == null || withheld.isEmpty()) {
            return Optional.empty();
        }
        if (surveying) {
            return Optional.of("this node is asking the members whether they have its required columns");
        }
        List<TableDeclaration> earlier = proposals.values().stream()
                .flatMap(List::stream)
                .filter(theirs -> ORDER.compare(theirs, withheld.get(0)) < 0)
                .toList();
        Map<Long, String> all = new HashMap<>(running == null ? Map.of() : running);
        earlier.forEach(one -> all.put(one.id(), "another new node"));
        return admission
                .objection(cluster.plus(earlier), all)
                .map(objection -> "this node waits for another new node to join, since " + objection);
    }

    /** Admits the tables unless they are refused, and returns whether that has happened now. */
    boolean close() {
        if (admission == null || refusal.isPresent()) {
            return false;
        }
        admission = null;
        withheld = List.of();
        proposals.clear();
        return true;
    }
}
