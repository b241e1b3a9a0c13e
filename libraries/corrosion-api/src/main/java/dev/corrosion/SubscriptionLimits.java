package dev.corrosion;

import java.time.Duration;

/**
 * Limits of the memory and disk space for subscriptions. Immutable.
 *
 * @param subscribers maximum number of subscribers; further ones are rejected
 * @param rows maximum number of rows of a result, which is kept in memory; larger queries fail
 * @param changes maximum number of changes kept of one query, for slow and returning subscribers
 * @param bytes approximate size of the changes kept of one query; the first limit that is reached counts
 * @param age maximum age of the changes kept
 * @param totalBytes size of the changes kept of all queries together. Beyond it, each query keeps at most an equal
 *     share
 * @param linger how long a query without subscribers is kept up to date, if it can be resumed
 * @param journalAge how long a durable query without subscribers can be continued
 * @param journalBytes size of the journal of durable queries from which further ones are rejected
 */
public record SubscriptionLimits(
        int subscribers,
        int rows,
        int changes,
        long bytes,
        Duration age,
        long totalBytes,
        Duration linger,
        Duration journalAge,
        long journalBytes) {

    /** Defaults. */
    public static final SubscriptionLimits DEFAULT = builder().build();

    public SubscriptionLimits {
        new OptionCheck("corrosion.subscription.")
                .atLeast("max-subscribers", subscribers, 1)
                .atLeast("max-rows", rows, 1)
                .atLeast("kept-changes", changes, 1)
                .atLeast("kept-bytes", bytes, 1)
                .within(DurationRange.PROBE, "kept-for", age)
                .atLeast("total-kept-bytes", totalBytes, 1)
                .zeroOrWithin(DurationRange.PROBE, "linger", linger)
                .within(DurationRange.PROBE, "journal-kept-for", journalAge)
                .atLeast("max-journal-size", journalBytes, 1);
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builder of limits. Not thread-safe. */
    public static final class Builder {

        private int subscribers = 20_000;
        private int rows = 1_000_000;
        private int changes = 10_000;
        private long bytes = 4L << 20;
        private Duration age = Duration.ofMinutes(10);
        private long totalBytes = 64L << 20;
        private Duration linger = Duration.ofMinutes(1);
        private Duration journalAge = Duration.ofHours(24);
        private long journalBytes = 1L << 30;

        private Builder() {}

        /** Sets the maximum number of subscribers. Default: 20 000. */
        public Builder subscribers(int subscribers) {
            this.subscribers = subscribers;
            return this;
        }

        /** Sets the maximum number of rows of a result. Default: 1 000 000. */
        public Builder rows(int rows) {
            this.rows = rows;
            return this;
        }

        /** Sets the maximum number of changes kept of one query. Default: 10 000. */
        public Builder changes(int changes) {
            this.changes = changes;
            return this;
        }

        /** Sets the size of the changes kept of one query. Default: 4 MiB. */
        public Builder bytes(long bytes) {
            this.bytes = bytes;
            return this;
        }

        /** Sets how long changes are kept. Default: 10 min. */
        public Builder age(Duration age) {
            this.age = age;
            return this;
        }

        /** Sets the size of the changes kept of all queries. Default: 64 MiB. */
        public Builder totalBytes(long totalBytes) {
            this.totalBytes = totalBytes;
            return this;
        }

        /** Sets how long a query without subscribers is kept up to date, if it can be resumed. Default: 1 min. */
        public Builder linger(Duration linger) {
            this.linger = linger;
            return this;
        }

        /** Sets how long a durable query can be continued. Default: 24 h. */
        public Builder journalAge(Duration journalAge) {
            this.journalAge = journalAge;
            return this;
        }

        /** Sets the size of the journal from which further queries are rejected. Default: 1 GiB. */
        public Builder journalBytes(long journalBytes) {
            this.journalBytes = journalBytes;
            return this;
        }

        public SubscriptionLimits build() {
            return new SubscriptionLimits(
                    subscribers, rows, changes, bytes, age, totalBytes, linger, journalAge, journalBytes);
        }
    }
}
