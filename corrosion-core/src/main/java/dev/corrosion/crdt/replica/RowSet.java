package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.crdt.TouchedRow.Kind;
import dev.corrosion.crdt.replica.PlainRow.Operation;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Received rows of one table, version and operation, which are staged and then merged by the statements of {@link SetSql}. */
final class RowSet {

    private static final int MAX_COLUMNS = 64;

    /** Size of the values that are kept for subscriptions, and of the conflicting changes that are merged at once. */
    private static final int MEMORY_BYTES = 512 << 10;

    private static final int PAGE_BYTES = 4096;

    /** A larger record of a table without rowid may get an overflow page of its own. */
    private static final int MAX_INDEX_RECORD_BYTES = 950;

    private final PreparedStatements statements;
    private final SetMerge.Target target;
    private final PlainRow sample;
    private final Operation operation;
    private final UserTable table;
    private final List<String> columns;
    private final StagedRows staged;
    private final SetSql sql;

    /** By position; empty if there are too many. */
    private final List<TouchedRow> touched = new ArrayList<>();

    private long bytes;

    /** The actor and the version after which its writes send their rows to the merge of single rows; empty if none do. */
    private List<Long> unseen = List.of();

    /** @param first rows that are alike */
    RowSet(PreparedStatements statements, List<PlainRow> first, SetMerge.Target target) throws SQLException {
        this.statements = statements;
        this.target = target;
        this.sample = first.get(0);
        this.operation = sample.operation();
        this.table = sample.table();
        this.columns = columns(first);
        this.staged = new StagedRows(statements, table.clock(), firstValue() + columns.size());
        this.sql = new SetSql(table.clock(), staged, columns, firstValue());
        for (PlainRow row : first) {
            add(row);
        }
    }

    /** Returns whether rows write mostly the same columns, and few enough. */
    static boolean suits(List<PlainRow> rows) {
        int columns = columns(rows).size();
        return columns <= MAX_COLUMNS
                && columns * rows.size()
                        <= 4 * rows.stream().mapToInt(row -> row.cells().size()).sum();
    }

    /** Returns the wire names of the written columns, in the order of their numbers. */
    private static List<String> columns(List<PlainRow> rows) {
        Set<String> names = new HashSet<>();
        rows.forEach(row -> row.cells().forEach(cell -> names.add(cell.cid())));
        ClockTables clock = rows.get(0).table().clock();
        return names.stream()
                .sorted(Comparator.comparing(name -> Objects.requireNonNull(clock.id(name))))
                .toList();
    }

    private int firstValue() {
        return SetSql.colVersion(operation == Operation.UPDATE ? columns.size() : 1);
    }

    long bytes() {
        return bytes;
    }

    Change sample() {
        return sample.first();
    }

    /** Merges those rows singly that an actor has updated after a version, so that their conflicts are counted. */
    void leaveOut(long actor, long version) {
        unseen = List.of(actor, version);
    }

    /** Adds a row, unless it does not belong to this set. */
    boolean add(PlainRow row) throws SQLException {
        if (!sample.isLike(row)) {
            return false;
        }
        @Nullable Object[] fields = new @Nullable Object[firstValue() + columns.size()];
        fields[SetSql.CAUSAL_LENGTH] = row.first().cl();
        int taken = 0;
        for (int i = 0; i < columns.size() && taken < row.cells().size(); i++) {
            Change cell = row.cells().get(taken);
            if (cell.cid().equals(columns.get(i))) {
                taken++;
                fields[firstValue() + i] = cell.val();
                if (operation == Operation.UPDATE || i == 0) {
                    fields[SetSql.colVersion(i)] = cell.colVersion();
                    fields[SetSql.seq(i)] = cell.seq();
                }
            }
        }
        if (taken < row.cells().size()) {
            return false;
        }
        if (operation != Operation.UPDATE) {
            fields[SetSql.seq(0)] = row.seq();
        }
        staged.add(row.key(), Arrays.asList(fields));
        // Only the sorted copy of an update has the values, and an overflow page counts half for each of the two
        // copies.
        bytes += row.bytes()
                + (operation == Operation.UPDATE && row.bytes() > MAX_INDEX_RECORD_BYTES ? PAGE_BYTES / 2 : 0);
        remember(row);
        return true;
    }

    private void remember(PlainRow row) {
        if (staged.size() > target.maxTouchedRows()) {
            touched.clear();
            return;
        }
        Map<String, @Nullable Object> values = new HashMap<>();
        row.cells().forEach(cell -> values.put(table.names().local(cell.cid()), cell.val()));
        Kind kind =
                switch (operation) {
                    case UPDATE -> Kind.UPDATED;
                    case DELETE -> Kind.GONE;
                    case INSERT -> Kind.INSERTED;
                    case INSERT_WITH_SENTINEL -> Kind.CREATED;
                };
        TouchedRow written = new TouchedRow(
                table.clock().table(),
                row.key(),
                kind,
                values.keySet(),
                values,
                row.first().site(),
                row.first().dbVersion());
        touched.add(bytes > MEMORY_BYTES ? written.withoutValues() : written);
    }

