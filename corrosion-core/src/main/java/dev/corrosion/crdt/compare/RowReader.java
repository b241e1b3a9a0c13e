package dev.corrosion.crdt.compare;

import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.replica.ClockTables;
import dev.corrosion.crdt.replica.RowAssembler;
import dev.corrosion.crdt.replica.StoredRow;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads the rows of a table with their records in key order: rows that have a record, whether they exist or not, and
 * existing rows without one. For one thread and one snapshot.
 */
public final class RowReader {

    private final Connection connection;
    private final ComparedTable table;
    private final RowHash hash;
    private final RowAssembler assembler;

    public RowReader(Connection connection, ComparedTable table) {
        this.connection = connection;
        this.table = table;
        this.assembler = new RowAssembler(connection);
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
        try (PreparedStatement select = select(bounds(shortened(range, maxRows)));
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

    /**
     * Cuts a range one record behind the end of a page. Before SQLite returns any row, it looks for the first one without
     * a record. Usually there is none, so each page would read all keys to the end of the range.
     */
    private KeyRange shortened(KeyRange range, int maxRows) throws SQLException {
        List<Bound> bounds = bounds(range);
        String sql = "SELECT " + clockKeys() + " FROM " + ClockTables.rows(table.id()) + " r WHERE 1"
                + where(bounds, clockKeys()) + " ORDER BY " + clockKeys() + " LIMIT 1 OFFSET " + maxRows;
        try (PreparedStatement select = PlainSql.prepare(connection, sql)) {
            SqlValues.bindAll(select, 1, values(bounds));
            try (ResultSet row = select.executeQuery()) {
                return row.next()
                        ? new KeyRange(range.after(), key(row, table.key().size()))
                        : range;
            }
        }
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
        String clockKeys = clockKeys();
        String userKeys = Sql.list(table.key(), column -> "t." + SqlNames.quote(column));
        String same = IntStream.range(0, keys)
                .mapToObj(i -> "r." + ClockTables.key(i) + " = t."
                        + SqlNames.quote(table.key().get(i)))
                .collect(Collectors.joining(" AND "));
        String values = table.localColumns().stream()
                .map(column -> ", t." + SqlNames.quote(column))
                .collect(Collectors.joining());
        String user = SqlNames.quote(table.name());
        String sql = "SELECT " + clockKeys + ", " + RowAssembler.columns(table.id(), keys) + ", t."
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
        PreparedStatement select = PlainSql.prepare(connection, sql);
        int secondHalf = SqlValues.bindAll(select, 1, values(bounds));
        SqlValues.bindAll(select, secondHalf, values(bounds));
        return select;
    }

    private String clockKeys() {
        return IntStream.range(0, table.key().size())
                .mapToObj(i -> "r." + ClockTables.key(i))
                .collect(Collectors.joining(", "));
    }

    private static List<Object> values(List<Bound> bounds) {
        return bounds.stream()
                .flatMap(bound -> bound.key().stream())
                .map(ScanPosition.Part::value)
                .toList();
    }

    private static String where(List<Bound> bounds, String keys) {
        return bounds.stream()
                .map(bound -> Sql.andKey(keys, bound.operator(), bound.key()))
                .collect(Collectors.joining());
    }

    private RowState read(ResultSet row) throws SQLException {
        int keys = table.key().size();
        RowKey key = key(row, keys);
        RowAssembler.Records records = assembler.read(row, keys);
        int presence = keys + RowAssembler.COLUMNS + 1;
        boolean present = row.getBoolean(presence);
        if (!present && records.isHidden()) {
            return hidden(key, records.cl());
        }
        List<RowState.Cell> cells = new ArrayList<>();
        for (int i = 0; i < table.columns().size(); i++) {
            cells.add(records.cell(table.columns().get(i), table.columnId(i), SqlValues.read(row, presence + 1 + i)));
        }
        return new RowState(key, records.cl(), present, records.isRegular(), records.sentinel(), cells);
    }

    /** Returns a hidden row as the table would show it, so that it equals the copies of nodes that do. */
    private RowState hidden(RowKey key, long cl) throws SQLException {
        StoredRow row = assembler.hidden(table.name(), key.packed(), cl);
        List<RowState.Cell> cells = new ArrayList<>();
        for (int i = 0; i < table.columns().size(); i++) {
            cells.add(table.converted(
                    connection, i, row.cells().get(table.columns().get(i))));
        }
        return new RowState(key, cl, row.lives(), row.lives(), row.creation(), cells);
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
}
