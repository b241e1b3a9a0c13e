package dev.corrosion.spring.actuate;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import dev.corrosion.delivery.FinishedJob;
import dev.corrosion.internal.AddressText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * JSON representation of {@link NodeStatus}. Contains no secrets.
 *
 * @param node this node
 * @param members all other members
 * @param tables names of the replicated tables
 * @param versions applied and missing versions by actor
 * @param subscriptions subscribed queries with their evaluation tier, subscribers and costs
 * @param counters counters since the node was opened
 * @param problems conditions that prevent the node from working; empty if there are none
 * @param warnings conditions that require attention while the node keeps working
 * @param verifications latest verification of each table
 * @param activity anti-entropy, storage, queues and latencies
 * @param software how many present members run each version of Corrosion
 * @param jobs runners and one-time jobs that have run in the cluster, the latest first
 */
public record CorrosionReport(
        Node node,
        List<MemberView> members,
        List<String> tables,
        Map<String, VersionsView> versions,
        List<NodeStatus.Subscription> subscriptions,
        Map<String, Long> counters,
        List<String> problems,
        List<String> warnings,
        List<VerificationView> verifications,
        ActivityView activity,
        Map<String, Long> software,
        List<JobView> jobs) {

    /**
     * This node.
     *
     * @param certificateExpires expiry of the node's certificate; null if it has none
     * @param software version of Corrosion that it runs
     */
    public record Node(
            String id,
            String name,
            String address,
            Instant startedAt,
            String database,
            long databaseBytes,
            String security,
            @Nullable Instant certificateExpires,
            String software) {}

    /**
     * Member as seen by this node.
     *
     * @param roundTripMillis last measured round-trip time; null if there is none
     * @param missing number of versions of the member that this node has not received
     * @param certificateExpires expiry of the certificate that the member presented on its last link; null if there was
     *     no link
     * @param software version of Corrosion that it runs; null if that is not known
     */
    public record MemberView(
            String id,
            String name,
            String region,
            String address,
            Member.State state,
            long incarnation,
            Instant startedAt,
            @Nullable Double roundTripMillis,
            long missing,
            @Nullable Instant certificateExpires,
            @Nullable String software) {}

    /** Versions of one actor that are applied here. Gaps have the form {@code first-last}. */
    public record VersionsView(long head, long missing, List<String> gaps, List<NodeStatus.Partial> partial) {}

    /** Verification of a table with another node; see {@link NodeStatus.Verification}. */
    public record VerificationView(
            String table, String peer, Instant at, long rows, long diverged, long repaired, String note) {}

    /**
     * Run of a runner or one-time job. The application and the node are null if they were not recorded.
     *
     * @param node name of the node that has run it
     */
    public record JobView(
            String name,
            @Nullable String application,
            Instant at,
            @Nullable String node,
            @Nullable String nodeId,
            @Nullable String address) {}

    static CorrosionReport of(NodeStatus status, List<FinishedJob> jobs) {
        Map<String, VersionsView> versions = new TreeMap<>();
        status.versions().forEach((ActorId actor, NodeStatus.Versions v) -> versions.put(actor.toString(), view(v)));
        return new CorrosionReport(
                new Node(
                        status.actorId().toString(),
                        status.name(),
                        AddressText.numeric(status.address()),
                        status.startedAt(),
                        status.database().toString(),
                        status.databaseBytes(),
                        status.security(),
                        expiry(status.certificates().own()),
                        status.software()),
                status.members().stream().map(member -> view(member, status)).toList(),
                status.tables(),
                versions,
                status.subscriptions(),
                new TreeMap<>(status.counters()),
                status.problems(),
                status.warnings(),
                status.verifications().stream().map(CorrosionReport::view).toList(),
                ActivityView.of(status.activity()),
                status.membersBySoftware(),
                jobs.stream()
                        .map(job -> new JobView(
                                job.name(), job.application(), job.at(), job.node(), job.nodeId(), job.address()))
                        .toList());
    }

    /** Returns a section by its name, or null if there is no such section. */
    @Nullable Object part(String name) {
        return switch (name) {
            case "node" -> node;
            case "members" -> members;
            case "software" -> software;
            case "versions" -> versions;
            case "subscriptions" -> subscriptions;
            case "counters" -> counters;
            case "problems" -> problems;
            case "warnings" -> warnings;
            case "verifications" -> verifications;
            case "sync" -> activity.sync();
            case "storage" -> activity.storage();
            case "queues" -> activity.queues();
            case "latencies" -> activity.latencies();
            case "stalls" -> activity.stalls();
            default -> null;
        };
    }

    private static VerificationView view(NodeStatus.Verification verification) {
        return new VerificationView(
                verification.table(),
                verification.peer().toString(),
                verification.at(),
                verification.rows(),
                verification.diverged(),
                verification.repaired(),
                verification.note());
    }

    private static MemberView view(Member member, NodeStatus status) {
        NodeActivity.Link link = status.activity().links().get(member.id());
        NodeStatus.Versions versions = status.versions().get(member.id());
        return new MemberView(
                member.id().toString(),
                member.name(),
                member.region(),
                AddressText.numeric(member.address()),
                member.state(),
                member.incarnation(),
                member.startedAt(),
                link == null ? null : link.roundTrip().map(ActivityView::millis).orElse(null),
                versions == null ? 0 : versions.missing(),
                expiry(status.certificates().peers().get(member.id())),
                member.software());
    }

    private static @Nullable Instant expiry(NodeStatus.@Nullable Certificate certificate) {
        return certificate == null ? null : certificate.notAfter();
    }

    private static VersionsView view(NodeStatus.Versions versions) {
        List<String> gaps = versions.gaps().stream()
                .map(gap -> gap.first() + "-" + gap.last())
                .toList();
        return new VersionsView(versions.head(), versions.missing(), gaps, versions.partial());
    }
}
