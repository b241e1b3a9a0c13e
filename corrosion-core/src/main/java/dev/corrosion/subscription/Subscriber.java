package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.query.ResultRow;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Recipient of the result of a query. Called in a turn of the query, or, if the query is durable and the subscriber is
 * not live, on the journal thread; {@link #isGone} on any thread. No method blocks.
 */
sealed interface Subscriber permits EventSubscriber, LiveSubscriber {

    /**
     * The subscriber has joined.
     *
     * @param state current state of the query
     * @param versions for each actor, the version up to which everything is included
     */
    void joined(State state, Map<ActorId, Long> versions);

    /** The log has a new step, and old steps may have been dropped. */
    void stepped(State state);

    /** The query has failed. */
    void failed(Throwable reason);

    /** The node is closing. */
    void completed();

    /** Returns whether the subscriber goes on with another node, and so needs all changes of this one before it completes. */
    default boolean goesOn() {
        return false;
    }

    /** Returns whether the subscriber is notified at once, and only about the latest result. */
    boolean isLive();

    /** Returns whether the subscriber wants the current rows when it joins. */
    boolean isFresh();

    /** Returns whether the subscriber has cancelled. */
    boolean isGone();

    /**
     * Current state of a query.
     *
     * @param id id of the shared query
     * @param columns names of the columns
     * @param rows rows in order, created on demand
     * @param result the same without their ids, created once for all live subscribers
     * @param log recent changes
     */
    record State(
            UUID id, List<String> columns, Supplier<List<ResultRow>> rows, Supplier<List<Row>> result, ChangeLog log) {}
}
