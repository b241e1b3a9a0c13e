package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.CellName;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.crdt.TouchedRow.Kind;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Merges changes of one row: reads its clock once, decides in memory and writes once. The result is the same as
 * applying the changes one by one.
 *
 * <p>The rules, in order: A change of an older life of the row is ignored. An even causal length deletes the row with
 * all its cells; of two tombstones with the same length, the one of the larger actor is kept. An odd causal length
 * above that of the row revives it; remaining cells then lose to any of the new life. {@link ConflictOrder} decides between two writes of a cell.
 *
 * <p>A row that the table refuses becomes one of the {@link HiddenRows}. Each later merge begins with its stored changes.
 */
final class RowMerge {

    private final MergeContext context;
    private final PreparedStatements statements;
    private final Actors actors;
    private final HiddenRows hidden;
    private final UserTable table;
    private final byte[] pk;
    private final List<@Nullable Object> key;
    private final ClockTables clock;
    private final RowClock row;
    private final boolean whole;
    private final RowConflict conflict;

    private @Nullable Map<String, @Nullable Object> stored;
    private boolean delete;
    private boolean create;
    private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    /** Values that are in the table. */
    private final Map<String, @Nullable Object> written = new HashMap<>();

    /** Last change of the present life. */
    private @Nullable Change last;

    private final boolean existed;

    /** Earliest life of which changes may be parked. */
    private long earliestLife;

    private boolean touched;
    private boolean removed;

    /** Whether the row was written although a sum breaks a CHECK. */
    private boolean unchecked;

    /** Stored changes of the row if it was hidden. */
    private List<Change> taken = List.of();

    /** Whether the row is hidden and a later life of it is incomplete, whose stored changes have replaced its own. */
    private boolean superseded;

    /** Latest life of the row that has a cell in a key column of this table (rule A3). */
    private long lifeWithOtherKey;

    RowMerge(MergeContext context, UserTable table, byte[] pk, List<@Nullable Object> key, RowClock row)
            throws SQLException {
        this.context = context;
        this.whole = context.whole();
        this.statements = context.statements();
        this.actors = context.actors();
        this.table = table;
        this.clock = table.clock();
        this.key = key;
        this.hidden = context.hidden();
        this.pk = pk;
        this.row = row;
        this.conflict = new RowConflict(
                context.watch(), table, pk, row, column -> stored(table.names().local(column)));
        this.existed = row.causalLength() % 2 == 1;
        this.earliestLife = Math.max(1, row.causalLength());
        if (row.isHidden()) {
            superseded = IncompleteRows.contains(statements, table.name(), pk);
            taken = superseded ? List.of() : hidden.take(table, pk, row.life());
            for (Change change : taken) {
                merge(change, false);
            }
        }
    }

    /** Applies a change. Returns whether it had an effect worth forwarding. */
    boolean apply(Change change) throws SQLException {
        long life = row.causalLength();
        conflict.before(change, life);
        boolean applied = merge(change, true);
        conflict.after(change, life);
        return applied;
    }

    /** @param isReceived false for a change that was stored with the hidden row */
    private boolean merge(Change change, boolean isReceived) throws SQLException {
        if (superseded) {
            return ParkedChanges.keep(statements, actors, change);
        }
        long local = row.causalLength();
        if (change.cl() < local) {
            return false;
        }
        last = change;
        if (change.cl() % 2 == 0) {
            return applyTombstone(change, local);
        }
        if (change.isSentinel()) {
            if (change.cl() == local) {
                if (whole) {
                    row.offerSentinel(stamp(change, change.colVersion()));
                }
                return false;
            }
            revive(stamp(change, change.colVersion()));
            return true;
        }
        Integer id = clock.id(change.cid());
        if (id == null && whole) {
            imply(change);
            lifeWithOtherKey = change.cl();
            return ParkedChanges.keep(statements, actors, change);
        }
        if (id == null) {
            throw new MergeException(
                    "the table " + table.name() + " has no column " + change.cid()
                            + " here; does another node have a newer schema?",
                    null);
        }
        if (change.cl() > local && (local > 0 || change.cl() > 1)) {
            // The real sentinel may arrive later; until then, and permanently, this change replaces it.
            revive(stamp(change, change.cl()));
        } else if (change.cl() == local && !beats(change, id, isReceived)) {
            return false;
        }
        values.put(table.names().local(change.cid()), change.val());
        Stamp record = stamp(change, change.colVersion());
        noteSum(change, row.cell(id));
        row.cell(id, record);
        if (whole) {
            row.dropSentinelAfter(record);
        }
        return true;
    }

