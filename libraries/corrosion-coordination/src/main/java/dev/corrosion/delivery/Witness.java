package dev.corrosion.delivery;

import dev.corrosion.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Watches the result while a listener is starting, which can take long if it waits for the cluster. It remembers the
 * rows that enter and leave in that time, and turns them into requests when {@link SharedDelivery} has taken over. Used
 * on the thread of the node.
 */
final class Witness implements Disposable {

    private final DeliveryNode node;
    private final DeliveryOptions options;
    private final DeliveryLog log;
    private final BooleanSupplier isDeployed;
    private final Disposable.Composite feeds = Disposables.composite();
    private final CompletableFuture<Void> watching = new CompletableFuture<>();
    private final Map<String, ChangedRow> changed = new LinkedHashMap<>();
    private final Set<String> known = new HashSet<>();

    /** Rows that have left the result and returned. A record that they were handled may concern their earlier stay. */
    private final Set<String> returned = new HashSet<>();

    private boolean isFull;

    /** @param isDeployed false while the first deployment skips rows */
    Witness(DeliveryNode node, DeliveryOptions options, DeliveryLog log, BooleanSupplier isDeployed) {
        this.node = node;
        this.options = options;
        this.log = log;
        this.isDeployed = isDeployed;
    }

    /**
     * Starts to watch, at first only the rows that this node writes. Until the node is synced, changes of others may be
     * so old that the records of their handling have expired.
     */
    void open() {
        if (!options.joinTimeout().isZero()) {
            watch(false);
        }
    }

    /** Subscribes anew, since an earlier subscription may still be reporting the changes of the first copy. */
    void watch(boolean isSynced) {
        Set<String> left = new HashSet<>();
        ResultFeed feed =
                new ResultFeed(node, options.query(), row -> SharedDelivery.key(options.key(), row), (all, rows) -> {
                    watching.complete(null);
                    if (!all && isDeployed.getAsBoolean()) {
                        rows.forEach((key, row) -> {
                            if (changed.replace(key, row) == null
                                    && (isSynced || node.id().equals(row.author()))) {
                                add(key, row);
                            }
                            if (row.isDeleted() && changed.containsKey(key)) {
                                left.add(key);
                            } else if (left.remove(key)) {
                                returned.add(key);
                            }
                        });
                    }
                });
        feeds.add(feed);
        feed.open();
    }

    private void add(String key, ChangedRow row) {
        if (changed.size() < Departures.MAX_UNSTORED) {
            changed.put(key, row);
        } else if (!isFull) {
            isFull = true;
            log.tooManyBeforeBegin();
        }
    }

    CompletionStage<Void> watching() {
        return watching;
    }

    /** Returns whether a row has been written since the listener was started. */
    boolean hasSeen(String key) {
        return changed.containsKey(key);
    }

    /** Ends, and forgets the rows. */
    void discard() {
        dispose();
        changed.clear();
    }

    /** Ignores these rows from now on, since the running listener knows them itself. */
    void leaveOut(Set<String> keys) {
        if (!feeds.isDisposed()) {
            known.addAll(keys);
        }
    }

    /**
     * Ends, and returns the statements that store the rows under this name unless they have been handled.
     *
     * @param isSettled false if another application may get the name, which must not be called with rows of this query
     */
    List<Statement> end(String name, boolean isSettled, int query, int shape) {
        dispose();
        DeliveryTables tables = new DeliveryTables(name, query, shape);
        if (options.hasSides()) {
            tables.tagRequests();
        }
        String reason = isSettled ? Request.LEFT : Request.STOPPED + query;
        List<Statement> statements = new ArrayList<>();
        changed.forEach((key, row) -> {
            if (row.isDeleted() && (!known.contains(key) || returned.contains(key))) {
                List<Long> states = List.of(RowState.of(query, row.row()));
                boolean waits = statements.size() < Departures.MAX_WAITING;
                statements.add(
                        tables.store(new Batch.Stored(key, row.row(), states, false, reason, waits), node.millis()));
            }
        });
        changed.clear();
        known.clear();
        returned.clear();
        return statements;
    }

    /** May be called on any thread. */
    @Override
    public void dispose() {
        feeds.dispose();
        watching.complete(null);
    }
}
