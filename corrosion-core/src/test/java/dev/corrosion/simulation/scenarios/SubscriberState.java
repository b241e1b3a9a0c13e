package dev.corrosion.simulation.scenarios;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.simulation.simulator.NodeRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** State of a subscriber, built from the snapshot and the changes of one subscription. */
final class SubscriberState {

    private record Taken(RowChange change, int position) {}

    final UUID subscription;

    /** Run of the node that sent the last events. */
    NodeRun process;

    /** Minimum position in {@link QueryStates}. */
    int position;

    private final Map<Long, Row> snapshot = new HashMap<>();
    private final List<Taken> taken = new ArrayList<>();
    private final Map<Long, Row> rows = new HashMap<>();
    private final Set<Long> ids = new HashSet<>();
    private long firstId = -1;
    private int firstPosition;

    SubscriberState(UUID subscription, NodeRun process, int position) {
        this.subscription = subscription;
        this.process = process;
        this.position = position;
    }

    void row(long id, Row row) {
        require(ids.add(id), "the row id " + id + " came twice");
        snapshot.put(id, row);
        rows.put(id, row);
    }

    void end(long changeId, int position) {
        firstId = changeId;
        firstPosition = position;
        this.position = position;
    }

    boolean isComplete() {
        return firstId >= 0;
    }

    /** Returns the ID of the last change. */
    long changeId() {
        return taken.isEmpty() ? firstId : taken.get(taken.size() - 1).change().changeId();
    }

    /** Returns whether the last step is complete. */
    boolean isWhole() {
        return taken.isEmpty() || taken.get(taken.size() - 1).change().last();
    }

    /** Returns the current rows, each with the number of its occurrences. */
    Map<Row, Integer> rows() {
        return QueryStates.counted(rows.values());
    }

    int changes() {
        return taken.size();
    }

    void take(RowChange change) {
        apply(change);
        taken.add(new Taken(change, position));
    }

    /** Sets the position that the last change has led to. */
    void reached(int at) {
        position = at;
        if (!taken.isEmpty()) {
            taken.set(taken.size() - 1, new Taken(taken.get(taken.size() - 1).change(), at));
        }
    }

    private void apply(RowChange change) {
        long id = change.rowId();
        @Nullable Row old = change.old();
        switch (change.type()) {
            case INSERT -> {
                require(ids.add(id), "the row id was used before: " + change);
                require(old == null, "an inserted row has an old value: " + change);
                rows.put(id, change.row());
            }
            case UPDATE -> {
                Row before = rows.put(id, change.row());
                require(before != null && before.equals(old), "it was " + before + ": " + change);
                require(!change.row().equals(old), "nothing has changed: " + change);
            }
            case DELETE -> {
                Row before = rows.remove(id);
                require(before != null && before.equals(change.row()), "it was " + before + ": " + change);
                require(old == null, "a deleted row has an old value: " + change);
            }
        }
    }

    /** Returns the state before this number of last changes. */
    SubscriberState before(int changes) {
        SubscriberState earlier = new SubscriberState(subscription, process, firstPosition);
        snapshot.forEach(earlier::row);
        earlier.end(firstId, firstPosition);
        for (Taken each : taken.subList(0, taken.size() - changes)) {
            earlier.position = each.position();
            earlier.take(each.change());
        }
        return earlier;
    }

    /** Returns the state at the end of the last complete step. */
    SubscriberState lastCompleteStep() {
        int more = 0;
        while (more < taken.size()
                && !taken.get(taken.size() - 1 - more).change().last()) {
            more++;
        }
        return before(more);
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new AssertionError(failure);
        }
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("subscription " + subscription + ", from " + firstId + ": " + snapshot);
        taken.forEach(each -> text.append("\n    ").append(each.change()));
        return text.toString();
    }
}
