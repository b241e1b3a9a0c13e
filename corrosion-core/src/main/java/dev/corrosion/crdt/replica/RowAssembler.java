package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads the {@link ClockTables} of rows, and makes {@link StoredRow}s of them. On any connection; one thread at a time. */
public final class RowAssembler {

    /** Number of the {@link #columns}. */
    public static final int COLUMNS = 8;

    /** Stands for an actor that a record names but that is unknown: no node has versions of it. */
    static final ActorId NOBODY = new ActorId(new UUID(0, 0));

    private final Connection connection;
    private final Map<Long, ActorId> actors = new HashMap<>();

    public RowAssembler(Connection connection) {
        this.connection = connection;
    }

    /**
     * Records of one row, in the layout of the clock tables.
     *
     * @param base stamp of the row table, which applies to {@code n} cells
     * @param apart records of the cell table, by column number
     */
    public record Records(long cl, int n, @Nullable SiteStamp base, Map<Integer, SiteStamp> apart) {

        public @Nullable SiteStamp sentinel() {
            if (apart.containsKey(ClockTables.SENTINEL) || base == null || (n > 0 && cl == 1)) {
                return apart.get(ClockTables.SENTINEL);
            }
            return n == 0 ? base : base.plus(-1).withColVersion(cl);
        }

        public Cell cell(String column, int id, @Nullable Object value) {
            return new Cell(column, apart.getOrDefault(id, base != null && id < n ? base.plus(id) : null), value);
        }

        /** Returns whether the records have a layout that a node writes for a row that is not hidden. */
        public boolean isRegular() {
            SiteStamp own = apart.get(ClockTables.SENTINEL);
            if (own != null && own.colVersion() != cl) {
                return false;
            }
            boolean buried = n == 0 && base != null && apart.isEmpty();
            return cl % 2 == 1 ? !isHidden() : cl == 0 || buried;
        }

        /** Returns whether this is one of the {@link HiddenRows}. */
        public boolean isHidden() {
            return cl % 2 == 1 && base == null && apart.isEmpty();
        }

        /** Returns the row with those of these cells that have been written. */
        StoredRow with(List<Cell> cells) {
            // The stamp is that of an update if nothing of the insert has arrived, or an earlier release has merged it.
            SiteStamp creation = sentinel() == null && base != null && base.colVersion() == 1 ? base : sentinel();
            List<SiteStamp> writers = new ArrayList<>(base == null ? List.of() : List.of(base));
            apart.entrySet().stream()
                    .filter(record -> record.getKey() != ClockTables.SENTINEL)
                    .forEach(record -> writers.add(record.getValue()));
            Map<String, Cell> written = new LinkedHashMap<>();
            cells.stream().filter(cell -> cell.stamp() != null).forEach(cell -> written.put(cell.column(), cell));
            return new StoredRow(cl, creation, writers, written);
        }
    }

    /** Returns the SQL for the columns that {@link #read} needs, in a query of the row table as {@code r}. */
    public static String columns(long table, int keyColumns) {
        String sameKey = IntStream.range(0, keyColumns)
                .mapToObj(i -> "c." + ClockTables.key(i) + " = r." + ClockTables.key(i))
                .collect(Collectors.joining(" AND "));
        return "r.cl, r.n, r.cv, r.actor, r.version, r.seq, hex(r.ts), "
                + "(SELECT group_concat(printf('%d %d %d %d %d %s', c.col, c.cv, c.actor, c.version, c.seq, hex(c.ts)))"
                + " FROM " + ClockTables.cells(table) + " c WHERE " + sameKey + ")";
    }

    /** Reads the {@link #columns} that follow this number of other columns. */
    public Records read(ResultSet row, int after) throws SQLException {
        long cl = row.getLong(after + 1);
        int n = row.getInt(after + 2);
        SiteStamp base = row.getObject(after + 4) == null
                ? null
                : new SiteStamp(
                        n == 0 ? cl : row.getLong(after + 3),
                        actor(row.getLong(after + 4)),
                        row.getLong(after + 5),
                        row.getLong(after + 6),
                        text(row.getString(after + 7)));
        return new Records(cl, n, base, apart(row.getString(after + 8)));
    }

    /** Returns a hidden row from its parked changes. */
    public StoredRow hidden(String table, byte[] pk, long cl) throws SQLException {
        try (PreparedStatements statements = new PreparedStatements(connection)) {
            List<Change> parked = ParkedChanges.ofRow(statements, table, pk);
            return StoredRow.NONE.with(
                    parked.stream().filter(change -> change.cl() == cl).toList());
        }
    }

    private Map<Integer, SiteStamp> apart(@Nullable String list) throws SQLException {
        if (list == null) {
            return Map.of();
        }
        Map<Integer, SiteStamp> stamps = new HashMap<>();
        for (String cell : list.split(",", -1)) {
            String[] fields = cell.split(" ", -1);
            stamps.put(
                    Integer.valueOf(fields[0]),
                    new SiteStamp(
                            Long.parseLong(fields[1]),
                            actor(Long.parseLong(fields[2])),
                            Long.parseLong(fields[3]),
                            Long.parseLong(fields[4]),
                            text(fields[5])));
        }
        return stamps;
    }

    private static String text(@Nullable String hex) {
        return hex == null ? "" : new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
    }

    private ActorId actor(long number) throws SQLException {
        ActorId known = actors.get(number);
        if (known == null) {
            String select = "SELECT actor FROM __corrosion_actor WHERE id = ?";
            List<byte[]> found = PlainSql.list(connection, select, row -> row.getBytes(1), number);
            known = found.isEmpty() ? NOBODY : ActorId.of(found.get(0));
            actors.put(number, known);
        }
        return known;
    }
}
