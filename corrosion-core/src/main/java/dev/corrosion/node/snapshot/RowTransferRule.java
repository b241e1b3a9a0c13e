package dev.corrosion.node.snapshot;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.crdt.replica.ConflictOrder;
import dev.corrosion.crdt.replica.RowHistory;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.sql.Decimals;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of a row when a database meets another one that may have collected the row's tombstone (G5). The
 * other side has deleted the row if it holds the version that inserted the row, and lacks the row. Everything else is
 * merged by the conflict rules. Free of SQLite; docs/internals/anti-entropy.md explains the reasons.
 *
 * <p>No row gets another causal length, so the result does not depend on the order in which nodes bring their copies of it.
 */
final class RowTransferRule {

    /** The changes of the row are merged as they are. */
    static final long UNCHANGED = 0;

    /** The changes of the row are not merged. */
    static final long DROPPED = -1;

    private final ActorId self;
    private final TransferSide here;
    private final TransferSide there;
    private final Duration retention;
    private final boolean strangers;

    RowTransferRule(ActorId self, TransferSide here, TransferSide there, Duration retention) {
        this.self = self;
        this.here = here;
        this.there = there;
        this.retention = retention;
        this.strangers = here.sharesNothingWith(there);
    }

    /** Returns the same rule for the rows of the other side. */
    RowTransferRule reversed() {
        return new RowTransferRule(self, there, here, retention);
    }

    /**
     * Decides about a row of this side.
     *
     * @return {@link #UNCHANGED}, {@link #DROPPED}, or the causal length with which the row is recorded again
     */
    long decide(String table, StoredRow mine, StoredRow stored) {
        if (isCollected(table, mine)) {
            return DROPPED;
        }
        StoredRow theirs = withoutCollected(table, stored);
        long continued = continuedLength(table, mine, theirs);
        if (continued != UNCHANGED || !mine.lives()) {
            return continued;
        }
        // Where the insert was seen before the row was raised, a deletion has followed the first causal length.
        long length = hasSeenInsert(mine) && !there.holds(mine.creation())
                ? mine.history().firstLength()
                : mine.cl();
        if (theirs.cl() >= length) {
            return theirs.lives() || length == mine.cl() ? UNCHANGED : DROPPED;
        }
        if (length > there.floor(table)) {
            return UNCHANGED;
        }
        // A node that still had a collected tombstone has merged this row's versions in vain, and needs another one.
        return isNew(mine) ? mine.cl() : DROPPED;
    }

    /** Returns whether a row with such a change can get another decision than {@link #UNCHANGED}, unless the other side has raised it. */
    boolean mayBeDeleted(Change change) {
        return change.cl() <= there.floor(change.table()) || RowHistory.parse(change.ts()) != null;
    }

    private boolean isCollected(String table, StoredRow row) {
        return here.isCollected(table, row) || there.isCollected(table, row);
    }

    StoredRow withoutCollected(String table, StoredRow row) {
        return isCollected(table, row) ? StoredRow.NONE : row;
    }

    /**
     * Returns the causal length of this side's update, deletion or later life of a row that the other side has raised (G2), or else
     * {@link #UNCHANGED}.
     */
    long continuedLength(String table, StoredRow mine, StoredRow theirs) {
        long steps = mine.history().firstLength() - theirs.history().firstLength();
        boolean continues = theirs.isRaised()
                && steps >= 0
                && !isCollected(table, mine)
                && (mine.cl() < theirs.cl()
                        || (!mine.isRaised() && here.floor(table) < theirs.cl() - 1 && !here.holds(theirs.creation())));
        return continues ? theirs.cl() + steps : UNCHANGED;
    }

    private boolean hasSeenInsert(StoredRow row) {
        return there.holds(row.history().insert());
    }

    /** Returns whether the other side has never seen the row, and so cannot have deleted it. */
    private boolean isNew(StoredRow row) {
        SiteStamp creation = row.creation();
        return (creation == null ? strangers : !mayHaveSeen(creation))
                && !hasSeenInsert(row)
                && row.writers().stream().noneMatch(this::mayHaveSeen);
    }

    /**
     * Returns whether the other side may have applied this transaction. If its ledger lacks the author, it may have
     * forgotten the author, but only three generations after the author's last write or later (G4).
     */
    private boolean mayHaveSeen(SiteStamp origin) {
        if (there.holds().containsKey(origin.site()) || origin.site().equals(self)) {
            return there.holds(origin);
        }
        return there.horizon().mayHaveForgottenActors()
                && RowHistory.millis(origin.ts()) < there.horizon().generationStart() - 2 * retention.toMillis();
    }

