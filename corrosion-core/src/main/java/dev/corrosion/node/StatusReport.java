package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.feature.Software;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.store.Database;
import dev.corrosion.store.ReadTask;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.Statements;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects {@link NodeStatus}. */
final class StatusReport {

    /** Age from which an incomplete version is reported as a warning. */
    private static final Duration LONG_PARTIAL = Duration.ofMinutes(1);

    /** Reported incomplete versions of each actor. */
    private static final int MAX_PARTIAL_WARNINGS = 5;

    private StatusReport() {}

    static NodeStatus of(NodeParts parts) {
        return parts.context().database().report(() -> collect(parts));
    }

    private static NodeStatus collect(NodeParts parts) {
        Database database = parts.context().database();
        Map<ActorId, NodeStatus.Versions> versions = versions(
                read(database, PartialVersions::list, Map.of()), parts.context().ledger());
        NodeActivity activity = ActivityReport.of(parts);
        return new NodeStatus(
                parts.context().self(),
                parts.context().options().name(),
                parts.context().transport().address(),
                parts.context().startedAt(),
                database.file(),
                database.bytes(),
                parts.security().describe(),
                parts.membership().view(),
                parts.context().replica().tables().stream()
                        .map(ReplicatedTable::name)
                        .sorted()
                        .toList(),
                versions,
                parts.subscriptions().status(),
                parts.context().counters().snapshot(),
                activity.problems().values().stream().flatMap(List::stream).toList(),
                Stream.concat(activity.sync().unavailable().stream(), warnings(parts, versions).stream())
                        .toList(),
                parts.verifier().last(),
                activity,
                parts.security().certificates(),
                Objects.requireNonNull(Software.current().version()));
    }

    /** The status must be there to tell of damage, which such a failure makes known, and of a stalled disk. */
    private static <T> T read(Database database, ReadTask<T> task, T fallback) {
        try {
            return database.isSilent(DiskWait.REPORT) ? fallback : database.read(task);
        } catch (CorrosionException e) {
            if (SqlErrors.isBadRead(e)) {
                return fallback;
            }
            throw e;
        }
    }

    private static Map<ActorId, NodeStatus.Versions> versions(
            Map<ActorId, SortedMap<Long, Long>> partial, Ledger ledger) {
        Map<ActorId, NodeStatus.Versions> versions = new TreeMap<>();
        ledger.snapshot()
                .forEach((actor, held) ->
                        versions.put(actor, versions(held, partial.getOrDefault(actor, Collections.emptySortedMap()))));
        return versions;
    }

    private static NodeStatus.Versions versions(ActorVersions held, SortedMap<Long, Long> partial) {
        List<NodeStatus.Range> gaps = held.gaps().ranges().stream()
                .map(range -> new NodeStatus.Range(range.first(), range.last()))
                .toList();
        return new NodeStatus.Versions(
                held.head(),
                gaps,
                partial.entrySet().stream()
                        .map(version ->
                                new NodeStatus.Partial(version.getKey(), Instant.ofEpochMilli(version.getValue())))
                        .toList());
    }

    /** Selects the actors whose missing versions are not {@linkplain NodeStatus#lostVersions lost}. Does not block. */
    static Predicate<ActorId> expectedActors(NodeParts parts) {
        if (!parts.antiEntropy().progress().state().synced()) {
            return actor -> true;
        }
        return parts.membership().members().stream()
                .filter(member -> member.state() != Member.State.LEFT)
                .map(MemberRecord::id)
                .collect(Collectors.toSet())::contains;
    }

    private static List<String> warnings(NodeParts parts, Map<ActorId, NodeStatus.Versions> versions) {
        Instant now = parts.context().clock().instant();
        List<String> warnings = new ArrayList<>();
        parts.context().replica().hidden().tables().forEach(table -> warnings.add(table.describe()));
        warnings.addAll(parts.context().replica().merges().broken().warnings());
        warnings.addAll(parts.replication().applier().conflicts().warnings());
        warnings.addAll(parts.replication().applier().rejections());
        Predicate<ActorId> expected = expectedActors(parts);
        versions.forEach((actor, held) -> held.partial().stream()
                .filter(partial -> expected.test(actor) && partial.since().isBefore(now.minus(LONG_PARTIAL)))
                .limit(MAX_PARTIAL_WARNINGS)
                .forEach(partial -> warnings.add("version " + partial.version() + " of " + actor
                        + " has been incomplete since " + partial.since()
                        + ": it is requested again, but no connected member has the rest")));
        warnings.addAll(parts.antiEntropy().tables().conflicts());

        warnings.addAll(parts.lookups().warnings());
        warnings.addAll(parts.verifier().warnings());
        warnings.addAll(parts.stalls().stalled());
        warnings.addAll(parts.context().host().warnings());
        warnings.addAll(parts.context().host().incidents().warnings());
        warnings.addAll(parts.replication().applier().holdBack().warnings());
        warnings.addAll(parts.membership().connectivity().warnings());
        warnings.addAll(parts.membership().holderWarnings());
        warnings.addAll(parts.security().warnings(now));
        warnings.addAll(parts.clocks().warnings());
        warnings.addAll(parts.keys().warnings());
        warnings.addAll(parts.expiry().warnings());
        warnings.addAll(parts.backups().warnings());
        if (!parts.context().database().isSilent(DiskWait.REPORT)) { // these look for their files
            warnings.addAll(parts.antiEntropy().leftOut().warnings());
            warnings.addAll(parts.healing().warnings());
        }
        List<String> tables = parts.context().replica().tables().stream()
                .map(ReplicatedTable::name)
                .toList();
        warnings.addAll(ReservedTables.warnings(
                tables, sql -> read(parts.context().database(), c -> Statements.query(c, sql), List.of())));
        return warnings;
    }
}
