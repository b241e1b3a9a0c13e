package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What {@link Backlog} knows of one key, and which call follows from it. */
final class BacklogRow {

    final String key;

    /** Present state of the row; {@link RowState#NONE} while it is not in the result. */
    long state = RowState.NONE;

    /** State that was handled last, by any instance; {@link RowState#NONE} without a mark. */
    long mark = RowState.NONE;

    /** Latest row, even if it is deleted; null if this instance has never seen it. */
    @Nullable ChangedRow row;

    /** Values that were handled last. They are kept only while the row needs another call. */
    @Nullable ChangedRow handled;

    /** Whether the row has changed since it was handled under another query, which may not select the change. */
    boolean isChanged;

    /** Whether the database still records the row as handled under another query. */
    boolean isStale;

    /** Mark of another query that {@link #mark} was translated from, while the database still has it; otherwise none. */
    long original = RowState.NONE;

    /** Whether its {@link #request} is for other {@link Sides}, and so asks nothing of this instance. */
    boolean isRequestOfOthers;

    /** Whether its call in the present state has been left to other {@link Sides} before. */
    boolean wasDeferred;

    int failures;

    /** Earliest time of the next call; 0 for no delay. */
    long notBefore;

    /**
     * Whether {@link #notBefore} is the end of a grace period, which a change of the row ends, and not the time of a
     * retry.
     */
    boolean isInGracePeriod;

    /** Whether it is in the queue of rows that may be begun now. */
    boolean isReady;

    /** Time for which it is in the queue of delayed rows. */
    long delayedUntil;

    @Nullable Arrival arrival;

    @Nullable Request request;

    /** The running call for this row; null if there is none. */
    @Nullable Work work;

    /** Its state when that call began, which may be about an earlier state. */
    long stateAtBegin;

    BacklogRow(String key) {
        this.key = key;
    }

    boolean isRunning() {
        return work != null;
    }

    /** Returns whether the listener has been told that the row exists. */
    boolean isMarked() {
        return mark != RowState.NONE && mark != RowState.LEFT_OUT && mark != RowState.OBSOLETE;
    }

    /** Returns whether the row needs a call even if its present values are recorded as handled. */
    boolean isOwed() {
        return arrival != null || isRequested();
    }

    boolean isRequested() {
        return request != null && !isRequestOfOthers;
    }

    /**
     * Returns the mark that the row would have under the present query, when the query of its mark has been executed.
     *
     * @param present state of the row in the result of that query; null if it is not in that result
     */
    long translated(DeliveryEvent.Compared compared, @Nullable Long present) {
        boolean isExecuted = compared.states() != null;
        // The deletion of a row that only the other side has had waits for that side. A row that has come over is new
        // here.
        if (compared.isSide() && present == null && (row == null || state != RowState.NONE)) {
            return RowState.LEFT_OUT;
        }
        if (compared.absent().contains(key)) {
            return RowState.LEFT_OUT;
        }
        if (isChanged) {
            return RowState.CHANGED;
        }
        if (state != RowState.NONE) {
            return !isExecuted || (present != null && present == mark) ? state : RowState.CHANGED;
        }
        if (!isExecuted) {
            return compared.isLater() ? RowState.LEFT_OUT : RowState.OBSOLETE;
        }
        return present == null ? RowState.CHANGED : RowState.LEFT_OUT;
    }

    /**
     * Returns the next call for this row. If several are due, the DELETE for an earlier stay in the result comes first.
     * Then follow a request from the table of failures, an undelivered INSERT, and last any change since the row was
     * handled.
     */
    Work next(int query) {
        Arrival owed = arrival;
        if (owed != null && owed.before != null && isMarked()) {
            return new Work(
                    key,
                    RowState.NONE,
                    SubscriptionEvent.Type.DELETE,
                    owed.before,
                    null,
                    mark,
                    failures + 1,
                    Work.Cause.CHANGE);
        }
        if (request != null && !isRequestOfOthers) {
            return requested(request, query);
        }
        if (owed != null) {
            List<Long> unless = owed.isOwn || state != RowState.NONE ? List.of() : owed.states();
            return work(owed.state, SubscriptionEvent.Type.INSERT, owed.row, new Work.Cause(owed, null, unless, null));
        }
        if (state == RowState.NONE) {
            return work(
                    state, mark == RowState.OBSOLETE ? null : SubscriptionEvent.Type.DELETE, row, Work.Cause.CHANGE);
        }
        boolean isNew = mark == RowState.NONE || mark == RowState.LEFT_OUT;
        return work(
                state, isNew ? SubscriptionEvent.Type.INSERT : SubscriptionEvent.Type.UPDATE, row, Work.Cause.CHANGE);
    }

    private Work requested(Request asked, int query) {
        Row content = asked.row();
        long stored = content == null ? RowState.CHANGED : RowState.of(query, content);
        List<Long> unless = asked.isUnsure() ? List.of(stored) : List.of();
        Arrival owed = arrival;
        if (owed != null) {
            return work(owed.state, SubscriptionEvent.Type.INSERT, owed.row, new Work.Cause(owed, asked, unless, null));
        }
        boolean isPresent = state != RowState.NONE;
        if (asked.isUnsure()
                && isMarked()
                && (isPresent || (row != null && row.row().equals(content)))) {
            unless = List.of(stored, mark); // it was inserted in another state
        }
        Work.Cause cause = new Work.Cause(null, asked, unless, isPresent ? null : asked.obstacle(query));
        SubscriptionEvent.Type type =
                asked.change().equals("INSERT") ? SubscriptionEvent.Type.INSERT : SubscriptionEvent.Type.UPDATE;
        if (isPresent) {
            return work(state, type, row, cause);
        }
        if (content == null || asked.change().equals("DELETE")) {
            ChangedRow deleted = content == null ? row : new ChangedRow(content, true, null, 0);
            return new Work(
                    key, RowState.NONE, SubscriptionEvent.Type.DELETE, deleted, null, stored, failures + 1, cause);
        }
        return work(stored, type, new ChangedRow(content, false, null, 0), cause);
    }

    private Work work(
            long next, SubscriptionEvent.@Nullable Type type, @Nullable ChangedRow content, Work.Cause cause) {
        return new Work(
                key,
                next,
                type,
                content,
                type == SubscriptionEvent.Type.INSERT ? null : handled,
                mark,
                failures + 1,
                cause);
    }
}
