package dev.corrosion.crdt.replica;

import static dev.corrosion.sql.SqlNames.literal;
import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Share;
import dev.corrosion.crdt.Sql;
import dev.corrosion.crdt.TableReader;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqliteMessages;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Triggers that record local writes to a table in its {@link ClockTables}.
 *
 * <p>Three properties of SQLite shape them. The OR clause of the user's statement overrides those inside triggers, so
 * inner inserts resolve conflicts with ON CONFLICT only. "Changed" is stricter than SQLite's {@code =}: types matter,
 * the collation of the column does not. And {@code UPDATE OF} compares names, so it must list the
 * names of the rowid if the key can be set under them.
 *
 * <p>They are temporary triggers ({@link InstalledTriggers}). SQLite runs those before the user's, so a trigger of the
 * user that writes the same row again finds it recorded. Among them it has no defined order, so one trigger records all
 * cells of an update, with seqs in the order of the columns. A table in which the latest write wins is the exception: only
 * a column's own trigger knows that it was set.
 */
final class Triggers {

    /**
     * SQL function that returns whether the write must be recorded. Fails outside of a transaction of the node, and for
     * invalid text ({@link WrittenText}); its arguments are the text, the table and the column. Without arguments it is the
     * condition of the user's triggers, which a transaction may skip.
     */
    static final String RECORDING = InternalTables.PREFIX + "recording";

    /** Like {@link #RECORDING}, but checks and notes nothing. It returns 0, 1 or {@link #WITH_INCREMENTS}. */
    static final String LOCAL = InternalTables.PREFIX + "local";

    /** The running statement has calculated increments, see {@link LocalIncrements}. */
    static final int WITH_INCREMENTS = 2;

    /** SQL function that returns whether the running statement has calculated increments. */
    static final String ADDING = InternalTables.PREFIX + "adding";

    /**
     * Like {@link #SEQ}, and checks a text like {@link #RECORDING}. Each argument costs a call from Java into SQLite, so the
     * second has the table, the number of seqs, and the column plus 2, in fields of {@link #FIELD_BITS}.
     */
    static final String WRITTEN = InternalTables.PREFIX + "written";

    static final int FIELD_BITS = 20;

    /** SQL function that returns the version of the running transaction. */
    static final String VERSION = InternalTables.PREFIX + "version";

    /** SQL function that returns the next seq; its arguments are the table and the number of seqs to reserve. */
    static final String SEQ = InternalTables.PREFIX + "seq";

    /** SQL function that returns the timestamp of the running transaction. */
    static final String TS = InternalTables.PREFIX + "ts";

    /** SQL function that returns the start of the running transaction, in microseconds since 1970. */
    static final String NOW = InternalTables.PREFIX + "now";

    /** SQL function that notes that a hidden row is replaced, and packs its key, which the arguments are. */
    static final String REPLACED = InternalTables.PREFIX + "replaced";

    /** SQL function that notes that a row is moved, and packs its old or new key, which the arguments are. */
    static final String MOVED = InternalTables.PREFIX + "moved";

    /** SQL function that notes that an insert continues the life of its row (W2), and returns its argument. */
    static final String CONTINUED = InternalTables.PREFIX + "continued";

    /** SQL function that packs a key, which the arguments are. */
    static final String PACKED = InternalTables.PREFIX + "packed";

    /** Terms of a compound SELECT, each of which takes native stack. */
    private static final int MAX_TERMS = 16;

    static final String STAMP =
            " actor = excluded.actor, version = excluded.version, seq = excluded.seq, ts = excluded.ts";

    private final ReplicatedTable table;
    private final ClockTables clock;
    private final long self;
    private final long birth;
    private final Set<String> typeless;
    private final boolean hasNumbers;
    private final boolean timed;

