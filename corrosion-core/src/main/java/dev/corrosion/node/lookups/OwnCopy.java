package dev.corrosion.node.lookups;

import dev.corrosion.SyncState;
import dev.corrosion.node.antientropy.SyncProgress;
import dev.corrosion.node.replication.ApplyQueue;
import dev.corrosion.node.runtime.NodeContext;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Tells whether the node's own copy of the tables with priority is behind. Reads only memory. Thread-safe. */
record OwnCopy(NodeContext context, SyncProgress progress, ApplyQueue queue) {

    /** Time for which a change may wait for the writer, and for which a node may join, before lookups turn to a source. */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Returns why changes do not reach the copy, or null if they do. */
    @Nullable String obstacle() {
        if (!canWrite()) {
            return "this node cannot write";
        }
        return queue.priorityDelay().compareTo(PATIENCE) >= 0 ? "changes wait for the writer of this node" : null;
    }

    boolean canWrite() {
        return progress.state().may(SyncState.Permission.WRITE)
                && context.database().diskError().isEmpty();
    }

    /** Returns whether the node is joining or healing, or fetches what it has missed before its start. */
    boolean isIncomplete() {
        SyncState state = progress.state();
        return !state.may(SyncState.Permission.ANSWER) || state.copying();
    }

    /** If a transaction occupies all nodes, the first to ask would otherwise get copies from those that are about to be behind too. */
    boolean mayBeginCopy() {
        return queue.priorityDelay().compareTo(PATIENCE.dividedBy(2)) < 0;
    }

    boolean mayServe() {
        return progress.state().hasCaughtUp() && obstacle() == null;
    }
}
