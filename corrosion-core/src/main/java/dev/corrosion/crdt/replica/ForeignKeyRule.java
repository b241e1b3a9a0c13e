package dev.corrosion.crdt.replica;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.ForeignKey;
import dev.corrosion.crdt.ForeignKey.Action;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.internal.ReservedTables;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.TableColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What one kind of write means for one foreign key, as SQL. Its trigger notes the values that may have lost or lack their parent in
 * a temporary table, under the number of a batch. {@link ForeignKeys} later handles a whole batch in one statement, so a child table
 * without an index is read once, and not for each deleted parent. Where a trigger of the user could tell the difference, an action runs
 * {@linkplain #forEachRow for each row} instead.
 *
 * <p>A unary plus takes the affinity from a value, so that the column with which it is compared decides, and its index is used. Only a
 * numeric key of a parent keeps it, since its children may have that number as a text.
 *
 * @param parent name of the parent as it is declared
 * @param referred the parent's column for each of the child's
 * @param numeric those of them that convert texts to numbers
 */
record ForeignKeyRule(ForeignKey key, String parent, List<String> referred, List<String> numeric, Event event) {

    /** SQL function that returns whether the rule with this number applies to the running write. */
    static final String APPLIES = InternalTables.PREFIX + "applies";

    /** SQL function that returns the open batch of the rule with this number. */
    static final String BATCH = InternalTables.PREFIX + "batch";

    /** Actions that run inside each other. Deeper ones wait for the end of the statement, since SQLite nests only 1000 triggers. */
    private static final int MAX_NESTED = 100;

    enum Event {
        CHILD_INSERT,
        CHILD_UPDATE,
        PARENT_DELETE,
        PARENT_UPDATE
    }

    /**
     * Returns no rules unless the key refers to the primary key.
     *
     * @param kept whether the parent is read-only here
     */
    static List<ForeignKeyRule> of(ForeignKey key, ReplicatedTable parent, List<TableColumn> columns, boolean kept) {
        List<ForeignKeyRule> rules = new ArrayList<>();
        key.referredKey(parent.key()).ifPresent(referred -> {
            List<String> numeric = referred.stream()
                    .filter(name -> columns.stream()
                            .anyMatch(column -> SqlNames.same(column.name(), name) && isNumeric(column)))
                    .toList();
            for (Event event : Event.values()) {
                ForeignKeyRule rule = new ForeignKeyRule(key, parent.name(), referred, numeric, event);
                // A table of the user must not keep a module from its work, such as removing a registration.
                if (rule.isOfChild() || (!kept && (rule.writes() || !ReservedTables.contains(parent.name())))) {
                    rules.add(rule);
                }
            }
        });
        return rules;
    }

    private static boolean isNumeric(TableColumn column) {
        Affinity affinity = Affinity.of(column.type(), true);
        return affinity != Affinity.TEXT && affinity != Affinity.BLOB;
    }

    private boolean isOfChild() {
        return event == Event.CHILD_INSERT || event == Event.CHILD_UPDATE;
    }

    private Action action() {
        return switch (event) {
            case CHILD_INSERT, CHILD_UPDATE -> Action.NO_ACTION;
            case PARENT_DELETE -> key.onDelete();
            case PARENT_UPDATE -> key.onUpdate();
        };
    }

    /** Returns whether the rule changes the children. Otherwise it refuses to leave any. */
    boolean writes() {
        return event == Event.PARENT_DELETE && (action() == Action.CASCADE || action() == Action.SET_NULL);
    }

    boolean isDeferred() {
        return key.deferred() && action() == Action.NO_ACTION;
    }

    /** Returns the table of the trigger. */
    String table() {
        return isOfChild() ? key.child() : parent;
    }

    /** Returns the temporary table, which all keys with as many columns share. */
    String batches() {
        return InternalTables.PREFIX + "batches_" + referred.size();
    }

    /** Without a rowid, which would change last_insert_rowid(). */
    String createBatches() {
        String columns = "batch, " + each(", ", i -> "k" + i);
        return "CREATE TEMP TABLE IF NOT EXISTS " + batches() + " (" + columns + ", "
                + each(", ", i -> "n" + i + " NUMERIC AS (k" + i + ")") + ", PRIMARY KEY (" + columns
                + ")) WITHOUT ROWID";
    }

    /** An update has no list of columns, which would miss generated ones and the rowid. An orphan may keep its value. */
    String trigger(String name, int number) {
        List<String> columns = isOfChild() ? key.columns() : referred;
        IntFunction<String> value = i -> (isOfChild() ? "NEW." : "OLD.") + quote(columns.get(i));
        String changed = "("
                + each(
                        " OR ",
                        i -> "NEW." + quote(columns.get(i)) + " COLLATE BINARY IS NOT OLD." + quote(columns.get(i)))
                + ") AND ";
        String after =
                switch (event) {
                    case CHILD_INSERT -> "INSERT";
                    case CHILD_UPDATE, PARENT_UPDATE -> "UPDATE";
                    case PARENT_DELETE -> "DELETE";
                };
        String orphan = each(" AND ", i -> value.apply(i) + " NOT NULL") + " AND " + lacksParent(value) + " AND ";
        return "CREATE TRIGGER " + name + " AFTER " + after + " ON " + quote(table()) + " WHEN "
                + (after.equals("UPDATE") ? changed : "") + (isOfChild() ? orphan : "") + APPLIES + "(" + number
                + ") BEGIN INSERT INTO " + batches() + " VALUES (" + BATCH + "(" + number + "), " + each(", ", value)
                + ") ON CONFLICT DO NOTHING; END";
    }

    /** Returns the rule that refuses the children which this action has left, as a trigger with RAISE(IGNORE) can make it. */
    ForeignKeyRule check() {
        ForeignKey plain = new ForeignKey(
                key.child(),
                key.columns(),
                key.parent(),
                key.parentColumns(),
                key.onUpdate(),
                Action.NO_ACTION,
                key.deferred());
        return new ForeignKeyRule(plain, parent, referred, numeric, event);
    }

    /**
     * Returns statements for a trigger on the deletion of a parent, in place of {@link #trigger}. They run an action at once, as SQLite
     * does. Meanwhile its value is noted under the negative number of the batch.
     */
    String forEachRow(int number) {
        IntFunction<String> value = i -> "OLD." + quote(referred.get(i));
        String batch = BATCH + "(" + number + ")";
        String note = "INSERT INTO " + batches() + " SELECT ";
        String values = ", " + each(", ", value) + " WHERE " + APPLIES + "(" + number + ") ON CONFLICT DO NOTHING; ";
        if (!writes()) {
            return note + batch + values;
        }
        // A REPLACE overrides OR IGNORE, and so writes both rows. Its parent is about to return.
        String probe = "INSERT OR IGNORE INTO " + ForeignKeys.COUNTED + " VALUES (1), (1); ";
        String atOnce = "changes() < 2 AND (SELECT count(*) FROM " + batches() + " WHERE batch < 0) < " + MAX_NESTED;
        String running = "batch = -" + batch + " AND " + each(" AND ", i -> "k" + i + " = +" + value.apply(i));
        return probe
                + note + batch + " * iif(" + atOnce + ", -1, 1)" + values
                + resolution("=", running) + "; "
                + "DELETE FROM " + batches() + " WHERE " + running + "; ";
    }

    /**
     * Returns the query for the noted values that have no parent now. A parent that was replaced keeps its children.
     *
     * @param noted condition on the table of the batches
     */
    String missing(String noted) {
        return "SELECT " + each(", ", i -> (!isOfChild() && numeric.contains(referred.get(i)) ? "b.n" : "+b.k") + i)
                + " FROM " + batches() + " b WHERE " + noted + " AND " + lacksParent(i -> "b.k" + i);
    }

    /**
     * Returns the statement that {@link #writes}, or the query for the children that are left.
     *
     * @param operator IN, or for a single value {@code =}, with which a scan is faster
     */
    String resolution(String operator, String noted) {
        String child = quote(key.child()) + " AS c";
        IntFunction<String> column = i -> "c." + quote(key.columns().get(i));
        String where = " WHERE (" + each(", ", column) + ") " + operator + " (" + missing(noted) + ") AND "
                + lacksParent(column);
        if (!writes()) {
            return "SELECT 1 FROM " + child + where;
        }
        return action() == Action.CASCADE
                ? "DELETE FROM " + child + where
                : "UPDATE OR ABORT " + child + " SET " + Sql.list(key.columns(), name -> quote(name) + " = NULL")
                        + where;
    }

    /** It has no values, since they may be secret. */
    String refusal() {
        return "FOREIGN KEY constraint failed: " + key.describe()
                + (isOfChild()
                        ? " refers to a row that " + parent + " does not have on this node; write that row first"
                        : " still refers to the row of " + parent + "; first delete or change the rows of "
                                + key.child());
    }

    private String lacksParent(IntFunction<String> value) {
        return "NOT EXISTS (SELECT 1 FROM " + quote(parent) + " p WHERE "
                + each(" AND ", i -> "p." + quote(referred.get(i)) + " = +" + value.apply(i) + " COLLATE BINARY") + ")";
    }

    private String each(String separator, IntFunction<String> part) {
        return IntStream.range(0, referred.size()).mapToObj(part).collect(Collectors.joining(separator));
    }
}
