package dev.corrosion.subscription;

import java.time.Duration;

/**
 * Commits that a result still lacks.
 *
 * @param since time of the first, if there is one
 */
record Backlog(long commits, long since) {

    static final Backlog NONE = new Backlog(0, 0);

    /** Returns the commits of both. */
    Backlog plus(Backlog other) {
        return new Backlog(commits + other.commits, earliest(other));
    }

    /** Returns the greater number and the earlier time, for two queries that may lack the same commits. */
    Backlog max(Backlog other) {
        return new Backlog(Math.max(commits, other.commits), earliest(other));
    }

    private long earliest(Backlog other) {
        return commits == 0 || (other.commits > 0 && other.since - since < 0) ? other.since : since;
    }

    Duration age(long now) {
        return Duration.ofNanos(commits == 0 ? 0 : now - since);
    }
}
