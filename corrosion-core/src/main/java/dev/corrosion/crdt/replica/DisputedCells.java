package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.CellName;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.internal.BoundedMap;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;

/**
 * The cells that a node of release ea968285 merges otherwise than this node has, since it neither adds up shares nor orders inserts by
 * their times. While such a node is a member, they are recorded again so that it takes them too (rule N7). Thread-safe.
 */
public final class DisputedCells {

    /** Beyond these, the oldest are left to verification. */
    private static final int MAX_CELLS = 20_000;

    private static final int MAX_KEY_BYTES = 1024;

    /**
     * What the older node may have.
     *
     * @param losing the highest column version that has lost here in this life of the row
     */
    public record Dispute(long cl, long losing) {
        private static final Comparator<Dispute> ORDER =
                Comparator.comparingLong(Dispute::cl).thenComparingLong(Dispute::losing);

        /** Returns whether a cell of this row may still lose on the older node, or be unknown to it. */
        public boolean stands(CellName name, StoredRow row) {
            Cell cell = row.cl() == cl ? row.cells().get(name.column()) : null;
            SiteStamp stamp = cell == null ? null : cell.stamp();
            SumBase base = stamp == null ? null : SumBase.of(stamp.ts());
            return stamp != null
                    && (stamp.colVersion() <= losing || (base != null && base.isCalculated(stamp.colVersion())));
        }

        /** Returns the change that makes a cell win on all releases, with the actor, version, seq and time of this record. */
        public Change settle(CellName name, StoredRow row, SiteStamp record) {
            Cell cell = Objects.requireNonNull(row.cells().get(name.column()));
            SiteStamp stamp = Objects.requireNonNull(cell.stamp());
            SumBase base = stamp.colVersion() > losing ? SumBase.of(stamp.ts()) : null;
            return new Change(
                    name.table(),
                    name.key().packed(),
                    name.column(),
                    cell.value(),
                    Math.max(stamp.colVersion(), losing) + 1,
                    record.version(),
                    record.site(),
                    cl,
                    record.seq(),
                    base == null ? record.ts() : base.addTo(record.ts()));
        }
    }

    private final Map<CellName, Dispute> cells = BoundedMap.fifo(MAX_CELLS);

    DisputedCells() {}

    /** Notes a cell. If its merge is rolled back, it is recorded again in vain, which changes no value. */
    synchronized void add(CellName cell, long cl, long losing) {
        if (cell.key().packed().length <= MAX_KEY_BYTES) {
            cells.merge(cell, new Dispute(cl, losing), BinaryOperator.maxBy(Dispute.ORDER));
        }
    }

    /** Notes the cells that win here over those of a peer, which verification has found to differ. */
    public void add(String table, RowState here, RowState there) {
        int compared = here.cl() == there.cl()
                ? Math.min(here.cells().size(), there.cells().size())
                : 0;
        for (int i = 0; i < compared; i++) {
            Cell mine = here.cells().get(i);
            Cell theirs = there.cells().get(i);
            SiteStamp stamp = mine.stamp();
            SiteStamp other = theirs.stamp();
            if (stamp != null
                    && other != null
                    && ConflictOrder.beats(mine, theirs)
                    && ConflictOrder.beatsByVersion(other, theirs.value(), stamp, mine.value())) {
                add(new CellName(table, here.key(), mine.column()), here.cl(), other.colVersion());
            }
        }
    }

    public synchronized boolean exist() {
        return !cells.isEmpty();
    }

    /** Removes and returns the oldest cells. */
    public synchronized Map<CellName, Dispute> take(int count) {
        Map<CellName, Dispute> some = new LinkedHashMap<>();
        cells.entrySet().stream().limit(count).forEach(cell -> some.put(cell.getKey(), cell.getValue()));
        some.keySet().forEach(cells::remove);
        return some;
    }

    /** Notes cells again whose transaction has failed. */
    public synchronized void restore(Map<CellName, Dispute> taken) {
        taken.forEach((cell, dispute) -> add(cell, dispute.cl(), dispute.losing()));
    }
}
