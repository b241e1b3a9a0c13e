package dev.corrosion.subscription;

import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.query.ResultRow;
import dev.corrosion.subscription.journal.Journal;
import dev.corrosion.subscription.journal.JournalTables;
import dev.corrosion.subscription.journal.JournalTables.Stored;
import dev.corrosion.subscription.journal.JournalTask;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a durable query: each step is written to the journal and on disk before subscribers receive it. They are
 * called on the journal thread. Calls must be sequential, but may come from any thread.
 */
final class DurableDelivery implements ResultDelivery {

    /** Rows of the first result written at a time. */
    private static final int PART = 2000;

    private final Journal journal;
    private final QueryIdentity identity;
    private final @Nullable QueryIdentity former;
    private final Statement query;
    private final List<String> columns;

    /**
     * Number of the query in the journal; 0 before it is stored. Accessed on the journal thread, like the next field.
     */
    private long number;

    /** Whether all rows are stored. */
    private boolean whole;

    /** The changes up to this one are removed from the journal. */
    private volatile long trimmed;

    private volatile @Nullable Throwable failure;
    private Consumer<Throwable> onFailure = reason -> {};

    /** Written under the lock. Read without it, since the queue of the journal asks while it holds its own. */
    private volatile boolean ended;

    /**
     * Creates a delivery that has not been opened.
     *
     * @param former identity whose stored state this query takes over, unless it has its own
     * @param query query with its parameters as SQLite stores them
     * @param columns names of its columns
     */
    DurableDelivery(
            Journal journal,
            QueryIdentity identity,
            @Nullable QueryIdentity former,
            Statement query,
            List<String> columns) {
        this.journal = journal;
        this.identity = identity;
        this.former = former;
        this.query = query;
        this.columns = columns;
    }

    @Override
    public void open(Consumer<@Nullable Stored> opened, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        add(new Task(0) {
            private @Nullable Stored stored;

            @Override
            public void write(JournalTables tables) throws SQLException {
                if (former != null && !tables.rename(former.bytes(), identity.bytes(), query)) {
                    failure = new CorrosionException("the earlier subscription is still ending: subscribe again");
                    onFailure.accept(failure);
                    return;
                }
                Stored known;
                try {
                    known = tables.load(identity.bytes(), columns);
                } catch (HeapFullException e) {
                    failure = e; // not thrown, since other queries share the transaction
                    onFailure.accept(e);
                    return;
                }
                if (known != null) {
                    use(known.number());
                    whole = true;
                }
                stored = known;
            }

            @Override
            public void written() {
                if (failure == null) {
                    opened.accept(stored);
                }
            }
        });
    }

    private void use(long known) {
        number = known;
        journal.inUse().add(known);
    }

    @Override
    public void begin(UUID id, List<ResultRow> rows) {
        add(new Beginning(id, rows));
    }

    @Override
    public void tell(List<RowChange> changes, ChangeLog log, Runnable telling) {
        add(new Task(changes.size()) {
            private long oldest;

            @Override
            public void write(JournalTables tables) throws SQLException {
                if (whole && failure == null) {
                    tables.add(number, changes);
                    oldest = log.oldest();
                    trim(tables, oldest);
                }
            }

            @Override
            public long bytes() {
                long bytes = 0;
                for (RowChange change : changes) {
                    bytes += HeapSizes.of(change);
                }
                return bytes;
            }

            @Override
            public void written() {
                trimmed = Math.max(trimmed, oldest);
                if (failure == null) {
                    telling.run();
                }
            }
        });
    }

    @Override
    public void forget(long changeId) {
        if (changeId <= trimmed) {
            return;
        }
        add(new Task(1) {
            @Override
            public void write(JournalTables tables) throws SQLException {
                trim(tables, changeId);
            }

            @Override
            public void written() {
                trimmed = Math.max(trimmed, changeId);
            }

            @Override
            public void failed(Throwable reason) {
                // the next cleaning asks again
            }
        });
    }

    private void trim(JournalTables tables, long oldest) throws SQLException {
        if (oldest > trimmed) {
            tables.trim(number, oldest);
        }
    }

    @Override
    public void then(Runnable telling, Consumer<Throwable> otherwise) {
        boolean added = add(new Task(0) {
            @Override
            public void write(JournalTables tables) {}

            @Override
            public void written() {
                Throwable reason = failure;
                if (reason == null) {
                    telling.run();
                } else {
                    otherwise.accept(reason);
                }
            }

            @Override
            public void failed(Throwable reason) {
                otherwise.accept(reason);
            }
        });
        if (!added) {
            otherwise.accept(new CorrosionException("the query has ended: subscribe again"));
        }
    }

    @Override
    public synchronized void end() {
        add(new Task(1) {
            @Override
            public void write(JournalTables tables) throws SQLException {
                tables.used(number, journal.now());
            }

            @Override
            public void written() {
                journal.inUse().remove(number);
            }

            @Override
            public void failed(Throwable reason) {
                journal.inUse().remove(number);
            }
        });
        ended = true;
    }

    /** Adds a task; returns false if the delivery has ended. */
    private synchronized boolean add(JournalTask task) {
        if (!ended) {
            journal.add(identity.packed(), task);
        }
        return !ended;
    }

    private abstract class Task implements JournalTask {

        private final int rows;

        Task(int rows) {
            this.rows = rows;
        }

        @Override
        public int rows() {
            return rows;
        }

        @Override
        public void failed(Throwable reason) {
            if (failure == null) {
                failure = reason;
                onFailure.accept(new CorrosionException(
                        "failed to write the journal of durable subscriptions: " + reason.getMessage(), reason));
            }
        }
    }

    /** Writes the rows of the first result in parts. The rest is skipped if the query ends. */
    private final class Beginning extends Task {

        private final UUID id;
        private final List<ResultRow> rows;
        private int done;

        Beginning(UUID id, List<ResultRow> rows) {
            super(Math.min(PART, rows.size()));
            this.id = id;
            this.rows = rows;
        }

        @Override
        public boolean isLastPart() {
            return done + PART >= rows.size() || ended || failure != null;
        }

        @Override
        public void write(JournalTables tables) throws SQLException {
            if (ended || failure != null) {
                return;
            }
            if (done == 0) {
                journal.requireRoom(tables);
                use(tables.add(identity.bytes(), id, query, journal.now()));
            }
            for (ResultRow row : rows.subList(done, Math.min(rows.size(), done + PART))) {
                tables.addRow(number, row);
            }
            if (done + PART >= rows.size()) {
                tables.complete(
                        number, rows.stream().mapToLong(ResultRow::id).max().orElse(0));
                whole = true;
            }
        }

        @Override
        public void written() {
            done += PART;
        }
    }
}
