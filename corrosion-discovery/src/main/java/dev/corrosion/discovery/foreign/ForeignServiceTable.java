package dev.corrosion.discovery.foreign;

import static dev.corrosion.discovery.catalog.Columns.stored;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.client.traffic.TrafficRule;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.Maintenance;
import dev.corrosion.discovery.foreign.ServiceColumns.Values;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.discovery.writer.Table;
import dev.corrosion.discovery.writer.WantedRow;
import dev.corrosion.internal.ModuleSql;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the rows of services that processes have registered through this node, for one {@code source}. */
final class ForeignServiceTable {

    private static final Logger log = LoggerFactory.getLogger(ForeignServiceTable.class);

    /** Least time between two writes of a check for its output alone, which may differ in each result. */
    private static final Duration OUTPUT_INTERVAL = Duration.ofMinutes(1);

    private final Corrosion corrosion;
    private final String source;
    private final Clock clock;
    private volatile @Nullable WriteResult lastWrite;

    ForeignServiceTable(Corrosion corrosion, String source, Clock clock) {
        this.corrosion = corrosion;
        this.source = source;
        this.clock = clock;
    }

    Instant now() {
        return clock.instant();
    }

    /** Returns the instance ID in the table: IDs of services are unique only on their node. */
    String instanceId(String id) {
        return id + "@" + corrosion.actorId().shortId();
    }

    /** Reverses {@link #instanceId}. Empty for an instance of another node. */
    Optional<String> id(String instanceId) {
        String suffix = instanceId("");
        return instanceId.endsWith(suffix)
                ? Optional.of(instanceId.substring(0, instanceId.length() - suffix.length()))
                : Optional.empty();
    }

    /** Returns the IDs of the instances that have a row. */
    List<String> ids() {
        return own("instance_id").stream()
                .flatMap(row -> id(String.valueOf(row.get(0))).stream())
                .toList();
    }

    /** Returns whether a run of this node that started after the given time has written rows. */
    boolean writtenAfter(long started) {
        return own("node_started").stream().anyMatch(row -> row.get(0) instanceof Long run && run > started);
    }

    /** Returns the reason of the maintenance of the node that its rows show, if any. */
    Optional<String> nodeMaintenance() {
        return own("status_detail").stream()
                .map(row -> Maintenance.parse(String.valueOf(row.get(0))).node())
                .filter(Objects::nonNull)
                .findFirst();
    }

    private List<Row> own(String columns) {
        return ModuleSql.query(
                corrosion,
                Statement.of(
                        "SELECT " + columns + " FROM services WHERE node_id = ? AND source = ?", nodeId(), source));
    }

    private List<Row> rows(String table, String id) {
        String own = table.equals("checks") ? " AND NOT " + Columns.IS_RULE : "";
        return ModuleSql.query(
                corrosion, Statement.of("SELECT * FROM " + table + " c WHERE instance_id = ?" + own, instanceId(id)));
    }

    /**
     * Adds to a transaction what gives the rows of an instance the wanted values.
     *
     * @param started start of this run of the node
     * @param isNew whether it is unlikely to have rows, so that writing all of them costs less than to look
     * @param outputs output by check ID; written with another change of the check, or as a {@linkplain #isNewReason new reason}
     * @return number of checks that differ only in their output
     */
    int put(
            CatalogWrite write,
            String id,
            ServiceColumns wanted,
            Instant started,
            boolean isNew,
            Function<String, String> outputs) {
        String key = stored(instanceId(id));
        WantedRow service = owned(WantedRow.service(key), wanted.service())
                .set("node_started", started.toEpochMilli())
                .set("source", source)
                .setOnInsert("registered_at", clock.millis());
        Map<String, Row> present = new HashMap<>();
        if (isNew) {
            write.put(service).delete(Table.CHECKS, "instance_id = ? AND check_id <> ?", key, TrafficRule.CHECK);
        } else {
            write.reconcile(service, rows("services", id).stream().findFirst().orElse(null));
            rows("checks", id).forEach(row -> present.put(String.valueOf(row.get("check_id")), row));
        }
        int newReasons = 0;
        for (Map<String, Object> columns : wanted.checks()) {
            String checkId = String.valueOf(columns.get("check_id"));
            String output = stored(outputs.apply(checkId));
            WantedRow check =
                    owned(WantedRow.check(key, stored(checkId)), columns).setOnWrite("output", output);
            Row row = present.remove(stored(checkId));
            if (row == null || !check.matches(row)) {
                write.put(check);
            } else if (isNewReason(row, output, started)) {
                write.put(check);
                newReasons++;
            }
        }
        present.values().forEach(write::deleteCheck);
        return newReasons;
    }

    /** Returns whether to write the output of a check that keeps failing: the first at once, others after an interval. */
    private boolean isNewReason(Row check, String output, Instant started) {
        if (CheckStatus.PASSING.name().equals(check.get("status")) || output.equals(check.get("output"))) {
            return false;
        }
        if (output.isEmpty() && isRecent(started.toEpochMilli())) {
            return false; // the reason of the last run stays while this one has no result yet
        }
        return "".equals(check.get("output")) || !(check.get("updated_at") instanceof Long at && isRecent(at));
    }

    private boolean isRecent(long millis) {
        return Math.abs(clock.millis() - millis) < OUTPUT_INTERVAL.toMillis();
    }

    private WantedRow owned(WantedRow row, Map<String, Object> columns) {
        columns.forEach((column, value) -> row.set(column, value instanceof String text ? stored(text) : value));
        return row.set("node_id", nodeId()).setOnWrite("updated_at", clock.millis());
    }

    /** Adds the deletion of an instance to a transaction, unless it has no rows or those of another source. */
    void remove(CatalogWrite write, String id) {
        List<Row> rows = rows("services", id);
        if (rows.isEmpty()
                ? !rows("checks", id).isEmpty()
                : source.equals(rows.get(0).get("source"))) {
            write.deleteInstance(instanceId(id));
        }
    }

    /** Returns whether the row of an instance is that of another source. */
    boolean isTaken(String id) {
        return rows("services", id).stream().anyMatch(row -> !source.equals(row.get("source")));
    }

    /** Commits a transaction, and returns its result if it has changed something. */
    Optional<WriteResult> commit(CatalogWrite write) {
        WriteResult result = write.commit(corrosion);
        if (result.version() == 0) {
            return Optional.empty();
        }
        lastWrite = result;
        return Optional.of(result);
    }

    @Nullable WriteResult lastWrite() {
        return lastWrite;
    }

    /** Returns the services that have rows, with the last status of their checks. */
    List<LocalService> load() {
        List<LocalService> services = new ArrayList<>();
        for (Row row : own("*")) {
            try {
                String id = id(String.valueOf(row.get("instance_id"))).orElseThrow();
                List<Values> checks = rows("checks", id).stream()
                        .<Values>map(check -> check::get)
                        .toList();
                services.add(ServiceColumns.read(id, false, row::get, checks));
            } catch (CorrosionException e) {
                throw e;
            } catch (RuntimeException e) {
                log.warn("Ignoring an invalid service registration from an earlier run: {}", row, e);
            }
        }
        return services;
    }

    private String nodeId() {
        return corrosion.actorId().toString();
    }
}
