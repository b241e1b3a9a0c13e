package dev.corrosion.crdt.replica;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The statements that merge {@link StagedRows}. They write only rows that follow all records here, and leave the records that the
 * {@link Triggers} of their author have left. Unless a method says otherwise, the parameters are the actor, the version and the timestamp.
 *
 * <p>The fields of a row are its causal length, its stamps and its values. An update has a stamp for each column, which is NULL if the cell was
 * not written. An insert or a deletion has one stamp.
 *
 * <p>A plus before a staged key keeps SQLite from scanning the large table to search in the staged one. OR FAIL saves the journal of a statement.
 */
final class SetSql {

    static final int CAUSAL_LENGTH = 0;

    private static final String CL = staged(CAUSAL_LENGTH);

    private final ClockTables clock;
    private final ReplicatedTable table;
    private final StagedRows staged;
    private final List<String> columns;
    private final int firstValue;
    private final String fromSorted;

    SetSql(ClockTables clock, StagedRows staged, List<String> columns, int firstValue) {
        this.clock = clock;
        this.table = clock.table();
        this.staged = staged;
        this.columns = columns;
        this.firstValue = firstValue;
        this.fromSorted = " FROM " + staged.byKey() + " AS s";
    }

    /** Returns the field with the column version of a stamp. */
    static int colVersion(int stamp) {
        return 1 + 2 * stamp;
    }

    /** Returns the field with the seq of a stamp. */
    static int seq(int stamp) {
        return 2 + 2 * stamp;
    }

    private static String staged(int field) {
        return "s." + StagedRows.field(field);
    }

    /** Returns the number that a staged column has in the clock. */
    int id(int column) {
        return Objects.requireNonNull(clock.id(columns.get(column)));
    }

    private String quoted(int column) {
        return quote(table.names().local(columns.get(column)));
    }

    private String eachColumn(String separator, IntFunction<String> part) {
        return IntStream.range(0, columns.size()).mapToObj(part).collect(Collectors.joining(separator));
    }

    /**
     * Removes the updates that {@link ConflictOrder} must decide or that concern another life, and selects their positions. It also removes the first write
     * of a cell, unless it clearly follows the insert: it may name that insert better than the records do (R8).
     */
    String removeConflictingUpdates() {
        String followsInsert = "r.cl > 1 OR (r.cv = 1 AND iif(r.actor = ?1, r.version < ?2, r.ts < ?3) AND "
                + storedVersion(ClockTables.SENTINEL) + " IS NULL)";
        String follows = eachColumn(" AND ", i -> {
            String received = staged(colVersion(i));
            return "(" + received + " IS NULL OR (" + received + " > coalesce(" + storedVersion(id(i)) + ", iif(r.n > "
                    + id(i) + ", r.cv, 0)) AND (" + received + " > 1 OR " + followsInsert + ")))";
        });
        return remove("IS NULL", "r.cl = " + CL + " AND r.actor IS NOT NULL AND " + follows);
    }

    /** No update follows a cell that may have shares, since only the merge of single rows drops these. */
    private String storedVersion(int id) {
        return "(SELECT iif(c.ts < '', c.cv, " + Long.MAX_VALUE + ") FROM " + clock.cells() + " c WHERE "
                + clock.sameKeys("c.", "+s.") + " AND c.col = " + id + ")";
    }

    /**
     * Removes the inserts or deletions that are not later than their row here, and selects their positions. It also removes those of rows that may be
     * hidden or collected. The parameter is the floor of the table.
     */
    String removeConflictingLives() {
        return remove("IS NOT NULL", "(r.cl >= " + CL + " OR r.actor IS NULL OR (r.cl % 2 = 0 AND " + CL + " <= ?1))");
    }

    /** Selects a cell that an actor has updated after a version, which are the parameters. */
    String selectUpdate() {
        return "SELECT 1 FROM " + clock.cells() + " WHERE actor = ?1 AND version > ?2 LIMIT 1";
    }

    /** Removes the rows that have such a cell, and selects their positions. */
    String removeUpdated() {
        return remove(
                "IS NOT NULL",
                "EXISTS (SELECT 1 FROM " + clock.cells() + " c WHERE " + clock.sameKeys("c.", "r.")
                        + " AND +c.actor = ?1 AND c.version > ?2)");
    }

    private String remove(String test, String condition) {
        return "DELETE" + fromSorted + " WHERE (SELECT 1 FROM " + clock.rows() + " r WHERE "
                + clock.sameKeys("r.", "+s.") + " AND " + condition + ") " + test + " RETURNING position";
    }

    String putCells(int column) {
        String version = staged(colVersion(column));
        return putCells(id(column), version, staged(seq(column)), version + " IS NOT NULL");
    }

    /** Records the sentinels of first lives, which the stamp of a row does not imply. */
    String putFirstSentinels() {
        return putCells(ClockTables.SENTINEL, "1", staged(seq(0)) + " - 1", CL + " = 1");
    }

    private String putCells(int id, String version, String seq, String condition) {
        return "INSERT OR FAIL INTO " + clock.cells() + " (" + clock.keys() + ", " + ClockTables.CELL_COLUMNS
                + ") SELECT " + clock.keys() + ", " + id + ", " + version + ", ?1, ?2, " + seq + ", ?3" + fromSorted
                + " WHERE " + condition + " ON CONFLICT DO UPDATE SET cv = excluded.cv," + Triggers.STAMP;
    }

    String putRows(boolean firstLives) {
        return "INSERT OR FAIL INTO " + clock.rows() + " (" + clock.keys() + ", " + ClockTables.ROW_COLUMNS
                + ") SELECT " + clock.keys() + ", " + CL + ", " + (columns.isEmpty() ? 0 : clock.width()) + ", "
                + staged(colVersion(0)) + ", ?1, ?2, " + staged(seq(0)) + ", ?3" + fromSorted
                + (firstLives
                        ? ""
                        : " WHERE true ON CONFLICT DO UPDATE SET cl = excluded.cl, n = excluded.n, cv = excluded.cv,"
                                + Triggers.STAMP);
    }

    /** Has no parameters, like the following statements. */
    String deleteCells() {
        return delete(clock.cells(), clock.keys());
    }

    String deleteFromTable() {
        return delete(quote(table.name()), Sql.names(table.key()));
    }

    private String delete(String from, String key) {
        return "DELETE FROM " + from + " WHERE (" + key + ") IN (SELECT " + clock.keys("+s.") + fromSorted + ")";
    }

    /** OR ABORT overrides the ON CONFLICT clauses of the table, as in {@link UserTable}. */
    String updateTable() {
        String assignments = eachColumn(
                ", ",
                i -> quoted(i) + " = iif(" + staged(colVersion(i)) + " IS NULL, t." + quoted(i) + ", "
                        + staged(firstValue + i) + ")");
        return "UPDATE OR ABORT " + quote(table.name()) + " AS t SET " + assignments + fromSorted + " WHERE "
                + clock.sameKey("+s.", "t.");
    }

    /**
     * Inserts in the order of the author, so that rows which were written together share pages.
     *
     * @param all whether no row was removed
     */
    String insertIntoTable(boolean all) {
        return "INSERT OR ABORT INTO " + quote(table.name()) + " (" + Sql.names(table.key())
                + eachColumn("", i -> ", " + quoted(i)) + ") SELECT " + clock.keys()
                + eachColumn("", i -> ", " + staged(firstValue + i)) + " FROM " + staged.byPosition() + " AS s"
                + (all ? "" : " WHERE position IN (SELECT position" + fromSorted + ")") + " ORDER BY position";
    }
}