    private Triggers(ReplicatedTable table, long self, long birth, List<TableReader.Column> columns) {
        this.typeless = columns.stream()
                .filter(column -> column.affinity().equals("BLOB"))
                .map(TableReader.Column::name)
                .collect(Collectors.toSet());
        this.hasNumbers = columns.stream()
                .filter(column -> table.columns().contains(column.name()))
                .anyMatch(column ->
                        column.affinity().equals("INTEGER") || column.affinity().equals("NUMERIC"));
        this.table = table;
        this.clock = new ClockTables(table);
        this.self = self;
        this.birth = birth;
        this.timed = table.options().latestWriteWins() && !table.columns().isEmpty();
    }

    /**
     * Returns the SQL of the triggers that record, by name.
     *
     * @param self number of this database among the actors
     * @param birth initial causal length of an unknown key, see {@link Tombstones#birth}
     * @param afterDelete statements that run when a deletion is recorded, and before the user's AFTER triggers
     */
    static Map<String, String> of(
            ReplicatedTable table, long self, long birth, List<TableReader.Column> columns, String afterDelete) {
        Triggers triggers = new Triggers(table, self, birth, columns);
        Map<String, String> all = new LinkedHashMap<>();
        triggers.add(all, "insert", "AFTER INSERT", LOCAL + "()", triggers.onInsert() + triggers.insertedIncrements());
        triggers.add(all, "delete", "AFTER DELETE", LOCAL + "()", triggers.onDelete() + afterDelete);
        if (triggers.timed) {
            triggers.addColumns(all);
        } else if (!table.columns().isEmpty()) {
            triggers.add(
                    all,
                    "update",
                    "AFTER UPDATE OF " + Sql.names(table.columns()),
                    triggers.isAssigned(String.valueOf(LocalIncrements.ALL_COLUMNS)),
                    triggers.changedCells());
        }
        triggers.add(
                all,
                "move",
                triggers.afterKeyUpdate(),
                "(" + triggers.moved() + ") AND " + triggers.recordingKey(),
                triggers.onMove() + triggers.changedCells());
        return all;
    }

    /**
     * Returns the triggers for the file, by name. Another program cannot compile a write, since it lacks their function.
     *
     * @param kept whether the table is read-only and has no other triggers. Then they note a local write, for which
     *     {@link TableRoles#requireDeclared} refuses the transaction; otherwise they do nothing
     */
    static Map<String, String> guards(ReplicatedTable table, boolean kept) {
        String body = kept
                ? LOCAL + "() BEGIN SELECT " + SEQ + "(" + table.id() + ", 1)"
                : "0 BEGIN SELECT " + RECORDING + "()";
        Map<String, String> all = new LinkedHashMap<>();
        for (String event : List.of("INSERT", "UPDATE", "DELETE")) {
            String name = InternalTables.PREFIX + table.id() + "_" + SqlNames.lower(event);
            all.put(
                    name,
                    "CREATE TRIGGER " + name + " AFTER " + event + " ON " + quote(table.name()) + " WHEN " + body
                            + "; END");
        }
        return all;
    }

    /** Returns the trigger that only a table with hidden rows has, since it slows down each insert. */
    static Map<String, String> ofHiddenRows(ReplicatedTable table) {
        Triggers triggers = new Triggers(table, 0, 1, List.of());
        Map<String, String> all = new LinkedHashMap<>();
        triggers.add(
                all, "hidden", "BEFORE INSERT", triggers.isHidden() + " AND " + LOCAL + "()", triggers.onHiddenKey());
        return all;
    }

    /** L2 where the latest write wins: a column counts if it is set, even to its value. */
    private void addColumns(Map<String, String> all) {
        for (int i = 0; i < table.columns().size(); i++) {
            String column = table.columns().get(i);
            String id = String.valueOf(table.columnIds().get(i));
            add(
                    all,
                    "set_" + id,
                    "AFTER UPDATE OF " + quote(column),
                    isAssigned(id),
                    insertCell() + "VALUES (" + changedCell(id, WrittenText.sql("NEW.", List.of(column))) + ")"
                            + countOnConflict());
        }
    }