    /** Merges the rows, which ends the use of this object. */
    void merge(Actors actors, CollectedTombstones collected, LocalWrites local) throws SQLException {
        Change first = sample.first();
        Object[] stamp = {actors.number(first.site()), first.dbVersion(), Long.parseLong(first.ts())};
        BitSet conflicts = new BitSet();
        if (!staged.sort(firstValue() + (operation == Operation.UPDATE ? columns.size() : 0))) {
            conflicts.set(0, staged.size());
        } else if (operation == Operation.UPDATE) {
            statements.forEach(sql.removeConflictingUpdates(), row -> conflicts.set(row.getInt(1) - 1), stamp);
        } else {
            statements.forEach(
                    sql.removeConflictingLives(),
                    row -> conflicts.set(row.getInt(1) - 1),
                    collected.floor(table.name()));
        }
        if (!unseen.isEmpty() && statements.exists(sql.selectUpdate(), unseen.toArray())) {
            statements.forEach(sql.removeUpdated(), row -> conflicts.set(row.getInt(1) - 1), unseen.toArray());
        }
        int rows = staged.size() - conflicts.cardinality();
        if (rows > 0) {
            local.merging(true);
            try {
                write(rows, stamp);
            } finally {
                local.merging(false);
            }
            if (touched.isEmpty()) {
                target.touchedMany(table.name());
            }
        }
        if (conflicts.isEmpty()) {
            touched.forEach(target::touched);
        } else {
            mergeConflicts(conflicts);
        }
        staged.clear();
    }

    private void write(int rows, Object[] stamp) throws SQLException {
        if (operation == Operation.UPDATE) {
            for (int i = 0; i < columns.size(); i++) {
                statements.update(sql.putCells(i), stamp);
            }
            if (statements.update(sql.updateTable()) != rows) {
                throw new SetMergeException("the table " + table.name() + " lacks rows that have records");
            }
            return;
        }
        statements.update(sql.putRows(operation == Operation.INSERT), stamp);
        if (operation != Operation.INSERT) { // which begins the first life
            statements.update(sql.deleteCells());
            statements.update(sql.deleteFromTable());
        }
        if (operation == Operation.INSERT_WITH_SENTINEL && !columns.isEmpty()) {
            statements.update(sql.putFirstSentinels(), stamp);
        }
        if (operation != Operation.DELETE) {
            statements.update(sql.insertIntoTable(rows == staged.size()));
        }
    }

    /** Also reports the other rows, so that subscribers get all in the order in which they were written. */
    private void mergeConflicts(BitSet conflicts) throws SQLException {
        List<Change> changes = new ArrayList<>();
        long size = 0;
        try (ResultSet row = statements.query("SELECT * FROM " + staged.byPosition() + " ORDER BY position")) {
            for (int i = 0; row.next(); i++) {
                if (conflicts.get(i)) {
                    for (Change change : changes(row)) {
                        changes.add(change);
                        size += change.estimatedBytes();
                    }
                } else if (!touched.isEmpty()) {
                    target.touched(touched.get(i));
                }
                if (size > 0 && (size > MEMORY_BYTES || !conflicts.get(i + 1))) {
                    target.merge(changes);
                    changes = new ArrayList<>();
                    size = 0;
                }
            }
        }
    }

    /** Returns the changes from which a row was staged. */
    private List<Change> changes(ResultSet row) throws SQLException {
        byte[] pk = PackedKey.pack(SqlValues.readAll(row, 2, table.key().size()));
        int fields = 2 + table.key().size();
        long cl = row.getLong(fields + SetSql.CAUSAL_LENGTH);
        Change of = sample.first();
        List<Change> changes = new ArrayList<>();
        if (of.isSentinel()) {
            long seq = row.getLong(fields + SetSql.seq(0)) - (columns.isEmpty() ? 0 : 1);
            changes.add(
                    new Change(of.table(), pk, Change.SENTINEL, null, cl, of.dbVersion(), of.site(), cl, seq, of.ts()));
        }
        for (int i = 0; i < columns.size(); i++) {
            int stamp = operation == Operation.UPDATE ? i : 0;
            long colVersion = row.getLong(fields + SetSql.colVersion(stamp));
            long seq = row.getLong(fields + SetSql.seq(stamp)) + (operation == Operation.UPDATE ? 0 : sql.id(i));
            if (colVersion > 0) {
                Object value = SqlValues.read(row, fields + firstValue() + i);
                changes.add(new Change(
                        of.table(),
                        pk,
                        columns.get(i),
                        value,
                        colVersion,
                        of.dbVersion(),
                        of.site(),
                        cl,
                        seq,
                        of.ts()));
            }
        }
        return changes;
    }
}
