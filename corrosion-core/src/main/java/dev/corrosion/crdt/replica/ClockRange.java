package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.Sql;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Bounded range of records of one row table in primary key order. Valid within the transaction that created it. */
final class ClockRange {

    private final ClockTables clock;

    /** Exclusive lower bound; empty for the first record. */
    private final List<ScanPosition.Part> after;

    /** Inclusive upper bound; empty for the last record. */
    private final List<ScanPosition.Part> upTo;

    private ClockRange(ClockTables clock, List<ScanPosition.Part> after, List<ScanPosition.Part> upTo) {
        this.clock = clock;
        this.after = after;
        this.upTo = upTo;
    }

    /**
     * Returns the records after a position.
     *
     * @param from start position if it is in this table; otherwise the range starts with the first record
     * @param records maximum number of records
     */
    static ClockRange of(PreparedStatements statements, ReplicatedTable table, ScanPosition from, int records)
            throws SQLException {
        // The number may have been assigned to a new table with another key since the position was taken.
        boolean fits =
                from.table() == table.id() && from.key().size() == table.key().size();
        List<ScanPosition.Part> after = fits ? from.key() : List.of();
        ClockRange rest = new ClockRange(new ClockTables(table), after, List.of());
        return new ClockRange(rest.clock, after, rest.key(statements, records));
    }

    ReplicatedTable table() {
        return clock.table();
    }

    /** Returns the name of the row table. */
    String rows() {
        return clock.rows();
    }

    /** Returns the position after this range: in this table, or in the next. */
    ScanPosition next() {
        long table = clock.table().id();
        return upTo.isEmpty() ? ScanPosition.before(table + 1) : new ScanPosition(table, upTo);
    }

    /** Returns the key of the n-th record; empty if there are fewer. */
    private List<ScanPosition.Part> key(PreparedStatements statements, int n) throws SQLException {
        int parts = clock.table().key().size();
        String values = IntStream.range(0, parts)
                .mapToObj(ClockTables::key)
                .map(key -> "iif(typeof(" + key + ") = 'text', CAST(" + key + " AS BLOB), " + key + "), typeof(" + key
                        + ") = 'text'")
                .collect(Collectors.joining(", "));
        PreparedStatement select = statements.get(
                "SELECT " + values + " FROM " + rows() + where() + " ORDER BY " + clock.keys() + " LIMIT 1 OFFSET ?");
        select.setInt(SqlValues.bindAll(select, 1, bounds()), n - 1);
        List<ScanPosition.Part> key = new ArrayList<>(parts);
        try (ResultSet row = select.executeQuery()) {
            if (row.next()) {
                for (int i = 1; i <= 2 * parts; i += 2) {
                    key.add(new ScanPosition.Part(
                            Objects.requireNonNull(SqlValues.read(row, i)), row.getBoolean(i + 1)));
                }
            }
        }
        return key;
    }

    /** Selects the tombstones in this range. */
    ResultSet tombstones(PreparedStatements statements, String columns) throws SQLException {
        String select = "SELECT " + columns + " FROM " + rows() + where() + " AND " + ClockTables.IS_TOMBSTONE;
        return statements.bound(select, bounds()).executeQuery();
    }

    private String where() {
        return " WHERE true" + Sql.andKey(clock.keys(), " > ", after) + Sql.andKey(clock.keys(), " <= ", upTo);
    }

    /** Returns the parameters of {@link #where}. */
    private List<Object> bounds() {
        return Stream.concat(after.stream(), upTo.stream())
                .map(ScanPosition.Part::value)
                .toList();
    }
}
