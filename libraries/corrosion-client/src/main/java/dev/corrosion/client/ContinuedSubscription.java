package dev.corrosion.client;

import dev.corrosion.Corrosion;
import dev.corrosion.Internal;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.internal.LastResultListener;
import dev.corrosion.internal.Pool;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * One subscription on consecutive nodes of this process. As with another agent, the next node's result arrives as a difference,
 * after another {@link SubscriptionEvent.Columns}. Rows are kept only from the second node on.
 */
@Internal
public final class ContinuedSubscription {

    private static final int PREFETCH = 32;

    private final Statement statement;
    private final SubscriptionOptions options;
    private final List<RowSnapshot> arriving = new ArrayList<>();
    private volatile @Nullable List<RowSnapshot> handedOver;
    private @Nullable KnownResult known;
    private boolean begun;
    private long lastRowId;

    public ContinuedSubscription(Statement statement, SubscriptionOptions options) {
        this.statement = statement;
        this.options = options;
    }

    /** Returns the events until this node closes. Those of the node before must have ended. */
    public Flux<SubscriptionEvent> on(Corrosion node) {
        if (!begun) {
            LastResultListener handover = rows -> handedOver = rows;
            return node.subscribe(statement, options)
                    .doOnNext(this::note)
                    .contextWrite(context -> context.put(LastResultListener.class, handover));
        }
        KnownResult rows = known();
        SubscriptionPlan plan = node.explain(statement);
        List<Integer> key = plan.key() == null ? null : plan.key().columns();
        LastResultListener onlyWholeSteps = last -> {};
        arriving.clear();
        return node.subscribe(statement, new SubscriptionOptions(options.onLag(), null, null, options.isDurable()))
                .concatMapIterable(event -> translate(event, rows, key), PREFETCH)
                .publishOn(Pool.elastic(), PREFETCH) // demand may come from an event loop
                .contextWrite(context -> context.put(LastResultListener.class, onlyWholeSteps));
    }

    private void note(SubscriptionEvent event) {
        begun = true;
        if (event instanceof RowChange change) {
            lastRowId = Math.max(lastRowId, change.rowId());
        }
    }

    private KnownResult known() {
        if (known == null) {
            List<RowSnapshot> rows = handedOver;
            if (rows == null) {
                throw new SubscriptionLostException(
                        "the node was closed before it had delivered all changes: subscribe again without a position");
            }
            KnownResult result = new KnownResult();
            result.id(lastRowId); // new rows do not get the IDs of deleted ones
            rows.forEach(result::put);
            result.complete();
            known = result;
            handedOver = null;
        }
        return known;
    }

    private List<SubscriptionEvent> translate(SubscriptionEvent event, KnownResult rows, @Nullable List<Integer> key) {
        if (event instanceof RowSnapshot row) {
            arriving.add(row);
            return List.of();
        } else if (event instanceof EndOfQuery end) {
            List<SubscriptionEvent> difference = RepeatedResult.compare(rows, arriving, key, end.changeId());
            arriving.clear();
            return difference;
        }
        return List.of(event instanceof RowChange change ? rows.apply(change) : event);
    }
}
