package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeActivity.Part;
import dev.corrosion.NodeActivity.Queue;
import dev.corrosion.SyncState;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseLoad;
import dev.corrosion.subscription.SubscriptionLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Collects {@link NodeActivity}. Reads memory and file sizes only, so it does not block. */
final class ActivityReport {

    private static final NodeLog log = new NodeLog(ActivityReport.class);

    private ActivityReport() {}

    static NodeActivity of(NodeParts parts) {
        DatabaseLoad load = parts.context().database().load();
        SubscriptionLoad subscriptions = parts.subscriptions().load();
        return new NodeActivity(
                parts.antiEntropy().progress().status(),
                new NodeActivity.Storage(
                        load.fileBytes(),
                        load.walBytes(),
                        subscriptions.journalBytes(),
                        free(parts.context().database())),
                queues(parts, load, subscriptions),
                parts.context().counters().timings.latencies(),
                links(parts),
                parts.context().transport().links().open(),
                parts.stalls().stalled(),
                problems(parts, load));
    }

    /** Returns all queues of the node, always in the same order. */
    static List<Queue> queues(NodeParts parts, DatabaseLoad load, SubscriptionLoad subscriptions) {
        return List.of(
                parts.replication().broadcaster().inbox(),
                parts.replication().queue().load(),
                parts.replication().broadcaster().outbox(),
                new Queue("writes", load.localWaiting(), load.maxLocalWaiting(), 0, 0),
                new Queue("applied", load.appliedWaiting(), 0, 0, 0),
                new Queue("maintenance", load.maintenanceWaiting(), load.maxMaintenanceWaiting(), 0, 0),
                new Queue("subscriptions", subscriptions.commits(), subscriptions.maxCommits(), 0, 0),
                new Queue("journal", 0, 0, subscriptions.journalWaiting(), subscriptions.maxJournalWaiting()),
                parts.replication().applier().holdBack().load());
    }

    private static Map<ActorId, NodeActivity.Link> links(NodeParts parts) {
        Map<ActorId, NodeActivity.Link> links = new TreeMap<>();
        for (MemberRecord member : parts.membership().members()) {
            links.put(
                    member.id(),
                    new NodeActivity.Link(parts.context().transport().roundTrip(member.address())));
        }
        return links;
    }

    private static Optional<Long> free(Database database) {
        if (database.isSilent(DiskWait.REPORT)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.getFileStore(database.file()).getUsableSpace());
        } catch (IOException e) {
            log.debug("Failed to read the free disk space next to {}: {}", database.file(), e.toString());
            return Optional.empty();
        }
    }

    /** Returns the problems that need an operator, by component. */
    static Map<Part, List<String>> problems(NodeParts parts, DatabaseLoad load) {
        List<String> database = new ArrayList<>();
        parts.context()
                .database()
                .writerFailure()
                .filter(failure -> !parts.damage().isDamaged()) // the state of the node has the remedy
                .ifPresentOrElse(
                        failure -> database.add(
                                "nothing can be written until the application is restarted: the writer thread ended with "
                                        + failure),
                        () -> load.diskError()
                                .ifPresent(trouble -> database.add(
                                        "a write has failed, so this node misses the changes of others; it tries again every few seconds: "
                                                + trouble)));
        parts.identity().refusal().ifPresent(database::add);
        Map<Part, List<String>> problems = new EnumMap<>(Part.class);
        problems.put(Part.DATABASE, database);
        problems.put(
                Part.MEMBERSHIP,
                parts.membership().identityConflict().or(parts.identity()::conflict).stream()
                        .toList());
        SyncState state = parts.antiEntropy().progress().state();
        List<String> sync =
                new ArrayList<>(parts.antiEntropy().choice().problem().stream().toList());
        if (state.stopsRollout()) {
            sync.add(state.reason());
        }
        parts.context()
                .host()
                .error()
                .ifPresent(error -> sync.add(
                        "replication and subscriptions may have stopped until the node is opened again: a task ended with "
                                + error));
        problems.put(Part.SYNC, sync);
        problems.put(Part.TRANSPORT, parts.security().problems());
        return problems;
    }
}
