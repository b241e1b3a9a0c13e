package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps rows invisible until they have all values that their insert wrote (rule R6). Their changes wait in {@link
 * ParkedChanges}, so they are on disk and are passed on like others; a table of its own lists the rows.
 *
 * <p>An instance belongs to one transaction of the writer thread.
 */
public final class IncompleteRows {

    private static final String TABLE = InternalTables.PREFIX + "incomplete";

    static final String CREATE = "CREATE TABLE IF NOT EXISTS " + TABLE
            + " (tbl TEXT NOT NULL, pk BLOB NOT NULL, PRIMARY KEY (tbl, pk)) WITHOUT ROWID";

    /** What is known about the rows that changes create, if they lack values of some columns. */
    public enum Evidence {
        /** All other changes that the rows need are merged in the same transaction. */
        WHOLE,
        /** The same, unless their table has incomplete rows, which shows that earlier changes are missing. */
        CONSISTENT,
        /** The changes are a version as it was written, in which only inserts write a cell for the first time. */
        ORIGINAL,
        /** Nothing. */
        NONE
    }

    private record Row(String table, RowKey key) {}

    private final PreparedStatements statements;
    private final ReplicatedTables catalog;
    private final Actors actors;

    /** Tables that had incomplete rows at some time of this transaction. */
    private final Set<String> affected;

    private int added;
    private boolean changed;

    IncompleteRows(PreparedStatements statements, ReplicatedTables catalog, Actors actors) throws SQLException {
        this.statements = statements;
        this.catalog = catalog;
        this.actors = actors;
        this.affected = tables(statements);
    }

    /** Returns whether rows have become incomplete or visible in this transaction. */
    public boolean hasChanged() {
        return changed;
    }

    boolean mayExistIn(String table) {
        return affected.contains(table);
    }

    /** Returns by how many the incomplete rows have grown in this transaction. */
    public int added() {
        return added;
    }

