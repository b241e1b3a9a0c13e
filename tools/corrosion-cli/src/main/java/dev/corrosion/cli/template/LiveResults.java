package dev.corrosion.cli.template;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.Disposable;

/** Keeps the results of the queries of a template up to date. */
final class LiveResults implements AutoCloseable {

    private final Corrosion corrosion;
    private final Runnable changed;
    private final Map<Statement, Result> results = new ConcurrentHashMap<>();
    private final Set<Statement> used = new HashSet<>();

    /** @param changed called after each change, by any thread */
    LiveResults(Corrosion corrosion, Runnable changed) {
        this.corrosion = corrosion;
        this.changed = changed;
    }

    /** Rows of a query, which complete when they have been received for the first time. */
    private final class Result {

        private volatile CompletableFuture<List<Row>> rows = new CompletableFuture<>();
        private final Disposable subscription;

        Result(Statement query) {
            subscription = corrosion.live(query).subscribe(this::received, this::failed);
        }

        private void received(List<Row> now) {
            CompletableFuture<List<Row>> before = rows;
            if (!before.complete(now)
                    && (before.isCompletedExceptionally() || !before.join().equals(now))) {
                rows = CompletableFuture.completedFuture(now);
                changed.run();
            }
        }

        private void failed(Throwable error) {
            if (!rows.completeExceptionally(error)) {
                rows = CompletableFuture.failedFuture(error);
                changed.run();
            }
        }
    }

    /** Returns the current rows of a query, and waits for them the first time. */
    List<Row> get(Statement query) {
        used.add(query);
        try {
            return results.computeIfAbsent(query, Result::new).rows.join();
        } catch (CompletionException e) {
            Result failed = results.remove(query);
            if (failed != null) {
                failed.subscription.dispose();
            }
            throw e.getCause() instanceof CorrosionException known
                    ? known
                    : new CorrosionException("a query of the template failed: " + e.getMessage(), e);
        }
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
    }
}
