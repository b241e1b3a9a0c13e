package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.binding.ParameterBinder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tables in which the instances of listeners remember what has been handled, and find each other. */
public final class DeliveryTables {

    /** Declaration of the tables, for the schema of the node. */
    public static final String SCHEMA = """
            CREATE TABLE corrosion_deliveries (
              listener TEXT NOT NULL,
              row_key TEXT NOT NULL,
              state INTEGER NOT NULL DEFAULT 0,
              PRIMARY KEY (listener, row_key)
            ) WITHOUT ROWID;
            CREATE TABLE corrosion_failed_deliveries (
              listener TEXT NOT NULL,
              row_key TEXT NOT NULL,
              change TEXT NOT NULL DEFAULT '',
              content TEXT,
              error TEXT,
              attempts INTEGER NOT NULL DEFAULT 0,
              failed_at TEXT,
              retry INTEGER NOT NULL DEFAULT 0,
              PRIMARY KEY (listener, row_key)
            ) WITHOUT ROWID;
            CREATE TABLE corrosion_listeners (
              listener TEXT NOT NULL,
              node TEXT NOT NULL,
              run TEXT NOT NULL DEFAULT '',
              started INTEGER NOT NULL DEFAULT 0,
              query INTEGER NOT NULL DEFAULT 0,
              accepted TEXT NOT NULL DEFAULT '',
              busy TEXT NOT NULL DEFAULT '',
              leaving INTEGER NOT NULL DEFAULT 0,
              versions TEXT NOT NULL DEFAULT '',
              PRIMARY KEY (listener, node)
            ) WITHOUT ROWID;
            CREATE TABLE corrosion_listener_queries (
              listener TEXT NOT NULL,
              query INTEGER NOT NULL,
              sql TEXT NOT NULL DEFAULT '',
              parameters TEXT NOT NULL DEFAULT '',
              columns TEXT NOT NULL DEFAULT '',
              key_columns TEXT NOT NULL DEFAULT '',
              PRIMARY KEY (listener, query)
            ) WITHOUT ROWID;
            CREATE TABLE corrosion_scheduled_runs (
              task TEXT NOT NULL PRIMARY KEY,
              run INTEGER NOT NULL DEFAULT 0,
              requested_at INTEGER NOT NULL DEFAULT 0
            ) WITHOUT ROWID;
            """;

    /** Table with the rows that were given up. */
    public static final String FAILED = "corrosion_failed_deliveries";

    /** Condition for the rows of {@link #FAILED} that have not failed, but are stored until their call. */
    public static final String WAITING = "(retry <> 0 AND coalesce(error, '') GLOB '" + Request.WAITING + "*')";

    private static final String REPLACE = "content = excluded.content, error = excluded.error,"
            + " attempts = excluded.attempts, failed_at = excluded.failed_at, retry = excluded.retry";

    private static final String HAS_LEFT = " (the row has left the result)";
    private static final String GIVEN_UP =
            " WHERE listener = ?1 AND row_key = ?2 AND change = 'INSERT' AND retry = 0 AND attempts > 0 AND NOT instr(error, ?3)";

    private static final int MAX_ERROR = 1000;

    private final String listener;
    private final Receipts receipts;

    private final int query;

    /** Suffix of the errors that this instance stores; empty unless its query is one of several {@link Sides}. */
    private volatile String tag = "";

    DeliveryTables(String listener, int query, int shape) {
        this.listener = listener;
        this.query = query;
        this.receipts = new Receipts(listener, query, shape);
    }

    /** Lets the rows that are stored from now on name the query, so that no instance with other parameters gets them. */
    void tagRequests() {
        tag = Request.tag(query);
    }

    Statement marks() {
        return Statement.of("SELECT row_key, state FROM corrosion_deliveries WHERE listener = ?", listener);
    }

    Statement mark(String key) {
        return Statement.of("SELECT state FROM corrosion_deliveries WHERE listener = ? AND row_key = ?", listener, key);
    }

    Statement instances() {
        return Statement.of(
                "SELECT node, run, started, query, accepted, busy, leaving, versions FROM corrosion_listeners"
                        + " WHERE listener = ?",
                listener);
    }

    Statement retries() {
        return Statement.of(
                "SELECT row_key, change, content, error, failed_at FROM " + FAILED
                        + " WHERE listener = ? AND retry <> 0",
                listener);
    }

