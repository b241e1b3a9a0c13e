package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.SyncState;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.schema.Admission;
import dev.corrosion.schema.ClusterTables;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The admission of the tables of a node that has reached no member before it applied its schema. Until then the node only proposes its
 * declarations, because a cluster that had stored them would admit them at the next start. And it exchanges rows only with peers whose
 * declarations it has compared with its own, because it might convert their values. Not thread-safe.
 */
final class LateAdmission {

    /** Of two new nodes with contradicting tables, the earlier one stays. */
    private static final Comparator<TableDeclaration> ORDER =
            Comparator.comparingLong(TableDeclaration::since).thenComparing(TableDeclaration::application);

    /** Has an entry for each member that has told its declarations. */
    private final Map<ActorId, List<TableDeclaration>> proposals = new HashMap<>();

    private final boolean hasCopy;

    /** Null when there is nothing left to decide. */
    private @Nullable Admission admission;

    private List<TableDeclaration> withheld;

    /** What the write rules do not accept from its sender is still a reason to ask the others. */
    private ClusterTables told = ClusterTables.NONE;

    private boolean heardAny;
    private boolean heardCluster;

    /** Whether a peer has had other tables. Instances of one release need not know of each other's declarations. */
    private boolean heardOther;

    private Admission.Members members = Admission.Members.UNKNOWN;

    /** The digest of the declarations about which the members were last asked, or need not be. */
    private @Nullable Long examined;

    private boolean hasServed;
    private boolean surveying;
    private Optional<String> refusal = Optional.empty();

    /**
     * @param withheld the node's unadmitted declarations, oldest first
     * @param hasCopy whether the node has had the data of its cluster before
     */
    LateAdmission(@Nullable Admission admission, List<TableDeclaration> withheld, boolean hasCopy) {
        this.admission = admission;
        this.withheld = List.copyOf(withheld);
        this.hasCopy = hasCopy;
    }

    boolean isOpen() {
        return admission != null;
    }

    /** Returns whether the node may not know the tables of its cluster. */
    boolean isNew() {
        return isOpen() && !hasCopy;
    }

    List<String> tables() {
        return admission == null ? List.of() : admission.tables();
    }

    /** Returns the own declarations that no peer may store yet. */
    List<TableDeclaration> withheld() {
        return withheld;
    }

    List<TableDeclaration> proposed() {
        return refusal.isPresent() ? List.of() : withheld;
    }

    /** Goes on with the schema that a reload has applied. */
    void revise(Admission next) {
        if (admission != null) {
            admission = next;
            withheld = Stream.concat(withheld.stream(), next.news().stream()).toList();
            examined = null;
        }
    }

    /**
     * Records the declarations of a peer. An own declaration that it has stored needs no admission.
     *
     * @param member null if the peer is not known as a member, so that nobody would tell when it is gone
     */
    void heard(
            @Nullable ActorId member, boolean isNew, List<TableDeclaration> stored, List<TableDeclaration> proposed) {
        if (admission == null || refusal.isPresent() || (member == null && isNew)) {
            return;
        }
        if (member != null) {
            // A new node may be waiting for the rows of this one, so it must not be waited for.
            List<TableDeclaration> now = hasCopy && isNew ? List.of() : proposed;
            List<TableDeclaration> before = proposals.put(member, now);
            if (before != null && !now.containsAll(before)) {
                examined = null; // the members did not count its release as running while it was only proposed
            }
        }
        heardAny = true;
        heardCluster |= !isNew;
        heardOther |= !ids(proposed).equals(ids(withheld));
        told = told.plus(stored);
        Set<Long> ids = ids(stored);
        withheld = withheld.stream().filter(one -> !ids.contains(one.id())).toList();
    }

    private static Set<Long> ids(List<TableDeclaration> declarations) {
        return declarations.stream().map(TableDeclaration::id).collect(Collectors.toSet());
    }

    void gone(ActorId peer) {
        proposals.remove(peer);
    }

    private boolean isDeciding() {
        return heardAny && !surveying && refusal.isEmpty();
    }

