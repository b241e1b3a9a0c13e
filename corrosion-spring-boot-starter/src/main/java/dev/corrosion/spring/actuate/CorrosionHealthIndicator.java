package dev.corrosion.spring.actuate;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeActivity.Part;
import dev.corrosion.NodeStatus;
import dev.corrosion.SyncState;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.client.diagnosis.Finding;
import dev.corrosion.delivery.OneTimeRun;
import dev.corrosion.internal.NodeInternals;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.context.Lifecycle;

/**
 * Health indicator {@code corrosion}. A node without other members is UP: it works, and taking it out of service
 * because others are unreachable would turn a partition into an outage. The status is DOWN only if the node itself has
 * a problem that requires an operator, and UNKNOWN while the node is not open, that is before its context has started
 * or after it was stopped.
 */
public final class CorrosionHealthIndicator extends AbstractHealthIndicator {

    private final Corrosion corrosion;
    private final Diagnosis diagnosis;
    private final Supplier<List<String>> otherProblems;
    private final Supplier<List<OneTimeRun.Delay>> delays;

    public CorrosionHealthIndicator(Corrosion corrosion) {
        this(corrosion, List::of, List::of);
    }

    /**
     * @param otherProblems problems of what runs on the node, such as its listeners
     * @param delays what its one-time jobs wait for
     */
    @Internal
    public CorrosionHealthIndicator(
            Corrosion corrosion, Supplier<List<String>> otherProblems, Supplier<List<OneTimeRun.Delay>> delays) {
        super("Failed to read the state of the Corrosion node");
        this.corrosion = corrosion;
        this.otherProblems = otherProblems;
        this.delays = delays;
        this.diagnosis = Diagnosis.forHealth(corrosion);
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        try {
            check(builder);
        } catch (VirtualMachineError | LinkageError e) { // the process has reached a limit; Spring would answer 500
            builder.down(e);
        }
    }

    private void check(Health.Builder builder) {
        Optional<Throwable> failure = NodeInternals.of(corrosion).threadFailure();
        failure.ifPresent(cause -> builder.withDetail("error", cause.toString()));
        if (corrosion instanceof Lifecycle lifecycle && !lifecycle.isRunning()) {
            builder.status(failure.isEmpty() ? "UNKNOWN" : "DOWN").withDetail("node", "not open");
            return;
        }
        NodeStatus status = corrosion.status();
        List<String> problems = Stream.concat(status.problems().stream(), otherProblems.get().stream())
                .toList();
        builder.status(problems.isEmpty() && failure.isEmpty() ? "UP" : "DOWN");
        builder.withDetail("node", status.actorId().toString());
        builder.withDetail("database", database(status));
        builder.withDetail("membership", membership(status));
        builder.withDetail("sync", sync(status, corrosion.syncState()));
        builder.withDetail("subscriptions", subscriptions(status));
        builder.withDetail("transport", transport(status));
        builder.withDetail("stalls", status.activity().stalls());
        builder.withDetail("problems", problems);
        List<OneTimeRun.Delay> waiting = delays.get();
        Stream<String> troubles =
                waiting.stream().filter(OneTimeRun.Delay::isTrouble).map(OneTimeRun.Delay::text);
        builder.withDetail(
                "warnings", Stream.concat(status.warnings().stream(), troubles).toList());
        if (!waiting.isEmpty()) {
            builder.withDetail(
                    "waiting", waiting.stream().map(OneTimeRun.Delay::text).toList());
        }
        builder.withDetail(
                "diagnosis",
                diagnosis.findings(status).stream().map(Finding::details).toList());
    }

    private static Map<String, Object> part(NodeStatus status, Part part) {
        Map<String, Object> details = new LinkedHashMap<>();
        List<String> problems = status.activity().problems().getOrDefault(part, List.of());
        details.put("status", problems.isEmpty() ? "UP" : "DOWN");
        return details;
    }

    private static Map<String, Object> database(NodeStatus status) {
        NodeActivity.Storage storage = status.activity().storage();
        Map<String, Object> details = part(status, Part.DATABASE);
        details.put("bytes", status.databaseBytes());
        details.put("walBytes", storage.walBytes());
        storage.freeBytes().ifPresent(free -> details.put("freeBytes", free));
        return details;
    }

    private static Map<String, Object> membership(NodeStatus status) {
        Map<String, Object> details = part(status, Part.MEMBERSHIP);
        for (Member.State state : Member.State.values()) {
            long count = status.members().stream()
                    .filter(member -> member.state() == state)
                    .count();
            details.put(state.name().toLowerCase(Locale.ROOT), count);
        }
        details.put("isolated", status.members().stream().noneMatch(Member::isPresent));
        details.put("software", status.membersBySoftware());
        return details;
    }

    private static Map<String, Object> sync(NodeStatus status, SyncState state) {
        NodeActivity.Sync sync = status.activity().sync();
        Map<String, Object> details = part(status, Part.SYNC);
        details.put("state", state.phase().name());
        if (!state.isCurrent()) {
            details.put("reason", state.reason());
        }
        details.put("synced", sync.synced());
        details.put("completed", sync.completed());
        details.put("failed", sync.failed());
        sync.last().ifPresent(last -> details.put("last", last));
        details.put("missingVersions", status.missingVersions());
        details.put("lagMillis", status.activity().replicationLag().toMillis());
        return details;
    }

    private static Map<String, Object> subscriptions(NodeStatus status) {
        int subscribers = status.subscriptions().stream()
                .mapToInt(NodeStatus.Subscription::subscribers)
                .sum();
        return Map.of("queries", status.subscriptions().size(), "subscribers", subscribers);
    }

    private static Map<String, Object> transport(NodeStatus status) {
        Map<String, Object> details = part(status, Part.TRANSPORT);
        details.put("links", status.activity().connections());
        details.put("refused", status.counters().getOrDefault("corrosion.links.refused", 0L));
        NodeStatus.Certificate own = status.certificates().own();
        if (own != null) {
            details.put("certificateExpires", own.notAfter());
        }
        return details;
    }
}