    /**
     * Returns a query that shows whether a call is still needed. Its column {@code handled} says whether an instance
     * has handled the row, and {@code asked} whether the request for the call still exists.
     */
    Statement proof(Work work, long millis) {
        List<Long> unless = work.cause().unless();
        String select = " AS handled, count(*) AS asked FROM " + FAILED;
        return unless.isEmpty()
                ? aboutRequest("SELECT 0" + select, work)
                : aboutRequest(
                        "SELECT " + receipts.exist(millis) + select,
                        work,
                        unless.get(0),
                        unless.get(unless.size() - 1));
    }

    /** Returns a query for the INSERT of a row that was given up, unless the row has left since. */
    Statement givenUp(String key) {
        return Statement.of("SELECT change, content, error FROM " + FAILED + GIVEN_UP, listener, key, HAS_LEFT);
    }

    /** Returns a statement that notes that a row has left the result after its INSERT was given up. */
    Statement hasLeft(String key) {
        return Statement.of("UPDATE " + FAILED + " SET error = error || ?3" + GIVEN_UP, listener, key, HAS_LEFT);
    }

    /** Returns a query for the time at which the request of this work was stored. */
    Statement storedAt(Work work) {
        return aboutRequest("SELECT failed_at FROM " + FAILED, work);
    }

    /** Returns a statement that deletes the request of this work. */
    Statement withdraw(Work work) {
        return aboutRequest("DELETE FROM " + FAILED, work);
    }

    /** Returns a statement that lists the request of this work as failed. */
    Statement refuse(Work work, String reason) {
        return aboutRequest("UPDATE " + FAILED + " SET retry = 0, error = ?5", work, reason);
    }

    private Statement aboutRequest(String sql, Work work, Object... more) {
        Request request = work.cause().request();
        List<@Nullable Object> values = new ArrayList<>();
        Collections.addAll(values, listener, work.key());
        values.add(request == null ? null : request.content());
        values.add(request == null ? null : request.error());
        Collections.addAll(values, more);
        return Statement.of(
                sql + " WHERE listener = ?1 AND row_key = ?2 AND retry <> 0 AND content IS ?3 AND error IS ?4",
                values.toArray());
    }

    /**
     * @param columns columns of the result
     * @param key those that identify a row
     * @param comment see {@link StoredQueries#comment}
     */
    Statement addQuery(int number, String comment, Statement query, List<String> columns, List<String> key) {
        Statement bound = ParameterBinder.STANDARD.bindSubscribed(query);
        return Statement.of(
                "INSERT INTO corrosion_listener_queries VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
                listener,
                number,
                comment + bound.sql(),
                parameters(query),
                KeyText.encode(columns),
                KeyText.encode(key));
    }

    /** Returns a query for a stored query. Its column {@code is_side} says whether that is another one of the {@link Sides}. */
    Statement query(int number) {
        return Statement.of("""
                SELECT sql, parameters, columns, key_columns,
                    EXISTS (SELECT 1 FROM corrosion_listener_queries
                        WHERE listener = ?1 AND query = ?3 AND parameters <> q.parameters)
                    AND EXISTS (SELECT 1 FROM corrosion_listener_queries WHERE listener = ?1 AND sql = ?4 AND columns = ?5) AS is_side
                FROM corrosion_listener_queries q WHERE listener = ?1 AND query = ?2""", listener, number, query, Note.SIDE, Integer.toString(number));
    }

    /** Returns the parameters of a query as they are stored. */
    static String parameters(Statement query) {
        return KeyText.encode(ParameterBinder.STANDARD.bindSubscribed(query).parameters());
    }

    static Statement storedQuery(Row row) {
        return Statement.of(
                String.valueOf(row.get("sql")),
                KeyText.decode(String.valueOf(row.get("parameters"))).toArray());
    }

    /** Returns the condition for the rows of {@code corrosion_scheduled_runs} that show that a one-time job has been requested. */
    public static String isOneTimeSchedule(String job) {
        return "task >= " + job + " || '#once ' AND task < " + job + " || '#once!'";
    }

    /**
     * Returns a statement that moves the request of a one-time job behind the start of all running instances. Those of the last release
     * request it again when no instance is left that has started before it.
     */
    Statement renewRequest(long millis) {
        return Statement.of(
                "UPDATE corrosion_scheduled_runs SET requested_at = ?2 WHERE requested_at < ?2 AND "
                        + isOneTimeSchedule("?1"),
                listener,
                millis);
    }