    /** Notes a winning change that replaces a base, or that is a sum which no writer has sent. */
    private void noteSum(Change change, @Nullable Stamp replaced) {
        SumBase base = SumBase.of(change.ts());
        context.sums().replaced(change, base, replaced);
        if (base != null && base.isCalculated(change.colVersion())) {
            context.disputed().add(CellName.of(change), change.cl(), 0);
        }
    }

    /** Makes the row of a cell exist, although the table cannot take the cell. That cell need not be of the insert. */
    void imply(Change cell) throws SQLException {
        if (Share.isShare(cell.cid())) {
            conflict.noteShare();
        }
        earliestLife = Math.min(earliestLife, cell.cl());
        if (superseded || cell.cl() != row.causalLength()) {
            apply(cell.asSentinel());
        }
    }

    private boolean applyTombstone(Change change, long local) throws SQLException {
        if (change.cl() == local) {
            Stamp mine = row.sentinel();
            if (mine != null && change.site().compareTo(actors.actor(mine.actor())) > 0) {
                row.sentinel(stamp(change, change.colVersion()));
            }
            return false;
        }
        delete = true;
        create = false;
        values.clear();
        row.bury(stamp(change, change.colVersion()));
        return true;
    }

    /**
     * M10. With single changes, the row keeps its former content until it is overwritten. A complete version overwrites
     * everything that it ever will: the former content is removed, as if the deletion had been received (D9).
     */
    private void revive(Stamp birth) {
        create = true;
        if (!whole) {
            row.revive(birth);
            return;
        }
        if (row.causalLength() > 0) {
            delete = true;
            values.clear();
        }
        row.bury(birth);
    }

    private Stamp stamp(Change change, long colVersion) throws SQLException {
        return new Stamp(
                colVersion, actors.number(change.site()), change.dbVersion(), change.seq(), Timestamp.of(change.ts()));
    }

    private boolean beats(Change change, int id, boolean isReceived) throws SQLException {
        Stamp mine = row.cell(id);
        if (mine == null) {
            return true;
        }
        ActorId writer = actors.actor(mine.actor());
        boolean tie = change.colVersion() == mine.colVersion();
        if (tie && change.site().equals(writer) && change.dbVersion() == mine.version() && change.seq() == mine.seq()) {
            return false; // the same change again
        }
        // Only a tie needs the stored value, which takes a query.
        SiteStamp record = new SiteStamp(
                mine.colVersion(), writer, mine.version(), mine.seq(), mine.ts().text());
        Object value = tie ? stored(table.names().local(change.cid())) : null;
        SiteStamp stamp = change.stamp();
        boolean wins = ConflictOrder.beats(stamp, change.val(), record, value);
        if (wins != ConflictOrder.beatsByVersion(stamp, change.val(), record, value)) {
            context.disputed().add(CellName.of(change), change.cl(), Math.max(change.colVersion(), mine.colVersion()));
        }
        if (isReceived) {
            conflict.meet(change, id, mine, change.site().equals(writer), wins);
        }
        return wins;
    }

    /** Returns the value in the table. The affinity of the column may have converted the written one. */
    private @Nullable Object stored(String column) throws SQLException {
        if (values.containsKey(column) && writeTable() != null) {
            return values.get(column);
        }
        if (stored == null) {
            stored = readValues();
        }
        return stored.get(column);
    }

    private Map<String, @Nullable Object> readValues() throws SQLException {
        Map<String, @Nullable Object> read = new HashMap<>();
        try (ResultSet rows = statements.bound(table.select(), key).executeQuery()) {
            if (rows.next()) {
                for (int i = 0; i < table.columns().size(); i++) {
                    read.put(table.columns().get(i), SqlValues.read(rows, i + 1));
                }
            }
        }
        return read;
    }

    /** Returns the causal length up to which parked changes have become void; 0 if none have. */
    long voidLife() {
        return row.causalLength() > earliestLife ? row.causalLength() - 1 : 0;
    }

    /** Returns whether records of this actor may be replaced. */
    boolean replaces(long actor) {
        return !taken.isEmpty() || (row.isChanged() && row.hadRecordOf(actor));
    }

