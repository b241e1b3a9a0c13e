package dev.corrosion;

import java.time.Duration;
import java.util.Objects;

/**
 * Members that must have a write on their disks before it counts as done.
 *
 * @param nodes minimum number of other nodes
 * @param regions minimum number of regions including that of this node; 1 requires nothing more. Members without a
 *     region do not count. Regions found by the nodes themselves count, but for a minute after a start two of them may
 *     cover the same place: configure regions where writes must survive the loss of a site
 * @param timeout how long to wait after the local commit, at least a millisecond
 */
public record Acknowledgement(int nodes, int regions, Duration timeout) {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

    public Acknowledgement {
        Objects.requireNonNull(timeout, "timeout");
        if (nodes < 0 || regions < 1 || timeout.toMillis() < 1) {
            throw new CorrosionException(
                    "invalid acknowledgement: " + nodes + " nodes in " + regions + " regions within " + timeout
                            + ": nodes must be at least 0, regions at least 1, the timeout at least a millisecond");
        }
    }

    /** Requires this many other nodes, in any region, within 5 seconds. */
    public static Acknowledgement byNodes(int nodes) {
        return new Acknowledgement(nodes, 1, DEFAULT_TIMEOUT);
    }

    /** Requires this many regions, including that of this node, within 5 seconds. */
    public static Acknowledgement byRegions(int regions) {
        return new Acknowledgement(0, regions, DEFAULT_TIMEOUT);
    }

    /** Returns a copy with another timeout. */
    public Acknowledgement within(Duration timeout) {
        return new Acknowledgement(nodes, regions, timeout);
    }
}
