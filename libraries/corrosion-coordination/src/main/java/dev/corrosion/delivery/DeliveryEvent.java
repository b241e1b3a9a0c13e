package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Event for {@link DeliveryState}. */
sealed interface DeliveryEvent {

    /**
     * Rows of the result.
     *
     * @param all whether these are all rows; otherwise those that have changed
     */
    record Rows(boolean all, Map<String, ChangedRow> rows) implements DeliveryEvent {}

    /**
     * Marks of all instances.
     *
     * @param marks states that have been handled, by key; {@link RowState#NONE} for deleted marks
     */
    record Marks(boolean all, Map<String, Long> marks) implements DeliveryEvent {}

    /**
     * What instances tell each other.
     *
     * @param instances rows by node; null for deleted ones
     */
    record OtherInstances(boolean all, Map<ActorId, @Nullable Instance> instances) implements DeliveryEvent {}

    /**
     * Rows of the table of failures ask for calls.
     *
     * @param requests requests by key; null for those that have been fulfilled
     */
    record Retries(boolean all, Map<String, @Nullable Request> requests) implements DeliveryEvent {}

    /**
     * Members of the cluster.
     *
     * @param members all members except this node
     */
    record Members(List<Member> members) implements DeliveryEvent {}

    /** The members that cannot write, which may include this node. */
    record Unwritable(Set<ActorId> nodes) implements DeliveryEvent {}

    /** The transactions of another instance have arrived, or will not. */
    record Arrived(Instances.Awaited awaited) implements DeliveryEvent {}

    /** This node has what others wrote while it could not reach them. */
    record Synced() implements DeliveryEvent {}

    /**
     * Present rows according to another query.
     *
     * @param states states by the key that the other query had; null if it cannot be executed
     * @param keys present keys of these rows; null if the rows have the same key as before
     * @param isSide whether the query belongs to other {@link Sides}, whose instances may return, rather than to an earlier release
     * @param isLater whether the query belongs to a later release, which is being deployed or may be deployed again
     * @param absent keys of the {@link AbsentRows} of a later query that cannot be executed
     */
    record Compared(
            int query,
            @Nullable Map<String, Long> states,
            @Nullable Map<String, String> keys,
            boolean isSide,
            boolean isLater,
            Set<String> absent)
            implements DeliveryEvent {}

    /**
     * A call has ended.
     *
     * @param error description of the failure; null if the row has been handled
     * @param isMarked whether the database showed that no call was needed
     */
    record Called(String key, @Nullable String error, boolean isMarked) implements DeliveryEvent {}

    /**
     * A call was not made, because the row seems to belong to instances with other parameters.
     *
     * @param pause time after which to look again, unless something changes before
     */
    record Deferred(String key, Duration pause) implements DeliveryEvent {}

    /**
     * A transaction has ended.
     *
     * @param version version of the transaction; -1 if it failed
     */
    record Written(long version) implements DeliveryEvent {}

    record TimerFired() implements DeliveryEvent {}

    /** This instance is stopping, and must start no further calls. */
    record Stop() implements DeliveryEvent {}
}