    /** Returns the condition of an update that keeps its key. It records the increments, so that other updates make no call for them. */
    private String isAssigned(String column) {
        return "NOT (" + moved() + ") AND CASE " + LOCAL + "() WHEN 1 THEN 1 WHEN " + WITH_INCREMENTS + " THEN "
                + ofIncrements(LocalIncrements.UPDATED, column, key("NEW")) + " END";
    }

    private String insertedIncrements() {
        String all = String.valueOf(LocalIncrements.ALL_COLUMNS);
        return hasNumbers
                ? "SELECT " + ofIncrements(LocalIncrements.INSERTED, all, key("NEW")) + " WHERE " + ADDING + "(); "
                : "";
    }

    private String ofIncrements(String function, String column, String key) {
        return function + "(" + table.id() + ", " + column + ", " + key + ")";
    }

    private String recordingKey() {
        return RECORDING + "(" + WrittenText.sql("NEW.", table.key()) + ", " + table.id() + ", " + WrittenText.KEY
                + ")";
    }

    /** @param column SQL for the number of a column, or a constant of {@link WrittenText} */
    private String written(String text, int count, String column) {
        long fields = (((table.id() << FIELD_BITS) + count) << FIELD_BITS) + 2;
        return WRITTEN + "(" + text + ", " + fields + " + " + column + ")";
    }

    private String inserted(int count) {
        return written(WrittenText.sql("NEW.", WrittenText.columns(table)), count, String.valueOf(WrittenText.ALL));
    }

    private String afterKeyUpdate() {
        return "AFTER UPDATE OF " + Sql.names(table.key()) + (table.keyIsRowid() ? ", rowid, oid, _rowid_" : "");
    }

    private void add(Map<String, String> all, String event, String when, String condition, String body) {
        String trigger = InternalTables.PREFIX + event + "_" + table.name();
        all.put(
                trigger,
                "CREATE TRIGGER " + quote(trigger) + " " + when + " ON " + quote(table.name()) + " WHEN " + condition
                        + " BEGIN " + body + "END");
    }

    /**
     * L1, L8, L12: a new row has one stamp for all its cells. A deleted row that returns also needs a seq for its
     * sentinel, and so does a new one that starts above 1.
     */
    private String onInsert() {
        if (timed) {
            return onTimedInsert();
        }
        int cells = clock.width();
        int ahead = cells > 0 && birth > 1 ? 1 : 0;
        String first = inserted(Math.max(cells, 1) + ahead) + (ahead == 0 ? "" : " + 1");
        String again = cells == 0 || ahead == 1 ? "excluded.seq" : seq(1) + " - " + (cells - 1);
        return refuseUnfitKey()
                + insertRow() + "VALUES (" + key("NEW") + ", " + birth + ", " + cells + ", "
                + (cells == 0 ? "NULL" : "1") + ", " + self + ", " + VERSION + "(), " + first + ", " + TS + "())"
                + " ON CONFLICT DO UPDATE SET cl = " + nextLife() + ", n = excluded.n, cv = excluded.cv,"
                + " actor = excluded.actor, version = excluded.version, seq = " + again + ", ts = excluded.ts; ";
    }

    private String isHidden() {
        return "EXISTS (SELECT 1" + fromNewRow() + " AND " + clock.isHidden() + ")";
    }

    private String fromNewRow() {
        return " FROM " + clock.rows() + " r WHERE " + clock.sameKey("r.", "NEW.");
    }

    /**
     * L22: a hidden row has its key, so only INSERT OR REPLACE gets it, and begins a new life. That clause overrides OR IGNORE here,
     * which tells it from other inserts.
     */
    private String onHiddenKey() {
        return "INSERT OR IGNORE INTO " + clock.rows() + " SELECT *" + fromNewRow() + "; "
                + refuse(hiddenKeyMessage(), "changes() = 0")
                + "DELETE FROM " + HiddenRows.TABLE + " WHERE tbl = " + literal(table.name()) + " AND pk = (SELECT "
                + REPLACED + "(" + clock.keys("r.") + ")" + fromNewRow() + "); ";
    }

