package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.CellName;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.SumBase;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.IncrementNotes;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.UserSql;
import dev.corrosion.store.sqlite.rewrite.ValueFunction;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;

/**
 * Records the increments of the running statement, each as its cell and this actor's {@link Share} (rules N1, N2). The {@link Triggers}
 * call its SQL functions only while {@link IncrementNotes} has notes, or for a cell that was incremented. On the writer thread.
 */
final class LocalIncrements {

    /** Stands for all columns of an updated row. */
    static final int ALL_COLUMNS = -1;

    /**
     * SQL function that records the increments of an updated row, and returns whether it may have other changes. Its arguments are the
     * table, a column, and the key.
     */
    static final String UPDATED = InternalTables.PREFIX + "updated";

    /** SQL function that records the increments of an inserted row. Its arguments are like those of {@link #UPDATED}. */
    static final String INSERTED = InternalTables.PREFIX + "inserted";

    /**
     * SQL function that returns whether the change of a cell is an assignment, and then drops its shares. Its arguments are like those of
     * {@link #UPDATED}.
     */
    static final String ASSIGNED = InternalTables.PREFIX + "assigned";

    /**
     * A cell with its new value, and the record that it had before.
     *
     * @param prefix of the names of this actor's shares
     * @param share the one with the usual name for this run, if it exists
     */
    private record Written(
            CellName name,
            @Nullable Object value,
            long cl,
            long colVersion,
            String ts,
            String prefix,
            @Nullable Share share) {}

    private final WriterConnection writer;
    private final ReplicatedTables catalog;
    private final LocalWrites local;
    private final OwnActor own;

    /** The time of the first increment of this process, in microseconds; see {@link Share#run}. */
    private long run = -1;

    LocalIncrements(WriterConnection writer, ReplicatedTables catalog, LocalWrites local, OwnActor own) {
        this.writer = writer;
        this.catalog = catalog;
        this.local = local;
        this.own = own;
    }

    private interface Body {
        boolean run(UserTable table, int column, List<@Nullable Object> key) throws SQLException;
    }

    void register(Connection connection) throws SQLException {
        IncrementNotes notes = UserSql.increments(connection);
        create(connection, UPDATED, (table, column, key) -> updated(notes, table, column, key));
        create(connection, INSERTED, (table, column, key) -> inserted(notes, table, key));
        create(connection, ASSIGNED, this::assigned);
    }

    private void create(Connection connection, String name, Body body) throws SQLException {
        Function.create(connection, name, new ValueFunction() {
            @Override
            protected void xFunc() throws SQLException {
                String table = catalog.get(value_long(0)).name();
                List<@Nullable Object> key = new ArrayList<>();
                for (int i = 2; i < args(); i++) {
                    key.add(value(i));
                }
                UserTable writable = Objects.requireNonNull(catalog.writable(writer.statements(), table));
                result(body.run(writable, value_int(1), key) ? 1 : 0);
            }
        });
    }

    private boolean updated(IncrementNotes notes, UserTable table, int only, List<@Nullable Object> key)
            throws SQLException {
        ReplicatedTable declared = table.clock().table();
        boolean isIncrement = false;
        for (IncrementNotes.Column column : notes.columns(table.name())) {
            int index = column.indexIn(declared.columns());
            boolean isAsked =
                    index >= 0 && (only == ALL_COLUMNS || declared.columnIds().get(index) == only);
            IncrementNotes.Note note = isAsked ? column.find(key) : null;
            Written cell = note == null ? null : read(table, index, key);
            if (note != null && cell != null && add(table, index, key, note, cell)) {
                column.remove(key);
                isIncrement = true;
            }
        }
        return only == ALL_COLUMNS || !isIncrement;
    }

    /** Records the change of a cell, and returns true, if it is the noted increment. */
    private boolean add(UserTable table, int index, List<@Nullable Object> key, IncrementNotes.Note note, Written cell)
            throws SQLException {
        BigDecimal before = note.before() == null ? BigDecimal.ZERO : number(note.before());
        BigDecimal noted = Decimals.of(note.after());
        BigDecimal after = number(cell.value());
        if (before == null || noted == null || after == null || noted.compareTo(after) != 0) {
            return false;
        }
        if (note.before() == null || before.compareTo(after) != 0) {
            SumBase base = SumBase.of(cell.ts());
            long count = base == null ? 0 : base.increments(cell.colVersion());
            base = base == null ? SumBase.after(cell.colVersion(), before) : base;
            record(table, index, key, cell, base, count, after.subtract(before));
            local.justIncremented().add(table.clock().table().columnIds().get(index));
        }
        return true;
    }

