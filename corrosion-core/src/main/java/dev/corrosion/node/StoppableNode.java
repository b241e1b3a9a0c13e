package dev.corrosion.node;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.NodeInternals;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The part of a node's {@link NodeInternals} with which an application prepares its stop. */
interface StoppableNode extends NodeInternals {

    NodeParts parts();

    default HandOver handOver() {
        return parts().handOver();
    }

    /** Tells the other members that this node leaves; completes when the messages have been sent. */
    default CompletableFuture<Void> leave() {
        handOver().markLeft();
        return parts().membership().leave(handOver()::isStopping);
    }

    @Override
    default boolean leaveCluster() {
        if (!parts().context().database().isSilent(DiskWait.STOP)) {
            handOver().await(false);
        }
        return NodeStop.awaitLeave(leave());
    }

    @Override
    default boolean handOverBeforeClose() {
        return handOver().await(false);
    }

    @Override
    default Optional<CorrosionException> unlessDiskStalls(DiskWait wait, Runnable work) {
        return parts().context().database().unlessStalled(wait, work);
    }

    @Override
    default void limitHandOver(Duration limit) {
        handOver().limit(limit);
    }

    @Override
    default void finishesWhen(BooleanSupplier finishing) {
        handOver().finishesWhen(finishing);
    }

    @Override
    default void markDisposable() {
        handOver().markDisposable();
    }

    @Override
    default boolean mayStopLast() {
        return handOver().mayStopLast();
    }
}