    /**
     * Writes the result. Returns the row if it was touched: it changed, or one of its records now names another version.
     */
    @Nullable TouchedRow write() throws SQLException {
        touched |= row.isChanged();
        String refusal = writeTable();
        if (lifeWithOtherKey > 0 && lifeWithOtherKey == row.causalLength()) {
            refusal = HiddenRows.OTHER_KEY;
        }
        if (refusal == null) {
            row.store();
        } else {
            hide(refusal);
        }
        context.broken().review(table, pk, unchecked);
        conflict.report();
        if (last == null || !(refusal == null ? touched : removed)) {
            return null;
        }
        Kind kind = existed && !removed ? Kind.UPDATED : Kind.CREATED;
        if (refusal != null || row.causalLength() % 2 == 0) {
            kind = Kind.GONE;
        } else if (!existed && !removed) {
            kind = Kind.INSERTED;
        }
        return new TouchedRow(clock.table(), key, kind, written.keySet(), written, last.site(), last.dbVersion());
    }

    /** Returns why the table refuses the row, whose values then stay in memory; null if it was written. */
    private @Nullable String writeTable() throws SQLException {
        if (delete) {
            deleteRow();
        }
        if (!create && values.isEmpty()) {
            return null;
        }
        String refusal = upsert();
        // SQLite checks the row that it would insert before it finds the present one, with defaults in the other
        // columns.
        if (refusal != null && addPresentValues()) {
            refusal = upsert();
        }
        if (refusal != null) {
            refusal = upsertSums(refusal);
        }
        if (refusal == null) {
            stored = null;
            create = false;
            written.putAll(values);
            values.clear();
        }
        return refusal;
    }

    private void deleteRow() throws SQLException {
        removed |= statements.bound(table.delete(), key).executeUpdate() > 0;
        touched |= removed;
        written.clear();
        stored = null;
        delete = false;
    }

    private @Nullable String upsert() throws SQLException {
        try {
            upsertOrFail();
            return null;
        } catch (SQLException e) {
            return refusal(e);
        }
    }

    private void upsertOrFail() throws SQLException {
        touched |= table.upsert(statements, key, values).executeUpdate() > 0;
    }

    /** Returns why the table refuses the row, and throws any other failure. */
    private String refusal(SQLException failure) throws SQLException {
        if (!whole || !SqlErrors.isCausedByRow(failure)) {
            throw failure;
        }
        return SqlErrors.reason(failure);
    }

    /** N6: writes the row although the sum of an incremented cell breaks a CHECK. Returns why the table refuses it all the same, or null. */
    private @Nullable String upsertSums(String refusal) throws SQLException {
        try {
            if (!context.broken().write(table, key, row, this::upsertOrFail)) {
                return refusal;
            }
            unchecked = true;
            return null;
        } catch (SQLException e) {
            return refusal(e);
        }
    }

    /** Adds the other values of the row in the table, and returns whether there are any. */
    private boolean addPresentValues() throws SQLException {
        Map<String, @Nullable Object> present = readValues();
        present.keySet().removeAll(values.keySet());
        values.putAll(present);
        return !present.isEmpty();
    }

    /** M16: the whole row leaves the table, so that no reader sees a part of it or an outdated value. */
    private void hide(String reason) throws SQLException {
        addPresentValues();
        if (row.causalLength() > 1 || !isImplied(row.sentinel())) {
            keep(Change.SENTINEL, row.sentinel());
        }
        for (String column : table.columns()) {
            keep(column, row.cell(Objects.requireNonNull(clock.id(table.names().wire(column)))));
        }
        deleteRow();
        row.hide();
        hidden.add(table, pk, reason);
    }

    /** Returns whether a sentinel was made from a parked cell, which then stands for it. */
    private boolean isImplied(@Nullable Stamp sentinel) throws SQLException {
        if (sentinel == null) {
            return false;
        }
        ActorId author = actors.actor(sentinel.actor());
        return ParkedChanges.ofRow(statements, table.name(), pk).stream()
                .anyMatch(cell -> cell.site().equals(author)
                        && cell.dbVersion() == sentinel.version()
                        && cell.seq() == sentinel.seq());
    }

    private void keep(String column, @Nullable Stamp stamp) throws SQLException {
        if (stamp != null) {
            ParkedChanges.keep(
                    statements,
                    actors,
                    new Change(
                            table.name(),
                            pk,
                            table.names().wire(column),
                            values.get(column),
                            stamp.colVersion(),
                            stamp.version(),
                            actors.actor(stamp.actor()),
                            row.causalLength(),
                            stamp.seq(),
                            stamp.ts().text()));
        }
    }
}