    private String hiddenKeyMessage() {
        return "a hidden row of " + table.name()
                + " has this key; it does not fit the table on this node. Correct it on"
                + " a node that shows it, or overwrite it with INSERT OR REPLACE";
    }

    /**
     * W2, W3: an insert continues the life that its own transaction has ended, as in a REPLACE. It always has a sentinel, since
     * its column versions do not tell it from an update.
     */
    private String onTimedInsert() {
        int cells = clock.width();
        String replaced = "cl % 2 = 0 AND cv IS NOT NULL AND actor = excluded.actor AND version = excluded.version";
        return refuseUnfitKey()
                + insertRow() + "VALUES (" + key("NEW") + ", " + birth + ", " + cells + ", "
                + next("0") + ", " + self + ", " + VERSION + "(), " + inserted(cells + 1)
                + " + 1, " + TS + "()) ON CONFLICT DO UPDATE SET cl = iif(" + replaced
                + ", " + CONTINUED + "(cl - 1), " + nextLife() + "), n = excluded.n, cv = max(excluded.cv, iif("
                + replaced
                + ", cv + 1, 0))," + STAMP + "; " + firstSentinel();
    }

    /** Records the sentinel of a new row in its first life, which the row's stamp does not imply. */
    private String firstSentinel() {
        return insertCell() + "SELECT " + clock.keys("r.") + ", " + ClockTables.SENTINEL + ", r.cl, " + self
                + ", r.version, r.seq - 1, r.ts FROM " + clock.rows() + " r WHERE " + clock.sameKey("r.", "NEW.")
                + " AND r.cl = 1 AND r.n > 0 ON CONFLICT DO UPDATE SET cv = excluded.cv," + STAMP + "; ";
    }

    /** Returns the column version of a cell that is inserted or moved, and takes the time only if the table is timed. */
    private String next(String previous) {
        return timed ? later(previous) : previous + " + 1";
    }

    /** Returns the column version of a cell that is updated (W1). */
    private static String later(String previous) {
        return "max(" + previous + " + 1, " + NOW + "())";
    }

    private String nextLife() {
        String next = "cl + 1 + (cl & 1)";
        return birth == 1 ? next : "max(" + next + ", excluded.cl)";
    }

    /** L7: one record remains of a deleted row. It already exists, and updating it costs less than an upsert. */
    private String onDelete() {
        String highest = "max(coalesce(cv, 0), coalesce((SELECT max(c.cv) FROM " + clock.cells() + " c WHERE "
                + clock.sameKey("c.", "OLD.") + "), 0))"; // for an insert that follows (W2)
        return "UPDATE " + clock.rows() + " SET cl = cl + 1, n = 0, cv = " + (timed ? highest : "NULL") + ", actor = "
                + self + ", version = "
                + VERSION + "(), seq = " + written("NULL", 1, String.valueOf(WrittenText.KEY)) + ", ts = " + TS
                + "() WHERE "
                + clock.sameKey("", "OLD.") + "; "
                + refuse(unrecordedMessage(table.name()), "changes() = 0")
                + deleteCells();
    }

    /**
     * L2 for all cells that differ. A cell gets its own record, even if it is the only one. The row's stamp goes on saying
     * who has inserted it, see {@link RowLookup}.
     *
     * <p>The plus keeps the affinity of one column from converting the values of others.
     */
    private String changedCells() {
        List<String> terms = IntStream.range(0, table.columns().size())
                .mapToObj(i -> "SELECT " + table.columnIds().get(i) + (i % MAX_TERMS == 0 ? " AS id" : "") + ", +NEW."
                        + quote(table.columns().get(i)) + (i % MAX_TERMS == 0 ? " AS val" : "") + " WHERE "
                        + changed(table.columns().get(i)))
                .toList();
        return terms.isEmpty()
                ? ""
                : insertCell() + "SELECT " + changedCell("c.id", WrittenText.sql("c.", List.of("val"))) + " FROM ("
                        + union(terms) + ") c WHERE 1" + countOnConflict();
    }

