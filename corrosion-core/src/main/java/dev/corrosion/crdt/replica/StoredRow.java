package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.SiteStamp;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Latest life of a row in a database, whether its table shows it or not.
 *
 * @param cl causal length; 0 if the row is unknown
 * @param creation record that began this life, or deleted the row; null if there is none
 * @param writers records of its cells
 * @param cells cells that have been written, by the wire name of their column
 */
public record StoredRow(long cl, @Nullable SiteStamp creation, List<SiteStamp> writers, Map<String, Cell> cells) {

    /** A row of which a database has no record. */
    public static final StoredRow NONE = new StoredRow(0, null, List.of(), Map.of());

    public boolean lives() {
        return cl % 2 == 1;
    }

    /** Returns the identity of this life, which stays the same when the row is recorded again. */
    public RowHistory history() {
        RowHistory earlier = creation == null || !lives() ? null : RowHistory.parse(creation.ts());
        return earlier == null ? new RowHistory(cl, creation) : earlier;
    }

    /** Returns whether the row was recorded again with a higher causal length. */
    public boolean isRaised() {
        return history().firstLength() < cl;
    }

    /** Returns this row together with its parked changes (A2). */
    StoredRow with(List<Change> parked) {
        long life = parked.stream().mapToLong(Change::cl).reduce(cl, Math::max);
        StoredRow shown = life == cl ? this : NONE;
        SiteStamp birth = shown.creation;
        List<SiteStamp> records = new ArrayList<>(shown.writers);
        Map<String, Cell> winners = new LinkedHashMap<>(shown.cells);
        for (Change change : parked) {
            if (change.cl() == life && change.isSentinel()) {
                birth = change.stamp();
            } else if (change.cl() == life) {
                records.add(change.stamp());
                Cell cell = new Cell(change.cid(), change.stamp(), change.val());
                winners.merge(change.cid(), cell, (old, added) -> ConflictOrder.beats(added, old) ? added : old);
            }
        }
        return new StoredRow(life, birth, records, winners);
    }
}
