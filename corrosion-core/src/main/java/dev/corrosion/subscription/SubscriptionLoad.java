package dev.corrosion.subscription;

/**
 * Resources used by subscriptions.
 *
 * @param queries queries kept up to date, including idle ones
 * @param subscribers number of subscribers
 * @param commits commits that have not been processed
 * @param maxCommits their limit
 * @param journalBytes size of the journal with its WAL; 0 if there is none
 * @param journalWaiting bytes that wait to be written to the journal
 * @param maxJournalWaiting limit from which commits are not processed until the journal has caught up
 */
public record SubscriptionLoad(
        int queries,
        int subscribers,
        int commits,
        int maxCommits,
        long journalBytes,
        long journalWaiting,
        long maxJournalWaiting) {}