    /** Returns whether the members must be asked now for their releases. Their answer goes to {@link #surveyed}. */
    boolean beginsSurvey(ClusterTables cluster) {
        if (admission == null || !isDeciding()) {
            return false;
        }
        ClusterTables all = cluster.plus(told.all());
        if (examined == null || examined != all.digest()) {
            examined = all.digest();
            surveying = !admission.isCertain(all) || !admission.isCertain(cluster);
        }
        return surveying;
    }

    void surveyed(Admission.Members found, List<TableDeclaration> declarations) {
        members = found;
        told = told.plus(declarations);
        surveying = false;
    }

    /** Returns whether the schema is refused from now on. */
    boolean refuses(ClusterTables cluster) {
        if (admission == null || !isDeciding()) {
            return false;
        }
        refusal = admission.objection(cluster, members);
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
            return Optional.of("this node is asking the members which releases they run");
        }
        List<TableDeclaration> earlier = earlier();
        if (earlier.isEmpty()) {
            return Optional.empty();
        }
        Map<Long, String> running = new HashMap<>(members.running());
        earlier.forEach(one -> running.put(one.id(), "another new node"));
        return admission
                .objection(
                        cluster.plus(earlier), new Admission.Members(running, members.stopped(), members.emptyTables()))
                .map(objection -> "this node waits for another new node to join, since " + objection);
    }

    /** A proposal is as old as its newest declaration, since a volume keeps the times of the tables that a release has not changed. */
    private List<TableDeclaration> earlier() {
        return proposals.values().stream()
                .filter(theirs -> !theirs.isEmpty() && !withheld.isEmpty())
                .filter(theirs -> ORDER.compare(Collections.max(theirs, ORDER), Collections.max(withheld, ORDER)) < 0)
                .flatMap(List::stream)
                .toList();
    }

    /** An earlier release may have been in service for long. It is admitted first, or it would be judged as the successor of this one. */
    private boolean awaitsEarlierRelease() {
        Set<Long> own = ids(withheld);
        return !heardCluster
                && earlier().stream()
                        .filter(theirs -> !own.contains(theirs.id()))
                        .anyMatch(theirs -> tables().contains(theirs.shape().name()));
    }

    private boolean isBlocked(ClusterTables cluster) {
        return surveying || refusal.isPresent() || delay(cluster).isPresent();
    }

    /** Returns the peers with which the node may exchange rows; null for all. */
    @Nullable Set<ActorId> partners(ClusterTables cluster) {
        if (admission == null) {
            return null;
        }
        return isBlocked(cluster) ? Set.of() : heardCluster ? null : Set.copyOf(proposals.keySet());
    }

    /**
     * Returns whether the node now begins to serve beside other instances of its release, without a decision. They may be all of the
     * cluster, so a later release on this volume must find their declarations, or a rollback would be refused.
     */
    boolean beginsToServe(ClusterTables cluster, SyncState state) {
        boolean begins = !hasServed
                && heardAny
                && state.may(SyncState.Permission.ANSWER)
                && !isBlocked(cluster)
                && !awaitsEarlierRelease();
        hasServed |= begins;
        return begins;
    }

    /**
     * Admits the tables if nothing can object any more, and returns whether that has happened now. New instances of one release that reach
     * only each other may be a rollout that is cut off from its cluster, so they wait for evidence.
     *
     * @param isConfirmed whether the node has evidence that its copy is that of the cluster
     */
    boolean admits(ClusterTables cluster, SyncState state, boolean isConfirmed) {
        boolean knowsCluster = isConfirmed || heardCluster || heardOther;
        boolean isDue =
                heardAny ? hasCopy || (knowsCluster && state.may(SyncState.Permission.ANSWER)) : state.hasCaughtUp();
        if (admission == null || !isDue || isBlocked(cluster) || awaitsEarlierRelease()) {
            return false;
        }
        admission = null;
        withheld = List.of();
        told = ClusterTables.NONE;
        proposals.clear();
        return true;
    }
}
