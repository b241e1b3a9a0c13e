package dev.corrosion.crdt;

import dev.corrosion.ledger.Horizon;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a database has of one row: records and values, without anything that is meaningful on that node only.
 *
 * @param key primary key
 * @param cl causal length; 0 if there is no record
 * @param present whether the row exists in the table
 * @param regular whether the records have the expected layout
 * @param sentinel record of the row itself, if there is one
 * @param cells compared columns outside the key, ordered by name
 */
public record RowState(
        RowKey key,
        long cl,
        boolean present,
        boolean regular,
        @Nullable SiteStamp sentinel,
        List<Cell> cells) {

    /**
     * A cell.
     *
     * @param column name of the column
     * @param stamp record of the cell, if there is one
     * @param value null, Long, Double, String or byte[]; also null if the row does not exist
     */
    public record Cell(
            String column,
            @Nullable SiteStamp stamp,
            @Nullable Object value) {

        /** Returns the column version; -1 if the cell has no record. */
        public long colVersion() {
            return stamp == null ? -1 : stamp.colVersion();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Cell cell
                    && column.equals(cell.column)
                    && Objects.equals(stamp, cell.stamp)
                    && Objects.deepEquals(value, cell.value);
        }

        @Override
        public int hashCode() {
            return Objects.hash(column, stamp);
        }
    }

    public RowState {
        cells = List.copyOf(cells);
    }

    /** Returns a row that does not exist and has no records. */
    public static RowState nothing(RowKey key, List<String> columns) {
        return new RowState(
                key,
                0,
                false,
                true,
                null,
                columns.stream().map(column -> new Cell(column, null, null)).toList());
    }

    /** Returns whether the row exists according to its records. */
    public boolean lives() {
        return cl % 2 == 1;
    }

    /** Returns whether this is a tombstone below the horizon. */
    public boolean isCollected(String table, Horizon horizon) {
        return !lives() && sentinel != null && horizon.covers(table, cl, sentinel.site(), sentinel.version());
    }

    public boolean isRecorded() {
        return cells.stream().anyMatch(cell -> cell.stamp() != null);
    }

    /** Returns all records. */
    public List<SiteStamp> stamps() {
        List<SiteStamp> stamps = new ArrayList<>();
        if (sentinel != null) {
            stamps.add(sentinel);
        }
        for (Cell cell : cells) {
            if (cell.stamp() != null) {
                stamps.add(cell.stamp());
            }
        }
        return stamps;
    }

    /** Returns the approximate size when sent. */
    public int estimatedBytes() {
        int bytes = 64 + key.packed().length;
        for (Cell cell : cells) {
            bytes += 64 + cell.column().length() + Change.valueBytes(cell.value());
        }
        return bytes;
    }
}
