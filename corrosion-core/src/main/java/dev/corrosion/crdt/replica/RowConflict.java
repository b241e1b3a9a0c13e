package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.Conflict;
import dev.corrosion.crdt.Conflict.Kind;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.crdt.ValueOrder;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a write is lost in the merge of one row. Changes do not say what their authors had seen, so only three cases are
 * certain:
 *
 * <ul>
 *   <li>The cells of two inserts meet in one life of the row.
 *   <li>A received write loses to a local one, and none of the {@link MergedWrites} can have come between them.
 *   <li>A local write loses, and is among the {@link UnseenVersions} of the winner's author.
 * </ul>
 */
final class RowConflict {

    private static final SumBase FROM_ZERO = new SumBase(SumBase.INSERTED, BigDecimal.ZERO);

    /** Reads the row as it is before the present change. */
    interface Values {
        @Nullable Object of(String wireName) throws SQLException;
    }

    private final ConflictWatch watch;
    private final UserTable table;
    private final RowClock row;
    private final Values stored;
    private final long hash;

    /** Numbers of the received cells that have met another insert. */
    private @Nullable BitSet inserted;

    /** Whether the received changes begin with the sentinel of an insert that has replaced no row. */
    private boolean isNewRow;

    private long notedLife;
    private boolean hasOtherValues;
    private boolean addsUp;
    private boolean hasShare;
    private @Nullable Kind lost;
    private @Nullable Kind lostIncrement;

    RowConflict(ConflictWatch watch, UserTable table, byte[] pk, RowClock row, Values stored) {
        this.watch = watch;
        this.table = table;
        this.row = row;
        this.stored = stored;
        this.hash = MergedWrites.hash(table.name(), pk);
    }

    /** Looks at a change before it is applied to a row with this causal length. */
    void before(Change change, long life) throws SQLException {
        if (change.cl() < life) {
            Integer id = change.cl() % 2 == 0 ? null : table.clock().id(change.cid());
            if (id != null) {
                meetLaterLife(change, id);
            }
        } else if (change.cl() > life && life % 2 == 1) {
            endLife(change, life);
        } else if (change.isSentinel()) {
            isNewRow = watch.followsNoGap(change);
        }
    }

    /** Remembers a change that has been applied to a row with this causal length. */
    void after(Change change, long life) {
        boolean isFirstWrite = change.colVersion() == 1;
        Integer id = isFirstWrite || change.isSentinel() ? null : table.clock().id(change.cid());
        if (change.cl() != notedLife && (change.cl() != life || change.isSentinel() || isFirstWrite)) {
            notedLife = change.cl();
            watch.merged().add(hash, ClockTables.SENTINEL, change);
        }
        if (id != null) {
            watch.merged().add(hash, id, change);
        }
    }

    void noteShare() {
        hasShare = true;
    }

    /** Looks at two writes of a cell in the same life, before the winner is stored. */
    void meet(Change change, int id, Stamp mine, boolean isOfSameActor, boolean wins) throws SQLException {
        boolean areInserts = change.colVersion() == 1 && mine.colVersion() == 1;
        boolean mayBeLost = areInserts || (wins ? watch.isUnseen(mine, change) : watch.isOwn(mine));
        if (isOfSameActor || !mayBeLost || !watch.counts(change) || isRecordedAgain(mine)) {
            return;
        }
        SumBase base = SumBase.of(change.ts());
        if (areInserts) {
            meetInsert(change, id, mine);
        } else if (base != null && base.equals(SumBase.of(mine.ts().text()))) {
            addsUp = true;
        } else if (wins ? isUpdate(id, mine, change.cl()) : isUnmerged(change, id)) {
            if (base == null && isInsert(change)) {
                // A cell that was updated since does not show what its insert had.
                loseInsert(id, isNewRow && change.colVersion() > 1 && differs(change));
            } else if (base != null && !wins) {
                lostIncrement = Kind.ASSIGNMENT;
            } else {
                lose(Kind.ASSIGNMENT);
            }
        }
    }

