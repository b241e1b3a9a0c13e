package dev.corrosion.crdt.replica;

import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All records of one row: read once, modified in memory, written once. {@link ClockTables} describes their layout. */
final class RowClock {

    private final PreparedStatements statements;
    private final ClockTables clock;
    private final List<@Nullable Object> key;

    private boolean known;
    private @Nullable Base stored;
    private final Map<Integer, Stamp> storedApart = new HashMap<>();

    private @Nullable Stamp sentinel;
    private @Nullable Stamp[] cells;
    private boolean changed;

    /**
     * Record in the row table.
     *
     * @param n number of cells to which the stamp applies; 0 if it is the sentinel's
     * @param stamp null if it applies to nothing
     */
    private record Base(long cl, int n, @Nullable Stamp stamp) {

        /** Returns the record that this implies for a cell or the sentinel, or null. */
        @Nullable Stamp derived(int id) {
            if (stamp == null) {
                return null;
            }
            if (id == ClockTables.SENTINEL) {
                if (n > 0 && cl == 1) {
                    return null;
                }
                return n == 0 ? stamp : stamp.plus(-1).withColVersion(cl);
            }
            return id < n ? stamp.plus(id) : null;
        }
    }

    /** @param expected whether the row probably has records; if not, there is a faster query for that */
    RowClock(PreparedStatements statements, ClockTables clock, List<@Nullable Object> key, boolean expected)
            throws SQLException {
        this(statements, clock, key);
        if (expected || hasRecords()) {
            try (ResultSet rows = statements.bound(clock.selectRow, key).executeQuery()) {
                while (rows.next()) {
                    load(rows);
                }
            }
        }
    }

    private RowClock(PreparedStatements statements, ClockTables clock, List<@Nullable Object> key) {
        this.statements = statements;
        this.clock = clock;
        this.key = key;
        this.cells = new @Nullable Stamp[clock.width()];
    }

    /** Reads the clocks of a {@link KeyBatch} of different rows. */
    static List<RowClock> readAll(PreparedStatements statements, ClockTables clock, List<List<@Nullable Object>> keys)
            throws SQLException {
        List<RowClock> all = new ArrayList<>(keys.size());
        KeyBatch batch = new KeyBatch();
        for (List<@Nullable Object> key : keys) {
            batch.add(all.size(), key);
            all.add(new RowClock(statements, clock, key));
        }
        try (ResultSet rows = batch.query(statements, clock.selectRows)) {
            while (rows.next()) {
                all.get(rows.getInt(14)).load(rows);
            }
        }
        return all;
    }

    private boolean hasRecords() throws SQLException {
        try (ResultSet rows = statements.bound(clock.selectLife, key).executeQuery()) {
            return rows.next();
        }
    }

    private void load(ResultSet rows) throws SQLException {
        if (!known) {
            loadBase(rows);
        }
        int id = rows.getInt(8);
        if (id != 0 || !rows.wasNull()) {
            Stamp apart = Stamp.read(rows, 9);
            storedApart.put(id, apart);
            put(id, apart);
        }
    }

    private void loadBase(ResultSet rows) throws SQLException {
        long cl = rows.getLong(1);
        int n = rows.getInt(2);
        Stamp stamp = null;
        if (rows.getObject(5) != null) {
            stamp = Stamp.read(rows, 3);
            if (n == 0) {
                stamp = stamp.withColVersion(cl); // NULL in the table, because it would be the same number again
            }
        }
        stored = new Base(cl, n, stamp);
        known = true;
        if (n > cells.length) {
            cells = new @Nullable Stamp[n];
        }
        for (int id = 0; id < n; id++) {
            cells[id] = stored.derived(id);
        }
        sentinel = stored.derived(ClockTables.SENTINEL);
    }

    private void put(int id, Stamp stamp) {
        if (id == ClockTables.SENTINEL) {
            sentinel = stamp;
            return;
        }
        if (id >= cells.length) {
            cells = Arrays.copyOf(cells, id + 1);
        }
        cells[id] = stamp;
    }

