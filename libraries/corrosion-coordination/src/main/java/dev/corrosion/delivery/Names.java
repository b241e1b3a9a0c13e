package dev.corrosion.delivery;

import dev.corrosion.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the name under which the tables store a listener, so that two applications can each have a listener {@code
 * mailer}.
 *
 * <p>The application that claims it first gets the <em>plain</em> name, {@code mailer}. Any other gets a
 * <em>qualified</em> one, such as {@code billing/mailer}. The claims are {@link Note}s, whose order is the same on all
 * nodes.
 *
 * <p>A <em>nameless</em> instance does not tell its application, because it has no application name.
 * It always uses the plain name, and may be the previous release of this application. So an
 * application shares the plain name while such instances run, and copies its marks to the qualified name when they are
 * gone.
 *
 * @param query number of the listener's query under the plain name
 * @param notes the notes of both names
 */
record Names(DeliveryOptions options, int query, List<Note> notes) {

    /** Returns the suffix of {@link Instance#run} that identifies the application; empty for a nameless instance. */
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

    /** Returns the application that owns the plain name; empty if this one has left it to nameless instances. */
    String ownerOfPlainName() {
        return owner(notes, plain()).orElse(has(Note.YIELDS) ? "" : options.group());
    }

    /** Returns the application that has claimed a name first. */
    static Optional<String> owner(List<Note> notes, String name) {
        return notes.stream()
                .filter(note -> note.is(name, Note.CLAIMS))
                .min(Note.ORDER)
                .map(Note::author);
    }

    boolean ownsPlainName() {
        return options.group().isEmpty() || ownerOfPlainName().equals(options.group());
    }

    /** Returns whether this application has written a note of this kind. */
    boolean has(String kind) {
        return notes.stream()
                .anyMatch(note -> note.is(plain(), kind) && note.author().equals(options.group()));
    }

    /** Returns whether any instance has ever run under this name. */
    boolean hasBegun(String name) {
        return notes.stream().anyMatch(note -> note.is(name, Note.QUERY));
    }

    /** Returns whether a note of this kind names the present query. */
    boolean knowsQuery(String kind) {
        return notes.stream().anyMatch(note -> note.is(plain(), kind) && note.query() == query);
    }

    /**
     * Returns whether only nameless instances have used the plain name, all with other queries. They may then be either
     * the previous release of this application or another application.
     */
    boolean isDoubtful() {
        return options.kind() != DeliveryOptions.Kind.RUNS
                && hasBegun(plain())
                && !knowsQuery(Note.QUERY)
                && notes.stream().noneMatch(note -> note.is(plain(), Note.USES));
    }

    /**
     * Returns a statement that copies the marks of the plain name before this application overwrites them. If they were
     * those of another application, that one gets them from the copy.
     */
    Statement backUp() {
        return Statement.of(
                "INSERT INTO corrosion_deliveries SELECT ?1 || ' before', row_key, state FROM corrosion_deliveries"
                        + " WHERE listener = ?1 ON CONFLICT DO NOTHING",
                plain());
    }

    /** Returns whether this application may have handled rows under the plain name. */
    private boolean inherits() {
        return has(Note.USES) || (knowsQuery(Note.QUERY) && !knowsQuery(Note.USES));
    }

    /**
     * Returns the name to use now. That is the plain one if this application owns it, or if nameless instances run that
     * may belong to it. A listener that has run under its qualified name never goes back, since its marks are there. A
     * scheduled job may.
     *
     * @param nameless queries of the nameless instances that are running
     */
    String choose(Set<Integer> nameless) {
        boolean joins = options.kind() == DeliveryOptions.Kind.RUNS
                ? !nameless.isEmpty()
                : !hasBegun(qualified()) && !nameless.isEmpty() && (inherits() || nameless.contains(query));
        return ownsPlainName() || joins ? plain() : qualified();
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
                options.kind(),
                options.template());
    }

    /**
     * Returns the statements that copy what this application has handled from the plain name to the qualified one. They
     * leave out the marks of queries that other applications have introduced, and copy nothing once the qualified name
     * is in use.
     *
     * @param isMoving whether this instance was running under the plain name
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
