package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.CellName;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.sql.Decimals;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes the cells that a merge has touched equal to what their shares add up to, and drops the shares that count no more (rules N4,
 * N5). On the writer thread.
 */
final class Sums {

    /** Cells that may wait for the end of a transaction. */
    private static final int MAX_WAITING = 10_000;

    /** The increments that the last merged change has added to its cell. */
    private record Gain(Change cell, SumBase base, long increments) {

        boolean isWrittenWith(Change share, CellName of) {
            return cell.isOfSameRow(share)
                    && cell.cid().equals(of.column())
                    && cell.site().equals(share.site())
                    && cell.dbVersion() == share.dbVersion();
        }

        /** Returns whether the cell has gained as much as its share, as it does without a conflict. No sum can then beat it. */
        boolean covers(String column, Change change, @Nullable Change replaced) {
            Share share = Share.parse(column, change.cid(), change.val());
            Share before = replaced == null ? null : Share.parse(column, replaced.cid(), replaced.val());
            if (share == null || !share.base().equals(base)) {
                return false;
            }
            if (replaced == null) {
                return share.inherited().count() == 0 && share.total().count() <= increments;
            }
            return before != null
                    && replaced.cl() == change.cl()
                    && before.base().equals(base)
                    && share.total().count() - before.total().count() <= increments;
        }
    }

    private final WriterConnection writer;
    private final ReplicatedTables catalog;
    private final OwnActor own;
    private final Set<CellName> waiting = new LinkedHashSet<>();

    private @Nullable Gain gain;

    Sums(WriterConnection writer, ReplicatedTables catalog, OwnActor own) {
        this.writer = writer;
        this.catalog = catalog;
        this.own = own;
    }

    /** Notes that a received change has replaced the record of a cell, if that had one. */
    void replaced(Change change, @Nullable SumBase base, @Nullable Stamp old) {
        SumBase before = old == null || old.ts().number() != null
                ? null
                : SumBase.of(old.ts().text());
        gain = null;
        if (before != null && !before.equals(base)) {
            waiting.add(CellName.of(change));
        } else if (base != null && !base.isCalculated(change.colVersion())) {
            long had = old == null || before == null ? 0 : base.increments(old.colVersion());
            gain = new Gain(change, base, base.increments(change.colVersion()) - had);
        }
    }

    /** Stores a received share unless a later one is stored, and returns whether it has. */
    boolean keep(Change change) throws SQLException {
        PreparedStatements statements = writer.statements();
        CellName cell = new CellName(change.table(), new RowKey(change.pk()), Share.columnOf(change.cid()));
        Gain preceding = gain;
        gain = null;
        if (preceding == null || !preceding.isWrittenWith(change, cell)) {
            waiting.add(cell);
            return ParkedChanges.keep(statements, writer.actors(), change);
        }
        Change kept = ParkedChanges.find(statements, CellName.of(change));
        boolean wins = kept == null || ParkedChanges.wins(change, kept);
        if (wins) {
            ParkedChanges.put(statements, writer.actors().number(change.site()), change);
        }
        if (!wins || !preceding.covers(cell.column(), change, kept)) {
            waiting.add(cell);
        }
        return wins;
    }

    boolean isFull() {
        return waiting.size() >= MAX_WAITING;
    }

    /** Returns the changes that give the noted cells their sums, and forgets these cells. */
    List<Change> take() throws SQLException {
        gain = null;
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<CellName> cells = List.copyOf(waiting);
        waiting.clear();
        List<Change> sums = new ArrayList<>();
        for (CellName cell : cells) {
            Change sum = settle(cell);
            if (sum != null) {
                sums.add(sum);
            }
        }
        return sums;
    }

    /** Returns the change that a cell lacks, if any. A cell that no table shows yet is settled when its parked changes are merged. */
    private @Nullable Change settle(CellName cell) throws SQLException {
        PreparedStatements statements = writer.statements();
        UserTable table = catalog.writable(statements, cell.table());
        Integer id = table == null ? null : table.clock().id(cell.column());
        byte[] pk = cell.key().packed();
        RowClock row = table == null || id == null ? null : IncompleteRows.clock(statements, table.clock(), pk);
        List<Share> all =
                row == null ? List.of() : Shares.read(statements, cell, row.life(), Share.prefix(cell.column()));
        if (row == null || id == null || all.isEmpty()) {
            return null;
        }
        SumBase base = Collections.max(all, Comparator.comparing(Share::base)).base();
        Stamp stamp = row.cell(id);
        SumBase present = stamp == null ? null : SumBase.of(stamp.ts().text());
        boolean isReplaced =
                present == null ? stamp != null && stamp.colVersion() > base.colVersion() : present.compareTo(base) > 0;
        List<Share> counting = isReplaced ? List.of() : Share.counting(all, base);
        if (Shares.deleteOthers(statements, cell, all, counting)) {
            own.noteVersion(); // its last record may have been one of them
        }
        Share.Total total = Share.sum(counting);
        long colVersion = base.calculated(total.count());
        if (isReplaced || (stamp != null && base.equals(present) && stamp.colVersion() > colVersion)) {
            return null;
        }
        // Each node takes the record of the same share, so that verification finds them equal.
        Share last = Collections.max(counting, Comparator.comparingLong(Share::written));
        Change record = Objects.requireNonNull(
                ParkedChanges.find(statements, new CellName(cell.table(), cell.key(), last.name())));
        return new Change(
                cell.table(),
                pk,
                cell.column(),
                Decimals.nearest(Decimals.bounded(base.value().add(total.sum()).stripTrailingZeros())),
                colVersion,
                record.dbVersion(),
                record.site(),
                record.cl(),
                record.seq(),
                base.addTo(Long.toString(RowHistory.millis(record.ts()))));
    }
}
