package dev.corrosion.store.sqlite;

import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.store.sqlite.rewrite.Increments;
import dev.corrosion.store.sqlite.rewrite.ValueFunction;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;

/**
 * What the SQL functions in {@link Increments} have noted while the present statement of a connection runs. A trigger sees only the old
 * and the new value of a cell, and learns here whether its statement has added to it. Not thread-safe, like the connection.
 */
public final class IncrementNotes {

    /** An increment, with the values of its cell. */
    public record Note(@Nullable Object before, @Nullable Object after) {}

    /** The notes of one column. There may be many, since SQLite can calculate all rows before it writes the first. */
    public static final class Column {
        private final String name;

        /** By the hash of the key. */
        private final Map<Long, Note> updates = new HashMap<>();

        /** The amounts by the inserted value, since its key may not be known yet. */
        private final Map<BigDecimal, Deque<BigDecimal>> inserts = new HashMap<>();

        private Column(String name) {
            this.name = name;
        }

        /** Returns its position among these names, or -1. */
        public int indexIn(List<String> columns) {
            return columns.indexOf(name);
        }

        /** Returns the note for the row with this key. A trigger may write that row before the noted statement does. */
        public @Nullable Note find(List<@Nullable Object> key) {
            return updates.get(hash(key));
        }

        public void remove(List<@Nullable Object> key) {
            updates.remove(hash(key));
        }

        public boolean hasInserts() {
            return !inserts.isEmpty();
        }

        /** Removes the note of a value, and returns how much of it counts as an increment; null if no upsert was about to insert it. */
        public @Nullable BigDecimal takeInsert(BigDecimal value) {
            BigDecimal plain = value.stripTrailingZeros();
            Deque<BigDecimal> amounts = inserts.get(plain);
            if (amounts != null && amounts.size() == 1) {
                inserts.remove(plain);
            }
            return amounts == null ? null : amounts.poll();
        }
    }

    private final Map<String, Column> byLabel = new HashMap<>();
    private final Map<String, List<Column>> byTable = new HashMap<>();

    /** Statements that are running, since a function may run further ones. */
    private int depth;

    void install(Connection connection) throws SQLException {
        Function.create(connection, Increments.UPDATING, new ValueFunction() {
            @Override
            protected void xFunc() throws SQLException {
                List<@Nullable Object> key = new ArrayList<>();
                for (int i = 4; i < args(); i++) {
                    key.add(value(i));
                }
                Object value = value(0);
                Column column = column(value_text(1));
                column.updates.put(hash(key), new Note(value(3), value));
                BigDecimal excluded = column.hasInserts() ? Decimals.of(value(2)) : null;
                if (excluded != null) {
                    column.takeInsert(excluded);
                }
                answer(value);
            }
        });
        Function.create(connection, Increments.INSERTING, new ValueFunction() {
            @Override
            protected void xFunc() throws SQLException {
                Object value = value(0);
                BigDecimal number = Decimals.of(value);
                BigDecimal amount = Decimals.of(value(2));
                if (number != null) {
                    BigDecimal added = amount == null ? number : value_int(3) < 0 ? amount.negate() : amount;
                    column(value_text(1))
                            .inserts
                            .computeIfAbsent(number.stripTrailingZeros(), absent -> new ArrayDeque<>(1))
                            .add(added);
                }
                answer(value);
            }
        });
    }

    private Column column(String label) {
        return byLabel.computeIfAbsent(label, absent -> {
            int separator = label.indexOf(Increments.SEPARATOR);
            Column column = new Column(label.substring(separator + 1));
            byTable.computeIfAbsent(label.substring(0, Math.max(0, separator)), table -> new ArrayList<>())
                    .add(column);
            return column;
        });
    }

    private static long hash(List<@Nullable Object> key) {
        long hash = ValueHash.EMPTY;
        for (Object part : key) {
            hash = ValueHash.add(hash, part);
        }
        return hash;
    }

    public boolean isEmpty() {
        return byLabel.isEmpty();
    }

    /** Returns the columns of a table that have had notes. */
    public List<Column> columns(String table) {
        return byTable.getOrDefault(SqlNames.lower(table), List.of());
    }

    void beginStatement() {
        depth++;
    }

    /** SQLite writes all rows of a statement before it returns the first. */
    void endStatement() {
        if (--depth == 0 && !byLabel.isEmpty()) {
            byLabel.clear();
            byTable.clear();
        }
    }
}
