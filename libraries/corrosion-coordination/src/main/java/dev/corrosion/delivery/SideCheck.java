package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.sql.SingleStatement;
import dev.corrosion.sql.SqlNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Asks the database before a call whether the row belongs to other {@link Sides}. Thread-safe. */
final class SideCheck {

    /** Time after which a row that was left to another side is looked at again, since that side may no longer select it. */
    private static final Duration PAUSE = Duration.ofNanos(Backlog.GRACE_NANOS);

    /** Time for which a stored row waits for a side that does not run. That side may be gone for good, as after a release. */
    private static final Duration ABSENCE = Duration.ofHours(1);

    private static final String ABANDONED =
            "It waited for instances with other parameters, of which none runs: set retry = 1 to"
                    + " deliver it to any instance, or forget it";

    private static final CompletionStage<Optional<DeliveryEvent>> OWN =
            CompletableFuture.completedFuture(Optional.empty());

    private final DeliveryNode node;
    private final DeliveryOptions options;
    private final int query;
    private final DeliveryTables tables;
    private final DeliveryLog log;

    /** Queries for one row of the result, without the values of its key; of this side and of those that run. */
    private final Map<Integer, Statement> lookups = new ConcurrentHashMap<>();

    SideCheck(DeliveryNode node, DeliveryOptions options, int query, DeliveryTables tables, DeliveryLog log) {
        this.node = node;
        this.options = options;
        this.query = query;
        this.tables = tables;
        this.log = log;
    }

    /** Completes with the event that takes the place of the call; empty if this side makes the call. */
    CompletionStage<Optional<DeliveryEvent>> check(DeliveryEffect.Call call) {
        if (!options.hasSides()) {
            return OWN;
        }
        lookups.keySet().removeIf(number -> number != query && !call.sides().contains(number));
        Request request = call.work().cause().request();
        boolean isUnseen = call.work().cause().arrival() == null;
        CompletionStage<Optional<DeliveryEvent>> checked =
                isUnseen && request != null && request.isArrival() && request.query() != 0 && request.query() != query
                        ? checkAbsent(call, request)
                        : checkRunning(call);
        return checked.exceptionally(
                failure -> { // a second call is better than none
                    node.execute(() -> log.notChecked(failure));
                    return Optional.empty();
                });
    }

    private static CompletionStage<Optional<DeliveryEvent>> defer(Work work, Duration pause) {
        return CompletableFuture.completedFuture(Optional.of(new DeliveryEvent.Deferred(work.key(), pause)));
    }

    /** Checks a row that was stored under a query that does not run. */
    private CompletionStage<Optional<DeliveryEvent>> checkAbsent(DeliveryEffect.Call call, Request request) {
        Work work = call.work();
        return node.query(tables.query(request.query())).thenCompose(stored -> {
            if (stored.isEmpty() || !stored.get(0).getBoolean("is_side")) {
                return checkRunning(call);
            }
            return selects(query, work.key()).thenCompose(isOwn -> isOwn ? checkRunning(call) : abandon(work, request));
        });
    }

    private CompletionStage<Optional<DeliveryEvent>> abandon(Work work, Request request) {
        return node.query(tables.storedAt(work)).thenCompose(rows -> {
            Duration left = rows.isEmpty()
                    ? PAUSE
                    : Duration.between(
                            Instant.ofEpochMilli(node.millis()),
                            Instant.parse(String.valueOf(rows.get(0).get(0))).plus(ABSENCE));
            return left.isNegative()
                    ? node.write(List.of(tables.refuse(work, ABANDONED + Request.tag(request.query()))))
                            .thenApply(done -> Optional.of(new DeliveryEvent.Called(work.key(), null, true)))
                    : defer(work, left.plus(PAUSE));
        });
    }

    private CompletionStage<Optional<DeliveryEvent>> checkRunning(DeliveryEffect.Call call) {
        Work work = call.work();
        Request request = work.cause().request();
        boolean isForThisSide = request != null && request.query() == query;
        boolean isRetry = request != null && !request.isArrival();
        if ((isForThisSide && isRetry) || !call.isChecked()) {
            return OWN;
        }
        return node.query(tables.mark(work.key())).thenCompose(marks -> {
            int marked = RowState.query(SharedDelivery.state(marks));
            // The subscription to the marks may be behind, also when the other side has just left.
            boolean isUnread = marked != 0 && marked != query && work.previous() == RowState.NONE;
            if (call.sides().contains(marked) || (isUnread && !call.wasDeferred())) {
                return defer(work, PAUSE);
            }
            boolean isDeletion = request == null && work.type() == SubscriptionEvent.Type.DELETE;
            return call.sides().isEmpty() || marked == query || isForThisSide || isDeletion ? OWN : weigh(call);
        });
    }

    /** Decides about a row that no running side has handled. */
    private CompletionStage<Optional<DeliveryEvent>> weigh(DeliveryEffect.Call call) {
        Work work = call.work();
        String key = work.key();
        long own = Assignment.weight(query, key);
        List<Integer> heavier = call.sides().stream()
                .filter(side -> Assignment.weight(side, key) > own)
                .toList();
        if (heavier.isEmpty() && work.cause().request() == null) {
            return OWN;
        }
        // This side's query comes last: a row that it no longer selects may have been handled and removed by another
        // side.
        return anySelects(heavier, key)
                .thenCompose(isTheirs -> isTheirs
                        ? defer(work, PAUSE)
                        : selects(query, key).thenCompose(isOwn -> {
                            if (isOwn || work.cause().request() == null) {
                                return isOwn || call.wasDeferred() ? OWN : defer(work, PAUSE);
                            }
                            // A request that names no side, for a row that may be in no result.
                            return anySelects(List.copyOf(call.sides()), key)
                                    .thenCompose(
                                            isSelected -> isSelected || !heavier.isEmpty() ? defer(work, PAUSE) : OWN);
                        }));
    }

    private CompletionStage<Boolean> anySelects(List<Integer> sides, String key) {
        CompletionStage<Boolean> any = CompletableFuture.completedFuture(false);
        for (int side : sides) {
            any = any.thenCompose(is -> is ? CompletableFuture.completedFuture(true) : selects(side, key));
        }
        return any;
    }

    private CompletionStage<Boolean> selects(int side, String key) {
        Statement known = lookups.get(side);
        CompletionStage<Statement> lookup = known != null
                ? CompletableFuture.completedFuture(known)
                : node.query(tables.query(side))
                        .thenApply(stored -> lookups.computeIfAbsent(side, same -> lookup(stored.get(0))));
        return lookup.thenCompose(statement -> {
                    List<@Nullable Object> values = new ArrayList<>(statement.parameters());
                    values.addAll(KeyText.decode(key));
                    return node.query(Statement.of(statement.sql(), values.toArray()));
                })
                .thenApply(rows -> !rows.isEmpty());
    }

    private Statement lookup(Row stored) {
        Statement whole = DeliveryTables.storedQuery(stored);
        List<String> conditions = new ArrayList<>();
        for (String column : options.key()) {
            conditions.add(
                    SqlNames.quote(column) + " IS ?" + (whole.parameters().size() + conditions.size() + 1));
        }
        String select = SingleStatement.parse(whole.sql()).text();
        return Statement.of(
                "SELECT 1 FROM (" + select + ") WHERE " + String.join(" AND ", conditions),
                whole.parameters().toArray());
    }
}
