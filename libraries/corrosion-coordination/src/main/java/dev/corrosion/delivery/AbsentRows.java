package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Remembers which rows were outside the result while they had a mark of a later query that cannot be executed here. These marks stay
 * for the return of that query. Without this record, such a row would count as handled if it entered the result while no instance ran.
 *
 * <p>The record consists of rows of {@code corrosion_deliveries} under the name {@code <listener> absent <query>}. One that is outdated
 * only repeats a call.
 */
final class AbsentRows {

    private static final int PER_TRANSACTION = 1000;

    private final DeliveryNode node;
    private final DeliveryOptions options;
    private final DeliveryTables tables;
    private final int later;
    private final DeliveryTables record;

    AbsentRows(DeliveryNode node, DeliveryOptions options, DeliveryTables tables, int later) {
        this.node = node;
        this.options = options;
        this.tables = tables;
        this.later = later;
        this.record = new DeliveryTables(options.name() + " absent " + later, later, 0);
    }

    /** Returns the keys of the rows that have been absent before. */
    CompletionStage<Set<String>> read() {
        return node.query(record.marks()).thenApply(rows -> keys(rows, row -> true));
    }

    /** Records the rows that are absent now, and forgets those whose mark is gone. */
    CompletionStage<?> update(Set<String> recorded) {
        return node.query(tables.marks())
                .thenCombine(node.query(options.query()), (marks, result) -> {
                    Set<String> marked = keys(marks, mark -> RowState.query(mark.getLong("state")) == later);
                    Set<String> absent = new HashSet<>(marked);
                    absent.removeAll(recorded);
                    result.forEach(row -> absent.remove(SharedDelivery.key(options.key(), row)));
                    return Stream.concat(
                                    absent.stream().sorted().map(key -> record.mark(key, RowState.LEFT_OUT)),
                                    recorded.stream()
                                            .filter(key -> !marked.contains(key))
                                            .sorted()
                                            .map(record::unmark))
                            .toList();
                })
                .thenComposeAsync(changes -> write(changes, 0), node::execute);
    }

    private CompletionStage<Boolean> write(List<Statement> changes, int from) {
        if (from == changes.size()) {
            return CompletableFuture.completedFuture(true);
        }
        int to = Math.min(changes.size(), from + PER_TRANSACTION);
        return node.write(changes.subList(from, to)).thenComposeAsync(done -> write(changes, to), node::execute);
    }

    private static Set<String> keys(List<Row> marks, Predicate<Row> wanted) {
        return marks.stream()
                .filter(wanted)
                .map(mark -> String.valueOf(mark.get("row_key")))
                .collect(Collectors.toSet());
    }
}
