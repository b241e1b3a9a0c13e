package dev.corrosion.subscription;

import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.query.ResultRow;
import dev.corrosion.subscription.journal.JournalTables.Stored;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the results of a query to its subscribers, in the order of the calls: either at once on the calling thread,
 * or, for a durable query, after everything delivered before is on disk ({@link DurableDelivery}).
 */
interface ResultDelivery {

    /** Delivers at once. */
    ResultDelivery IMMEDIATE = new ResultDelivery() {
        @Override
        public void open(Consumer<@Nullable Stored> opened, Consumer<Throwable> onFailure) {
            opened.accept(null);
        }

        @Override
        public void begin(UUID id, List<ResultRow> rows) {}

        @Override
        public void tell(List<RowChange> changes, ChangeLog log, Runnable telling) {
            telling.run();
        }

        @Override
        public void then(Runnable telling, Consumer<Throwable> otherwise) {
            telling.run();
        }

        @Override
        public void end() {}
    };

    /**
     * Must be called first.
     *
     * @param opened receives the last delivered state; null if unknown
     * @param onFailure called once if something cannot be delivered, now or later; nothing is delivered afterwards
     */
    void open(Consumer<@Nullable Stored> opened, Consumer<Throwable> onFailure);

    /** Starts a new result with these rows. */
    void begin(UUID id, List<ResultRow> rows);

    /**
     * Delivers a step.
     *
     * @param log log to which {@code telling} adds the step; changes that it has dropped are removed here, too
     */
    void tell(List<RowChange> changes, ChangeLog log, Runnable telling);

    /**
     * Delivers something else.
     *
     * @param otherwise receives the reason if nothing is delivered any more
     */
    void then(Runnable telling, Consumer<Throwable> otherwise);

    /** Removes the stored changes up to this one. Any thread. */
    default void forget(long changeId) {}

    /** Ends the delivery, since there are no subscribers. */
    void end();
}
