package dev.corrosion;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Measurements of a node, and operations that it otherwise runs by itself. Thread-safe. */
public interface Operations {

    /** Maximum number of observers of a node. */
    int MAX_OBSERVERS = 16;

    /** Returns all metrics, always with the same names and tags. Does not block and may be called every second. */
    List<NodeMetric> metrics();

    /** Returns for each actor the version up to which everything is applied here. Does not block. Empty for a client of an agent. */
    default Map<ActorId, Long> appliedVersions() {
        return Map.of();
    }

    /**
     * Registers an observer of all durations, until the node closes.
     *
     * @throws CorrosionException if there are already {@link #MAX_OBSERVERS}
     */
    @Internal
    void observe(CorrosionObserver observer);

    /**
     * Counts the rows and tombstones of all replicated tables. Blocks for a few seconds at most, on a read-only
     * connection; tables that were not counted in time say so. Only one call at a time is possible.
     *
     * @throws CorrosionException if another call is counting
     */
    List<TableStatus> tables();

    /**
     * Counts one table and computes its digest. Empty if there is no replicated table with this name.
     *
     * @throws CorrosionException if another call is counting
     */
    Optional<TableStatus> table(String name);

    /**
     * Looks up the seed nodes and joins through them: all of them if no member is alive, otherwise one that is not a
     * member.
     */
    Started rejoin();

    /**
     * Replaces the database with a snapshot of a member's, keeping what only this node has. Continues in the
     * background.
     *
     * @param member source of the snapshot; empty for any present member
     */
    Started snapshot(Optional<ActorId> member);

    /**
     * Compares all rows with those of a member, and repairs rows that differ without a reason. Continues in the
     * background; {@link NodeStatus#verifications} contains the result.
     *
     * @param member member to compare with; empty for any present member
     */
    Started verify(Optional<ActorId> member);

    /**
     * Deletes the tombstones that all members have received and that are older than the retention time. Continues in
     * the background.
     */
    Started collect();

    /**
     * Response to a request.
     *
     * @param started whether the operation was started
     * @param text what was started, or why not
     */
    record Started(boolean started, String text) {}
}
