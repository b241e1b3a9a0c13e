package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Row of {@code corrosion_listener_queries}. With a positive number it is a query that the listener has used. With a
 * negative number it records a fact for {@link Names}, {@link FirstDeployment}, {@link Sides} or {@link Claim}. Except for {@link #STOPS}, such
 * notes have random numbers and never change, so concurrent ones do not overwrite each other.
 *
 * @param kind one of the constants
 * @param author application; for {@link #BEGINS} the run of a node, and for {@link #SIDE} the shape of the query
 * @param rank sorts after all notes of its kind that its author knew, whatever the clocks say
 */
record Note(String listener, String kind, String author, long query, String rank) {

    /** The listener has been started with this query. */
    static final String QUERY = "query";

    /** The application has a listener of this name. */
    static final String CLAIMS = "claims";

    /** The application leaves the name to another one, whose instances name no application and so cannot claim it. */
    static final String YIELDS = "yields";

    /** The application runs under this name. If the note names a query, this application introduced that query. */
    static final String USES = "uses";

    /** The node offers to mark the rows that the first deployment of this query skips. */
    static final String BEGINS = "begins";

    /** The first deployment of this query is complete. */
    static final String BEGUN = "begun";

    /** An instance with this query has stopped. Each query has one such note, which gets a higher rank each time. */
    static final String STOPS = "stops";

    /** This query has run beside one with other parameters. */
    static final String SIDE = "side";

    /** An instance claims a one-time job; see {@link RunRecord}. */
    static final String RUNS = "runs";

    /** An instance has run a one-time job. */
    static final String RAN = "ran";

    static final Comparator<Note> ORDER = Comparator.comparing(Note::rank).thenComparing(Note::author);

    static Statement select(String listener, String other) {
        return Statement.of(
                "SELECT listener, query, sql, parameters, columns, key_columns FROM corrosion_listener_queries"
                        + " WHERE listener IN (?, ?)",
                listener,
                other);
    }

    static Note of(Row row) {
        String listener = String.valueOf(row.get("listener"));
        return row.getLong("query") > 0
                ? new Note(listener, QUERY, "", row.getLong("query"), "")
                : new Note(
                        listener,
                        String.valueOf(row.get("sql")),
                        String.valueOf(row.get("parameters")),
                        Long.parseLong(String.valueOf(row.get("columns"))),
                        String.valueOf(row.get("key_columns")));
    }

    /** Returns a statement that adds a note unless it exists. */
    static Statement add(DeliveryNode node, String listener, String kind, String author, int query) {
        return Statement.of(
                """
                INSERT INTO corrosion_listener_queries
                SELECT ?1, ?2, ?3, ?4, ?5, printf('%06d %015d', known, ?6)
                FROM (SELECT count(*) AS known, total(parameters = ?4 AND columns = ?5) AS same
                    FROM corrosion_listener_queries WHERE listener = ?1 AND sql = ?3)
                WHERE same = 0""",
                listener,
                (node.random() + Objects.hash(kind, query)) | Long.MIN_VALUE,
                kind,
                author,
                Integer.toString(query),
                node.millis());
    }

    /** Returns a statement that notes that an instance with this query is the last one that has stopped. */
    static Statement stops(String listener, int query) {
        return Statement.of("""
                INSERT INTO corrosion_listener_queries
                SELECT ?1, ?2, ?3, '', ?4, printf('%015d', coalesce(max(key_columns), 0) + 1)
                FROM corrosion_listener_queries WHERE listener = ?1 AND sql = ?3
                ON CONFLICT DO UPDATE SET key_columns = excluded.key_columns""", listener, -query, STOPS, Integer.toString(query));
    }

    /** Returns whether these notes have one of this kind about a query of a listener. */
    static boolean exists(List<Note> notes, String listener, String kind, long query) {
        return notes.stream().anyMatch(note -> note.is(listener, kind) && note.query() == query);
    }

    /** Returns whether a listener has made calls with this query, or was ready to. */
    static boolean hasRun(List<Note> notes, String listener, long query) {
        return exists(notes, listener, QUERY, query)
                && (exists(notes, listener, BEGUN, query) || !exists(notes, listener, BEGINS, query));
    }

    /** Returns whether the first deployment of one query is under way, or has followed that of another. */
    static boolean isLater(List<Note> notes, String listener, long one, long another) {
        Optional<Note> begun = begun(notes, listener, one);
        if (begun.isEmpty()) {
            return exists(notes, listener, BEGINS, one);
        }
        return begun(notes, listener, another)
                .map(earlier -> ORDER.compare(earlier, begun.get()) < 0)
                .orElse(true);
    }

    private static Optional<Note> begun(List<Note> notes, String listener, long query) {
        return notes.stream()
                .filter(note -> note.is(listener, BEGUN) && note.query() == query)
                .min(ORDER);
    }

    boolean is(String name, String what) {
        return listener.equals(name) && kind.equals(what);
    }
}
