package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Marks the present rows as handled if a listener that begins from now has never run. One instance does so while the others wait,
 * since a second one would skip rows that were written after the first had begun. The query is stored after the last mark, and
 * tells all later instances that this is done.
 */
final class FirstDeployment {

    private static final int MARKS_PER_TRANSACTION = 1000;

    private final DeliveryNode node;
    private final DeliveryOptions options;
    private final DeliveryLog log;
    private final Function<Row, Statement> mark;
    private long offeredAt = -1;
    private volatile boolean isFirst;

    /** @param mark returns the statement that marks a row */
    FirstDeployment(DeliveryNode node, DeliveryOptions options, DeliveryLog log, Function<Row, Statement> mark) {
        this.node = node;
        this.options = options;
        this.log = log;
        this.mark = mark;
    }

    /** Returns whether no instance had run the listener before. */
    boolean isFirst() {
        return isFirst;
    }

    /** Completes with whether the listener may store its query and begin; otherwise it must ask again. */
    CompletionStage<Boolean> prepare(NodeStatus status) {
        return node.query(Note.select(options.name(), options.name()))
                .thenComposeAsync(
                        rows -> prepare(status, rows.stream().map(Note::of).toList()), node::execute);
    }

    private CompletionStage<Boolean> prepare(NodeStatus status, List<Note> notes) {
        isFirst = notes.stream().noneMatch(note -> note.kind().equals(Note.QUERY));
        if (!isFirst || options.kind() != DeliveryOptions.Kind.NEW_ROWS) {
            return CompletableFuture.completedFuture(true);
        }
        if (status.unavailable().isPresent()) {
            return CompletableFuture.completedFuture(false);
        }
        String self = run(node.id(), status.startedAt());
        if (notes.stream().noneMatch(note -> note.author().equals(self))) {
            return node.write(List.of(Note.add(node, options.name(), Note.BEGINS, self, 0)))
                    .thenApply(done -> false);
        }
        if (!isChosen(self, status.members(), notes)) {
            return CompletableFuture.completedFuture(false);
        }
        return node.subscribe(options.query())
                .takeUntil(SubscriptionEvent.EndOfQuery.class::isInstance)
                .ofType(SubscriptionEvent.RowSnapshot.class)
                .map(SubscriptionEvent.RowSnapshot::row)
                .collectList()
                .toFuture()
                .thenCompose(rows -> skip(Objects.requireNonNull(rows), 0));
    }

    private static String run(ActorId id, Instant started) {
        return id + " " + started.toEpochMilli();
    }

    private boolean isChosen(String self, List<Member> members, List<Note> notes) {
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
                && notes.stream()
                        .filter(note -> note.kind().equals(Note.BEGINS))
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
            return CompletableFuture.completedFuture(true);
        }
        int to = Math.min(rows.size(), from + MARKS_PER_TRANSACTION);
        return node.write(rows.subList(from, to).stream().map(mark).toList())
                .thenComposeAsync(done -> skip(rows, to), node::execute);
    }
}