    /** Equal values with equal times are one insert that has got another actor (V10), or a row that both nodes had before (L20). */
    private void meetInsert(Change change, int id, Stamp mine) throws SQLException {
        boolean differs = differs(change);
        if (differs
                || change.seq() != mine.seq()
                || !change.ts().equals(mine.ts().text())) {
            loseInsert(id, differs);
        }
    }

    private void meetLaterLife(Change change, int id) throws SQLException {
        Stamp sentinel = row.sentinel();
        if (sentinel == null
                || !watch.isOwn(sentinel)
                || !watch.counts(change)
                || isRecordedAgain(sentinel)
                || !isUnmerged(change, id)) {
            return;
        }
        Stamp mine = row.cell(id);
        if (change.colVersion() == 1 && mine != null) {
            loseInsert(id, mine.colVersion() == 1 && differs(change));
        } else if (SumBase.of(change.ts()) != null) {
            lostIncrement = Kind.DELETED;
        } else {
            lose(Kind.DELETED);
        }
    }

    private void endLife(Change change, long life) {
        for (int id = 0; id < table.clock().width(); id++) {
            Stamp mine = row.cell(id);
            if (mine != null && watch.isUnseen(mine, change) && watch.counts(change) && isUpdate(id, mine, life)) {
                lose(Kind.DELETED);
            }
        }
    }

    private boolean isInsert(Change change) {
        return change.colVersion() == 1 || isNewRow;
    }

    /** Returns whether a change is the write of an application, of which this node cannot have seen any effect. */
    private boolean isUnmerged(Change change, int id) {
        boolean isWritten = change.colVersion() == 1
                || SumBase.of(change.ts()) != null
                || isTimed(change.colVersion(), change.ts());
        return isWritten && !watch.merged().mayHaveSeen(hash, id, change, isInsert(change));
    }

    /** Returns whether a record in this actor's name is of an assignment or an increment. */
    private boolean isUpdate(int id, Stamp mine, long life) {
        return !isRecordedAgain(mine)
                && (mine.ts().hasBase() || isTimed(mine.colVersion(), mine.ts().text()))
                && !watch.merged().has(hash, id, life, mine.colVersion());
    }

    /** An assignment has at least its time as its column version (W1). A cell that is recorded again (N7) only counts on. */
    private static boolean isTimed(long colVersion, String ts) {
        return colVersion > 1 && TimeUnit.MICROSECONDS.toMillis(colVersion) >= RowHistory.millis(ts);
    }

    private static boolean isRecordedAgain(Stamp record) {
        return record.ts().number() == null && RowHistory.parse(record.ts().text()) != null;
    }

    private boolean differs(Change change) throws SQLException {
        return ValueOrder.compare(change.val(), stored.of(change.cid())) != 0;
    }

    private void loseInsert(int id, boolean differs) {
        inserted = inserted == null ? new BitSet() : inserted;
        inserted.set(id);
        hasOtherValues |= differs;
    }

    private void lose(Kind kind) {
        lost = lost == null ? kind : lost;
    }

    /** Reports at most one conflict. An incremented cell without a share was only recorded again (N7). */
    void report() {
        Kind kind = lost == null && hasShare ? lostIncrement : lost;
        if (inserted != null && !isCounter(inserted)) {
            watch.report(new Conflict(table.name(), Kind.INSERT, hasOtherValues));
        } else if (kind != null) {
            watch.report(new Conflict(table.name(), kind, false));
        }
    }

    /** Two upserts that create one counter add up, so neither is lost. Later increments may have taken the counter from their versions. */
    private boolean isCounter(BitSet met) {
        boolean isCounter = addsUp;
        for (int id = 0; id < table.clock().width(); id++) {
            Stamp cell = met.get(id) ? null : row.cell(id);
            isCounter |= cell != null && FROM_ZERO.equals(SumBase.of(cell.ts().text()));
        }
        return isCounter;
    }
}
