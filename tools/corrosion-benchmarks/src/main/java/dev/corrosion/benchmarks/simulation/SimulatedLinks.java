package dev.corrosion.benchmarks.simulation;

import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The links between simulated nodes. A message without a link waits for a handshake, and a link that nobody keeps closes when idle. */
final class SimulatedLinks {

    /** Processor time of a handshake at both ends together. */
    private static final long HANDSHAKE_NANOS = 20 * SimulatedCluster.MILLISECOND;

    /** One for TLS, and one for the greetings. */
    private static final int ROUND_TRIPS = 2;

    private static final long IDLE_NANOS = 30 * SimulatedCluster.SECOND;

    private record Pair(int low, int high) {
        static Pair of(int one, int other) {
            return new Pair(Math.min(one, other), Math.max(one, other));
        }
    }

    private record Link(long readyAt, long closesAt) {}

    private final Map<Pair, Link> links = new HashMap<>();
    private int opened;

    /** Adds a link that was opened before the run, and that keep-alive packets hold open. */
    void keep(int one, int other) {
        links.put(Pair.of(one, other), new Link(0, Long.MAX_VALUE));
    }

    /** Returns the nanoseconds for which a message waits for its link. */
    long await(int from, int to, long roundTripNanos, long now) {
        Pair pair = Pair.of(from, to);
        Link link = links.get(pair);
        if (link == null || link.closesAt() < now) {
            opened++;
            link = new Link(now + ROUND_TRIPS * roundTripNanos + HANDSHAKE_NANOS, 0);
        }
        if (link.closesAt() != Long.MAX_VALUE) {
            links.put(pair, new Link(link.readyAt(), now + IDLE_NANOS));
        }
        return Math.max(0, link.readyAt() - now);
    }

    void closeAllOf(int node) {
        links.keySet().removeIf(pair -> pair.low() == node || pair.high() == node);
    }

    /** Returns the number of handshakes during the run. */
    int opened() {
        return opened;
    }

    /** Returns the numbers of links of the nodes. */
    LongSummaryStatistics perNode() {
        return links.keySet().stream()
                .flatMap(pair -> Stream.of(pair.low(), pair.high()))
                .collect(Collectors.groupingBy(node -> node, Collectors.counting()))
                .values()
                .stream()
                .mapToLong(Long::longValue)
                .summaryStatistics();
    }
}
