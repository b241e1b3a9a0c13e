package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.MergeResult;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A single merge. Applies the changes in order, and consecutive changes of the same row together. */
final class Merger {

    private final MergeContext context;
    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final ActorId self;
    private final long ownVersion;
    private final Actors actors;
    private final List<TouchedRow> touched = new ArrayList<>();
    private final List<Boolean> impact = new ArrayList<>();
    private final List<Change> ofUnknownColumns = new ArrayList<>();

    /** By table, the rows whose parked changes are void. */
    private final Map<String, List<VoidLife>> voidLives = new LinkedHashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record VoidLife(byte[] pk, long cl) {}

    private final boolean whole;
    private boolean ownReplaced;
    private @Nullable RowMerge row;
    private @Nullable Change first;

    /** @param ownVersion last version of this actor in the running transaction */
    Merger(MergeContext context, ReplicatedTables catalog, ActorId self, long ownVersion) {
        this.context = context;
        this.statements = context.statements();
        this.catalog = catalog;
        this.self = self;
        this.ownVersion = ownVersion;
        this.actors = context.actors();
        this.whole = context.whole();
    }

    MergeResult merge(List<Change> changes) throws SQLException {
        ClockReadAhead ahead = new ClockReadAhead(statements, changes);
        for (int i = 0; i < changes.size(); i++) {
            int index = i;
            apply(changes.get(i), table -> ahead.take(table, index));
            context.watch().passed(changes.get(i));
        }
        // An insert has no sentinel (L1), and its row exists even if this table has none of its columns.
        for (Change change : ofUnknownColumns) {
            rowOf(change, table -> null).imply(change);
        }
        writeRow();
        dropVoidLives();
        return new MergeResult(impact, touched);
    }

    /** A deleted or replaced row must leave no value behind in the columns that its table lacks here. */
    private void dropVoidLives() throws SQLException {
        for (Map.Entry<String, List<VoidLife>> table : voidLives.entrySet()) {
            if (ParkedChanges.exist(statements, table.getKey())) {
                for (VoidLife life : table.getValue()) {
                    ParkedChanges.dropRow(statements, table.getKey(), life.pk(), life.cl());
                }
            }
        }
    }

    /** Supplies the clock of a row if it has been read already. */
    private interface ReadClock {
        @Nullable RowClock of(UserTable table) throws SQLException;
    }

    private void apply(Change change, ReadClock read) throws SQLException {
        if (change.site().equals(self) && change.dbVersion() > ownVersion) {
            throw new MergeException(
                    "version " + change.dbVersion() + " of this actor was received from another node, but"
                            + " the last one here is " + ownVersion
                            + ": was the database restored from an older copy?",
                    null);
        }
        try {
            if (whole && hasOtherKey(change)) {
                impact.add(context.hidden().keepWithOtherKey(change));
                return;
            }
            if (whole && isUnknown(change)) {
                boolean isShare = Share.isShare(change.cid());
                impact.add(isShare ? context.sums().keep(change) : ParkedChanges.keep(statements, actors, change));
                if (isShare && row != null && isOfCurrentRow(change)) {
                    row.imply(change); // its cell has preceded it, so the row need not be read again
                } else if (catalog.writable(statements, change.table()) != null) {
                    ofUnknownColumns.add(change);
                }
                return;
            }
            impact.add(rowOf(change, read).apply(change));
        } catch (SQLException e) {
            throw rejected(change, e);
        }
    }

    /** Rule A3. */
    private boolean hasOtherKey(Change change) throws SQLException {
        UserTable table = isOfCurrentRow(change) ? null : catalog.writable(statements, change.table());
        return table != null && table.changes().hasOtherKey(change.pk());
    }

    private boolean isOfCurrentRow(Change change) {
        return first != null && first.isOfSameRow(change);
    }

    /** Returns whether the change belongs to a table or column that this database may still get. */
    private boolean isUnknown(Change change) throws SQLException {
        UserTable table = catalog.writable(statements, change.table());
        return table == null || (change.cl() % 2 == 1 && !table.knows(change));
    }

    /** Returns whether records of this actor were replaced, so that its last version may not occur any more. */
    boolean hasReplacedOwn() {
        return ownReplaced;
    }

    private RowMerge rowOf(Change change, ReadClock read) throws SQLException {
        if (row != null && isOfCurrentRow(change)) {
            return row;
        }
        writeRow();
        UserTable table = catalog.writable(statements, change.table());
        if (table == null) {
            throw new MergeException(
                    "there is no replicated table " + change.table() + " here; does another node have a newer schema?",
                    null);
        }
        List<@Nullable Object> key = key(change, table);
        RowClock clock = read.of(table);
        if (clock == null) {
            boolean isNew = change.cl() == 1 && change.colVersion() == 1; // unless two nodes inserted the same row
            clock = new RowClock(statements, table.clock(), key, !isNew);
        }
        row = new RowMerge(context, table, change.pk(), key, clock);
        first = change;
        return row;
    }

    private static List<@Nullable Object> key(Change change, UserTable table) {
        List<@Nullable Object> key;
        try {
            key = PackedKey.unpack(change.pk());
        } catch (IllegalArgumentException e) {
            throw new MergeException(
                    "a change of the table " + table.name() + " has no usable key: " + e.getMessage(), e);
        }
        if (key.size() != table.key().size() || key.contains(null)) {
            throw new MergeException(
                    "a change of the table " + table.name() + " has the key " + key + ", which does not fit "
                            + table.key(),
                    null);
        }
        for (int i = 0; i < key.size(); i++) {
            String column = table.key().get(i);
            if (key.get(i) instanceof Double real && table.isUntyped(column) && equalsAnInteger(real)) {
                throw new MergeException(Triggers.equalKeyMessage(table.name(), column), null); // D1
            }
        }
        return key;
    }

    private static boolean equalsAnInteger(double real) {
        return real == (double) (long) real && Math.abs(real) < 0x1p63;
    }

    private void writeRow() throws SQLException {
        RowMerge done = row;
        Change of = first;
        row = null;
        first = null;
        if (done == null || of == null) {
            return;
        }
        try {
            ownReplaced |= done.replaces(actors.number(self));
            if (done.voidLife() > 0) {
                voidLives
                        .computeIfAbsent(of.table(), table -> new ArrayList<>())
                        .add(new VoidLife(of.pk(), done.voidLife()));
            }
            TouchedRow written = done.write();
            if (written != null) {
                touched.add(written);
            }
        } catch (SQLException e) {
            throw rejected(of, e);
        }
    }

    /** Distinguishes errors in the data from errors of the disk: only the latter may succeed when retried. */
    private static SQLException rejected(Change change, SQLException e) throws MergeException {
        if (isFaultOfTheData(e)) {
            throw new MergeException(
                    "the table " + change.table() + " does not take " + change + ": " + SqlErrors.reason(e), e);
        }
        return e;
    }

    static boolean isFaultOfTheData(SQLException e) {
        int code = SqlErrors.code(e);
        return code == SqlErrors.CONSTRAINT || code == SqlErrors.MISMATCH || code == SqlErrors.TOO_BIG;
    }
}
