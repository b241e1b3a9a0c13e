package dev.corrosion;

import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Options of a subscription. Immutable; start with {@link #DEFAULT}.
 *
 * @param onLag what happens to a subscriber that is too slow
 * @param from position of an earlier subscription to the same query; null for a new one
 * @param after transaction that the snapshot must contain; null for the current state
 * @param isDurable whether the subscription can be continued after a restart of the node
 */
public record SubscriptionOptions(
        OnLag onLag, @Nullable Position from, @Nullable After after, boolean isDurable) {

    /** New subscription that fails if its subscriber is too slow. */
    public static final SubscriptionOptions DEFAULT = new SubscriptionOptions(OnLag.FAIL, null, null, false);

    /** What happens to a subscriber when changes that it has not received are dropped. */
    public enum OnLag {
        /** The subscriber fails with {@link SubscriptionLagException} and may subscribe again. */
        FAIL,
        /** The subscriber receives the latest state of each row instead of every change. */
        COALESCE
    }

    /**
     * Position in the changes of a query.
     *
     * @param subscription id from {@link SubscriptionEvent.Columns}
     * @param changeId last received change
     */
    public record Position(UUID subscription, long changeId) {}

    /**
     * Transaction that must be applied first.
     *
     * @param actor author of the transaction
     * @param version its version
     * @param timeout how long to wait; then the flux fails with {@link AwaitTimeoutException}
     */
    public record After(ActorId actor, long version, Duration timeout) {}

    /** Sends a slow subscriber the latest state of each row instead of every change. */
    public SubscriptionOptions coalescing() {
        return new SubscriptionOptions(OnLag.COALESCE, from, after, isDurable);
    }

    /**
     * Makes the subscription survive the node: {@link #from} continues it after a restart, a crash or a power failure.
     * For that purpose, events are written to a file next to the database and delivered when they are on disk; the
     * first rows are stored there, too. Durable subscriptions to the same query share one evaluation, separate from
     * those that are not durable.
     */
    public SubscriptionOptions durable() {
        return new SubscriptionOptions(onLag, from, after, true);
    }

    /**
     * Continues after a received change: without a snapshot, and with all changes since. Changes during a time in which
     * the query was not observed, for example while the node was stopped, arrive as one step of unknown cause. The flux
     * fails with {@link SubscriptionLostException} if the changes have been dropped, or if the node was restarted and
     * the subscription was not {@link #durable}.
     */
    public SubscriptionOptions from(UUID subscription, long changeId) {
        return new SubscriptionOptions(onLag, new Position(subscription, changeId), after, isDurable);
    }

    /** Waits for a transaction first, for example one's own, so that the snapshot contains it. */
    public SubscriptionOptions after(ActorId actor, long version, Duration timeout) {
        return new SubscriptionOptions(onLag, from, new After(actor, version, timeout), isDurable);
    }
}
