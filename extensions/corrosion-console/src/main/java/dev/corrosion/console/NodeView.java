package dev.corrosion.console;

import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import dev.corrosion.SyncState;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.http.ApiExtension.Permissions;
import dev.corrosion.internal.AddressText;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code node}: what is wrong, the state of this node in figures, and what the client may do. */
record NodeView(Supplier<NodeStatus> source, Supplier<SyncState> state, ServiceList services, Diagnosis diagnosis) {

    private static final double MILLIS = 1e6;

    Fields answer(Call call) {
        NodeStatus status = source.get();
        NodeActivity activity = status.activity();
        NodeStatus.Certificate certificate = status.certificates().own();
        return new Fields()
                .with("name", status.name())
                .with("id", status.actorId().toString())
                .with("address", AddressText.numeric(status.address()))
                .with("software", status.software())
                .with("startedAt", status.startedAt().toString())
                .with("security", status.security())
                .with(
                        "certificateExpires",
                        certificate == null ? null : certificate.notAfter().toString())
                .with("database", status.database().toString())
                .with("databaseBytes", status.databaseBytes())
                .with("freeBytes", activity.storage().freeBytes().orElse(null))
                .with("members", status.members().size() + 1)
                .with(
                        "present",
                        1 + status.members().stream().filter(Member::isPresent).count())
                .with(
                        "left",
                        status.members().stream()
                                .filter(member -> member.state() == Member.State.LEFT)
                                .count())
                .with("versions", status.membersBySoftware())
                .with("missing", status.missingVersions())
                .with("lagMillis", activity.replicationLag().toNanos() / MILLIS)
                .with("available", state.get().unavailable().isEmpty())
                .with("synced", state.get().synced())
                .with("current", state.get().isCurrent())
                .with("state", state.get().phase().name())
                .with("lastSync", activity.sync().last().map(Object::toString).orElse(null))
                .with("subscriptions", status.subscriptions().size())
                .with(
                        "attention",
                        diagnosis.findings(status).stream().map(Attention::item).toList())
                .with("queues", queues(activity))
                .with("latencies", latencies(activity))
                .with("views", views(status))
                .with("readOnly", readOnly(call.permissions()));
    }

    /** Returns the optional views whose tables exist. */
    private List<String> views(NodeStatus status) {
        return Map.of("services", "services", "config", "config", "listeners", DeliveryTables.FAILED)
                .entrySet()
                .stream()
                .filter(view -> status.tables().contains(view.getValue()))
                .map(Map.Entry::getKey)
                .filter(view -> !view.equals("services") || services.isAvailable())
                .sorted()
                .toList();
    }

    /** Returns why the client may not write, or null if it may. */
    private static @Nullable String readOnly(Permissions permissions) {
        try {
            permissions.requireWrite("*");
            return null;
        } catch (ApiException e) {
            return e.getMessage();
        }
    }

    private static List<Fields> queues(NodeActivity activity) {
        return activity.queues().stream()
                .map(queue -> new Fields()
                        .with("name", queue.name())
                        .with("length", queue.length())
                        .with("bytes", queue.bytes())
                        .with("usage", queue.usage()))
                .toList();
    }

    private static List<Fields> latencies(NodeActivity activity) {
        return activity.latencies().stream()
                .map(latency -> new Fields()
                        .with("name", latency.what().description())
                        .with("kind", String.join(", ", latency.what().tags().values()))
                        .with("median", latency.median().toNanos() / MILLIS)
                        .with("p99", latency.p99().toNanos() / MILLIS)
                        .with("max", latency.max().toNanos() / MILLIS))
                .toList();
    }
}
