package dev.corrosion.node;

import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.store.Database;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The waits of a stopping node, which end even if its event loop or its disk has stalled. */
final class NodeStop {

    private static final QueuedLog log = new QueuedLog(NodeStop.class);
    private static final int LEAVE_TIMEOUT_SECONDS = 2;

    private NodeStop() {}

    /** Returns whether the other members were told. */
    static boolean awaitLeave(Future<Void> left) {
        try {
            left.get(LEAVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            log.warn("Failed to tell the other members that this node leaves: {}", e.toString());
        }
        return false;
    }

    /** Closes parts that use the disk. If it has stalled, that goes on in the background, and the files stay locked meanwhile. */
    static void close(Database database, Runnable closing) {
        database.unlessStalled(DiskWait.CLOSE, closing)
                .ifPresent(stall ->
                        log.warn("The node stops without waiting for its files to be closed: {}", stall.getMessage()));
    }
}