    /** Returns the causal length: 0 for a row never seen, odd if the row exists, even if it is deleted. */
    long causalLength() {
        if (sentinel != null) {
            return sentinel.colVersion();
        }
        for (Stamp cell : cells) {
            if (cell != null) {
                return 1;
            }
        }
        return 0;
    }

    /** Takes another sentinel of the present life if it names the insert better than the records do (R8). */
    void offerSentinel(Stamp offered) {
        boolean isEarliest = (sentinel == null || offered.isBefore(sentinel))
                && Arrays.stream(cells).allMatch(cell -> cell == null || offered.isBefore(cell));
        if (isEarliest || hasLostInsert()) {
            sentinel(offered);
        }
    }

    /** Drops the sentinel of a first life if it follows a cell of the insert: it was made from the write of an added column (R8). */
    void dropSentinelAfter(Stamp cell) {
        if (sentinel != null
                && sentinel.colVersion() == 1
                && cell.colVersion() == 1
                && cell.isOfEarlierVersion(sentinel)) {
            sentinel = null;
        }
    }

    /** Returns whether no record of the row is of its insert. A sentinel that was made from an update (M11) is not. */
    private boolean hasLostInsert() {
        Stamp birth = sentinel;
        boolean ofUpdate = birth == null;
        for (Stamp cell : cells) {
            if (cell != null && cell.colVersion() == 1) {
                return false;
            }
            ofUpdate |= cell != null && birth != null && birth.equals(cell.withColVersion(birth.colVersion()));
        }
        return ofUpdate;
    }

    /** Returns whether the row is one of the {@link HiddenRows}: it exists, but has no records here. */
    boolean isHidden() {
        return stored != null && stored.stamp() == null && stored.cl() % 2 == 1 && causalLength() == 0;
    }

    /** Returns the causal length, also of a hidden row. */
    long life() {
        return stored != null && isHidden() ? stored.cl() : causalLength();
    }

    /** Writes that the row is hidden: only its causal length stays. */
    void hide() throws SQLException {
        storeBase(new Base(causalLength(), 0, null));
        deleteApart();
        sentinel = null;
        Arrays.fill(cells, null);
        changed = false;
    }

    /** Deletes all records of the row, which ends the use of this object. */
    void delete() throws SQLException {
        statements
                .bound("DELETE FROM " + clock.rows() + " WHERE " + clock.isKey(""), key)
                .executeUpdate();
        deleteApart();
    }

    @Nullable Stamp sentinel() {
        return sentinel;
    }

    @Nullable Stamp cell(int id) {
        return cells[id];
    }

    void sentinel(Stamp stamp) {
        changed = true;
        put(ClockTables.SENTINEL, stamp);
    }

    void cell(int id, Stamp stamp) {
        changed = true;
        put(id, stamp);
    }

    /** Deletes the row with all records of its cells. */
    void bury(Stamp tombstone) {
        sentinel(tombstone);
        Arrays.fill(cells, null);
    }

    /** Starts a new life of the row: remaining cells lose to all of the new life. */
    void revive(Stamp birth) {
        for (int id = 0; id < cells.length; id++) {
            Stamp cell = cells[id];
            if (cell != null) {
                cells[id] = cell.withColVersion(0);
            }
        }
        sentinel(birth);
    }

    /** Returns whether the row had a record of this actor when it was read. */
    boolean hadRecordOf(long actor) {
        Stamp base = stored == null ? null : stored.stamp();
        return (base != null && base.actor() == actor)
                || storedApart.values().stream().anyMatch(stamp -> stamp.actor() == actor);
    }

    boolean isChanged() {
        return changed;
    }

    /** Writes the changes. */
    void store() throws SQLException {
        if (!changed) {
            return;
        }
        changed = false;
        Base base = layOut();
        storeBase(base);
        Map<Integer, Stamp> apart = apart(base);
        if (!storedApart.isEmpty() && !apart.keySet().containsAll(storedApart.keySet())) {
            deleteApart();
        }
        for (Map.Entry<Integer, Stamp> entry : apart.entrySet()) {
            if (!entry.getValue().equals(storedApart.put(entry.getKey(), entry.getValue()))) {
                storeApart(entry.getKey(), entry.getValue());
            }
        }
    }

