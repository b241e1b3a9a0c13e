package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.SyncState;
import dev.corrosion.SyncState.Phase;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.sync.QuorumView;
import dev.corrosion.protocol.sync.SyncPhase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the {@link SyncState} of a node: whether the node has the data, and whether it is the only node. A node that
 * sees no member may merely be cut off, so both decisions need positive evidence. Not thread-safe. Time is in
 * nanoseconds of any origin.
 */
public final class SyncStateMachine {
    /** Absent members that a comparison names. */
    private static final int MAX_TOLD = 1000;

    /** What the seed nodes say about other nodes with this database. */
    public enum Others {
        /** The global database lists other holders, or may do so. */
        HOLDERS,
        /** There are seed nodes that are not known to be this node. */
        SEEDS,
        /** There are no such seed nodes. But others may have this node as their seed node. */
        UNKNOWN,
        /** A registry of all nodes lists no other. */
        NONE
    }

    /**
     * What a node remembers across restarts.
     *
     * @param absent members that do not answer, but count for the majority
     * @param alone time for which the database has been open since it was restored or last had a member, up to the retention
     * @param refused whether a ready node has refused the new database
     */
    public record Memory(List<ActorId> absent, Duration alone, boolean refused) {
        /** The time alone of a node that has never had a member, or not for longer than the retention. */
        public static final Duration ALWAYS = Duration.ofDays(365_000);
    }

    /**
     * What the other components know at one moment.
     *
     * @param seeds the configured seed nodes
     * @param snapshot the progress of a snapshot that is being fetched or installed
     * @param preparing why clients must be refused although the data is here
     * @param hidden the rows of its own tables that the node hides, with the remedy
     * @param unwritable why writes fail, until one succeeds
     */
    public record Facts(
            InitialSync.Facts sync,
            Others others,
            List<String> seeds,
            Optional<String> snapshot,
            Optional<String> preparing,
            Optional<String> hidden,
            Optional<String> unwritable) {}

    /**
     * How a node waits at its start.
     *
     * @param timeout see {@link InitialSync}
     * @param strict whether the wait accepts only evidence, which needs a timeout
     * @param confirmed whether the database has had evidence that it is a copy of the cluster's data, or needs none
     */
    public record Wait(InitialSync.Start start, @Nullable Duration timeout, boolean strict, boolean confirmed) {}

    private record Transition(Phase to, BooleanSupplier condition, Supplier<String> reason) {}

    private final Duration retention;
    private final InitialSync initial;
    private final boolean strict;
    private final Quorum quorum = new Quorum();

    /** Why the files of the running node cannot be used. */
    private Optional<String> damage = Optional.empty();

    /** Why the node has not yet healed from earlier damage. */
    private Optional<String> healing = Optional.empty();

    private Optional<String> rejection = Optional.empty();
    private Optional<String> admissionDelay = Optional.empty();

    /** From any phase, the node goes to the first one whose condition holds. */
    private final List<Transition> transitions = List.of(
            new Transition(Phase.REJECTED, () -> rejection.isPresent(), () -> rejection.orElse("")),
            new Transition(
                    Phase.JOINING,
                    this::isCopyingToHeal,
                    () -> "the database was damaged, and this node heals from a member: " + joiningActivity()),
            new Transition(Phase.JOINING, () -> isJoining() && repair().isPresent(), () -> repair().orElse("")),
            new Transition(Phase.PREPARING, () -> healing.isPresent(), () -> repair().orElse("")),
            new Transition(Phase.UNWRITABLE, () -> damage.isPresent(), () -> damage.orElse("")),
            new Transition(Phase.JOINING, this::isJoining, () -> "this node is not synced yet: " + joiningActivity()),
            new Transition(Phase.PREPARING, () -> preparing().isPresent(), () -> preparing()
                    .orElse("")),
            new Transition(Phase.UNFIT, this::isUnfit, () -> hidden().orElse("")),
            new Transition(
                    Phase.UNWRITABLE,
                    () -> !canWrite(),
                    () -> "this node cannot write, so it misses the changes of others: "
                            + unwritable().orElse("")),
            new Transition(Phase.STANDALONE, this::isStandalone, () -> ""),
            new Transition(Phase.CURRENT, this::isCurrent, () -> ""),
            new Transition(Phase.ISOLATED, this::isSynced, this::missingEvidence),
            new Transition(Phase.UNCONNECTED, this::isUnconnected, this::missingEvidence),
            new Transition(Phase.STALE, () -> true, this::missingEvidence));

