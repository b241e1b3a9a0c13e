package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.client.diagnosis.Finding;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.Scope;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import tools.jackson.core.JsonGenerator;

/**
 * {@code GET /v1/health}: reports whether the node works and has its data, and whether its replication backlog is below the thresholds of the
 * request. A node without peers or without traffic is healthy.
 */
final class Health {

    private static final int MIN_STATUS = 200;
    private static final int MAX_STATUS = 599;

    /** Name of the queue of changes received from peers. */
    private static final String APPLY_QUEUE = "apply";

    private static final double NANOS_PER_SECOND = 1e9;

    private final Corrosion corrosion;
    private final Supplier<Optional<String>> extensionProblem;
    private final Workers workers;
    private final Diagnosis diagnosis;

    Health(Corrosion corrosion, Supplier<Optional<String>> extensionProblem, Workers workers) {
        this.extensionProblem = extensionProblem;
        this.corrosion = corrosion;
        this.workers = workers;
        this.diagnosis = Diagnosis.forHealth(corrosion);
    }

    /**
     * Thresholds of the request; null for no limit.
     *
     * @param lag in seconds
     * @param queueWithLag queue length up to which the lag is ignored
     */
    private record Thresholds(
            @Nullable Long gaps,
            @Nullable Long queue,
            @Nullable Double lag,
            @Nullable Long queueWithLag,
            int failureStatus) {

        static Thresholds of(ApiRequest request) {
            Long status = Parameters.number(request, "failure_status");
            if (status != null && (status < MIN_STATUS || status > MAX_STATUS)) {
                throw ApiException.badRequest("failure_status must be an HTTP status code: " + status);
            }
            return new Thresholds(
                    Parameters.number(request, "gaps"),
                    Parameters.number(request, "max_queue"),
                    Parameters.real(request, "p99_lag"),
                    Parameters.number(request, "queue_size"),
                    status == null ? ApiException.UNAVAILABLE : status.intValue());
        }

        boolean allow(long missing, long queued, double seconds) {
            boolean slow = lag != null && seconds > lag && (queueWithLag == null || queued > queueWithLag);
            return (gaps == null || missing <= gaps) && (queue == null || queued <= queue) && !slow;
        }
    }

    Mono<ApiResponse> handle(ApiRequest request, Caller caller) {
        caller.require(Scope.READ);
        Thresholds thresholds = Thresholds.of(request);
        return workers.call(() -> answer(corrosion.status(), thresholds, caller));
    }

    private ApiResponse answer(NodeStatus status, Thresholds allowed, Caller caller) {
        List<Finding> findings = findings(status, caller);
        List<String> ofNode = Diagnosis.problems(status);
        String problems = ofNode.isEmpty() ? extensionProblem.get().orElse("") : String.join("; ", ofNode);
        if (!problems.isEmpty()) {
            return Responses.json(allowed.failureStatus(), json -> {
                json.writeStringProperty("error", problems);
                write(json, findings);
            });
        }
        long gaps = status.missingVersions();
        long queued = status.activity().queues().stream()
                .filter(queue -> queue.name().equals(APPLY_QUEUE))
                .mapToLong(NodeActivity.Queue::length)
                .sum();
        double lag = status.activity().replicationLag().toNanos() / NANOS_PER_SECOND;
        long members = status.members().stream()
                .filter(member -> member.state() == Member.State.ALIVE)
                .count();
        boolean healthy = allowed.allow(gaps, queued, lag);
        return Responses.json(healthy ? 200 : allowed.failureStatus(), json -> {
            json.writeObjectPropertyStart("response");
            json.writeNumberProperty("gaps", gaps);
            json.writeNumberProperty("members", members);
            json.writeNumberProperty("p99_lag", lag);
            json.writeNumberProperty("queue_size", queued);
            json.writeEndObject();
            write(json, findings);
        });
    }

    private List<Finding> findings(NodeStatus status, Caller caller) {
        if (caller.isOtherUser()) {
            return diagnosis.findingsWithoutConfigValues(status);
        }
        return caller.isLimited()
                ? List.of(Finding.incomplete("token " + caller.name() + " is restricted to some tables"))
                : diagnosis.findings(status);
    }

    private static void write(JsonGenerator json, List<Finding> findings) {
        if (!findings.isEmpty()) {
            json.writeArrayPropertyStart("diagnosis");
            for (Finding finding : findings) {
                json.writeStartObject();
                finding.details().forEach(json::writeStringProperty);
                json.writeEndObject();
            }
            json.writeEndArray();
        }
    }
}