    Statement leave(ActorId node) {
        return Statement.of(
                "DELETE FROM corrosion_listeners WHERE listener = ? AND node = ?", listener, node.toString());
    }

    /** Returns a statement that forgets what a listener has given up. */
    public static Statement forgetFailures(String listener) {
        return Statement.of("DELETE FROM " + FAILED + " WHERE listener = ?", listener);
    }

    List<Statement> statements(Batch batch, ActorId self, long millis) {
        List<Statement> statements = new ArrayList<>();
        batch.stored().forEach(row -> statements.add(store(row, millis)));
        statements.addAll(receipts.add(batch.receipts(), millis));
        batch.marks().forEach((key, state) -> statements.add(state == RowState.NONE ? unmark(key) : mark(key, state)));
        batch.retried()
                .forEach(key -> statements.add(Statement.of(
                        "DELETE FROM " + FAILED
                                + " WHERE listener = ? AND row_key = ? AND (retry <> 0 OR attempts = 0)",
                        listener,
                        key)));
        batch.failures().forEach(failure -> statements.add(failure(failure, millis)));
        batch.forgotten().forEach(node -> statements.add(leave(node)));
        Instance instance = batch.instance();
        if (instance != null) {
            statements.add(Statement.of(
                    "INSERT INTO corrosion_listeners VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET"
                            + " run = excluded.run, started = excluded.started, query = excluded.query,"
                            + " accepted = excluded.accepted, busy = excluded.busy, leaving = excluded.leaving,"
                            + " versions = excluded.versions",
                    listener,
                    self.toString(),
                    instance.run(),
                    instance.started(),
                    instance.query(),
                    instance.acceptedText(),
                    instance.busyText(),
                    instance.leaving(),
                    instance.versionsText()));
        }
        return statements;
    }

    Statement unmark(String key) {
        return Statement.of("DELETE FROM corrosion_deliveries WHERE listener = ? AND row_key = ?", listener, key);
    }

    Statement mark(String key, long state) {
        return Statement.of(
                "INSERT INTO corrosion_deliveries VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET state = excluded.state",
                listener,
                key,
                state);
    }

    /**
     * Returns a statement that saves an undelivered row in the table of failures. Only the row's owner overwrites an
     * entry that waits for a call, or that was given up with the same content.
     */
    Statement store(Batch.Stored row, long millis) {
        return Statement.of(
                "INSERT INTO " + FAILED + " SELECT ?1, ?2, 'INSERT', ?3, iif(handled, ?4, ?9), 0, ?10, ?7"
                        + " FROM (SELECT " + receipts.exist(millis)
                        + " AS handled) WHERE ?8 OR NOT handled"
                        + " ON CONFLICT DO UPDATE SET change = 'INSERT', " + REPLACE
                        + " WHERE ?8 OR (retry = 0 AND content IS NOT excluded.content)",
                listener,
                row.key(),
                RowJson.encode(row.row()),
                Request.AGAIN + tag,
                row.states().get(0),
                row.states().get(row.states().size() - 1),
                row.waits(),
                row.isOwn(),
                row.reason().startsWith(Request.STOPPED) ? row.reason() : row.reason() + tag,
                Instant.ofEpochMilli(millis).toString());
    }

    /**
     * Returns a statement that lists a row as failed. A listed INSERT stays an INSERT, since the listener must get it
     * before any later change of the row.
     */
    private Statement failure(Batch.Failure failure, long millis) {
        Work work = failure.work();
        ChangedRow row = work.row();
        String error = failure.error();
        return Statement.of(
                "INSERT INTO " + FAILED + " VALUES (?, ?, ?, ?, ?, ?, ?, 0)"
                        + " ON CONFLICT DO UPDATE SET change = iif(change = 'INSERT', change, excluded.change), "
                        + REPLACE
                        + " WHERE change <> 'INSERT' OR excluded.change <> 'DELETE'",
                listener,
                work.key(),
                String.valueOf(work.type()),
                row == null ? "{}" : RowJson.encode(row.row()),
                (error.length() > MAX_ERROR ? error.substring(0, MAX_ERROR) : error) + tag,
                work.attempt(),
                Instant.ofEpochMilli(millis).toString());
    }
}
