package dev.corrosion.subscription;

import java.time.Duration;

/**
 * Resources used by subscriptions.
 *
 * @param queries queries kept up to date, including idle ones
 * @param subscribers number of subscribers
 * @param commits commits that the query furthest behind lacks, up to their limit
 * @param maxCommits their limit
 * @param backlogAge age of the oldest commit that a query lacks
 * @param journalBytes size of the journal with its WAL; 0 if there is none
 * @param journalWaiting bytes that wait to be written to the journal
 * @param maxJournalWaiting limit from which commits are not processed until the journal has caught up
 */
public record SubscriptionLoad(
        int queries,
        int subscribers,
        int commits,
        int maxCommits,
        Duration backlogAge,
        long journalBytes,
        long journalWaiting,
        long maxJournalWaiting) {}
