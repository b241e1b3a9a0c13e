package dev.corrosion.node.time;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Decides how many expired rows of a table the next transaction deletes, and which it leaves out.
 *
 * <p>Foreign keys and triggers can make one row cost as much as thousands. So the batches begin with one row, and grow while they
 * change few rows and take little time. A row is always deleted together with its children. One whose transaction fails even so is
 * set aside for a while, so that it holds up neither the other rows nor the other writes.
 *
 * <p>Times are in nanoseconds. Not thread-safe.
 */
final class ExpiryPace {

    /** Expired rows of one transaction: few enough to be pushed. */
    static final int MAX_BATCH = 250;

    /** Changed rows at which a transaction of several expired rows is rolled back. The manual gives applications the same size. */
    static final int MAX_CHANGED = 5000;

    private static final int MAX_SET_ASIDE = 32;

    private static final long MIN_RETRY = Duration.ofMinutes(1).toNanos();

    /** Factors from the time for which a failed row has kept the writer busy, to the pauses of its table and of the row. */
    private static final int TABLE_PAUSE = 10;

    private static final int ROW_PAUSE = 100;

    private record SetAside(long since, long pause, String reason) {}

    private final long writeTimeout;

    /** By the IDs of the rows. An entry outlasts its pause, until the row is gone. */
    private final Map<String, SetAside> setAside = new LinkedHashMap<>();

    private int size = 1;
    private long failedAt;
    private long pause;

    ExpiryPace(Duration writeTimeout) {
        this.writeTimeout = TimeUnit.NANOSECONDS.convert(writeTimeout);
    }

    /** Returns the number of rows for the next transaction, or 0 while the table pauses. */
    int size(long now) {
        int waiting = leftOut(now).size();
        if ((pause > 0 && now - failedAt < pause) || waiting >= MAX_SET_ASIDE) {
            return 0;
        }
        // A row that has failed before is tried alone.
        return waiting < setAside.size() ? 1 : size;
    }

    /** Returns the IDs of the rows that must not be tried now. */
    Set<String> leftOut(long now) {
        Set<String> ids = new TreeSet<>();
        setAside.forEach((id, row) -> {
            if (now - row.since() < row.pause()) {
                ids.add(id);
            }
        });
        return ids;
    }

    /** Returns how many of the first expired rows {@link #surveyed} needs. */
    int surveySize() {
        return setAside.isEmpty() ? 1 : MAX_SET_ASIDE + MAX_BATCH;
    }

    /** Forgets the rows that have been deleted or renewed. */
    void surveyed(Collection<String> first) {
        setAside.keySet().retainAll(first);
        if (setAside.isEmpty()) {
            pause = 0;
        }
    }

    /**
     * A transaction was committed.
     *
     * @param ids its expired rows
     * @param changed all rows that it has changed
     */
    void committed(Collection<String> ids, long changed, long took) {
        setAside.keySet().removeAll(ids);
        int rows = ids.size();
        if (rows == 0) {
            return;
        }
        // A part of the time may not depend on the rows, as for children without an index, so only a long time counts.
        int byTime = took > writeTimeout / 4 ? rows / 2 : took > writeTimeout / 8 ? rows : Math.max(size, 2 * rows);
        long byRows = (long) rows * (MAX_CHANGED / 2) / Math.max(1, changed);
        size = (int) Math.max(1, Math.min(MAX_BATCH, Math.min(byTime, byRows)));
    }

    /** A transaction of several rows was too large or has failed. */
    void split() {
        size = 1;
    }

    /** The transaction of one row has failed. */
    void failed(String id, String reason, long took, long now) {
        size = 1;
        failedAt = now;
        pause = took > writeTimeout / 4 ? TABLE_PAUSE * took : 0;
        setAside.put(id, new SetAside(now, Math.max(MIN_RETRY, ROW_PAUSE * took), reason));
        if (setAside.size() > MAX_SET_ASIDE) {
            Set<String> waiting = leftOut(now);
            setAside.keySet().retainAll(waiting);
        }
    }

    /** Returns why the first of the rows that are set aside has failed. */
    Optional<String> obstacle() {
        return setAside.values().stream().map(SetAside::reason).findFirst();
    }
}