    /**
     * The strict wait of a node that serves without evidence. Others may wait for this node to get that evidence, or to begin the
     * cluster. Null once it is over.
     */
    private @Nullable InitialSync confirmation;

    /** Begins anew whenever the node regains the majority, or can write again. */
    private InitialSync catchUp;

    private Facts facts;
    private long updatedAt;
    private Duration alone;
    private boolean wasCurrent;
    private boolean hasBeenCurrent;

    /** Whether the node has caught up without hiding rows. From then on no row of another node takes it out of service. */
    private boolean hasFitted;

    private boolean hasServedUndecided;

    /** Whether the node was current when the last other member left, and has met none since. */
    private boolean isLast;

    /** @param retention time after which members are forgotten */
    public SyncStateMachine(Wait wait, Duration retention, Memory memory, Facts facts, long now) {
        this.retention = retention;
        this.strict = wait.strict();
        InitialSync.Start byEvidence = wait.confirmed() || wait.start() == InitialSync.Start.HEALING
                ? wait.start()
                : InitialSync.Start.JOINING;
        this.initial = strict
                ? InitialSync.strict(byEvidence, Objects.requireNonNull(wait.timeout()), now)
                : new InitialSync(wait.start(), wait.timeout(), now);
        this.confirmation = strict || wait.confirmed() ? null : InitialSync.strict(byEvidence, Duration.ZERO, now);
        this.catchUp = new InitialSync(InitialSync.Start.ALONE, null, now);
        this.facts = facts;
        this.updatedAt = now;
        this.alone = memory.alone();
        quorum.expect(memory.absent());
        if (memory.refused()) {
            initial.rememberRefusal();
        }
    }

    public void memberChanged(ActorId member, Member.State state) {
        quorum.changed(member, state);
    }

    /** Records a message of a member, and returns whether that may change the state. */
    public boolean heard(ActorId member) {
        return quorum.heard(member, updatedAt, updatedAt);
    }

    /** Records the members that a peer has heard, with the milliseconds since then, from its answer to a request at that time. */
    public void heard(Map<ActorId, Long> ages, long askedAt) {
        ages.forEach((member, age) -> {
            if (age < retention.toMillis()) {
                quorum.heard(member, askedAt - Duration.ofMillis(age).toNanos(), updatedAt);
            }
        });
    }

    /** Returns whether the node is new and has not compared with a member yet. */
    public boolean awaits(ActorId member) {
        return initial.phase() == SyncPhase.SEARCHING && !initial.hasCompared(member);
    }

    /** Records why the files are damaged or unreadable; empty if they can be used. */
    public void damaged(Optional<String> reason) {
        damage = reason;
    }

    /** Records why the node has not yet healed from earlier damage; empty once it has. */
    public void healing(Optional<String> reason) {
        healing = reason;
    }

    /** Records why the cluster has refused the schema of this node, and why that cannot be decided yet. */
    public void admission(Optional<String> refusal, Optional<String> delay) {
        rejection = refusal;
        admissionDelay = delay;
    }

    /** Removes the votes of the absent members that match. */
    public void dismiss(Predicate<ActorId> members) {
        quorum.dismiss(members);
    }

    /**
     * Records what a peer says about its majority.
     *
     * @param view without this node and the members that have left
     */
    public void told(QuorumView view) {
        if (view.current()) {
            // The peer has a majority. If the peer no longer counts a member that is down here, that majority has voted
            // the member out.
            Set<ActorId> counted = Set.copyOf(view.absent());
            quorum.follow(
                    member ->
                            !counted.contains(member) && !facts.sync().members().contains(member),
                    view.votes());
        }
        if (!hasBeenCurrent) {
            quorum.expect(view.absent());
        }
    }

    /** See {@link InitialSync#compared}. */
    public void compared(
            ActorId peer, SyncPhase phase, SyncPhase confirmed, boolean inService, Map<ActorId, RangeSet> lacking) {
        for (InitialSync sync : pending()) {
            sync.compared(peer, sync.isStrict() ? confirmed : phase, inService, lacking);
        }
    }

    /** See {@link InitialSync#mismatched}. */
    public void mismatched(ActorId peer, boolean peerIsBehind) {
        initial.mismatched(peer, peerIsBehind);
    }