    /** Returns whether merging a row unchanged destroys values of the snapshot's row that its writers never saw. */
    boolean overwritesUnseen(StoredRow mine, StoredRow theirs) {
        if (!strangers || !theirs.lives() || mine.cl() < theirs.cl()) {
            return false;
        }
        return !mine.lives()
                || theirs.cells().entrySet().stream().anyMatch(cell -> {
                    Cell own = mine.cells().get(cell.getKey());
                    return differ(cell.getValue(), own)
                            && (mine.cl() > theirs.cl() || (own != null && ConflictOrder.beats(own, cell.getValue())));
                });
    }

    /** Returns whether the row, or a value of it that the snapshot lacked, is missing after the transfer. */
    boolean isLost(StoredRow mine, StoredRow result) {
        return mine.lives()
                && (!result.lives()
                        || mine.cells().entrySet().stream()
                                .anyMatch(cell -> isUnseen(cell.getValue(), mine)
                                        && differ(
                                                cell.getValue(), result.cells().get(cell.getKey()))));
    }

    /** A cell that was only recorded again is no new value for a side that has got the row from another node. */
    private boolean isUnseen(Cell cell, StoredRow row) {
        SiteStamp write = Objects.requireNonNull(cell.stamp());
        return !there.holds(write) && (RowHistory.parse(write.ts()) == null || !hasSeenInsert(row));
    }

    /** Two cells with one base add up, so neither loses. A share is lost only with its cell. */
    private static boolean differ(Cell cell, @Nullable Cell other) {
        SumBase base = baseOf(cell);
        if (Share.isShare(cell.column()) || (other != null && base != null && base.equals(baseOf(other)))) {
            return false;
        }
        SumBase later = other == null ? null : baseOf(other);
        BigDecimal value = later == null ? null : Decimals.of(cell.value());
        boolean isBuiltOn =
                base == null && later != null && value != null && later.equals(SumBase.after(cell.colVersion(), value));
        return !isBuiltOn && (other == null || !Objects.deepEquals(cell.value(), other.value()));
    }

    private static @Nullable SumBase baseOf(Cell cell) {
        SiteStamp stamp = cell.stamp();
        return stamp == null ? null : SumBase.of(stamp.ts());
    }

    /**
     * Returns the changes that record a row anew with a causal length. The cells keep their column versions (W4), so
     * that copies of different age merge as they would have. Unlike an INSERT, the changes include parked columns and
     * fire no trigger of the application, whose writes are transferred themselves.
     */
    List<Change> record(
            String table,
            byte[] pk,
            long cl,
            StoredRow mine,
            StoredRow theirs,
            long version,
            long firstSeq,
            Instant now) {
        boolean lives = cl % 2 == 1;
        // Other nodes may have the earlier records, which must lose to these there too.
        int repetitions = cl == mine.cl() && cl > theirs.cl() && cl <= there.floor(table)
                ? 1
                        + mine.writers().stream()
                                .mapToInt(writer -> RowHistory.repetitions(writer.ts()))
                                .max()
                                .orElse(0)
                : 0;
        // Between inserts the time decides (W6), even if the clock of the first record was ahead.
        long millis = mine.writers().stream()
                .filter(writer -> writer.colVersion() == 1)
                .mapToLong(writer -> RowHistory.millis(writer.ts()) + 1)
                .reduce(now.toEpochMilli(), Math::max);
        String ts = lives ? mine.history().timestamp(millis, repetitions) : Long.toString(now.toEpochMilli());
        List<Change> changes = new ArrayList<>();
        if (cl > theirs.cl()) {
            changes.add(new Change(table, pk, Change.SENTINEL, null, cl, version, self, cl, firstSeq, ts));
        }
        mine.cells().forEach((column, cell) -> {
            if (lives
                    && (cl > theirs.cl()
                            || ConflictOrder.beats(cell, theirs.cells().get(column)))) {
                long seq = firstSeq + changes.size();
                SumBase base = baseOf(cell);
                long colVersion = base == null ? cell.colVersion() : base.written(base.increments(cell.colVersion()));
                String withBase = base == null ? ts : base.addTo(ts);
                changes.add(new Change(table, pk, column, cell.value(), colVersion, version, self, cl, seq, withBase));
            }
        });
        return changes;
    }
}
