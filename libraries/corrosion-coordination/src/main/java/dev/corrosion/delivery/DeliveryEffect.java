package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Action that {@link DeliveryState} asks its caller to carry out. */
sealed interface DeliveryEffect {

    /**
     * Call the handler, then {@link DeliveryEvent.Called}.
     *
     * @param isChecked whether to look first if the database already has a mark for this state, of another instance
     * @param sides queries of the other {@link Sides} that are running
     * @param wasDeferred whether this call has been {@linkplain DeliveryEvent.Deferred deferred} before
     */
    record Call(Work work, boolean isChecked, Set<Integer> sides, boolean wasDeferred) implements DeliveryEffect {}

    /** Write a transaction, then {@link DeliveryEvent.Written}. */
    record Write(Batch batch) implements DeliveryEffect {}

    /** Wait for transactions, then {@link DeliveryEvent.Arrived}. */
    record Await(Instances.Awaited awaited) implements DeliveryEffect {}

    /** Wait until this node has what others wrote meanwhile, then {@link DeliveryEvent.Synced}. */
    record AwaitSync() implements DeliveryEffect {}

    /** Execute an earlier or later query of this listener, then {@link DeliveryEvent.Compared}. */
    record Compare(int query) implements DeliveryEffect {}

    /** Send {@link DeliveryEvent.TimerFired} after a delay. */
    record Wake(Duration delay) implements DeliveryEffect {}

    /** Tell the operator that this instance begins nothing because others do not answer, although they are alive. */
    record Wait(List<ActorId> nodes) implements DeliveryEffect {}

    /**
     * Tell the operator that this instance does not wait any longer.
     *
     * @param silent instances that still have not answered
     */
    record GoOn(List<ActorId> silent) implements DeliveryEffect {}

    /** Tell the operator that this instance begins nothing because another one was started later with another query. */
    record Outdated(ActorId node) implements DeliveryEffect {}

    /** Tell the operator that a call does not return. */
    record Hang(Work work, Duration duration) implements DeliveryEffect {}

    /** Tell the operator that such a call has returned. */
    record Returned(Work work, Duration duration) implements DeliveryEffect {}

    /** Tell the operator that this instance keeps no further rows that leave the result, since it cannot store them. */
    record Overflow() implements DeliveryEffect {}

    /** This instance has left: its node may be closed. */
    record Stopped() implements DeliveryEffect {}
}
