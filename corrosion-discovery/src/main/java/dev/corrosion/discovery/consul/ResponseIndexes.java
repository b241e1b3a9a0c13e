package dev.corrosion.discovery.consul;

import dev.corrosion.internal.BoundedMap;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;

/**
 * Assigns an index ({@code X-Consul-Index}) to each response. A response keeps its index while its content is
 * unchanged, and gets a higher one when the content changes.
 *
 * <p>The upper bits are the time, so that indexes increase across restarts of the node. The lower bits are a hash of
 * the content, by which any node can tell whether the client already has the current response. So blocking queries also
 * work for clients behind a load balancer, which reach a different node each time. Until the year 2106, indexes are
 * below 2^53, the limit for exact integers in JavaScript.
 */
final class ResponseIndexes {

    /**
     * Maximum number of requests whose last index is remembered. The response to a forgotten request gets a new index.
     */
    private static final int MAX_REMEMBERED = 2048;

    private static final int HASH_BITS = 18;
    private static final long HASH_MASK = (1L << HASH_BITS) - 1;
    private static final int MILLIS_PER_TICK = 125;

    /**
     * Maximum difference between the clocks of nodes. An index further in the future is ignored, and the client starts
     * over.
     */
    private static final long MAX_SKEW = Duration.ofDays(1).toMillis() / MILLIS_PER_TICK;

    private final Clock clock;

    /** Last index of each request, in access order. */
    private final Map<ReadParameters, LastIndex> lastIndexes = BoundedMap.lru(MAX_REMEMBERED);

    private record LastIndex(String hash, long index) {}

    ResponseIndexes(Clock clock) {
        this.clock = clock;
    }

    /** Converts a time to an index, for fields that tell when an entry was written. */
    static long fromTime(long millis) {
        return (millis / MILLIS_PER_TICK) << HASH_BITS;
    }

    /** Returns whether the client already has this content, from this or another node. */
    static boolean isCurrent(BlockingQueryOptions options, SerializedResponse content) {
        return options.hash().isEmpty()
                ? options.index() > HASH_MASK && (options.index() & HASH_MASK) == contentBits(content)
                : options.hash().equals(content.hash());
    }

    /**
     * Returns the index of a response.
     *
     * @param before index of the last response that the client has; the result is higher, unless that index is invalid
     */
    synchronized long index(ReadParameters parameters, SerializedResponse content, long before) {
        long now = clock.millis() / MILLIS_PER_TICK;
        long floor = before > 0 && before >> HASH_BITS <= now + MAX_SKEW ? before : 0;
        LastIndex last = lastIndexes.get(parameters);
        if (last == null || !last.hash().equals(content.hash()) || last.index() <= floor) {
            long previous = Math.max(floor, last == null ? 0 : last.index());
            long time = Math.max(now, (previous >> HASH_BITS) + 1);
            last = new LastIndex(content.hash(), time << HASH_BITS | contentBits(content));
            lastIndexes.put(parameters, last);
        }
        return last.index();
    }

    private static long contentBits(SerializedResponse content) {
        return Long.parseLong(content.hash().substring(0, 8), 16) & HASH_MASK;
    }
}