    /** Returns whether a version, as it was written, updates a row whose insert has not been merged here. */
    public boolean lacksInsert(List<Change> version, Evidence evidence) throws SQLException {
        if (evidence == Evidence.ORIGINAL && version.stream().allMatch(IncompleteRows::isFirstWrite)) {
            return false;
        }
        List<List<Change>> updated = new ArrayList<>(byRow(version));
        updated.removeIf(row -> isProven(row, evidence));
        for (int from = 0; from < updated.size(); from += KeyBatch.SIZE) {
            List<List<Change>> rows = updated.subList(from, Math.min(from + KeyBatch.SIZE, updated.size()));
            if (rows.size() == KeyBatch.SIZE && areAllKnown(rows)) {
                continue;
            }
            for (List<Change> row : rows) {
                if (isUnknown(row)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether one query finds that the lives of all rows have begun here. */
    private boolean areAllKnown(List<List<Change>> rows) throws SQLException {
        UserTable table = catalog.writable(statements, rows.get(0).get(0).table());
        KeyBatch batch = new KeyBatch();
        for (List<Change> row : rows) {
            Change first = row.get(0);
            List<@Nullable Object> key = table != null && first.table().equals(table.name())
                    ? table.clock().fittingKey(first.pk())
                    : null;
            if (key == null) {
                return false;
            }
            batch.add(life(row), key);
        }
        try (ResultSet known =
                batch.query(statements, Objects.requireNonNull(table).clock().countLives)) {
            return known.next() && known.getInt(1) == KeyBatch.SIZE;
        }
    }

    private boolean isUnknown(List<Change> row) throws SQLException {
        String name = row.get(0).table();
        UserTable table = catalog.writable(statements, name);
        if (table == null) {
            return life(ParkedChanges.ofRow(statements, name, row.get(0).pk())) < life(row);
        }
        // Changes of all columns need no insert, unless other nodes have more columns.
        return creates(table, row)
                && (!missing(table.clock().table().wireColumns(), row).isEmpty()
                        || ParkedChanges.existBesideShares(statements, name));
    }

    /** Admits changes read from another database, which knows which of their rows are whole. */
    List<Change> admitFrom(Connection source, List<Change> changes) throws SQLException {
        List<Change> admitted = new ArrayList<>(changes.size());
        try (PreparedStatements there = new PreparedStatements(source)) {
            for (List<Change> row : byRow(changes)) {
                Change first = row.get(0);
                boolean incomplete =
                        contains(there, first.table(), first.pk()) || contains(statements, first.table(), first.pk());
                admitted.addAll(admit(row, incomplete ? Evidence.NONE : Evidence.WHOLE));
            }
        }
        return admitted;
    }

    /**
     * Stores the changes that would create a row without all of its values.
     *
     * @return the changes to be merged now: the others, and the stored ones of rows that have become whole
     */
    public List<Change> admit(List<Change> changes, Evidence evidence) throws SQLException {
        if (affected.isEmpty() && (evidence == Evidence.WHOLE || evidence == Evidence.CONSISTENT)) {
            return changes;
        }
        List<Change> admitted = new ArrayList<>(changes.size());
        for (List<Change> row : byRow(changes)) {
            UserTable table = catalog.writable(statements, row.get(0).table());
            admitted.addAll(table == null ? row : admit(table, row, isProven(row, evidence)));
        }
        return admitted;
    }

    private List<Change> admit(UserTable table, List<Change> row, boolean proven) throws SQLException {
        byte[] key = row.get(0).pk();
        if (affected.contains(table.name()) && contains(statements, table.name(), key)) {
            List<Change> stored = ParkedChanges.ofRow(statements, table.name(), key);
            List<Change> all = new ArrayList<>(row);
            all.addAll(stored);
            if (life(row) == life(all) && (proven || mayMerge(table, all))) {
                remove(table.name(), key, stored);
                return all;
            }
        }
        if (proven || mayMerge(table, row)) {
            return row;
        }
        store(row);
        return List.of();
    }

    private void store(List<Change> row) throws SQLException {
        Change first = row.get(0);
        for (Change change : row) {
            ParkedChanges.keep(statements, actors, change);
        }
        affected.add(first.table());
        added += update("INSERT OR IGNORE INTO " + TABLE + " VALUES (?, ?)", first.table(), first.pk());
    }

    /**
     * Returns the stored changes of a row if they are to be merged now: it is confirmed, has been written here
     * meanwhile, or the table has lost the missing columns.
     *
     * @param confirmed whether a peer has found it {@link IncompleteRow#isWholeIn whole}
     */
    public List<Change> release(IncompleteRow row, boolean confirmed) throws SQLException {
        byte[] key = row.key().packed();
        UserTable table = catalog.writable(statements, row.table());
        List<Change> stored = ParkedChanges.ofRow(statements, row.table(), key);
        if (table == null || stored.isEmpty() || (confirmed && life(stored) == row.cl()) || mayMerge(table, stored)) {
            remove(row.table(), key, stored);
            return stored;
        }
        return List.of();
    }

    private boolean isProven(List<Change> row, Evidence evidence) {
        return switch (evidence) {
            case WHOLE -> true;
            case CONSISTENT -> !affected.contains(row.get(0).table());
            case ORIGINAL -> row.stream().anyMatch(IncompleteRows::isFirstWrite);
            case NONE -> false;
        };
    }

    private static boolean isFirstWrite(Change change) {
        return change.isSentinel() || change.colVersion() == 1;
    }

    private boolean mayMerge(UserTable table, List<Change> row) throws SQLException {
        return missing(table.clock().table().wireColumns(), row).isEmpty() || !creates(table, row);
    }

    /** Returns whether the changes begin a life of their row here. A key that does not fit is left to the merge. */
    private boolean creates(UserTable table, List<Change> row) throws SQLException {
        long life = life(row);
        byte[] packed = row.get(0).pk();
        List<@Nullable Object> key = life % 2 == 0 || table.changes().hasOtherKey(packed)
                ? null
                : table.clock().fittingKey(packed);
        if (key == null) {
            return false;
        }
        Long here = statements.number(table.clock().selectLife, key.toArray());
        return here == null || here < life;
    }

    /** Returns the records of a row; null if the key does not fit the table. */
    static @Nullable RowClock clock(PreparedStatements statements, ClockTables clock, byte[] packed)
            throws SQLException {
        List<@Nullable Object> key = clock.fittingKey(packed);
        return key == null ? null : new RowClock(statements, clock, key, true);
    }

    private static long life(List<Change> row) {
        long life = 0;
        for (Change change : row) {
            life = Math.max(life, change.cl());
        }
        return life;
    }

    private static Set<String> missing(List<String> columns, List<Change> row) {
        long life = life(row);
        Set<String> missing = new LinkedHashSet<>(columns);
        for (Change change : row) {
            if (change.cl() == life) {
                missing.remove(change.cid());
            }
        }
        return missing;
    }

    private static Collection<List<Change>> byRow(List<Change> changes) {
        Map<Row, List<Change>> rows = new LinkedHashMap<>();
        for (Change change : changes) {
            rows.computeIfAbsent(new Row(change.table(), new RowKey(change.pk())), row -> new ArrayList<>())
                    .add(change);
        }
        return rows.values();
    }

    void remove(String table, byte[] key, List<Change> stored) throws SQLException {
        for (Change change : stored) {
            ParkedChanges.remove(statements, change);
        }
        added -= update("DELETE FROM " + TABLE + " WHERE tbl = ? AND pk = ?", table, key);
    }

    private int update(String sql, String table, byte[] key) throws SQLException {
        int rows = statements.update(sql, table, key);
        changed |= rows > 0;
        return rows;
    }

    static boolean contains(PreparedStatements statements, String table, byte[] key) throws SQLException {
        return statements.exists("SELECT 1 FROM " + TABLE + " WHERE tbl = ? AND pk = ?", table, key);
    }

    /** Returns the tables that have incomplete rows, with one index lookup for each. On any connection. */
    public static Set<String> tables(PreparedStatements statements) throws SQLException {
        Set<String> tables = new TreeSet<>();
        PreparedStatement next = statements.get("SELECT tbl FROM " + TABLE + " WHERE tbl > ? ORDER BY tbl LIMIT 1");
        String table = "";
        while (true) {
            next.setString(1, table);
            try (ResultSet row = next.executeQuery()) {
                if (!row.next()) {
                    return tables;
                }
                table = row.getString(1);
                tables.add(table);
            }
        }
    }

    /** Returns the number of incomplete rows. On any connection. */
    public static long count(PreparedStatements statements) throws SQLException {
        return Objects.requireNonNull(statements.number("SELECT count(*) FROM " + TABLE));
    }

    /**
     * Returns the next incomplete rows. On any connection.
     *
     * @param after last row of the previous call; null for the first
     * @param maxBytes approximate limit of their size
     */
    public static List<IncompleteRow> list(
            PreparedStatements statements, List<ReplicatedTable> tables, @Nullable IncompleteRow after, int maxBytes)
            throws SQLException {
        List<IncompleteRow> rows = new ArrayList<>();
        try (ResultSet row = statements.query(
                "SELECT tbl, pk FROM " + TABLE + " WHERE (tbl, pk) > (?, ?) ORDER BY tbl, pk",
                after == null ? "" : after.table(),
                (after == null ? RowKey.NONE : after.key()).packed())) {
            for (int bytes = 0; bytes < maxBytes && row.next(); ) {
                String table = row.getString(1);
                byte[] key = row.getBytes(2);
                List<Change> stored = ParkedChanges.ofRow(statements, table, key);
                Set<String> missing = missing(
                        ReplicatedTable.find(tables, table)
                                .map(ReplicatedTable::wireColumns)
                                .orElse(List.of()),
                        stored);
                rows.add(new IncompleteRow(table, new RowKey(key), life(stored), List.copyOf(missing)));
                bytes += table.length() + key.length + missing.toString().length();
            }
        }
        return rows;
    }
}
