package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Looks up single rows with their records, also those of parked columns and tables (A2). On any connection. */
public final class RowLookup implements AutoCloseable {

    private static final String ACTOR = "(SELECT a.actor FROM __corrosion_actor a WHERE a.id = r.actor)";

    private final PreparedStatements statements;
    private final List<ReplicatedTable> tables;

    private final Map<String, TableChanges> prepared = new HashMap<>();

    /** Transaction that has left a record. */
    public record Origin(ActorId actor, long version, String ts) {}

    /** Cell that has been written. */
    public record Cell(@Nullable Object value, long colVersion, Origin origin, long seq) {

        /** Returns whether this cell changes the value or the column version of another. */
        public boolean beats(@Nullable Cell other) {
            return other == null || ConflictOrder.compare(colVersion, value, other.colVersion, other.value) > 0;
        }

        private boolean precedes(Cell other) {
            return origin.actor().equals(other.origin.actor())
                    && (origin.version() == other.origin.version()
                            ? seq < other.seq
                            : origin.version() < other.origin.version());
        }
    }

    /**
     * Latest life of a row.
     *
     * @param cl causal length; 0 if the row is unknown
     * @param creation transaction that began this life, or deleted the row; null if the records do not tell any more
     * @param writers transactions that have written its cells last
     * @param cells cells that have been written, by column
     */
    public record Found(long cl, @Nullable Origin creation, Set<Origin> writers, Map<String, Cell> cells) {

        /** A row of which a database has no record. */
        public static final Found NONE = new Found(0, null, Set.of(), Map.of());

        public boolean lives() {
            return cl % 2 == 1;
        }

        /** Returns the identity of this life, which stays the same when the row is recorded again. */
        public RowHistory history() {
            RowHistory earlier = creation == null || !lives() ? null : RowHistory.parse(creation.ts());
            return earlier == null ? new RowHistory(cl, creation) : earlier;
        }

        /** Returns whether the row was recorded again with a higher causal length. */
        public boolean isRaised() {
            return history().firstLength() < cl;
        }
    }

    /** Collects the records of a row. */
    private static final class Life {
        long cl;

        @Nullable Origin creation;

        final Set<Origin> writers = new HashSet<>();
        final Map<String, Cell> cells = new LinkedHashMap<>();
    }

    public RowLookup(Connection connection, List<ReplicatedTable> tables) {
        this.statements = new PreparedStatements(connection);
        this.tables = tables;
    }

    /** Returns what the database has of the row with this packed key. */
    public Found find(String table, byte[] pk) throws SQLException {
        Life life = new Life();
        List<@Nullable Object> key = PackedKey.unpack(pk);
        TableChanges known = prepared.computeIfAbsent(table, name -> ReplicatedTable.find(tables, name)
                .map(found -> new TableChanges(statements, found))
                .orElse(null));
        if (known != null && !known.hasOtherKey(pk)) {
            Map<Integer, Cell> written = readClocks(known.clock(), key, life);
            readValues(known.clock().table(), key, written, life);
        }
        life = withParked(table, pk, life);
        Origin creation = life.creation == null ? insert(life.cells.values()) : life.creation;
        return new Found(life.cl, creation, life.writers, life.cells);
    }

    /** A cell that was written once is left of the insert, unless it follows an update: then its column was added later. */
    private static @Nullable Origin insert(Collection<Cell> cells) {
        return cells.stream()
                .filter(cell -> cell.colVersion() == 1
                        && cells.stream().noneMatch(other -> other.colVersion() > 1 && other.precedes(cell)))
                .map(Cell::origin)
                .findFirst()
                .orElse(null);
    }

    /** Returns the records of the cells by their numbers, without values. */
    private Map<Integer, Cell> readClocks(ClockTables clock, List<@Nullable Object> key, Life life)
            throws SQLException {
        Map<Integer, Cell> written = new HashMap<>();
        String where = " r WHERE " + clock.isKey("r.");
        try (ResultSet row =
                query("SELECT " + ACTOR + ", version, cl, n, cv, ts, seq FROM " + clock.rows() + where, key)) {
            if (!row.next()) {
                return written;
            }
            life.cl = row.getLong(3);
            int cells = row.getInt(4);
            if (row.getBytes(1) != null) {
                Cell first = new Cell(null, row.getLong(5), origin(row), row.getLong(7));
                IntStream.range(0, cells).forEach(id -> written.put(id, first));
                life.writers.add(origin(row));
                // The stamp is that of an update if nothing of the insert has arrived, or an earlier version has merged
                // it.
                if (cells == 0 || life.cl > 1 || row.getLong(5) == 1) {
                    life.creation = origin(row);
                }
            }
        }
        try (ResultSet row =
                query("SELECT " + ACTOR + ", version, col, cv, ts, seq FROM " + clock.cells() + where, key)) {
            while (row.next()) {
                if (row.getInt(3) == ClockTables.SENTINEL) {
                    life.creation = origin(row);
                } else {
                    written.put(row.getInt(3), new Cell(null, row.getLong(4), origin(row), row.getLong(6)));
                    life.writers.add(origin(row));
                }
            }
        }
        return written;
    }

    private void readValues(ReplicatedTable table, List<@Nullable Object> key, Map<Integer, Cell> written, Life life)
            throws SQLException {
        if (written.isEmpty() || table.columns().isEmpty()) {
            return;
        }
        String isKey = Sql.equalTo(table.key());
        try (ResultSet row = query(
                "SELECT " + Sql.names(table.columns()) + " FROM " + SqlNames.quote(table.name()) + " WHERE " + isKey,
                key)) {
            if (row.next()) {
                for (int i = 0; i < table.columns().size(); i++) {
                    Cell cell = written.get(table.columnIds().get(i));
                    if (cell != null) {
                        life.cells.put(
                                table.columns().get(i),
                                new Cell(SqlValues.read(row, i + 1), cell.colVersion(), cell.origin(), cell.seq()));
                    }
                }
            }
        }
    }

    private Life withParked(String table, byte[] pk, Life inTable) throws SQLException {
        Life life = inTable;
        try (ResultSet row = query(
                "SELECT " + ACTOR + ", version, cl, cid, cv, val, ts, seq FROM " + DeferredChanges.TABLE
                        + " r WHERE tbl = ? AND pk = ? ORDER BY cl, cid",
                Arrays.asList(table, pk))) {
            while (row.next()) {
                if (row.getLong(3) > life.cl) {
                    life = new Life();
                    life.cl = row.getLong(3);
                }
                if (row.getLong(3) < life.cl) {
                    continue;
                }
                if (row.getString(4).equals(Change.SENTINEL)) {
                    life.creation = origin(row);
                } else {
                    life.writers.add(origin(row));
                    life.cells.merge(
                            row.getString(4),
                            new Cell(SqlValues.read(row, 6), row.getLong(5), origin(row), row.getLong(8)),
                            (shown, parked) -> parked.beats(shown) ? parked : shown);
                }
            }
        }
        return life;
    }

    private static Origin origin(ResultSet row) throws SQLException {
        return new Origin(ActorId.of(row.getBytes(1)), row.getLong(2), String.valueOf(row.getString("ts")));
    }

    private ResultSet query(String sql, List<@Nullable Object> parameters) throws SQLException {
        return statements.bound(sql, parameters).executeQuery();
    }

    @Override
    public void close() throws SQLException {
        statements.close();
    }
}
