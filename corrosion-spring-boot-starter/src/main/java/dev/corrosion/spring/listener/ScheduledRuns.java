package dev.corrosion.spring.listener;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.internal.ModuleSql;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a schedule in {@code corrosion_scheduled_runs}. The row of the task is a change for one instance: each new value of
 * {@code run} is a run. Instances that request a run at the same time write the same value, so that it exists once.
 *
 * @param task name of the job in the cluster
 * @param gate row whose {@code requested_at} is the time from which the schedule counts: that of the task, or one of its own
 */
record ScheduledRuns(Corrosion node, String task, String gate) {

    /** Query with the request of a task. */
    static final String QUERY = "SELECT task, run FROM corrosion_scheduled_runs WHERE task = ?";

    /** A time that is further ahead was written by a node whose clock is wrong, and is ignored. */
    private static final Duration MAX_AHEAD = Duration.ofMinutes(1);

    private static final String INSTANCES = """
            SELECT 1 FROM corrosion_listeners l JOIN corrosion_members m ON m.id = l.node AND m.started_at = l.started
            WHERE l.listener = ? AND m.state IN ('ALIVE', 'SUSPECT')
            """;

    /** Returns whether this instance takes part in the job, which it does when it has the data of the others. */
    boolean hasJoined() {
        return exists(INSTANCES + "AND l.node = ?", task, node.actorId().toString());
    }

    /** Returns whether an instance of the job has been running since that time. */
    boolean hasInstanceSince(Instant time) {
        return exists(INSTANCES + "AND l.started <= ?", task, time.toEpochMilli());
    }

    /** Returns whether a one-time job has been requested, with whichever delay. */
    boolean wasRequested() {
        return exists("SELECT 1 FROM corrosion_scheduled_runs WHERE " + DeliveryTables.isOneTimeSchedule("?1"), task);
    }

    /** Returns whether this schedule has requested the latest run. */
    boolean isLatest() {
        return exists(
                "SELECT 1 FROM corrosion_scheduled_runs t JOIN corrosion_scheduled_runs g USING (run) WHERE t.task = ? AND g.task = ?",
                task,
                gate);
    }

    private boolean exists(String sql, Object... parameters) {
        return !ModuleSql.query(node, Statement.of(sql, parameters)).isEmpty();
    }

    /** Returns the time from which the schedule counts; null before the first run. */
    @Nullable Instant last(Instant now) {
        List<Row> rows = ModuleSql.query(
                node,
                Statement.of(
                        "SELECT requested_at FROM corrosion_scheduled_runs WHERE task = ? AND requested_at <= ?",
                        gate,
                        now.plus(MAX_AHEAD).toEpochMilli()));
        return rows.isEmpty() ? null : Instant.ofEpochMilli(rows.get(0).getLong("requested_at"));
    }

    /**
     * Returns statements that request a run, unless the schedule counts from a time after {@code seen} by then.
     *
     * @param run identity of the run; null for the next number
     */
    List<Statement> request(@Nullable Long run, Instant time, @Nullable Instant seen, Instant now) {
        String isDue =
                "NOT EXISTS (SELECT 1 FROM corrosion_scheduled_runs WHERE task = ?2 AND requested_at > ?5 AND requested_at <= ?6)";
        String unlessRequested = isDue + " ON CONFLICT DO UPDATE SET requested_at = ?4, ";
        String insert = "INSERT INTO corrosion_scheduled_runs (task, run, requested_at) ";
        @Nullable Object[] values = {
            task,
            gate,
            run,
            time.toEpochMilli(),
            seen == null ? Long.MIN_VALUE : seen.toEpochMilli(),
            now.plus(MAX_AHEAD).toEpochMilli()
        };
        // Even the first request is an update, so that it wins over the row without a run that another instance
        // inserts.
        Statement create = Statement.of(insert + "SELECT ?1, 0, ?5 WHERE " + isDue + " ON CONFLICT DO NOTHING", values);
        Statement request = Statement.of(
                insert + "SELECT ?1, coalesce(?3, 1), ?4 WHERE " + unlessRequested + "run = coalesce(?3, run + 1)",
                values);
        Statement close = Statement.of(
                insert + "SELECT ?2, run, ?4 FROM corrosion_scheduled_runs WHERE task = ?1 AND " + unlessRequested
                        + "run = excluded.run",
                values);
        return gate.equals(task) ? List.of(create, request) : List.of(create, request, close);
    }

    /** Returns a statement that lets the schedule count from the end of a run. */
    Statement ended(Instant end) {
        return Statement.of(
                "UPDATE corrosion_scheduled_runs SET requested_at = ?2 WHERE task = ?1 AND requested_at < ?2",
                gate,
                end.toEpochMilli());
    }
}
