package dev.corrosion.delivery;

import dev.corrosion.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides under which name the tables have the listener of an application. The first application that claims a name has it as it
 * is, and so has the marks of earlier versions, which knew no applications. Each other one has {@code <application>/<name>}.
 *
 * @param notes those of both names
 * @param query number of the listener's query under the plain name
 */
record Names(DeliveryOptions options, int query, List<Note> notes) {

    /** Returns the end of {@link Instance#run} that tells the application; empty without one. */
    static String tag(String group) {
        return group.isEmpty() ? "" : "." + Integer.toUnsignedString(group.hashCode(), Character.MAX_RADIX);
    }

    static boolean hasTag(String run) {
        return run.indexOf('.') >= 0;
    }

    String plain() {
        return options.name();
    }

    String qualified() {
        return options.group() + "/" + options.name();
    }

    /** Returns the application that has the plain name; empty if this one has left it to an earlier version. */
    String holder() {
        return notes.stream()
                .filter(note -> note.is(plain(), Note.CLAIMS))
                .min(Note.ORDER)
                .map(Note::author)
                .orElse(has(Note.YIELDS) ? "" : options.group());
    }

    boolean isHolder() {
        return options.group().isEmpty() || holder().equals(options.group());
    }

    /** Returns whether this application has written a note of this kind. */
    boolean has(String kind) {
        return notes.stream()
                .anyMatch(note -> note.is(plain(), kind) && note.author().equals(options.group()));
    }

    boolean hasBegun(String name) {
        return notes.stream().anyMatch(note -> note.is(name, Note.QUERY));
    }

    /** Returns whether a note of this kind names the present query. */
    boolean knowsQuery(String kind) {
        return notes.stream().anyMatch(note -> note.is(plain(), kind) && note.query() == query);
    }

    /** Returns whether only instances that tell no application have used the plain name, and with other queries. */
    boolean isDoubtful() {
        return options.kind() != DeliveryOptions.Kind.RUNS
                && hasBegun(plain())
                && !knowsQuery(Note.QUERY)
                && notes.stream().noneMatch(note -> note.is(plain(), Note.USES));
    }

    /** Returns a statement that keeps their marks for the case that they are another application's. */
    Statement backUp() {
        return Statement.of(
                "INSERT INTO corrosion_deliveries SELECT ?1 || ' before', row_key, state FROM corrosion_deliveries"
                        + " WHERE listener = ?1 ON CONFLICT DO NOTHING",
                plain());
    }

    /** Returns whether marks under the plain name may be this application's. */
    private boolean inherits() {
        return has(Note.USES) || (knowsQuery(Note.QUERY) && !knowsQuery(Note.USES));
    }

    /**
     * Returns the name to use now. An instance that does not tell its application may be one of this application, and then the two
     * must use the same name. A listener that has marks of its own cannot go back.
     *
     * @param nameless queries of such instances that are running
     */
    String choose(Set<Integer> nameless) {
        boolean joins = options.kind() == DeliveryOptions.Kind.RUNS
                ? !nameless.isEmpty()
                : !hasBegun(qualified()) && !nameless.isEmpty() && (inherits() || nameless.contains(query));
        return isHolder() || joins ? plain() : qualified();
    }

    /** Returns the options under a name. */
    DeliveryOptions under(String name) {
        Statement statement = options.kind() == DeliveryOptions.Kind.RUNS && !name.equals(plain())
                ? Statement.of(options.query().sql() + " AND run <> 0", name)
                : options.query();
        return new DeliveryOptions(
                name,
                statement,
                options.key(),
                options.concurrency(),
                options.maxAttempts(),
                options.firstRetry(),
                options.lastRetry(),
                Duration.ZERO,
                options.group(),
                options.kind());
    }

    /**
     * Returns the statements that take over what was handled under the plain name.
     *
     * @param isMoving whether this instance was running under it
     */
    List<Statement> inheritance(boolean isMoving) {
        if (options.kind() == DeliveryOptions.Kind.RUNS) { // the time of the last run; run 0 is no request
            return isMoving ? List.of(Statement.of("""
                    INSERT INTO corrosion_scheduled_runs SELECT ?2 || substr(task, length(?1) + 1), 0, requested_at
                    FROM corrosion_scheduled_runs WHERE task = ?1 OR task GLOB ?1 || '#*'
                    ON CONFLICT DO UPDATE SET requested_at = max(requested_at, excluded.requested_at)""", plain(), qualified())) : List.of();
        }
        if (!inherits() || hasBegun(qualified())) {
            return List.of();
        }
        String foreign = notes.stream()
                .filter(note -> note.is(plain(), Note.USES) && !note.author().equals(options.group()))
                .filter(note -> note.query() != query && note.query() != 0)
                .map(note -> Long.toString(note.query()))
                .collect(Collectors.joining(", "));
        String once =
                " AND NOT EXISTS (SELECT 1 FROM corrosion_listener_queries WHERE listener = ?2 AND query > 0) ON CONFLICT DO NOTHING";
        return List.of(
                Statement.of(
                        "INSERT INTO corrosion_deliveries SELECT ?2, row_key, state FROM corrosion_deliveries"
                                + " WHERE listener = ?1 AND state & 0xffffff NOT IN (" + foreign + ")" + once,
                        plain(),
                        qualified()),
                Statement.of(
                        "INSERT INTO corrosion_deliveries SELECT ?2, row_key, state FROM corrosion_deliveries"
                                + " WHERE listener = ?1 || ' before'" + once,
                        plain(),
                        qualified()),
                Statement.of(
                        "INSERT INTO corrosion_listener_queries SELECT ?2, query, sql, parameters, columns, key_columns"
                                + " FROM corrosion_listener_queries WHERE listener = ?1 AND query > 0" + once,
                        plain(),
                        qualified()));
    }
}
