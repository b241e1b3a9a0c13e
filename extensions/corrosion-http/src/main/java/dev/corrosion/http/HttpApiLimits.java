package dev.corrosion.http;

import java.time.Duration;

/**
 * Limits of the HTTP API. Immutable.
 *
 * @param bodyBytes maximum size of a request body in bytes
 * @param statements maximum number of statements in a transaction
 * @param requests maximum number of concurrent requests; further ones are rejected with status 503
 * @param streams maximum number of open streams of subscriptions and table updates; further ones are rejected with status 503
 * @param rows maximum number of rows in the result of a query
 * @param queryTimeout maximum duration of a query whose request has no timeout parameter
 */
public record HttpApiLimits(
        long bodyBytes, int statements, int requests, int streams, long rows, Duration queryTimeout) {

    /** Default limits: 8 MiB, 10 000 statements, 128 requests, 1000 streams, 10 million rows, 60 s. */
    public static final HttpApiLimits DEFAULT =
            new HttpApiLimits(8L << 20, 10_000, 128, 1000, 10_000_000, Duration.ofSeconds(60));

    public HttpApiLimits {
        requirePositive(bodyBytes, "size of a request body");
        requirePositive(statements, "number of statements");
        requirePositive(requests, "number of concurrent requests");
        requirePositive(streams, "number of streams");
        requirePositive(rows, "number of rows");
        requirePositive(queryTimeout.toMillis(), "query timeout");
    }

    private static void requirePositive(long value, String what) {
        if (value <= 0) {
            throw new IllegalArgumentException(
                    "invalid limit of the HTTP API: the " + what + " must be positive, not " + value);
        }
    }
}
