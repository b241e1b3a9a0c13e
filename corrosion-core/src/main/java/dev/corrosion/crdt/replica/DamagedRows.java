package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.Sql;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads what is left of the rows of a damaged database. A scan ends at a damaged page, so the records are then also read from their
 * other end, and from both ends of their index. Errors of the disk and the memory are passed on. One thread at a time.
 */
public final class DamagedRows implements AutoCloseable {

    private static final SiteStamp UNKNOWN = new SiteStamp(1, RowAssembler.NOBODY, 0, 0, "");

    private final Connection connection;
    private final PreparedStatements statements;
    private final List<ReplicatedTable> tables;
    private final Map<Long, ActorId> actors = new HashMap<>();
    private final RowLookup lookup;
    private boolean complete = true;

    /** Selects records. */
    public interface Filter {
        boolean test(ActorId actor, long version);
    }

    /** Takes the key of a row, possibly several times. */
    public interface Visitor {
        void accept(String table, byte[] pk) throws SQLException;
    }

    /** Reads the key from the current record of a query; empty if the record is not wanted. */
    private interface KeyReader {
        Optional<Key> read(ResultSet row) throws SQLException;
    }

    private interface Read<T> {
        @Nullable T run() throws SQLException;
    }

    /** @param table null for the parked changes, whose keys begin with their table */
    private record Records(String name, @Nullable String table, List<String> keys) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Key(String table, byte[] pk) {}

    public DamagedRows(Connection connection) throws SQLException {
        this.connection = connection;
        this.statements = new PreparedStatements(connection);
        List<CorrosionException> unreadable = new ArrayList<>();
        List<ReplicatedTable> found = tolerate(() -> ReplicatedTables.read(connection, unreadable::add));
        this.tables = found == null ? List.of() : found;
        this.lookup = new RowLookup(connection, tables);
        Boolean numbered = tolerate(() -> {
            PlainSql.forEach(
                    connection,
                    "SELECT id, actor FROM __corrosion_actor NOT INDEXED",
                    row -> actors.put(row.getLong(1), ActorId.of(row.getBytes(2))));
            return true;
        });
        complete = found != null && unreadable.isEmpty() && numbered != null;
    }

    public List<ReplicatedTable> tables() {
        return tables;
    }

    /** Returns the actor of the database; null if it is unreadable. */
    public @Nullable ActorId owner() throws SQLException {
        return tolerate(() -> Identity.current(connection));
    }

    /** Returns the actor that a copied database had before it started with the damage; null if there is none. */
    public @Nullable ActorId previousOwner() throws SQLException {
        return tolerate(() -> Identity.previousIfAny(connection));
    }

    /** Returns the versions of the database; null if they are unreadable. */
    public @Nullable Map<ActorId, ActorVersions> holds() throws SQLException {
        ActorId owner = owner();
        if (owner == null) {
            return null;
        }
        return tolerate(() ->
                Ledger.load(connection, owner, Identity.lastVersion(connection)).snapshot());
    }

    /** Returns no horizon if it is unreadable. */
    public Horizon horizon() throws SQLException {
        return Objects.requireNonNullElse(tolerate(() -> Tombstones.horizon(statements)), Horizon.NONE);
    }

    /** Visits the rows that have a selected record. */
    public void forEachKey(Filter filter, Visitor visitor) throws SQLException {
        List<Records> all = new ArrayList<>();
        for (ReplicatedTable table : tables) {
            List<String> keys = IntStream.range(0, table.key().size())
                    .mapToObj(ClockTables::key)
                    .toList();
            all.add(new Records(ClockTables.rows(table.id()), table.name(), keys));
            all.add(new Records(ClockTables.cells(table.id()), table.name(), keys));
        }
        all.add(new Records(ParkedChanges.TABLE, null, List.of("tbl", "pk")));
        for (Records records : all) {
            String index = " INDEXED BY " + records.name() + "_version";
            List<String> stamp = List.of("actor", "version", "seq");
            if (!scan(records, "", records.keys(), "", filter, visitor)
                    && !scan(records, index, stamp, "", filter, visitor)) {
                complete = false;
                scan(records, "", records.keys(), " DESC", filter, visitor);
                scan(records, index, stamp, " DESC", filter, visitor);
            }
        }
    }

