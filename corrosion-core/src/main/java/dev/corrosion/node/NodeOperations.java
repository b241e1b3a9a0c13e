package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionObserver;
import dev.corrosion.NodeMetric;
import dev.corrosion.NodeStatus;
import dev.corrosion.Operations;
import dev.corrosion.TableStatus;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.node.members.SeedResolver;
import dev.corrosion.protocol.membership.MemberRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Operations that an operator can request. */
final class NodeOperations implements Operations {

    private static final QueuedLog log = new QueuedLog(NodeOperations.class);

    private final NodeParts parts;
    private final NodeGauges gauges;
    private final TableStatistics survey;
    private final SeedResolver seeds;
    private final @Nullable Function<ActorId, CompletableFuture<Boolean>> takeOver;

    /**
     * @param takeOver replaces the database with a member's snapshot and completes with whether it did; null if
     *     snapshots are disabled
     */
    NodeOperations(
            NodeParts parts,
            TableStatistics survey,
            SeedResolver seeds,
            @Nullable Function<ActorId, CompletableFuture<Boolean>> takeOver) {
        this.parts = parts;
        this.gauges = new NodeGauges(parts, survey);
        this.survey = survey;
        this.seeds = seeds;
        this.takeOver = takeOver;
    }

    @Override
    public List<NodeMetric> metrics() {
        return parts.context().database().report(gauges::read);
    }

    @Override
    public void observe(CorrosionObserver observer) {
        parts.context().counters().timings.observe(observer);
    }

    @Override
    public Map<ActorId, Long> appliedVersions() {
        return NodeSubscriptions.applied(
                parts.context().replica().own(), parts.context().ledger());
    }

    @Override
    public List<TableStatus> tables() {
        return survey.all();
    }

    @Override
    public Optional<TableStatus> table(String name) {
        return survey.one(name);
    }

    @Override
    public Started rejoin() {
        parts.antiEntropy().progress().refresh();
        if (seeds.isEmpty()) {
            return new Started(false, "no seed nodes are configured: set corrosion.cluster.bootstrap");
        }
        parts.membership().rejoin();
        return new Started(true, "looking up the seed nodes and asking them for members");
    }

    private Optional<MemberRecord> present(Optional<ActorId> wanted) {
        return parts.membership().members().stream()
                .filter(MemberRecord::isPresent)
                .filter(member -> wanted.isEmpty() || member.id().equals(wanted.get()))
                .min(Comparator.comparing(member -> !member.canWrite()));
    }

    private static Started noMember(Optional<ActorId> wanted) {
        return new Started(
                false,
                wanted.map(id -> "there is no member " + id + ", or it is down").orElse("no other member is present"));
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are logged
    public Started snapshot(Optional<ActorId> wanted) {
        Optional<MemberRecord> member = present(wanted);
        if (takeOver == null) {
            return new Started(false, "snapshots are disabled on this node");
        }
        if (member.isEmpty()) {
            return noMember(wanted);
        }
        takeOver.apply(member.get().id())
                .whenComplete((done, failure) -> log.info(
                        "Snapshot of {} requested by an operator: {}",
                        member.get().name(),
                        failure == null && done ? "taken over" : "not taken over"));
        return new Started(
                true,
                "fetching a snapshot of the database of " + describe(member.get())
                        + ", which then replaces this one; corrosion.snapshots.installed counts it");
    }

    private static String describe(MemberRecord member) {
        return member.name() + " (" + member.id() + ")";
    }

    @Override
    public Started verify(Optional<ActorId> wanted) {
        Optional<MemberRecord> member = present(wanted);
        if (member.isEmpty()) {
            return noMember(wanted);
        }
        CompletableFuture<List<NodeStatus.Verification>> verified =
                parts.verifier().verify(member.get());
        if (verified.isCompletedExceptionally()) {
            return new Started(
                    false, verified.handle((done, failure) -> reason(failure)).join());
        }
        return new Started(
                true,
                "comparing the rows with those of " + describe(member.get()) + "; see verifications for the result");
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return String.valueOf(cause == null ? failure : cause.getMessage());
    }

    @Override
    public Started collect() {
        return parts.tombstones().collect()
                ? new Started(true, "collecting tombstones; corrosion.tombstones.collected counts them")
                : new Started(
                        false,
                        "nothing can be collected now: some member has not caught up yet, the retention time is not"
                                + " over, or a collection is running");
    }
}
