package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Remembers the latest merged writes, to tell whether one of them may have overwritten a change that arrives late. The records cannot
 * tell that once a local write has replaced them. Of the writes for which it has no room, it keeps only the latest time. On the writer
 * thread.
 *
 * <p>A merge that is rolled back stays noted, which can only keep a conflict from being counted.
 */
public final class MergedWrites {

    /** Entry of {@code __corrosion_meta} with the time of the latest merged write. It exists only after an orderly stop. */
    private static final String LATEST = "merged_until";

    private static final int SLOT_BITS = 10;

    // The fields of a slot.
    private static final int NAME = 0;
    private static final int LIFE = 1;
    private static final int COL_VERSION = 2;
    private static final int MARK = 3;
    private static final int FORGOTTEN = 4;
    private static final int FIELDS = 5;

    /** A mark is a time in milliseconds, followed by these bits of a hash of the transaction. */
    private static final int ORIGIN_BITS = 16;

    private static final long ORIGIN_MASK = (1L << ORIGIN_BITS) - 1;
    private static final long MAX_MILLIS = Long.MAX_VALUE >> ORIGIN_BITS;
    private static final long MIXER = 0x9E3779B97F4A7C15L;

    private long[] slots = new long[0];

    /** The latest mark of the writes that never had a slot. */
    private long unnoted;

    private long latest;
    private long now = MAX_MILLIS;

    private String lastTs = "";
    private long lastMillis;

    MergedWrites() {}

    /** Tells the time, which no merged write is taken to exceed. Otherwise one wrong clock would end all counting. */
    public void limitTo(long millis) {
        now = Math.max(0, Math.min(millis, MAX_MILLIS));
        unnoted = Math.min(unnoted, (now << ORIGIN_BITS) | ORIGIN_MASK);
    }

    /** Reads what the last run has merged, inside the caller's transaction. */
    void load(Connection connection) throws SQLException {
        Long stored = InternalTables.meta(connection, LATEST);
        if (stored != null) {
            unnoted = stored;
            PlainSql.update(connection, "DELETE FROM __corrosion_meta WHERE name = ?", LATEST);
        } else if (PlainSql.number(connection, "SELECT count(*) FROM __corrosion_actor") > 1) {
            forgetAll();
        }
    }

    void closing(Connection connection) throws SQLException {
        InternalTables.putMeta(connection, LATEST, Math.max(latest, unnoted));
    }

    /** Notes that any write up to the next {@link #limitTo} may have been merged. */
    void forgetAll() {
        unnoted = Long.MAX_VALUE;
    }

    /** Returns the hash that stands for a row in the other methods. */
    static long hash(String table, byte[] pk) {
        long hash = table.hashCode();
        for (byte part : pk) {
            hash = (hash + part) * MIXER;
        }
        return hash;
    }

    /** Notes a change of a cell, or with {@link ClockTables#SENTINEL} one that begins or ends a life of its row. */
    void add(long row, int id, Change change) {
        if (slots.length == 0) {
            slots = new long[FIELDS << SLOT_BITS];
        }
        long name = name(row, id);
        int slot = slot(name);
        long mark = mark(change, Math.min(millis(change), now));
        latest = Math.max(latest, mark);
        if (slots[slot + NAME] != name) {
            slots[slot + FORGOTTEN] = Math.max(slots[slot + FORGOTTEN], slots[slot + MARK]);
        } else if (compare(slot, change.cl(), colVersion(id, change)) >= 0) {
            return;
        }
        slots[slot + NAME] = name;
        slots[slot + LIFE] = change.cl();
        slots[slot + COL_VERSION] = colVersion(id, change);
        slots[slot + MARK] = mark;
    }

    /** The changes of a version have one timestamp, so it is parsed once. */
    private long millis(Change change) {
        if (!change.ts().equals(lastTs)) {
            lastTs = change.ts();
            lastMillis = RowHistory.millis(lastTs);
        }
        return lastMillis;
    }

    /** Notes the rows of a set by one of their changes. */
    void addMany(Change sample) {
        unnoted = Math.max(unnoted, mark(sample, Math.min(RowHistory.millis(sample.ts()), now)));
    }

    /**
     * Returns whether a merged write may have followed this change of a cell, or have been the same write under another actor (V10).
     *
     * @param isInsert whether the change begins a life of its row
     */
    boolean mayHaveSeen(long row, int id, Change change, boolean isInsert) {
        long mark = mark(change, RowHistory.millis(change.ts()));
        return mayFollow(unnoted, mark)
                || mayFollow(name(row, id), change.cl(), change.colVersion(), mark)
                || mayFollow(name(row, ClockTables.SENTINEL), change.cl(), isInsert ? 0 : 1, mark);
    }

    /** Returns whether the record of a cell is known to stem from a merge, although it may name this actor (N4, N7). */
    boolean has(long row, int id, long cl, long colVersion) {
        long name = name(row, id);
        return slots.length > 0 && slots[slot(name) + NAME] == name && compare(slot(name), cl, colVersion) == 0;
    }

    private boolean mayFollow(long name, long cl, long colVersion, long mark) {
        if (slots.length == 0) {
            return false;
        }
        int slot = slot(name);
        int order = slots[slot + NAME] == name ? compare(slot, cl, colVersion) : -1;
        return order > 0
                || (order == 0 && !haveOneOrigin(slots[slot + MARK], mark))
                || mayFollow(slots[slot + FORGOTTEN], mark);
    }

    private static boolean mayFollow(long forgotten, long mark) {
        return forgotten != 0 && (forgotten >> ORIGIN_BITS) >= (mark >> ORIGIN_BITS) && !haveOneOrigin(forgotten, mark);
    }

    private static boolean haveOneOrigin(long mark, long other) {
        return (mark & ORIGIN_MASK) == (other & ORIGIN_MASK);
    }

    private int compare(int slot, long cl, long colVersion) {
        int order = Long.compare(slots[slot + LIFE], cl);
        return order != 0 ? order : Long.compare(slots[slot + COL_VERSION], colVersion);
    }

    private static long colVersion(int id, Change change) {
        return id == ClockTables.SENTINEL ? 0 : change.colVersion();
    }

    private static long mark(Change change, long millis) {
        long origin = (change.site().hashCode() + change.dbVersion()) * MIXER;
        return (Math.min(millis, MAX_MILLIS) << ORIGIN_BITS) | (origin >>> (Long.SIZE - ORIGIN_BITS));
    }

    private static long name(long row, int id) {
        return ((row ^ (row >>> Integer.SIZE)) + id) * MIXER;
    }

    private static int slot(long name) {
        return FIELDS * (int) (name >>> (Long.SIZE - SLOT_BITS));
    }
}