    /** Visits the rows of the tables themselves, which need no clock for that. */
    public void forEachRow(Visitor visitor) throws SQLException {
        for (ReplicatedTable table : tables) {
            String select = "SELECT " + Sql.names(table.key()) + " FROM " + SqlNames.quote(table.name());
            String backwards = select + " ORDER BY " + Sql.list(table.key(), key -> SqlNames.quote(key) + " DESC");
            KeyReader reader = row -> Optional.of(new Key(
                    table.name(),
                    PackedKey.pack(SqlValues.readAll(row, 1, table.key().size()))));
            if (!scan(select, reader, visitor)) {
                scan(backwards, reader, visitor);
            }
        }
    }

    private boolean scan(
            Records records, String index, List<String> order, String direction, Filter filter, Visitor visitor)
            throws SQLException {
        String select = "SELECT actor, version, " + String.join(", ", records.keys()) + " FROM " + records.name()
                + index + " ORDER BY " + String.join(direction + ", ", order) + direction;
        return scan(select, row -> key(records, row, filter), visitor);
    }

    /** Returns whether it has reached the end. */
    private boolean scan(String select, KeyReader reader, Visitor visitor) throws SQLException {
        ResultSet rows = tolerate(() -> statements.query(select));
        if (rows == null) {
            return false;
        }
        boolean intact = true;
        Boolean more = tolerate(rows::next);
        while (Boolean.TRUE.equals(more)) {
            Optional<Key> key = tolerate(() -> reader.read(rows));
            intact &= key != null;
            if (key != null && key.isPresent()) {
                visitor.accept(key.get().table(), key.get().pk());
            }
            more = tolerate(rows::next);
        }
        tolerate(() -> {
            rows.close();
            return true;
        });
        return intact && more != null;
    }

    private Optional<Key> key(Records records, ResultSet row, Filter filter) throws SQLException {
        ActorId actor = row.getObject(1) == null ? null : actors.get(row.getLong(1));
        if (actor == null || !filter.test(actor, row.getLong(2))) {
            return Optional.empty();
        }
        return Optional.of(
                records.table() == null
                        ? new Key(Objects.requireNonNull(row.getString(3)), Objects.requireNonNull(row.getBytes(4)))
                        : new Key(
                                records.table(),
                                PackedKey.pack(
                                        SqlValues.readAll(row, 3, records.keys().size()))));
    }

    /** Returns a row; null if any part of it is unreadable or has never arrived. */
    public @Nullable StoredRow find(String table, byte[] pk) throws SQLException {
        return tolerate(() -> {
            StoredRow row = lookup.find(table, pk);
            boolean hasColumns = ReplicatedTable.find(tables, table)
                    .filter(known -> !known.columns().isEmpty())
                    .isPresent();
            boolean lacksValues = hasColumns
                    && row.lives()
                    && row.cells().isEmpty()
                    && !row.writers().isEmpty();
            boolean lacksAuthor =
                    row.writers().stream().anyMatch(writer -> writer.site().equals(RowAssembler.NOBODY));
            return row.cl() <= 0 || lacksValues || lacksAuthor || IncompleteRows.contains(statements, table, pk)
                    ? null
                    : row;
        });
    }

    /**
     * Returns a row whose values are readable although its clocks are not; otherwise null. It gets the lowest clocks, so that the real
     * ones of another node win. A row whose clocks are merely absent does not count, since its key may be what is damaged.
     */
    public @Nullable StoredRow withoutClocks(String table, byte[] pk) throws SQLException {
        ReplicatedTable known = ReplicatedTable.find(tables, table).orElse(null);
        if (known == null || tolerate(() -> lookup.find(table, pk)) != null) {
            return null;
        }
        String select = UserTable.select(known);
        return tolerate(() -> {
            try (ResultSet row = statements.bound(select, PackedKey.unpack(pk)).executeQuery()) {
                if (!row.next()) {
                    return null;
                }
                Map<String, Cell> cells = new LinkedHashMap<>();
                for (String column : known.wireColumns()) {
                    cells.put(column, new Cell(column, UNKNOWN, SqlValues.read(row, cells.size() + 1)));
                }
                return new StoredRow(1, null, List.of(), cells);
            }
        });
    }

    /** Returns whether {@link #forEachKey} has seen all records. */
    public boolean isComplete() {
        return complete;
    }

    /** Returns null if the damage prevents the read. Garbage in a record may cause any exception. */
    private static <T> @Nullable T tolerate(Read<T> read) throws SQLException {
        try {
            return read.run();
        } catch (SQLException e) {
            if (SqlErrors.isCausedByContent(e)) {
                return null;
            }
            throw e;
        } catch (RuntimeException e) {
            return null;
        }
    }

    @Override
    public void close() throws SQLException {
        tolerate(() -> {
            try (lookup) {
                statements.close();
            }
            return true;
        });
    }
}
