package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deals with the {@link OldRows} of a query that the listener has never run, and stores the query.
 *
 * <p>To skip these rows, one instance marks them as handled while the others wait, since a second one would skip rows that were
 * written after the first had begun. It stores the query before the first mark, because running instances with another query
 * delete marks that they cannot explain. A note after the last mark tells all later instances that this is done.
 */
final class FirstDeployment {

    private static final int MARKS_PER_TRANSACTION = 1000;

    private final DeliveryNode node;
    private final DeliveryOptions options;
    private final List<String> columns;
    private final int query;
    private final DeliveryTables tables;
    private final DeliveryLog log;
    private final OldRows old;
    private final Predicate<String> isFresh;
    private long offeredAt = -1;

    /** When old rows were first found that refuse the start; -1 until then. */
    private long foundAt = -1;

    /** @param isFresh whether the row with this key has been written since the listener was started */
    FirstDeployment(
            DeliveryNode node,
            DeliveryOptions options,
            List<String> columns,
            DeliveryTables tables,
            DeliveryLog log,
            Predicate<String> isFresh) {
        this.node = node;
        this.options = options;
        this.columns = columns;
        this.query = RowState.query(options.query(), options.key(), columns);
        this.tables = tables;
        this.log = log;
        this.old = new OldRows(node, options, tables);
        this.isFresh = isFresh;
    }

    /**
     * Completes with whether the listener may begin; otherwise it must ask again. Fails with an {@link OldRowsException} if it never
     * may.
     */
    CompletionStage<Boolean> prepare(NodeStatus status) {
        return node.query(Note.select(options.name(), options.name()))
                .thenComposeAsync(rows -> prepare(status, rows), node::execute);
    }

    private CompletionStage<Boolean> prepare(NodeStatus status, List<Row> stored) {
        List<Note> notes = stored.stream().map(Note::of).toList();
        if (Note.exists(notes, options.name(), Note.SIDE, query)) {
            tables.tagRequests();
        }
        if (options.kind() == DeliveryOptions.Kind.RUNS) {
            return node.write(List.of(addQuery(""), tables.renewRequest(node.millis())))
                    .thenApply(done -> true);
        }
        if (Note.hasRun(notes, options.name(), query)) {
            return node.write(List.of(addQuery(""))).thenApply(done -> true);
        }
        if (options.kind() == DeliveryOptions.Kind.ALL_ROWS) {
            return complete();
        }
        if (status.unavailable().isPresent()) {
            return CompletableFuture.completedFuture(false);
        }
        if (options.kind() == DeliveryOptions.Kind.UNDECIDED) {
            return refuseOldRows(status, stored);
        }
        String self = run(node.id(), status.startedAt());
        List<Note> offers = notes.stream()
                .filter(note -> note.kind().equals(Note.BEGINS) && note.query() == query)
                .toList();
        if (offers.stream().noneMatch(note -> note.author().equals(self))) {
            return offer(self, stored);
        }
        if (!isChosen(self, status.members(), offers)) {
            return CompletableFuture.completedFuture(false);
        }
        return addQueryAnd()
                .thenComposeAsync(done -> old.find(stored), node::execute)
                .thenComposeAsync(rows -> skip(List.copyOf(rows.values()), 0), node::execute);
    }

    private CompletionStage<WriteResult> addQueryAnd(Statement... more) {
        return new StoredQueries(node)
                .comment(options.query())
                .thenCompose(comment -> node.write(Stream.concat(Stream.of(addQuery(comment)), Stream.of(more))
                        .toList()));
    }

    private Statement addQuery(String comment) {
        return tables.addQuery(query, comment, options.query(), columns, options.key());
    }

    private CompletionStage<Boolean> complete() {
        return addQueryAnd(Note.add(node, options.name(), Note.BEGUN, "", query))
                .thenApply(done -> true);
    }

    /** Offers to skip the old rows. Most changes of a query bring none, and need not wait for other offers. */
    private CompletionStage<Boolean> offer(String self, List<Row> stored) {
        boolean isChange = stored.stream().anyMatch(row -> row.getLong("query") > 0 && row.getLong("query") != query);
        CompletionStage<Boolean> isNeedless =
                isChange ? old.find(stored).thenApply(Map::isEmpty) : CompletableFuture.completedFuture(false);
        return isNeedless.thenComposeAsync(
                isDone -> isDone
                        ? complete()
                        : node.write(List.of(Note.add(node, options.name(), Note.BEGINS, self, query)))
                                .thenApply(done -> false),
                node::execute);
    }

    /** Another instance may have begun just before the rows were written, so its note gets time to arrive. */
    private CompletionStage<Boolean> refuseOldRows(NodeStatus status, List<Row> stored) {
        if (foundAt >= 0 && node.nanos() - foundAt < Instances.SETTLING_NANOS) {
            return CompletableFuture.completedFuture(false);
        }
        return old.find(stored)
                .thenComposeAsync(
                        rows -> {
                            long count = rows.keySet().stream()
                                    .filter(isFresh.negate())
                                    .count();
                            if (count == 0) {
                                return complete();
                            }
                            if (foundAt < 0 && status.members().stream().anyMatch(Member::isPresent)) {
                                foundAt = node.nanos();
                                return CompletableFuture.completedFuture(false);
                            }
                            return CompletableFuture.<Boolean>failedFuture(new OldRowsException(count));
                        },
                        node::execute);
    }

    private static String run(ActorId id, Instant started) {
        return id + " " + started.toEpochMilli();
    }

    private boolean isChosen(String self, List<Member> members, List<Note> offers) {
        offeredAt = offeredAt < 0 ? node.nanos() : offeredAt;
        long waited = node.nanos() - offeredAt;
        Set<String> present = members.stream()
                .filter(Member::isPresent)
                .map(member -> run(member.id(), member.startedAt()))
                .collect(Collectors.toSet());
        if (present.isEmpty() || waited >= Waiting.LONGEST_NANOS) {
            return true;
        }
        return waited >= Instances.SETTLING_NANOS
                && offers.stream()
                        .filter(note -> waited < Instances.DISCOVERY_NANOS
                                || note.author().equals(self)
                                || present.contains(note.author()))
                        .min(Note.ORDER)
                        .filter(note -> note.author().equals(self))
                        .isPresent();
    }

    private CompletionStage<Boolean> skip(List<Row> rows, int from) {
        if (from == rows.size()) {
            log.skipped(rows.size());
            return complete();
        }
        int to = Math.min(rows.size(), from + MARKS_PER_TRANSACTION);
        return node.write(rows.subList(from, to).stream().map(this::mark).toList())
                .thenComposeAsync(done -> skip(rows, to), node::execute);
    }

    private Statement mark(Row row) {
        return tables.mark(
                SharedDelivery.key(options.key(), row), RowState.of(query, SharedDelivery.only(columns, row)));
    }
}
