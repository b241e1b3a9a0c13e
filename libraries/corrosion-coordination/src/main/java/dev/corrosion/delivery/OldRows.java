package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;

/**
 * Finds the rows that a listener would get only because its query is new. Rows that the query in use until now selects are not
 * among them: they are handled, or are work that it has left.
 */
final class OldRows {

    private final DeliveryNode node;
    private final DeliveryOptions options;
    private final DeliveryTables tables;
    private final AtomicInteger failures = new AtomicInteger();

    OldRows(DeliveryNode node, DeliveryOptions options, DeliveryTables tables) {
        this.node = node;
        this.options = options;
        this.tables = tables;
    }

    /**
     * Completes with the rows by key.
     *
     * @param stored the listener's rows of {@code corrosion_listener_queries}
     */
    CompletionStage<Map<String, Row>> find(List<Row> stored) {
        return result().thenCompose(rows -> rows.isEmpty()
                ? CompletableFuture.completedFuture(rows)
                : node.query(tables.instances()).thenCompose(instances -> without(previous(stored, instances), rows)));
    }

    /** Subscribes, so that the rows have the values that the listener will see. */
    private CompletionStage<Map<String, Row>> result() {
        return node.subscribe(options.query())
                .takeUntil(SubscriptionEvent.EndOfQuery.class::isInstance)
                .ofType(SubscriptionEvent.RowSnapshot.class)
                .map(SubscriptionEvent.RowSnapshot::row)
                .collectMap(this::key, row -> row, LinkedHashMap::new)
                .toFuture()
                .thenApply(rows -> Objects.requireNonNull(rows));
    }

    private String key(Row row) {
        return SharedDelivery.key(options.key(), row);
    }

    /**
     * Returns the queries in use until now: those of the instances that run or have crashed, or else the one that stopped last. To
     * these comes the last one with the same parameters, whose side may have stopped earlier. A release that notes no stops leaves
     * all its queries to choose from.
     */
    private List<Row> previous(List<Row> stored, List<Row> instances) {
        List<Note> notes = stored.stream().map(Note::of).toList();
        List<Row> queries = stored.stream()
                .filter(row -> row.getLong("query") > 0 && Note.hasRun(notes, options.name(), row.getLong("query")))
                .toList();
        Set<Long> used = new HashSet<>();
        instances.forEach(instance -> used.add((long) RowState.query(instance.getLong("query"))));
        if (used.isEmpty()) {
            lastStopped(notes, query -> true).ifPresent(used::add);
        }
        if (used.isEmpty()) {
            return queries;
        }
        String parameters = DeliveryTables.parameters(options.query());
        List<Long> alike = queries.stream()
                .filter(row -> parameters.equals(row.get("parameters")))
                .map(row -> row.getLong("query"))
                .toList();
        if (alike.stream().noneMatch(used::contains)) {
            lastStopped(notes, alike::contains).ifPresentOrElse(used::add, () -> used.addAll(alike));
        }
        return queries.stream()
                .filter(row -> used.contains(row.getLong("query")))
                .toList();
    }

    private static Optional<Long> lastStopped(List<Note> notes, LongPredicate among) {
        return notes.stream()
                .filter(note -> note.kind().equals(Note.STOPS) && among.test(note.query()))
                .max(Note.ORDER)
                .map(Note::query);
    }

    private CompletionStage<Map<String, Row>> without(List<Row> previous, Map<String, Row> rows) {
        CompletionStage<?> steps = CompletableFuture.completedFuture(true);
        for (Row stored : previous) {
            steps = steps.thenCompose(done -> keys(stored)).thenAccept(keys -> keys.forEach(rows::remove));
        }
        return steps.thenCompose(done -> node.query(tables.marks())).thenCompose(marks -> {
            marks.forEach(mark -> rows.remove(String.valueOf(mark.get("row_key"))));
            if (rows.isEmpty() || previous.isEmpty()) {
                return CompletableFuture.completedFuture(rows);
            }
            // A running instance may have handled a row meanwhile, so that it has left all results and has no mark.
            return result().thenApply(again -> {
                rows.keySet().retainAll(again.keySet());
                return rows;
            });
        });
    }

    /** A query that keeps failing, or that lacks a column of the present key, vouches for no row. */
    private CompletionStage<List<String>> keys(Row stored) {
        return new StoredQueries(node)
                .execute(stored, options.key())
                .thenApply(result -> result.rows().stream()
                        .map(row -> SharedDelivery.key(result.key(), row))
                        .toList())
                .exceptionallyCompose(failure -> failures.incrementAndGet() < SharedDelivery.COMPARISONS
                        ? CompletableFuture.failedFuture(failure)
                        : CompletableFuture.completedFuture(List.of()));
    }
}
