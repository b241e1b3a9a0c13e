package dev.corrosion.crdt.compare;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.SiteStamp;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.replica.ClockTables;
import dev.corrosion.crdt.replica.HiddenRows;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a table with their records in key order: rows that have a record, whether they exist or not, and
 * existing rows without one. For one thread and one snapshot.
 */
public final class RowReader {

    /** Used for an actor that a record names but that is unknown: no node has versions of it. */
    private static final ActorId NOBODY = new ActorId(new UUID(0, 0));

    /** Columns between those of the key and the user's. */
    private static final int FIXED = 9;

    private final Connection connection;
    private final ComparedTable table;
    private final RowHash hash;
    private final Map<Long, ActorId> actors = new HashMap<>();

    public RowReader(Connection connection, ComparedTable table) {
        this.connection = connection;
        this.table = table;
        this.hash = new RowHash(table.name());
    }

    /**
     * Reads the first rows of a range. Deleted rows whose tombstones may have been collected are left out.
     *
     * @param horizon limit up to which tombstones may have been collected
     * @param maxRows maximum number of rows
     * @param maxBytes maximum number of bytes beyond the first row
     * @throws IllegalArgumentException if a key of the range does not fit the table
     */
    public RowPage page(KeyRange range, Horizon horizon, int maxRows, long maxBytes) throws SQLException {
        List<RowDigest> rows = new ArrayList<>();
        RowKey read = range.after();
        long bytes = 0;
        int looked = 0;
        try (PreparedStatement select = select(bounds(range));
                ResultSet result = select.executeQuery()) {
            while (result.next()) {
                if (looked == maxRows || (looked > 0 && bytes >= maxBytes)) {
                    return new RowPage(rows, read, false, bytes);
                }
                RowState row = read(result);
                looked++;
                bytes += row.estimatedBytes();
                read = row.key();
                if (isCompared(row, horizon)) {
                    rows.add(new RowDigest(row.key(), hash.of(row)));
                }
            }
        }
        return new RowPage(rows, range.upTo(), true, bytes);
    }

    /** Reads everything about one row. */
    public RowState row(RowKey key) throws SQLException {
        try (PreparedStatement select = select(List.of(new Bound(" = ", parts(key))));
                ResultSet result = select.executeQuery()) {
            return result.next() ? read(result) : RowState.nothing(key, table.columns());
        }
    }

    /** Returns whether all nodes must have the row in common. */
    private boolean isCompared(RowState row, Horizon horizon) {
        if (row.present() && !row.lives()) {
            return true;
        }
        if (row.lives()) {
            return !table.isPartial() || row.isRecorded();
        }
        return !row.isCollected(table.name(), horizon);
    }

    private record Bound(String operator, List<ScanPosition.Part> key) {}

    private List<Bound> bounds(KeyRange range) {
        List<Bound> bounds = new ArrayList<>();
        if (!range.after().isNone()) {
            bounds.add(new Bound(" > ", parts(range.after())));
        }
        if (!range.upTo().isNone()) {
            bounds.add(new Bound(" <= ", parts(range.upTo())));
        }
        return bounds;
    }

    private List<ScanPosition.Part> parts(RowKey key) {
        List<ScanPosition.Part> parts = PackedKey.parts(key.packed());
        if (parts.size() != table.key().size()) {
            throw new IllegalArgumentException(
                    "a key of " + parts.size() + " columns, where " + table.name() + " has " + table.key());
        }
        return parts;
    }

    /** Both parts are read in index order, so SQLite merges them without sorting. */
    private PreparedStatement select(List<Bound> bounds) throws SQLException {
        int keys = table.key().size();
        String clockKeys = IntStream.range(0, keys)
                .mapToObj(i -> "r." + ClockTables.key(i))
                .collect(Collectors.joining(", "));
        String userKeys = Sql.list(table.key(), column -> "t." + SqlNames.quote(column));
        String same = IntStream.range(0, keys)
                .mapToObj(i -> "r." + ClockTables.key(i) + " = t."
                        + SqlNames.quote(table.key().get(i)))
                .collect(Collectors.joining(" AND "));
        String sameCell = IntStream.range(0, keys)
                .mapToObj(i -> "c." + ClockTables.key(i) + " = r." + ClockTables.key(i))
                .collect(Collectors.joining(" AND "));
        String values = table.columns().stream()
                .map(column -> ", t." + SqlNames.quote(column))
                .collect(Collectors.joining());
        String user = SqlNames.quote(table.name());
        String sql = "SELECT " + clockKeys + ", r.cl, r.n, r.cv, r.actor, r.version, r.seq, hex(r.ts), "
                + "(SELECT group_concat(printf('%d %d %d %d %d %s', c.col, c.cv, c.actor, c.version, c.seq, hex(c.ts)))"
                + " FROM " + ClockTables.cells(table.id()) + " c WHERE " + sameCell + "), t."
                + SqlNames.quote(table.key().get(0)) + " IS NOT NULL" + values + " FROM " + ClockTables.rows(table.id())
                + " r LEFT JOIN " + user + " t ON " + same + " WHERE 1" + where(bounds, clockKeys)
                + " UNION ALL SELECT " + userKeys + ", 0, 0, NULL, NULL, NULL, NULL, NULL, NULL, 1" + values + " FROM "
                + user + " t WHERE NOT EXISTS (SELECT 1 FROM " + ClockTables.rows(table.id()) + " r WHERE " + same
                + ") AND "
                + table.key().stream()
                        .map(column -> "t." + SqlNames.quote(column) + " IS NOT NULL")
                        .collect(Collectors.joining(" AND "))
                + where(bounds, userKeys) + " ORDER BY "
                + IntStream.rangeClosed(1, keys).mapToObj(Integer::toString).collect(Collectors.joining(", "));
        PreparedStatement select = connection.prepareStatement(sql);
        int index = 1;
        for (int half = 0; half < 2; half++) {
            for (Bound bound : bounds) {
                for (ScanPosition.Part part : bound.key()) {
                    SqlValues.bind(select, index++, part.value());
                }
            }
        }
        return select;
    }

