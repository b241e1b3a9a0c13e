package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one row, if they are exactly those of one INSERT, UPDATE or DELETE. Only such rows are merged in sets.
 *
 * @param cells the changes without a sentinel
 * @param seq that of the row's stamp, for an insert or a deletion; see {@link ClockTables}
 * @param bytes estimated size when it is staged
 */
record PlainRow(
        Operation operation,
        UserTable table,
        List<@Nullable Object> key,
        List<Change> changes,
        List<Change> cells,
        long seq,
        int bytes) {

    /** A larger row takes longer to stage than to merge. */
    private static final int MAX_BYTES = 8 << 10;

    /** Staged size of the numbers of a row, and of those of a cell. */
    private static final int NUMBERS_BYTES = 12;

    enum Operation {
        INSERT,
        /** An insert into a table in which the latest write wins, or of a row that had an earlier life. */
        INSERT_WITH_SENTINEL,
        UPDATE,
        DELETE
    }

    /** Returns null if the changes, which are of one version, have any other form. */
    static @Nullable PlainRow of(UserTable table, List<Change> changes) throws SQLException {
        Change first = changes.get(0);
        List<Change> cells = first.isSentinel() ? changes.subList(1, changes.size()) : changes;
        int bytes = first.pk().length + NUMBERS_BYTES;
        long seq = first.seq();
        int previous = -1;
        boolean oneStamp = cells.size() == table.columns().size();
        for (int i = 0; i < cells.size(); i++) {
            Change cell = cells.get(i);
            Integer id = table.clock().id(cell.cid());
            if (id == null
                    || id <= previous
                    || cell.cl() != first.cl()
                    || cell.colVersion() < 1
                    || !cell.ts().equals(first.ts())) {
                return null;
            }
            seq = i == 0 ? cell.seq() - id : seq;
            oneStamp &= seq >= 0
                    && cell.seq() == seq + id
                    && cell.colVersion() == cells.get(0).colVersion();
            bytes += Change.valueBytes(cell.val()) + NUMBERS_BYTES;
            previous = id;
        }
        Operation operation = operation(first, cells, oneStamp, seq);
        List<@Nullable Object> key = operation == null || bytes > MAX_BYTES ? null : key(table, first);
        return operation == null || key == null
                ? null
                : new PlainRow(operation, table, key, changes, cells, seq, bytes);
    }

    private static @Nullable Operation operation(Change first, List<Change> cells, boolean oneStamp, long seq) {
        if (first.cl() < 1 || (first.isSentinel() && first.colVersion() != first.cl())) {
            return null;
        }
        if (first.cl() % 2 == 0) {
            return cells.isEmpty() ? Operation.DELETE : null;
        }
        if (first.isSentinel()) {
            return oneStamp && (cells.isEmpty() || first.seq() == seq - 1) ? Operation.INSERT_WITH_SENTINEL : null;
        }
        return oneStamp && first.cl() == 1 && first.colVersion() == 1 ? Operation.INSERT : Operation.UPDATE;
    }

    /** Returns null unless the table stores the key as it is (A3, D1). */
    private static @Nullable List<@Nullable Object> key(UserTable table, Change change) throws SQLException {
        List<@Nullable Object> key = table.clock().fittingKey(change.pk());
        return key != null && table.changes().keyTypes().isExact(key) ? key : null;
    }

    Change first() {
        return changes.get(0);
    }

    /** Returns whether one statement may have written both rows. */
    boolean isLike(PlainRow other) {
        return operation == other.operation
                && table.name().equals(other.table.name())
                && first().ts().equals(other.first().ts());
    }
}
