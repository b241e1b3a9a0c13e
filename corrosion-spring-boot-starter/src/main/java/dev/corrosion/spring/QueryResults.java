package dev.corrosion.spring;

import dev.corrosion.Row;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.SpooledRows;
import dev.corrosion.spring.transaction.JoiningCalls;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the result of a query at once, which frees its snapshot, and emits it on demand. */
final class QueryResults {

    private QueryResults() {}

    /**
     * @param call fills the rows
     * @param inTransaction whether this thread has a transaction, and so must emit the rows, for calls that follow from them
     */
    static Flux<Row> of(Function<SpooledRows, Mono<SpooledRows>> call, BooleanSupplier inTransaction) {
        return Flux.defer(() -> {
            AtomicBoolean cancelled = new AtomicBoolean();
            return Flux.using(
                            () -> new SpooledRows(JoiningCalls.ROOM),
                            rows -> call.apply(rows).flatMapMany(filled -> parts(filled, inTransaction)),
                            SpooledRows::close)
                    .onErrorComplete(e -> cancelled.get()) // a cancellation fails the query, which Reactor would log
                    .doOnCancel(() -> cancelled.set(true))
                    .concatMapIterable(part -> part, 1);
        });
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