    /** See {@link InitialSync#received}. */
    public void received(Function<ActorId, RangeSet> versions) {
        pending().forEach(sync -> sync.received(versions));
    }

    private List<InitialSync> pending() {
        return Stream.concat(Stream.of(initial, catchUp), Stream.ofNullable(confirmation))
                .filter(sync -> !sync.isSynced())
                .toList();
    }

    /** Recomputes the state from the given facts. */
    public void update(Facts known, long now) {
        facts = known;
        damage.or(this::unwritable).ifPresent(initial::failedToWrite);
        initial.update(facts.sync(), now);
        if (confirmation != null) {
            confirmation.update(facts.sync(), now);
            if (confirmation.phase() == SyncPhase.COMPLETE) {
                confirmation = null;
                hasFitted &= !hasServedUndecided || hidden().isEmpty();
            }
        }
        if (canCatchUp()) {
            catchUp.update(facts.sync(), now);
        } else {
            catchUp = new InitialSync(InitialSync.Start.ALONE, null, now);
        }
        isLast = hasNoMembers() && (isLast || wasCurrent);
        wasCurrent = isCurrent();
        hasBeenCurrent |= wasCurrent;
        alone = facts.sync().members().isEmpty() ? alone.plusNanos(now - updatedAt) : Duration.ZERO;
        updatedAt = now;
        hasFitted = hasFitted || state().hasCaughtUp();
    }

    /** Records that the node serves only beside new instances of its release. Its rows must fit again when those of the cluster come. */
    public void servesUndecided() {
        hasServedUndecided = true;
    }

    public SyncState state() {
        Transition taken = transitions.stream()
                .filter(transition -> transition.condition().getAsBoolean())
                .findFirst()
                .orElseThrow();
        return new SyncState(
                taken.to(),
                isSynced(),
                isReceiving(),
                taken.reason().get(),
                initial.isRefused() && taken.to() != Phase.STANDALONE,
                repair().isPresent(),
                initial.isFirst() || initial.isAboutToEnd(updatedAt));
    }

    private boolean isReceiving() {
        return initial.isCopying() && damage.isEmpty() && initial.writeFailure().isEmpty();
    }

    private Optional<String> repair() {
        return damage.or(() -> healing);
    }

    private boolean isCopyingToHeal() {
        return isJoining() && healing.isPresent() && damage.isEmpty() && initial.isCopying();
    }

    /** Returns whether the node refuses clients because it lacks the data. */
    public boolean isJoining() {
        return !initial.isAvailable();
    }

    private Optional<String> preparing() {
        return admissionDelay.or(facts::preparing);
    }

    private boolean isUnfit() {
        return !hasFitted && hidden().isPresent();
    }

    private Optional<String> hidden() {
        return facts.hidden();
    }

    private Optional<String> unwritable() {
        return facts.unwritable();
    }

    /** Unlike the phase, this also shows the bad disk of a node that is still joining. */
    public boolean canWrite() {
        return unwritable().isEmpty() && damage.isEmpty();
    }

    private boolean canCatchUp() {
        return quorum.hasMajority() && canWrite();
    }

    private boolean isStandalone() {
        return hasNoMembers()
                && switch (facts.others()) {
                    case HOLDERS -> false;
                    case SEEDS -> isLast;
                    case UNKNOWN -> isLast || alone.compareTo(retention) >= 0;
                    case NONE -> true;
                };
    }

    private boolean hasNoMembers() {
        return quorum.votes() == 1 && facts.sync().members().isEmpty();
    }

    private boolean isCurrent() {
        return isSynced() && quorum.hasMajority() && catchUp.isSynced();
    }

    private boolean isSynced() {
        return initial.isSynced();
    }

    private boolean isUnconnected() {
        return !facts.seeds().isEmpty() && !initial.hasMetCluster();
    }

    private String joiningActivity() {
        return WaitReasons.of(initial, facts);
    }

