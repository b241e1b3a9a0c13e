package dev.corrosion.client;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rows that a subscriber has received. Row IDs of the subscriber stay the same when an agent that uses other ones takes over.
 */
final class KnownResult {

    private final Map<Long, Row> rows = new LinkedHashMap<>();

    /** Row IDs of the subscriber by those of the agent; null while they are equal. */
    private @Nullable Map<Long, Long> ids;

    private long lastId;
    private boolean complete;

    /** Returns the rows by the row ID of the subscriber. */
    Map<Long, Row> rows() {
        return rows;
    }

    /** Whether the subscriber has received the whole result, and not only changes. */
    boolean isComplete() {
        return complete;
    }

    void complete() {
        complete = true;
    }

    void put(RowSnapshot snapshot) {
        rows.put(id(snapshot.rowId()), snapshot.row());
    }

    /** Applies a change and returns it with the row ID of the subscriber. */
    RowChange apply(RowChange change) {
        long id = id(change.rowId());
        if (change.type() == SubscriptionEvent.Type.DELETE) {
            rows.remove(id);
            if (ids != null) {
                ids.remove(change.rowId());
            }
        } else if (complete) {
            rows.put(id, change.row());
        }
        return new RowChange(
                change.type(),
                id,
                change.row(),
                change.old(),
                change.changeId(),
                change.actor(),
                change.version(),
                change.last());
    }

    /** Begins to use the row IDs of another agent. */
    void replaceIds() {
        ids = new HashMap<>();
    }

    /** Assigns the row ID of a known row to the one of the agent. */
    void assign(long agentId, long id) {
        if (ids != null) {
            ids.put(agentId, id);
        }
    }

    /** Returns the row ID of the subscriber for one of the agent, a new one if necessary. */
    long id(long agentId) {
        if (ids == null) {
            lastId = Math.max(lastId, agentId);
            return agentId;
        }
        return ids.computeIfAbsent(agentId, unknown -> ++lastId);
    }
}
