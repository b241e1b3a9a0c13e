package dev.corrosion.delivery;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.ModuleSql;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A run of a one-time job, for operators. A run that has left only a mark does not tell its application and its node.
 *
 * @param node name of the node that has run it
 */
public record FinishedJob(
        String name,
        @Nullable String application,
        Instant at,
        @Nullable String node,
        @Nullable String nodeId,
        @Nullable String address) {

    private static final int MAX_LISTED = 1000;

    /** Condition that the job {@code t.task} has a mark. That is all that some releases store of a run, but they also mark a failure. */
    static final String IS_MARKED = "EXISTS (SELECT 1 FROM corrosion_deliveries WHERE listener = t.task)";

    static final String HAS_FAILED = "EXISTS (SELECT 1 FROM " + DeliveryTables.FAILED
            + " WHERE listener = t.task AND NOT " + DeliveryTables.WAITING + ")";

    static final String IS_ONE_TIME =
            "EXISTS (SELECT 1 FROM corrosion_scheduled_runs WHERE " + DeliveryTables.isOneTimeSchedule("t.task") + ")";

    private static final String RECORDS = "SELECT * FROM corrosion_listener_queries WHERE query < 0 AND sql = '"
            + Note.RAN + "' ORDER BY key_columns DESC LIMIT " + MAX_LISTED;

    private static final String MARKS = "SELECT task, requested_at FROM corrosion_scheduled_runs t WHERE " + IS_ONE_TIME
            + " AND " + IS_MARKED + " AND NOT " + HAS_FAILED + " LIMIT " + MAX_LISTED;

    /**
     * Returns the runs that a node knows, the latest first. None if it has no tables of jobs, or still waits for its data.
     *
     * @throws CorrosionException if the tables cannot be read, as with a restricted token
     */
    public static List<FinishedJob> list(Corrosion node, NodeStatus status) {
        if (!status.tables().contains(DeliveryTables.FAILED)
                || status.unavailable().isPresent()) {
            return List.of();
        }
        List<FinishedJob> jobs = new ArrayList<>();
        Set<String> recorded = new HashSet<>();
        for (Row row : ModuleSql.query(node, Statement.of(RECORDS))) {
            RunRecord run = RunRecord.of(row);
            RunRecord.Author author = run.author();
            String group = run.origin().group();
            jobs.add(new FinishedJob(
                    run.name(),
                    group.isEmpty() ? null : group,
                    Instant.ofEpochMilli(run.millis()),
                    author.name(),
                    author.node(),
                    author.address()));
            recorded.addAll(List.of(run.name(), group + "/" + run.name()));
        }
        for (Row row : ModuleSql.query(node, Statement.of(MARKS))) {
            String task = String.valueOf(row.get("task"));
            if (!recorded.contains(task)) {
                jobs.add(new FinishedJob(
                        task, null, Instant.ofEpochMilli(row.getLong("requested_at")), null, null, null));
            }
        }
        return jobs.stream()
                .sorted(Comparator.comparing(FinishedJob::at).reversed())
                .limit(MAX_LISTED)
                .toList();
    }
}
