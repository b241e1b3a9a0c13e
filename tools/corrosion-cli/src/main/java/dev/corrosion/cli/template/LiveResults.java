package dev.corrosion.cli.template;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.catalog.CatalogViews;
import dev.corrosion.client.protocol.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Keeps the results of the queries of a template up to date. */
final class LiveResults implements AutoCloseable {

    private final CorrosionClient client;
    private final Runnable changed;
    private final Map<Statement, Result<List<Row>>> results = new ConcurrentHashMap<>();
    private final Set<Statement> used = new HashSet<>();

    /** Null until a query names a view of the catalogue. */
    private @Nullable Result<Operation.PortList> refused;

    /** @param changed called after each change, by any thread */
    LiveResults(CorrosionClient client, Runnable changed) {
        this.client = client;
        this.changed = changed;
    }

    /** The latest value of a stream, which completes when it has been received for the first time. */
    private final class Result<T> {

        private volatile CompletableFuture<T> value = new CompletableFuture<>();
        private final Disposable subscription;

        Result(Flux<T> values) {
            subscription = values.subscribe(this::received, this::failed);
        }

        private void received(T now) {
            CompletableFuture<T> before = value;
            if (!before.complete(now)
                    && (before.isCompletedExceptionally() || !before.join().equals(now))) {
                value = CompletableFuture.completedFuture(now);
                changed.run();
            }
        }

        private void failed(Throwable error) {
            if (!value.completeExceptionally(error)) {
                value = CompletableFuture.failedFuture(error);
                changed.run();
            }
        }

        /** Waits for the value. If the stream has failed, runs {@code forget}, so that the next attempt subscribes again. */
        T await(Runnable forget) {
            try {
                return value.join();
            } catch (CompletionException e) {
                forget.run();
                subscription.dispose();
                throw e.getCause() instanceof CorrosionException known
                        ? known
                        : new CorrosionException("a query of the template failed: " + e.getMessage(), e);
            }
        }
    }

    /** Returns the current rows of a query, and waits for them the first time. */
    List<Row> get(Statement ofTemplate) {
        Statement query = CatalogViews.withRefusals(ofTemplate, this::refusedPorts);
        used.add(query);
        return results.computeIfAbsent(query, key -> new Result<>(client.live(key)))
                .await(() -> results.remove(query));
    }

    private Operation.PortList refusedPorts() {
        if (refused == null) {
            refused = new Result<>(client.liveRefusedPorts());
        }
        return refused.await(() -> refused = null);
    }

    /** Stops following queries that have not been used since the last call. */
    void forgetUnused() {
        results.entrySet().removeIf(entry -> {
            boolean unused = !used.contains(entry.getKey());
            if (unused) {
                entry.getValue().subscription.dispose();
            }
            return unused;
        });
        used.clear();
    }

    @Override
    public void close() {
        results.values().forEach(result -> result.subscription.dispose());
        if (refused != null) {
            refused.subscription.dispose();
        }
    }
}