    private boolean inserted(IncrementNotes notes, UserTable table, List<@Nullable Object> key) throws SQLException {
        ReplicatedTable declared = table.clock().table();
        for (IncrementNotes.Column column : notes.columns(table.name())) {
            int index = column.indexIn(declared.columns());
            Written cell = index < 0 || !column.hasInserts() ? null : read(table, index, key);
            BigDecimal value = cell == null ? null : number(cell.value());
            BigDecimal amount = value == null ? null : column.takeInsert(value);
            if (cell != null && value != null && amount != null && amount.signum() != 0) {
                // Where the latest write wins, an insert that continues the life of its row must follow the earlier
                // cells (W2).
                SumBase base = SumBase.after(local.continuesLife() ? cell.colVersion() : 0, value.subtract(amount));
                record(table, index, key, cell, base, 0, amount);
            }
        }
        return true;
    }

    private boolean assigned(UserTable table, int id, List<@Nullable Object> key) throws SQLException {
        if (local.justIncremented().contains(id)) {
            return false;
        }
        ReplicatedTable declared = table.clock().table();
        Shares.deleteAll(writer.statements(), name(table, declared.columnIds().indexOf(id), key));
        return true;
    }

    private static @Nullable BigDecimal number(@Nullable Object value) {
        return value instanceof Number ? Decimals.of(value) : null;
    }

    private static CellName name(UserTable table, int index, List<@Nullable Object> key) {
        return new CellName(
                table.name(),
                new RowKey(PackedKey.pack(key)),
                table.clock().table().wireColumn(index));
    }

    private Written read(UserTable table, int index, List<@Nullable Object> key) throws SQLException {
        run = run < 0 ? Math.max(0, local.micros()) : run;
        CellName name = name(table, index, key);
        String prefix = Share.prefix(name.column(), own.id());
        String share = Share.name(prefix, run);
        PreparedStatement select = writer.statements().get(table.selectCell(index));
        select.setBytes(1, name.key().packed());
        select.setString(2, share);
        SqlValues.bindAll(select, 3, key);
        try (ResultSet row = select.executeQuery()) {
            if (!row.next()) {
                throw new SQLException(Triggers.unrecordedMessage(table.name()));
            }
            return new Written(
                    name,
                    SqlValues.read(row, 1),
                    row.getLong(2),
                    row.getLong(3),
                    Objects.requireNonNullElse(row.getString(4), ""),
                    prefix,
                    Share.parse(name.column(), share, row.getString(5)));
        }
    }

    /** @param count the increments that the cell has had so far */
    private void record(
            UserTable table,
            int index,
            List<@Nullable Object> key,
            Written written,
            SumBase base,
            long count,
            BigDecimal amount)
            throws SQLException {
        PreparedStatements statements = writer.statements();
        ReplicatedTable declared = table.clock().table();
        CellName cell = written.name();
        long colVersion = base.written(count + 1);
        long seq = local.increment(declared.id());
        String ts = local.timestamp();

        PreparedStatement put = statements.get(table.clock().putCell);
        put.setInt(1, declared.columnIds().get(index));
        new Stamp(colVersion, own.number(), local.version(), seq, new Timestamp(null, base.addTo(ts))).bind(put, 2);
        SqlValues.bindAll(put, 2 + Stamp.COLUMNS, key);
        put.executeUpdate();

        Share share = ownShare(written, base).plus(amount, colVersion);
        // Its column version grows with each transaction, whatever the base, and never is that of a first write.
        Change change = new Change(
                cell.table(),
                cell.key().packed(),
                share.name(),
                share.value(),
                local.version() + 1,
                local.version(),
                own.id(),
                written.cl(),
                seq + 1,
                ts);
        ParkedChanges.put(statements, own.number(), change);
    }

    /** Returns the share of this run, which replaces the earlier ones of its actor. */
    private Share ownShare(Written cell, SumBase base) throws SQLException {
        Predicate<Share> isOwn = share -> share.run() == run && share.base().equals(base);
        Share usual = cell.share();
        if (usual != null && isOwn.test(usual)) {
            return usual;
        }
        // A cell that is not incremented has no shares.
        List<Share> shares = SumBase.of(cell.ts()) == null
                ? List.of()
                : Shares.read(writer.statements(), cell.name(), cell.cl(), cell.prefix());
        Optional<Share> known = shares.stream().filter(isOwn).findFirst();
        if (known.isEmpty()) {
            Shares.deleteOthers(writer.statements(), cell.name(), shares, List.of());
        }
        return known.orElseGet(() -> Share.first(cell.prefix(), base, run, shares));
    }
}