    private static String union(List<String> terms) {
        if (terms.size() <= MAX_TERMS) {
            return String.join(" UNION ALL ", terms);
        }
        List<String> groups = new ArrayList<>();
        for (int i = 0; i < terms.size(); i += MAX_TERMS) {
            // The OFFSET keeps SQLite from flattening the groups.
            groups.add("SELECT * FROM (" + union(terms.subList(i, Math.min(i + MAX_TERMS, terms.size())))
                    + " LIMIT -1 OFFSET 0)");
        }
        return union(groups);
    }

    /**
     * L10: the old row is deleted, the new one is created, the records of the cells are moved, then changes are
     * recorded.
     */
    private String onMove() {
        String row = clock.rows();
        String isOld = clock.sameKey("", "OLD.");
        String isNew = clock.sameKey("r.", "NEW.");
        StringBuilder body = new StringBuilder(refuseUnfitKey() + refuse(hiddenKeyMessage(), isHidden()));
        // One seq for the deletion, one for the new life, then one per column, whether or not it has a record.
        body.append(insertRow())
                .append("SELECT " + key("NEW") + ", " + birth + ", o.n, " + next("o.cv") + ", " + self + ", " + VERSION
                        + "(), "
                        + seq(2 + clock.width()) + " + 1 + (o.n > 0), " + TS + "() FROM " + row + " o WHERE "
                        + clock.sameKey("o.", "OLD.")
                        + " ON CONFLICT DO UPDATE SET cl = " + nextLife() + ", n = excluded.n, cv = excluded.cv,"
                        + STAMP
                        + "; ");
        body.append(firstSentinel());
        body.append(insertCell())
                .append("SELECT " + clock.keys("r.") + ", c.col, " + next("c.cv") + ", " + self
                        + ", r.version, r.seq - (r.n > 0) + 1 + c.col, r.ts FROM " + clock.cells() + " c CROSS JOIN "
                        + row + " r WHERE " + clock.sameKey("c.", "OLD.") + " AND c.col >= 0 AND " + isNew
                        + " ON CONFLICT DO UPDATE SET cv = excluded.cv," + STAMP + "; ");
        body.append(moveParkedCells());
        body.append("UPDATE " + row + " SET cl = cl + 1, n = 0, cv = NULL, actor = " + self + ", version = " + VERSION
                + "(), seq = (SELECT r.seq - 1 - (r.n > 0) FROM " + row + " r WHERE " + isNew + "), ts = " + TS
                + "() WHERE " + isOld + "; ");
        body.append(deleteCells());
        return body.toString();
    }

    /**
     * L10 for the columns that the table lacks here (A2). The cells of the old key go when the transaction ends, as after a DELETE. An
     * incomplete row (R6) may have a cell at the new key: in the same life the moved one counts on from it, and a later life stays.
     */
    private String moveParkedCells() {
        String declared = "SELECT 1 FROM __corrosion_column d WHERE d.tbl = " + table.id() + " AND d.name = p.cid";
        return "INSERT INTO " + ParkedChanges.TABLE + " (" + ParkedChanges.COLUMNS + ") SELECT p.tbl, "
                + MOVED + "(" + clock.keys("r.") + "), p.cid, p.val, " + next("p.cv") + ", r.version, " + self
                + ", r.cl, " + seq(1) + ", r.ts FROM " + clock.rows() + " o CROSS JOIN " + ParkedChanges.TABLE
                + " p CROSS JOIN " + clock.rows() + " r WHERE " + clock.sameKey("o.", "OLD.") + " AND p.tbl = "
                + literal(table.name()) + " AND p.pk = " + MOVED + "(" + clock.keys("o.") + ") AND p.cl = o.cl"
                + " AND p.cid <> " + literal(Change.SENTINEL) + " AND NOT " + Share.isShareSql("p.cid")
                + " AND NOT EXISTS (" + declared + ") AND "
                + clock.sameKey("r.", "NEW.") + " ON CONFLICT DO UPDATE SET val = excluded.val, cl = excluded.cl,"
                + " cv = max(excluded.cv, iif(cl = excluded.cl, cv + 1, 0))," + STAMP + " WHERE cl <= excluded.cl; ";
    }

