package dev.corrosion.discovery.catalog;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.internal.ModuleSql;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SynchronousSink;

/**
 * Changes of a query's result between two states of the database.
 *
 * @param complete whether {@code changes} is the complete result
 * @param versions for some actors, a version that is part of the later state
 */
record RowChanges(boolean complete, List<RowChange> changes, Map<ActorId, Long> versions) {

    /** A row that was added or updated, or deleted if not {@code exists}. */
    record RowChange(boolean exists, Row row) {}

    /** Wraps the complete result of a query. */
    static RowChanges ofCompleteResult(List<Row> rows) {
        return new RowChanges(
                true, rows.stream().map(row -> new RowChange(true, row)).toList(), Map.of());
    }

    /** Emits the complete result, then its changes. Completes when the node stops. */
    static Flux<RowChanges> subscribe(Corrosion corrosion, Statement query) {
        return Flux.defer(() -> {
            Collector collector = new Collector();
            return ModuleSql.subscribe(corrosion, query, SubscriptionOptions.DEFAULT.coalescing())
                    .handle(collector::handle);
        });
    }

    /** Signals that subscriptions have completed because the node stopped. */
    static final class NodeStoppedException extends CorrosionException {

        NodeStoppedException() {
            super("The node is stopped");
        }
    }

    private static final class Collector {

        private List<RowChange> changes = new ArrayList<>();
        private Map<ActorId, Long> versions = new HashMap<>();

        void handle(SubscriptionEvent event, SynchronousSink<RowChanges> out) {
            if (event instanceof SubscriptionEvent.RowSnapshot snapshot) {
                changes.add(new RowChange(true, snapshot.row()));
            } else if (event instanceof SubscriptionEvent.EndOfQuery end) {
                versions.putAll(end.versions());
                emitChanges(true, out);
            } else if (event instanceof SubscriptionEvent.RowChange change) {
                changes.add(new RowChange(change.type() != SubscriptionEvent.Type.DELETE, change.row()));
                ActorId actor = change.actor();
                if (actor != null) {
                    versions.merge(actor, change.version(), Math::max);
                }
                if (change.last()) {
                    emitChanges(false, out);
                }
            }
        }

        private void emitChanges(boolean complete, SynchronousSink<RowChanges> out) {
            out.next(new RowChanges(complete, changes, versions));
            changes = new ArrayList<>();
            versions = new HashMap<>();
        }
    }
}
