package dev.corrosion.jdbc;

import java.util.List;
import java.util.concurrent.Semaphore;

/** The readers that one data source may borrow, so that its idle users leave some for other queries. Thread-safe. */
final class ReaderShare {

    static final int MAX_READERS = 20;
    static final int MAX_TRANSACTIONS = 16;

    /** A number of readers, with its name for errors. */
    record Limit(Semaphore permits, String name) {
        Limit(int readers, String purpose) {
            this(new Semaphore(readers, true), readers + " readers " + purpose);
        }
    }

    private final Limit readers = new Limit(MAX_READERS, "of this data source");

    final List<Limit> ofStatement = List.of(readers);
    final List<Limit> ofTransaction = List.of(new Limit(MAX_TRANSACTIONS, "for transactions"), readers);
}