    private void deleteApart() throws SQLException {
        statements.bound(clock.deleteCells, key).executeUpdate();
        storedApart.clear();
    }

    /**
     * Keeps the stamp of the row while it applies to a cell; otherwise chooses one that applies to as many as possible. A row in its first
     * life has no sentinel, so its stamp names the insert for as long as the row lives, as it does after local updates (G5).
     */
    private Base layOut() {
        long cl = causalLength();
        Base before = stored;
        Stamp insert = cl == 1 && sentinel == null ? insert() : null;
        if (before != null && before.n() > 0) {
            Base kept = new Base(cl, before.n(), before.stamp());
            boolean namesInsert = cl == 1
                    && before.stamp() != null
                    && before.stamp().colVersion() == 1
                    && (insert == null || !insert.isOfEarlierVersion(before.stamp()));
            if (hasAllCells(kept) && (namesInsert || (insert == null && isUseful(kept)))) {
                return kept;
            }
        }
        Stamp first = insert != null || cells.length == 0 ? insert : cells[0];
        if (first == null || first.ts().hasBase()) { // the triggers look for increments among the records of cells
            return new Base(cl, 0, sentinel);
        }
        int n = 1;
        while (n < cells.length && (clock.isVacant(n) || first.plus(n).equals(cells[n]))) {
            n++;
        }
        return new Base(cl, n, first);
    }

    /**
     * Returns the stamp that the insert gave the first cell, if that cell has a record and any is left of the insert. A cell that was written
     * once is left of it, unless another was written before: then its column was added later.
     */
    private @Nullable Stamp insert() {
        if (cells.length == 0 || cells[0] == null) {
            return null;
        }
        for (int id = 0; id < cells.length; id++) {
            Stamp cell = cells[id];
            if (cell != null && cell.colVersion() == 1 && cell.seq() >= id && isEarliest(cell)) {
                return cell.plus(-id);
            }
        }
        return null;
    }

    private boolean isEarliest(Stamp cell) {
        for (Stamp other : cells) {
            if (other != null && (other.colVersion() > 1 ? !cell.isBefore(other) : other.isOfEarlierVersion(cell))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the stamp applies to no cell without a record. */
    private boolean hasAllCells(Base base) {
        for (int id = 0; id < base.n(); id++) {
            if (cells[id] == null && !clock.isVacant(id)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the stamp still applies to a cell. */
    private boolean isUseful(Base base) {
        for (int id = 0; id < base.n(); id++) {
            Stamp cell = cells[id];
            if (cell != null && cell.equals(base.derived(id))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the records that the row's stamp does not imply. */
    private Map<Integer, Stamp> apart(Base base) {
        Map<Integer, Stamp> apart = new HashMap<>();
        if (sentinel != null && !sentinel.equals(base.derived(ClockTables.SENTINEL))) {
            apart.put(ClockTables.SENTINEL, sentinel);
        }
        for (int id = 0; id < cells.length; id++) {
            Stamp cell = cells[id];
            if (cell != null && !cell.equals(base.derived(id))) {
                apart.put(id, cell);
            }
        }
        return apart;
    }

    private void storeBase(Base base) throws SQLException {
        if (base.equals(stored)) {
            return;
        }
        PreparedStatement write = statements.get(known ? clock.updateRow : clock.insertRow);
        write.setLong(1, base.cl());
        write.setInt(2, base.n());
        if (base.stamp() == null) {
            for (int i = 0; i < Stamp.COLUMNS; i++) {
                write.setNull(3 + i, Types.NULL);
            }
        } else {
            base.stamp().bind(write, 3);
            if (base.n() == 0) {
                write.setNull(3, Types.NULL);
            }
        }
        SqlValues.bindAll(write, 3 + Stamp.COLUMNS, key);
        write.executeUpdate();
        stored = base;
        known = true;
    }

    private void storeApart(int id, Stamp stamp) throws SQLException {
        PreparedStatement put = statements.get(clock.putCell);
        put.setInt(1, id);
        stamp.bind(put, 2);
        SqlValues.bindAll(put, 2 + Stamp.COLUMNS, key);
        put.executeUpdate();
    }
}
