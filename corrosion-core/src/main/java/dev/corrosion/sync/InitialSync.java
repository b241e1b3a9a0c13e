package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.sync.SyncPhase;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node that has started is synced, and whether it may answer clients before that.
 *
 * <p>A node is synced when it has what its sources had at the first comparison with each. Later comparisons do not raise this
 * goal, since it would move for as long as anybody writes. A source is a peer that is {@link SyncPhase#COMPLETE}. If
 * there is none, new nodes begin a cluster together once all seed nodes are among them, or the timeout is over.
 *
 * <p>A {@linkplain #strict strict} wait accepts only evidence, and its caller tells it the confirmed phases of the peers. No timeout
 * ends it for a new node. Such a node begins a cluster only if it is a seed node, all seed nodes have answered, no member has data,
 * and no node with data has greeted it.
 *
 * <p>With a list of {@link ReadyNodes}, the wait only ends when the node has caught up with a peer in service, or when no node is ready.
 * Otherwise starting nodes that reach only each other would replace the cluster in a rollout.
 *
 * <p>Not thread-safe. Time is in nanoseconds of any origin.
 */
public final class InitialSync {

    /** Time for which a new node looks for a source, unless it was told to wait. */
    public static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(5);

    /** Time for which a new node looks for a source if there are signs that a cluster exists. */
    public static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Time for which a seed node waits to be found before it begins a cluster. It may have lost its disk, and then knows none of
     * the members. They look for it, but may have to wait for a handshake to time out, and for the pause after that.
     */
    private static final Duration TIME_TO_BE_FOUND = Duration.ofSeconds(10);

    /** Number of sources to compare with, since a single one may lag. */
    private static final int SOURCES = 2;

    /** State of the database at the start. */
    public enum Start {
        /** It has been in a cluster. */
        MEMBER,
        /** It has not been in a cluster, and expects none: it has no seed nodes, or has given up on them before. */
        ALONE,
        /** It is new, or its first copy was interrupted. */
        JOINING,
        /** It takes the place of a damaged one, so it knows that it lacks data. It neither gives up nor begins a cluster. */
        HEALING
    }

    /**
     * What the other components know at one moment.
     *
     * @param members other members that are alive or suspect
     * @param hasAllSeeds whether each seed node is among them, or is this node
     * @param refused whether this node and a seed node refuse each other
     * @param snapshot whether a snapshot is being fetched or installed
     * @param expectsRows whether rows of applied versions are about to become visible
     * @param seedMayRun whether a seed node has answered a probe, or has not been probed yet
     * @param hasContact whether a member has given a sign of life since the start
     */
    public record Facts(
            Set<ActorId> members,
            boolean hasAllSeeds,
            boolean refused,
            boolean snapshot,
            boolean expectsRows,
            ReadyNodes ready,
            boolean seedMayRun,
            boolean hasContact,
            SeedAnswers seeds) {}

    private record Goal(SyncPhase phase, boolean inService, Map<ActorId, RangeSet> missing) {
        boolean isSource() {
            return phase == SyncPhase.COMPLETE;
        }
    }

    private final Start start;
    private final @Nullable Duration timeout;
    private final boolean strict;
    private final long startedAt;
    private final Map<ActorId, Goal> goals = new LinkedHashMap<>();

    /** Peers with a goal that may have missed deletions, so that no versions can be fetched from them for now. */
    private final Set<ActorId> behind = new HashSet<>();

    /** Start of the search: when the node started, or was last receiving data. */
    private long since;

    private boolean metSource;
    private boolean copying;
    private boolean waiting;
    private boolean refused;

    /** Whether a ready node has refused this new database, also in an earlier run. */
    private boolean refusedByReadyNode;

    private boolean lacksReadyNode;
    private boolean first;

    /** Whether all that keeps this node from beginning a cluster is time, or a comparison. */
    private boolean mayBegin;

    private boolean seedsAnswered;
    private boolean expectsInvitation;

    /** Why a write of a strict wait has failed, until the copy advances again. Small writes may succeed in between. */
    private @Nullable String writeFailure;

    private boolean available;
    private boolean synced;

    /** @param timeout how long to look for a source if the node was told to wait until it is synced; otherwise null */
    public InitialSync(Start start, @Nullable Duration timeout, long now) {
        this(start, timeout, false, now);
    }

    /** @param timeout how long a node that has the data of an earlier run waits for a member that answers, but does not compare */
    static InitialSync strict(Start start, Duration timeout, long now) {
        return new InitialSync(start, timeout, true, now);
    }

    private InitialSync(Start start, @Nullable Duration timeout, boolean strict, long now) {
        this.strict = strict;
        this.startedAt = now;
        this.start = start;
        this.timeout = timeout;
        this.since = now;
        this.waiting = start == Start.JOINING || start == Start.HEALING || timeout != null;
        this.available = !waiting;
    }

    /**
     * Records a comparison, with the versions that the peer has and this node lacks.
     *
     * @param inService whether the peer is listed as ready, or is current and so has passed this wait itself
     */
    public void compared(ActorId peer, SyncPhase phase, boolean inService, Map<ActorId, RangeSet> lacking) {
        behind.remove(peer);
        Goal known = goals.get(peer);
        boolean awaited = inService && lacksReadyNode;
        if (known != null && known.phase() == phase && !awaited) {
            // The peer no longer has versions of actors that the cluster has forgotten.
            VersionSets.subtract(known.missing(), VersionSets.minus(known.missing(), lacking));
        } else if (!hasEnoughSources() || (known != null && known.isSource()) || awaited) {
            goals.put(peer, new Goal(phase, inService, new TreeMap<>(lacking)));
        }
        metSource |= phase == SyncPhase.COMPLETE;
    }

    /**
     * Records that a peer has another tombstone horizon. Its goal stays, because the peer may have the only copy of these
     * versions, and sends them once the horizons are equal.
     *
     * @param peerIsBehind whether the peer may have missed deletions
     */
    void mismatched(ActorId peer, boolean peerIsBehind) {
        if (peerIsBehind && goals.containsKey(peer)) {
            behind.add(peer);
        } else {
            behind.remove(peer);
        }
    }

    /** Returns a peer that is behind, if only such peers have the versions that are missing. */
    Optional<ActorId> blockedBy() {
        List<ActorId> holders = awaited().entrySet().stream()
                .filter(entry -> !entry.getValue().missing().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        return behind.containsAll(holders) ? holders.stream().findFirst() : Optional.empty();
    }

    /** Removes versions from the goal: those of each actor that are applied, or that this node refuses. */
    public void received(Function<ActorId, RangeSet> versions) {
        long before = writeFailure == null ? 0 : missing();
        for (Goal goal : goals.values()) {
            goal.missing().replaceAll((actor, missing) -> missing.minus(versions.apply(actor)));
            goal.missing().values().removeIf(RangeSet::isEmpty);
        }
        if (writeFailure != null && (missing() < before || before == 0)) {
            writeFailure = null;
        }
    }

    /** Records that the node cannot write, before an {@link #update}. */
    void failedToWrite(String reason) {
        writeFailure = strict ? reason : null;
    }

    /** Returns why the copy of a strict wait does not advance, if that is the fault of this node's disk. */
    Optional<String> writeFailure() {
        return Optional.ofNullable(writeFailure);
    }

    /** Recomputes whether the node is synced, and whether it may answer clients. */
    public void update(Facts facts, long now) {
        if (synced) {
            return;
        }
        goals.keySet().retainAll(facts.members());
        behind.retainAll(goals.keySet());
        copying = facts.snapshot() || missing() > 0 || (facts.expectsRows() && !goals.isEmpty());
        // A node with a copy of its own serves that, rather than wait for a disk or a merge that may never come.
        boolean hasOwnCopy = strict && (start == Start.MEMBER || start == Start.ALONE);
        boolean advancing =
                copying && !(hasOwnCopy && !facts.snapshot() && blockedBy().isPresent());
        if (advancing && waiting) {
            since = now;
        }
        refusedByReadyNode |= start == Start.JOINING && facts.ready() == ReadyNodes.REFUSING;
        // A node with a wrong secret must not take the place of the cluster while that restarts.
        boolean mayBeFirst = facts.ready().isNone() && (!refusedByReadyNode || facts.hasAllSeeds());
        lacksReadyNode = waiting
                && facts.ready() != ReadyNodes.NOT_CONFIGURED
                && !mayBeFirst
                && goals.values().stream().noneMatch(Goal::inService);
        mayBegin = false;
        seedsAnswered = facts.hasAllSeeds() && !facts.seeds().includesSelf();
        expectsInvitation = facts.seeds().includesSelf() && facts.seeds().expectsInvitation();
        if (lacksReadyNode) {
            refused = facts.ready() == ReadyNodes.REFUSING
                    || (refusedByReadyNode && (facts.ready().isNone() || facts.ready() == ReadyNodes.NONE_UNCONFIRMED));
            first = !refused && facts.ready() == ReadyNodes.NONE_UNCONFIRMED;
            return;
        }
        boolean comparedAll = goals.size() == facts.members().size();
        boolean hasCluster = metSource || !comparedAll || facts.refused() || isPeerCopying();
        int sources = sources().size();
        // A new node that a seed node refuses is not the first one, however long it waits and whichever new
        // nodes it meets. On a busy machine the refusal may come after the search. A node that has served
        // alone for long is left in service.
        refused = start == Start.JOINING
                && facts.refused()
                && sources == 0
                && (waiting || refused || now - since < SOURCE_TIMEOUT.toNanos());
        boolean expired = hasOwnCopy && writeFailure != null;
        if (!expired && !advancing && !refused && start != Start.HEALING) {
            expired = (strict && start == Start.JOINING)
                    ? (!waiting || begins(facts, comparedAll, now))
                    : isExpired(facts, hasCluster, now - since);
        }
        if (sources > 0) {
            synced = !copying
                    && (hasEnoughSources()
                            || comparedAll
                            || (start == Start.MEMBER && (!strict || hasSourceInService()))
                            || now - since >= SEARCH_TIMEOUT.toNanos());
        } else if (comparedAll && !goals.isEmpty() && start != Start.HEALING) {
            synced = !copying && (start != Start.JOINING || expired || (!strict && !hasCluster && facts.hasAllSeeds()));
        }
        // Where the platform lists no ready node with data, the seed nodes are still starting, however long that takes.
        boolean awaitsSeeds = needsEvidence() && !expired && !metSource && facts.ready() == ReadyNodes.SOME;
        first = !synced && (waiting ? (mayBeFirst || awaitsSeeds) : first);
        waiting &= !synced && !expired;
        available = !waiting && !(start != Start.MEMBER && facts.snapshot());
    }

    private boolean begins(Facts facts, boolean comparedAll, long now) {
        boolean areSeedsOfEachOther = seedsAnswered
                && comparedAll
                && goals.values().stream().allMatch(goal -> goal.phase() == SyncPhase.SEEDS_ANSWERED);
        mayBegin = (facts.seeds().permitBeginning() || areSeedsOfEachOther)
                && !metSource
                && !facts.refused()
                && !isPeerCopying();
        return mayBegin && comparedAll && (facts.ready().isNone() || hasListened(now));
    }

    private boolean hasListened(long now) {
        return now - startedAt >= TIME_TO_BE_FOUND.toNanos();
    }

    /** Sources that have just restarted may all be out of date. */
    private boolean hasEnoughSources() {
        return sources().size() >= SOURCES && (!strict || hasSourceInService());
    }

    private boolean hasSourceInService() {
        return sources().stream().anyMatch(Goal::inService);
    }

    /**
     * Returns whether the search for a source has timed out. A new node that was told to wait never times out while a
     * cluster exists: once the empty node is ready, a rolling update would stop a node that has the data.
     */
    private boolean isExpired(Facts facts, boolean hasCluster, long elapsed) {
        if (timeout != null) {
            return elapsed >= patience(facts, timeout.toNanos()) && !(hasCluster && start != Start.MEMBER);
        }
        boolean seedIsSlow = facts.seedMayRun() && facts.members().isEmpty();
        return elapsed >= (hasCluster || seedIsSlow ? SOURCE_TIMEOUT : SEARCH_TIMEOUT).toNanos();
    }

    private long patience(Facts facts, long timeoutNanos) {
        if (strict && facts.ready() == ReadyNodes.NOT_CONFIGURED && !facts.hasContact()) {
            if (start == Start.ALONE && facts.seeds().permitBeginning()) {
                return 0; // it is its only seed node, and has never had a member
            }
            boolean seedIsSlow = facts.seedMayRun() && !facts.refused();
            return seedIsSlow ? timeoutNanos : Math.min(timeoutNanos, SEARCH_TIMEOUT.toNanos());
        }
        return switch (facts.ready()) {
            case ALONE -> 0;
            case NONE -> SEARCH_TIMEOUT.toNanos();
            default -> timeoutNanos;
        };
    }

    private List<Goal> sources() {
        return goals.values().stream().filter(Goal::isSource).toList();
    }

    /** Returns the goals that count: those of the sources, or all if no peer is a source. */
    private Map<ActorId, Goal> awaited() {
        Map<ActorId, Goal> ofSources = new LinkedHashMap<>(goals);
        ofSources.values().removeIf(goal -> !goal.isSource());
        return ofSources.isEmpty() ? goals : ofSources;
    }

    /** Returns the number of versions up to the goal. */
    public long missing() {
        Map<ActorId, RangeSet> missing = new TreeMap<>();
        for (Goal goal : awaited().values()) {
            VersionSets.add(missing, goal.missing());
        }
        return VersionSets.size(missing);
    }

    /** Returns the phase that this node tells others. */
    public SyncPhase phase() {
        if (synced || start == Start.MEMBER) {
            return SyncPhase.COMPLETE;
        }
        if (metSource || start == Start.HEALING) {
            return SyncPhase.COPYING;
        }
        return start == Start.ALONE || !waiting ? SyncPhase.COMPLETE : SyncPhase.SEARCHING;
    }

    /** Returns the phase that a strict wait tells others. */
    SyncPhase confirmedPhase() {
        return phase() == SyncPhase.SEARCHING && seedsAnswered ? SyncPhase.SEEDS_ANSWERED : phase();
    }

    /** Returns whether this is the strict wait of a new node, and is not over. */
    boolean needsEvidence() {
        return strict && waiting && start == Start.JOINING;
    }

    /** Returns whether the wait is about to end: the node begins a cluster in a moment, or a member with data lets it join. */
    boolean isAboutToEnd(long now) {
        return needsEvidence() && (expectsInvitation || (mayBegin && !hasListened(now)));
    }

    /** Returns whether only comparisons with further members keep the node from beginning a cluster. */
    boolean mustAskAll(long now) {
        return needsEvidence() && mayBegin && hasListened(now);
    }

    boolean isStrict() {
        return strict;
    }

    boolean hasLostSource() {
        return phase() == SyncPhase.COPYING;
    }

    boolean hasCompared(ActorId member) {
        return goals.containsKey(member);
    }

    /** Returns whether a member is in the middle of its first copy, which shows that a cluster exists. */
    boolean isPeerCopying() {
        return goals.values().stream().anyMatch(goal -> goal.phase() == SyncPhase.COPYING);
    }

    /** Returns whether the database has ever had contact with a member that has data. */
    boolean hasMetCluster() {
        return start == Start.MEMBER || metSource;
    }

    /** Returns whether the node is receiving data that it needs to be synced. */
    public boolean isCopying() {
        return copying;
    }

    /** Returns whether the node waits because it has not reached a node in service. */
    boolean lacksReadyNode() {
        return lacksReadyNode;
    }

    /** See {@link dev.corrosion.SyncState#first}. */
    boolean isFirst() {
        return first;
    }

    /** Returns whether a ready node has refused this new database, which has not been in service since. */
    boolean wasRefusedByReadyNode() {
        return refusedByReadyNode && waiting;
    }

    /** Restores {@link #wasRefusedByReadyNode} from the last run. */
    void rememberRefusal() {
        refusedByReadyNode = start == Start.JOINING;
    }

    /** Returns whether the ready nodes refuse this one; or whether it is new, has no source, and has been refused by a seed node since soon after its start. */
    boolean isRefused() {
        return refused;
    }

    /** Returns whether the node may answer clients. */
    public boolean isAvailable() {
        return available;
    }

    /** Returns whether the goal was reached. It stays true. */
    public boolean isSynced() {
        return synced;
    }
}