    private static String where(List<Bound> bounds, String keys) {
        return bounds.stream()
                .map(bound -> Sql.andKey(keys, bound.operator(), bound.key()))
                .collect(Collectors.joining());
    }

    private RowState read(ResultSet row) throws SQLException {
        int keys = table.key().size();
        RowKey key = key(row, keys);
        long cl = row.getLong(keys + 1);
        int n = row.getInt(keys + 2);
        SiteStamp base = null;
        if (row.getObject(keys + 4) != null) {
            long cv = n == 0 ? cl : row.getLong(keys + 3);
            base = new SiteStamp(
                    cv,
                    actor(row.getLong(keys + 4)),
                    row.getLong(keys + 5),
                    row.getLong(keys + 6),
                    text(row.getString(keys + 7)));
        }
        Map<Integer, SiteStamp> apart = apart(row.getString(keys + 8));
        boolean present = row.getBoolean(keys + FIXED);
        if (!present && cl % 2 == 1 && base == null && apart.isEmpty()) {
            return hidden(key, cl);
        }
        SiteStamp sentinel = apart.getOrDefault(ClockTables.SENTINEL, sentinel(base, cl, n));
        List<RowState.Cell> cells = new ArrayList<>();
        for (int i = 0; i < table.columns().size(); i++) {
            int id = table.columnId(i);
            SiteStamp derived = base != null && id < n ? base.plus(id) : null;
            cells.add(new RowState.Cell(
                    table.columns().get(i),
                    apart.getOrDefault(id, derived),
                    SqlValues.read(row, keys + FIXED + 1 + i)));
        }
        return new RowState(key, cl, present, isRegular(cl, n, base, apart), sentinel, cells);
    }

    /** Returns a hidden row as the table would show it, so that it equals the copies of nodes that do. */
    private RowState hidden(RowKey key, long cl) throws SQLException {
        Map<String, Change> stored = new HashMap<>();
        for (Change change : HiddenRows.changes(connection, table.name(), key.packed())) {
            if (change.cl() == cl) {
                stored.put(change.cid(), change);
            }
        }
        List<RowState.Cell> cells = new ArrayList<>();
        for (int i = 0; i < table.columns().size(); i++) {
            Change change = stored.get(table.columns().get(i));
            cells.add(new RowState.Cell(table.columns().get(i), stamp(change), table.value(connection, i, change)));
        }
        return new RowState(key, cl, !stored.isEmpty(), !stored.isEmpty(), stamp(stored.get(Change.SENTINEL)), cells);
    }

    private static @Nullable SiteStamp stamp(@Nullable Change change) {
        return change == null ? null : change.stamp();
    }

    /** Returns the record of the sentinel that a row's stamp implies, see {@link ClockTables}. */
    private static @Nullable SiteStamp sentinel(@Nullable SiteStamp base, long cl, int n) {
        if (base == null || (n > 0 && cl == 1)) {
            return null;
        }
        return n == 0 ? base : base.plus(-1).withColVersion(cl);
    }

    private static boolean isRegular(long cl, int n, @Nullable SiteStamp base, Map<Integer, SiteStamp> apart) {
        SiteStamp own = apart.get(ClockTables.SENTINEL);
        if (own != null && own.colVersion() != cl) {
            return false;
        }
        boolean buried = n == 0 && base != null && apart.isEmpty();
        return cl % 2 == 1 ? base != null || !apart.isEmpty() : cl == 0 || buried;
    }

    private static RowKey key(ResultSet row, int keys) throws SQLException {
        List<ScanPosition.Part> parts = new ArrayList<>(keys);
        for (int i = 1; i <= keys; i++) {
            Object value = SqlValues.read(row, i);
            boolean isText = value instanceof String;
            parts.add(new ScanPosition.Part(isText || value == null ? row.getBytes(i) : value, isText));
        }
        return new RowKey(PackedKey.packParts(parts));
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
