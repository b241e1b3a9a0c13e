package dev.corrosion.delivery;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.Comparator;
import java.util.Objects;

/**
 * Row of {@code corrosion_listener_queries}. With a positive number it is a query that the listener has used. With a
 * negative number it records a fact for {@link Names} or {@link FirstDeployment}. Such
 * notes have random numbers and never change, so concurrent ones do not overwrite each other.
 *
 * @param kind one of the constants
 * @param author application, or for {@link #BEGINS} the run of a node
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

    /** The node offers to mark the rows that the first deployment skips. */
    static final String BEGINS = "begins";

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

    boolean is(String name, String what) {
        return listener.equals(name) && kind.equals(what);
    }
}
