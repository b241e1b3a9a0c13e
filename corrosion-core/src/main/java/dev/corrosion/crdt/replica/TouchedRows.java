package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows that versions have touched, according to the clocks: rows and cells whose last change belongs to them.
 * Whatever a later version has changed again is found with that version. On any connection whose snapshot contains the
 * versions; one thread at a time.
 */
public final class TouchedRows {

    /** Receives the touched rows and cells. */
    public interface Visitor {

        /** A row was created, deleted or changed by a version. The key is in the order of the table's declaration. */
        void row(ReplicatedTable table, List<@Nullable Object> key, long version);

        /** A cell of an existing row was changed. */
        void cell(ReplicatedTable table, List<@Nullable Object> key, String column, long version);
    }

    /** @param column null if the row itself was touched */
    private record Touched(
            ReplicatedTable table,
            List<@Nullable Object> key,
            @Nullable String column,
            long version) {

        void tell(Visitor visitor) {
            if (column == null) {
                visitor.row(table, key, version);
            } else {
                visitor.cell(table, key, column, version);
            }
        }
    }

    private record Queries(String rows, String cells, Map<Integer, String> columns) {

        static Queries of(ReplicatedTable table) {
            ClockTables clock = new ClockTables(table);
            String range = " WHERE actor = ? AND version BETWEEN ? AND ? ORDER BY version LIMIT ?";
            Map<Integer, String> columns = new HashMap<>();
            for (int i = 0; i < table.columns().size(); i++) {
                columns.put(table.columnIds().get(i), table.columns().get(i));
            }
            return new Queries(
                    "SELECT " + clock.keys() + ", version FROM " + clock.rows() + " INDEXED BY " + clock.rows()
                            + "_version" + range,
                    "SELECT " + clock.keys("c.") + ", c.version, c.col, (SELECT r.n = 0 AND r.version IS NULL FROM "
                            + clock.rows() + " r WHERE " + clock.sameKeys("r.", "c.") + ") FROM " + clock.cells()
                            + " c INDEXED BY " + clock.cells() + "_version" + range,
                    columns);
        }
    }

    private final Map<ReplicatedTable, Queries> queries = new HashMap<>();
    private final Map<ActorId, Long> numbers = new HashMap<>();

    /** Size of the cache of actor numbers. */
    private static final int MAX_NUMBERS = 10_000;

    /**
     * Visits everything touched by versions of an actor, in the order of the versions.
     *
     * @param statements prepared statements of the connection to read
     * @param limit maximum number of records read per table
     * @return tables with more records than that
     */
    public List<ReplicatedTable> visit(
            PreparedStatements statements,
            Collection<ReplicatedTable> tables,
            ActorId actor,
            long first,
            long last,
            int limit,
            Visitor visitor)
            throws SQLException {
        Long number = number(statements, actor);
        if (number == null) {
            return List.of(); // an actor without a number has no records
        }
        List<ReplicatedTable> more = new ArrayList<>();
        List<Touched> touched = new ArrayList<>();
        for (ReplicatedTable table : tables) {
            Queries known = queries.computeIfAbsent(table, Queries::of);
            int before = touched.size();
            try (ResultSet rows = statements.query(known.rows(), number, first, last, limit)) {
                read(rows, table, null, touched);
            }
            try (ResultSet cells = statements.query(known.cells(), number, first, last, limit)) {
                read(cells, table, known, touched);
            }
            if (touched.size() - before >= limit) {
                more.add(table);
            }
        }
        if (first < last) {
            touched.sort(Comparator.comparingLong(Touched::version));
        }
        touched.forEach(one -> one.tell(visitor));
        return more;
    }

    /** Clears the caches after a change of the schema or the database. */
    public void forget() {
        queries.clear();
        numbers.clear();
    }

    /**
     * @param cells queries that know the columns, if these are cell records; a sentinel among them belongs to the row
     */
    private static void read(ResultSet records, ReplicatedTable table, @Nullable Queries cells, List<Touched> touched)
            throws SQLException {
        int width = table.key().size();
        while (records.next()) {
            List<@Nullable Object> key = SqlValues.readAll(records, 1, width);
            long version = records.getLong(width + 1);
            // A cell may have arrived before the change that created its row, and so have created the row.
            String column = cells == null || records.getBoolean(width + 3)
                    ? null
                    : cells.columns().get(records.getInt(width + 2));
            touched.add(new Touched(table, key, column, version));
        }
    }

    private @Nullable Long number(PreparedStatements statements, ActorId actor) throws SQLException {
        Long known = numbers.get(actor);
        if (known == null) {
            PreparedStatement select = statements.get("SELECT id FROM __corrosion_actor WHERE actor = ?");
            select.setBytes(1, actor.bytes());
            try (ResultSet row = select.executeQuery()) {
                if (!row.next()) {
                    return null;
                }
                known = row.getLong(1);
            }
            if (numbers.size() == MAX_NUMBERS) {
                numbers.clear();
            }
            numbers.put(actor, known);
        }
        return known;
    }
}
