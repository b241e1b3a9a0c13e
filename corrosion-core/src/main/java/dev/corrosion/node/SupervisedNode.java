package dev.corrosion.node;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.DeclaredTables;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.LocalCorrosion;
import dev.corrosion.internal.NodeFacts;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.schema.ClusterTables;
import dev.corrosion.store.Database;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The part of a node's {@link NodeInternals} with which an application watches, reopens and stops it. */
interface SupervisedNode extends LocalCorrosion {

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
    default boolean hasHandOverFailed() {
        return handOver().hasFailed();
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
    default void markDisposable() {
        handOver().markDisposable();
    }

    @Override
    default void supervise(Runnable reopen, BooleanSupplier finishing) {
        handOver().finishesWhen(finishing);
        parts().identity().whenDue(reopen);
        if (!parts().identity().isNamed()) { // healing takes a new ID too
            parts().damage().whenReopeningHelps(reopen);
        }
    }

    @Override
    default CompletableFuture<Boolean> mustReopenFirst() {
        return parts().identity().mustReopenFirst();
    }

    @Override
    default Optional<Throwable> threadFailure() {
        return parts().context().database().writerError().or(parts().context().host()::error);
    }

    @Override
    default void reportIncident(String subject, String text) {
        parts().context().host().incidents().report(subject, text);
    }

    @Override
    default NodeFacts facts() {
        Database database = parts().context().database();
        boolean hasDiskFailure = database.writerError().isEmpty()
                && (database.writerFailure().isPresent() || database.diskError().isPresent());
        return new NodeFacts(
                Optional.of(parts().context().transport().address().getAddress()),
                handOver().mayStopLast(),
                parts().antiEntropy().progress().isStrict(),
                parts().membership().isOnlySeed(),
                parts().antiEntropy().progress().awaitsSeeds(),
                hasDiskFailure,
                parts().damage().isDamaged());
    }

    @Override
    default DeclaredTables declaredTables() {
        return parts().context().database().read(ClusterTables::ofApplications);
    }

    @Override
    default void moveTo(InetAddress address) {
        parts().context().transport().moveTo(address);
    }

    @Override
    default CompletableFuture<Boolean> noMemberHasMissingVersions() {
        return parts().antiEntropy().noMemberHasMissingVersions();
    }
}