    private String changedCell(String id, String text) {
        return key("NEW") + ", " + id + ", "
                + later("coalesce((SELECT r.cv FROM " + clock.rows() + " r WHERE " + clock.sameKey("r.", "NEW.")
                        + " AND r.n > " + id + "), 0)")
                + ", " + self + ", " + VERSION + "(), " + written(text, 1, id) + ", "
                + TS + "()";
    }

    private String insertRow() {
        return "INSERT INTO " + clock.rows() + " (" + clock.keys() + ", " + ClockTables.ROW_COLUMNS + ") ";
    }

    private String insertCell() {
        return "INSERT INTO " + clock.cells() + " (" + clock.keys() + ", " + ClockTables.CELL_COLUMNS + ") ";
    }

    /** Only a timestamp that is no number can have a {@link SumBase}. */
    private String countOnConflict() {
        return " ON CONFLICT DO UPDATE SET cv = max(cv + 1, excluded.cv)," + STAMP + " WHERE ts < '' OR "
                + ofIncrements(LocalIncrements.ASSIGNED, "col", clock.keys()) + "; ";
    }

    private String deleteCells() {
        return "DELETE FROM " + clock.cells() + " WHERE " + clock.sameKey("", "OLD.") + "; ";
    }

    private String refuseUnfitKey() {
        String nulls = table.nullableKey().stream()
                .map(column ->
                        refuse(SqliteMessages.nullKey(column, table.name()), "NEW." + quote(column) + " IS NULL"))
                .collect(Collectors.joining());
        return nulls
                + table.key().stream()
                        .filter(table.untyped()::contains)
                        .map(column -> refuse(equalKeyMessage(table.name(), column), equalKey("NEW." + quote(column))))
                        .collect(Collectors.joining());
    }

    private static String refuse(String message, String condition) {
        return "SELECT RAISE(ABORT, " + literal(message) + ") WHERE " + condition + "; ";
    }

    /**
     * D1: whether a key is a REAL that equals an INTEGER. SQLite treats them as the same key; other nodes may have the
     * other one.
     */
    static String equalKey(String value) {
        return "typeof(" + value + ") = 'real' AND " + value + " = CAST(" + value + " AS INTEGER)";
    }

    static String unrecordedMessage(String table) {
        return "a row of the replicated table " + table
                + " has no record: something has changed the file without the node";
    }

    static String equalKeyMessage(String table, String column) {
        return "the key column " + column + " of the replicated table " + table
                + " must not hold a REAL that equals an INTEGER, since both are one key: write 5, not 5.0";
    }

    private String key(String version) {
        return Sql.list(table.key(), column -> version + "." + quote(column));
    }

    private String seq(int count) {
        return SEQ + "(" + table.id() + ", " + count + ")";
    }

    private String moved() {
        return table.key().stream().map(this::changed).collect(Collectors.joining(" OR "));
    }

    /**
     * L17, D2. Each update asks this of all columns, so it calls a function only where equal values can differ: for any
     * number in a column without a type, where all nodes must also end with the same of the two zeros, and for -2^63,
     * the only integral REAL that a numeric column does not convert.
     */
    private String changed(String column) {
        String now = "NEW." + quote(column);
        String before = "OLD." + quote(column);
        String unequal = now + " COLLATE BINARY IS NOT " + before;
        String otherType = "typeof(" + now + ") <> typeof(" + before + ")";
        if (typeless.contains(column)) {
            return unequal + " OR " + now + " < '' AND (" + otherType + " OR " + now + " = 0 AND atan2(" + now
                    + ", -1) <> atan2(" + before + ", -1))";
        }
        return table.untyped().contains(column)
                ? unequal + " OR " + now + " = " + Long.MIN_VALUE + " AND " + otherType
                : unequal;
    }
}
