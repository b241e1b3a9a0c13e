package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.CellName;
import dev.corrosion.crdt.Change;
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

    private final WriterConnection writer;
    private final ReplicatedTables catalog;
    private final OwnActor own;
    private final Set<CellName> waiting = new LinkedHashSet<>();

    Sums(WriterConnection writer, ReplicatedTables catalog, OwnActor own) {
        this.writer = writer;
        this.catalog = catalog;
        this.own = own;
    }

    /** Notes a cell that has got a share, or has lost its base. */
    void changed(CellName cell) {
        waiting.add(cell);
    }

    boolean isFull() {
        return waiting.size() >= MAX_WAITING;
    }

    /** Returns the changes that give the noted cells their sums, and forgets these cells. */
    List<Change> take() throws SQLException {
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