    private String missingEvidence() {
        if (initial.isRefused()) {
            return "this node is not synced yet: " + WaitReasons.REFUSED;
        } else if (quorum.hasMajority() || (quorum.votes() == 1 && !hasNoMembers())) {
            return "this node is catching up with the other members";
        } else if (!hasNoMembers()) {
            return "this node does not reach a majority of the members, only "
                    + (quorum.votes() - quorum.absent().size())
                    + " of " + quorum.votes()
                    + ". If the others are lost for good, start new nodes, or restart this one"
                    + " after corrosion.cluster.membership.retention";
        }
        return switch (facts.others()) {
            case HOLDERS ->
                "this node reaches no other holder of its database, and the global database does not show that it is the"
                        + " only one";
            case SEEDS ->
                "this node reaches none of its seed nodes. Check that they run and accept its secret, and that the firewalls allow UDP. If it is the only node, remove corrosion.cluster.bootstrap";
            case UNKNOWN, NONE ->
                "this node was restored or has had other members, which may have newer data. It counts as the only node"
                        + " when it has met none for corrosion.cluster.membership.retention. If it is, run it once with that set to 1s";
        };
    }

    /** Returns the phase of the first copy, which this node tells others. A damaged node is no source for them. */
    public SyncPhase phase() {
        return damage.isPresent() ? SyncPhase.COPYING : initial.phase();
    }

    /** Returns the phase that this node tells those that accept only evidence. */
    public SyncPhase confirmedPhase() {
        InitialSync deciding = strict ? initial : confirmation;
        return deciding == null || damage.isPresent() ? phase() : deciding.confirmedPhase();
    }

    /** Returns whether the node has evidence that its database is a copy of the cluster's data, or that the cluster has none. */
    public boolean isConfirmed() {
        return strict ? hasFirstCopy() : confirmation == null;
    }

    /** See {@link dev.corrosion.internal.NodeFacts#awaitsSeeds}. */
    public boolean awaitsSeeds() {
        InitialSync deciding = strict ? initial : confirmation;
        return deciding != null
                && deciding.phase() == SyncPhase.SEARCHING
                && facts.sync().seeds().includesSelf()
                && !facts.sync().refused()
                && !initial.isRefused()
                && !initial.lacksReadyNode()
                && !deciding.isPeerCopying()
                && canWrite();
    }

    /** See {@link InitialSync#hasMetCluster}. */
    public boolean hasMetCluster() {
        return initial.hasMetCluster();
    }

    /** Returns the members whose answers this node still needs before it begins a cluster. */
    public List<ActorId> unasked() {
        InitialSync deciding = strict ? initial : confirmation;
        return deciding == null || !deciding.mustAskAll(updatedAt)
                ? List.of()
                : facts.sync().members().stream()
                        .filter(member -> !deciding.hasCompared(member))
                        .sorted()
                        .toList();
    }

    /** Returns whether the wait is coming to an end by itself: data arrives, or the node is about to begin or join a cluster. */
    public boolean isAdvancing() {
        return isReceiving() || initial.isAboutToEnd(updatedAt);
    }

    /** Returns the number of versions that a joining node still needs; 0 for any other. */
    public long missingToJoin() {
        return isJoining() ? initial.missing() : 0;
    }

    /** Returns whether the first copy is over, so that a restart may serve the database. */
    public boolean hasFirstCopy() {
        return initial.isAvailable() && initial.phase() != SyncPhase.COPYING;
    }

    /** Returns whether only another comparison can bring the node further. */
    public boolean needsComparison() {
        return !initial.isCopying() && !catchUp.isCopying() && (isJoining() || (canCatchUp() && !isCurrent()));
    }

    /** Returns whether the state may change at any moment without an event. */
    public boolean isChanging() {
        return isJoining() || (!isSynced() && !facts.sync().members().isEmpty()) || (canCatchUp() && !isCurrent());
    }

    /**
     * Returns what this node tells others.
     *
     * @param known whether membership still knows a member. Others must not learn of forgotten ones, or they would count for ever
     */
    public QuorumView view(Predicate<ActorId> known) {
        return new QuorumView(
                isCurrent(),
                quorum.absent().stream().filter(known).limit(MAX_TOLD).toList(),
                quorum.ages(updatedAt),
                quorum.votes());
    }

    /** Returns what must be stored. The time grows in steps of a hundredth of the retention. */
    public Memory memory() {
        Duration step = retention.dividedBy(100);
        return new Memory(
                List.copyOf(quorum.absent()),
                alone.compareTo(retention) >= 0 ? Memory.ALWAYS : step.multipliedBy(alone.dividedBy(step)),
                initial.wasRefusedByReadyNode());
    }
}
