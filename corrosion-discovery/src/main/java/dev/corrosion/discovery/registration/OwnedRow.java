package dev.corrosion.discovery.registration;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.catalog.InstanceKey;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.discovery.writer.Table;
import dev.corrosion.discovery.writer.WantedRow;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The row of one instance of this process in the table {@code services}.
 *
 * <p>A deletion wins over a concurrent update of the same key, whatever its conditions were. Therefore a key never passes from
 * one node or process to another: the instance moves to a {@linkplain InstanceKey#unique new key}, in the transaction that
 * deletes the old one. The column {@code registered_at} tells whose row it is. If two processes insert one key at the same
 * time, their rows are merged cell by cell, so that one of them remains responsible for the result.
 *
 * <p>One thread at a time may call {@link #write}; the other methods are thread-safe.
 */
final class OwnedRow {

    /** Rows with older keys are left to their agents and to the reaper. */
    private static final int MAX_FORMER_KEYS = 8;

    /**
     * An attempt fails only if another process writes the same row during that attempt, so a few attempts are enough.
     */
    private static final int ATTEMPTS = 3;

    private static final String OWN_ROWS = "(instance_id <> ? OR registered_at = ?) AND instance_id IN ";

    private final String instanceId;
    private volatile long registeredAt;

    /**
     * Earlier keys whose rows this process still has to delete. After a change of the agent, those rows may not have
     * reached the new agent yet.
     */
    private final List<String> formerKeys = new CopyOnWriteArrayList<>();

    private volatile String key;

    /** Columns that were last sent for the key; empty if there are none. */
    private Map<String, Object> sent = Map.of();

    OwnedRow(String instanceId, long registeredAt) {
        this.instanceId = instanceId;
        this.registeredAt = registeredAt;
        this.key = InstanceKey.instanceId(instanceId).equals(instanceId) ? instanceId : InstanceKey.unique(instanceId);
    }

    /**
     * Makes the table have exactly one row of this instance, with these columns. Returns the transaction, if there was one.
     *
     * @param permitted asked after a difference was found, so that it sees the transaction that caused it
     */
    Optional<WriteResult> write(Corrosion corrosion, Map<String, Object> columns, long now, BooleanSupplier permitted) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Map<String, Row> rows = read(corrosion);
            if (mustMove(rows, columns)) {
                move(rows.get(key));
            }
            Row row = rows.get(key);
            List<String> obsolete =
                    formerKeys.stream().filter(rows::containsKey).toList();
            WantedRow wanted = wanted(columns, now);
            if (obsolete.isEmpty() && wanted.matches(row)) {
                return Optional.empty();
            }
            if (!permitted.getAsBoolean()) {
                return Optional.empty();
            }
            NodeInternals.of(corrosion).agent().ifPresent(agent -> delete(new CatalogWrite())
                    .commitOnDisconnect(agent, instanceId));
            sent = columns;
            WriteResult result =
                    delete(new CatalogWrite().put(wanted), obsolete).commit(corrosion);
            if (result.rowsAffectedBy().get(0) > 0) {
                formerKeys.removeAll(obsolete);
                return Optional.of(result);
            }
            sent = Map.of();
        }
        throw new CorrosionException("The row of instance " + instanceId
                + " cannot be written: check what else writes to the table services");
    }

    private boolean mustMove(Map<String, Row> rows, Map<String, Object> columns) {
        Row row = rows.get(key);
        if (sent.isEmpty()) {
            return row != null;
        }
        if (!Objects.equals(sent.get("node_id"), columns.get("node_id"))) {
            return true;
        }
        // Two processes may have registered in the same millisecond.
        return row != null
                && key.equals(instanceId)
                && !(Objects.equals(row.get("registered_at"), registeredAt) && hasSentAddress(row));
    }

    private boolean hasSentAddress(Row row) {
        return Stream.of("node_id", "host", "port").allMatch(name -> Objects.equals(row.get(name), sent.get(name)));
    }

    private void move(@Nullable Row left) {
        if (!sent.isEmpty()) {
            if (left != null && key.equals(instanceId) && hasSentAddress(left)) {
                registeredAt = left.getLong("registered_at"); // if that was edited, nobody else would delete the row
            }
            formerKeys.add(key);
        }
        if (formerKeys.size() > MAX_FORMER_KEYS) {
            formerKeys.remove(0);
        }
        key = InstanceKey.unique(instanceId);
        sent = Map.of();
    }

    /** Returns the keys under which the instance may have rows. */
    List<String> keys() {
        return Stream.concat(Stream.of(key), formerKeys.stream()).toList();
    }

    private Map<String, Row> read(Corrosion corrosion) {
        List<String> keys = keys();
        Map<String, Row> rows = new HashMap<>();
        ModuleSql.query(
                        corrosion,
                        Statement.of(
                                "SELECT * FROM services WHERE instance_id IN " + list(keys.size()), keys.toArray()))
                .forEach(row -> rows.put(String.valueOf(row.getString("instance_id")), row));
        return rows;
    }

    private WantedRow wanted(Map<String, Object> columns, long now) {
        WantedRow row = WantedRow.service(key)
                .setAll(columns)
                .setOnWrite("registered_at", registeredAt)
                .setOnWrite("updated_at", now);
        // Another process may have taken the plain instance ID since the row was read.
        return key.equals(instanceId)
                ? row.updateOnlyIf(sent.isEmpty() ? "FALSE" : "services.registered_at = excluded.registered_at")
                : row;
    }

    /** Deletes the rows of this instance, and no row of another process. */
    CatalogWrite delete(CatalogWrite write) {
        return delete(write, keys());
    }

    private CatalogWrite delete(CatalogWrite write, List<String> keys) {
        return write.delete(Table.SERVICES, OWN_ROWS + list(keys.size()), ownRows(keys));
    }

    /** Sets the status of the rows of this instance. */
    void setStatus(CatalogWrite write, HealthReport report, long now) {
        List<String> keys = keys();
        Map<String, Object> columns =
                Map.of("status", report.status().name(), "status_detail", report.detail(), "updated_at", now);
        write.update(Table.SERVICES, columns, OWN_ROWS + list(keys.size()), ownRows(keys));
    }

    /** Returns the parameters of {@link #OWN_ROWS}. */
    private Object[] ownRows(List<String> keys) {
        return Stream.<Object>concat(Stream.of(instanceId, registeredAt), keys.stream())
                .toArray();
    }

    private static String list(int parameters) {
        return "(" + String.join(", ", Collections.nCopies(parameters, "?")) + ")";
    }
}
