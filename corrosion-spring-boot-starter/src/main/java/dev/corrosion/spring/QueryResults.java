package dev.corrosion.spring;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.SpooledRows;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the result of a query at once, which frees its snapshot, and emits it on demand. */
final class QueryResults {

    private static final long HEAP = Runtime.getRuntime().maxMemory();

    /** Shared by all templates, like the heap. Without a disk, a result may be as large as one of {@link Corrosion#query}. */
    private static final SpooledRows.Room ROOM = new SpooledRows.Room(HEAP / 8, HEAP / 2, Long.MAX_VALUE);

    private QueryResults() {}

    /**
     * @param call fills the rows
     * @param inTransaction whether this thread has a transaction, and so must emit the rows, for calls that follow from them
     */
    static Flux<Row> of(Function<SpooledRows, Mono<SpooledRows>> call, BooleanSupplier inTransaction) {
        return Flux.defer(() -> {
            AtomicBoolean cancelled = new AtomicBoolean();
            return Flux.using(
                            () -> new SpooledRows(ROOM),
                            rows -> call.apply(rows).flatMapMany(filled -> parts(filled, inTransaction)),
                            SpooledRows::close)
                    .onErrorComplete(e -> cancelled.get()) // a cancellation fails the query, which Reactor would log
                    .doOnCancel(() -> cancelled.set(true))
                    .concatMapIterable(part -> part, 1);
        });
    }

    static SpooledRows fill(SpooledRows rows, Corrosion from, Statement statement) {
        NodeInternals.of(from).spool(statement, rows);
        return rows;
    }

    private static Flux<List<Row>> parts(SpooledRows rows, BooleanSupplier inTransaction) {
        Flux<List<Row>> parts = Flux.generate(sink -> {
            List<Row> part = rows.next();
            if (part.isEmpty()) {
                sink.complete();
            } else {
                sink.next(part);
            }
        });
        // Demand may come from an event loop.
        return rows.isInMemory() || inTransaction.getAsBoolean() ? parts : parts.subscribeOn(Pool.elastic());
    }
}
