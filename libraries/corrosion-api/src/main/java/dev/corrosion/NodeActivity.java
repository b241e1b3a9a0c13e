package dev.corrosion;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Snapshot of a node's current activity, by component.
 *
 * @param sync anti-entropy
 * @param storage sizes of files
 * @param queues all queues with their limits
 * @param latencies recent durations; operations that did not occur are omitted
 * @param links round-trip times to members
 * @param connections number of open links
 * @param stalls description of each thread that has been busy with one task for too long
 * @param problems {@link NodeStatus#problems} by component
 */
public record NodeActivity(
        Sync sync,
        Storage storage,
        List<Queue> queues,
        List<Latency> latencies,
        Map<ActorId, Link> links,
        int connections,
        List<String> stalls,
        Map<Part, List<String>> problems) {

    /** Activity of a node about which nothing is known. */
    public static final NodeActivity NONE = new NodeActivity(
            Sync.NONE, new Storage(0, 0, 0, Optional.empty()), List.of(), List.of(), Map.of(), 0, List.of(), Map.of());

    /** Components that may have problems. */
    public enum Part {
        DATABASE,
        MEMBERSHIP,
        SYNC,
        TRANSPORT
    }

    /**
     * Anti-entropy since the node was opened.
     *
     * @param completed completed comparisons with peers
     * @param failed failed comparisons and fetches
     * @param last time of the last completed comparison
     * @param synced whether everything has arrived that the first members with data had when this node met them; stays true
     * @param copying whether the node is receiving what it needs to be synced
     * @param unavailable see {@link Corrosion#unavailable}
     */
    public record Sync(
            long completed,
            long failed,
            Optional<Instant> last,
            boolean synced,
            boolean copying,
            Optional<String> unavailable) {

        /** No comparison yet. */
        public static final Sync NONE = new Sync(0, 0, Optional.empty(), false, false, Optional.empty());
    }

    /**
     * Sizes in bytes.
     *
     * @param fileBytes the database without its WAL
     * @param walBytes the WAL
     * @param journalBytes the journal of durable subscriptions with its WAL
     * @param freeBytes free disk space available to this process; empty if unknown
     */
    public record Storage(long fileBytes, long walBytes, long journalBytes, Optional<Long> freeBytes) {}

    /**
     * Load of a queue.
     *
     * @param name fixed name
     * @param length number of entries, or 0 if they are not counted
     * @param maxLength limit of the length; 0 for none
     * @param bytes size of the entries, or 0 if it is not measured
     * @param maxBytes limit of the size; 0 for none
     */
    public record Queue(String name, long length, long maxLength, long bytes, long maxBytes) {

        /** Returns the fill level from 0 to about 1, by the stricter limit. */
        public double usage() {
            return Math.max(ratio(length, maxLength), ratio(bytes, maxBytes));
        }

        private static double ratio(long part, long all) {
            return all == 0 ? 0 : (double) part / all;
        }
    }

    /**
     * Recent durations of an operation, from the last one to two minutes. Quantiles are rounded up by less than a
     * fifth.
     *
     * @param count number of operations since the node was opened
     */
    public record Latency(Timing what, long count, Duration median, Duration p99, Duration max) {}

    /**
     * Link to a member.
     *
     * @param roundTrip last measured round-trip time, if any
     */
    public record Link(Optional<Duration> roundTrip) {}

    /** Returns the highest p99 of the replication lag over all paths; zero if nothing arrived recently. */
    public Duration replicationLag() {
        return latencies.stream()
                .filter(latency ->
                        latency.what() == Timing.REPLICATION_PUSHED || latency.what() == Timing.REPLICATION_FETCHED)
                .map(Latency::p99)
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }
}
