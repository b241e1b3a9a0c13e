package dev.corrosion.delivery;

import dev.corrosion.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Tombstones of marks: a receipt shows that a row was handled, after its mark has been deleted. Another instance may
 * see the row enter and leave but never see its mark, since replication and subscriptions skip what has been
 * overwritten. Without the receipt it would deliver the row again.
 *
 * <p>Receipts are rows of {@code corrosion_deliveries} under the name {@code <listener> left <day>}, which no instance
 * holds in memory. They are valid on that day and the next. After that, writing new
 * receipts deletes them.
 */
final class Receipts {

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** Number of expired receipts that are deleted for each new one. */
    private static final int DISPLACED = 20;

    private final String prefix;
    private final int query;

    private final int shape;

    Receipts(String listener, int query, int shape) {
        this.shape = shape;
        this.prefix = listener + " left ";
        this.query = query;
    }

    /** Returns statements that add receipts for the states that were handled last, and those in which the rows left. */
    List<Statement> add(List<Work> deletions, long millis) {
        long day = millis / DAY_MILLIS;
        List<Statement> statements = new ArrayList<>();
        for (Work work : deletions) {
            statements.add(add(day, work.key(), work.previous()));
            ChangedRow row = work.row();
            long last = row == null ? work.previous() : RowState.of(query, row.row());
            if (last != work.previous()) {
                statements.add(add(day, work.key(), last));
            }
        }
        if (!deletions.isEmpty()) {
            statements.add(Statement.of(
                    "DELETE FROM corrosion_deliveries WHERE (listener, row_key) IN (SELECT listener, row_key"
                            + " FROM corrosion_deliveries WHERE listener > ? AND listener < ? LIMIT ?)",
                    prefix,
                    prefix + (day - 1),
                    DISPLACED * deletions.size()));
        }
        return statements;
    }

    private Statement add(long day, String key, long state) {
        return Statement.of(
                "INSERT INTO corrosion_deliveries VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
                prefix + day,
                key + ", " + Long.toUnsignedString(state, Character.MAX_RADIX),
                state);
    }

    /**
     * Returns the condition that the row {@code ?2} of the listener {@code ?1} has a mark or a receipt for the state {@code ?5} or {@code ?6}, or
     * one for another query, whose states cannot be compared. Those of other {@link Sides} can.
     */
    String exist(long millis) {
        long day = millis / DAY_MILLIS;
        String matches = shape == 0
                ? "state IN (?5, ?6) OR state & 0xffffff <> " + query
                : String.format(Locale.ROOT, """
                        state >> 24 IN (?5 >> 24, ?6 >> 24) OR (state & 0xffffff <> %d AND state & 0xffffff NOT IN (
                            SELECT CAST(columns AS INTEGER) FROM corrosion_listener_queries
                            WHERE listener = ?1 AND sql = '%s' AND parameters = '%d'))""", query, Note.SIDE, shape);
        return String.format(Locale.ROOT, """
                EXISTS (SELECT 1 FROM (
                    SELECT state FROM corrosion_deliveries WHERE listener = ?1 AND row_key = ?2
                    UNION ALL SELECT state FROM corrosion_deliveries
                    WHERE listener IN (?1 || ' left %d', ?1 || ' left %d', ?1 || ' left %d')
                        AND row_key > ?2 || ', ' AND row_key < ?2 || ',!')
                WHERE %s)""", day - 1, day, day + 1, matches);
    }
}
