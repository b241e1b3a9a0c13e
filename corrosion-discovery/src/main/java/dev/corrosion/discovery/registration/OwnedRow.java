package dev.corrosion.discovery.registration;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.catalog.InstanceKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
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
            if (row != null && obsolete.isEmpty() && matches(row, columns, columns.keySet().stream())) {
                return Optional.empty();
            }
            if (!permitted.getAsBoolean()) {
                return Optional.empty();
            }
            if (corrosion instanceof CorrosionClient client) {
                client.onDisconnect(instanceId, deletion());
            }
            boolean first = sent.isEmpty();
            sent = columns;
            Statement upsert = upsert(columns, now, !first);
            WriteResult result = corrosion.write(upsert, deletion(obsolete));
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
        return matches(row, sent, Stream.of("node_id", "host", "port"));
    }

    private static boolean matches(Row row, Map<String, Object> columns, Stream<String> names) {
        return names.allMatch(name -> Objects.equals(row.get(name), columns.get(name)));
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
        corrosion
                .query(Statement.of("SELECT * FROM services WHERE instance_id IN " + list(keys.size()), keys.toArray()))
                .forEach(row -> rows.put(String.valueOf(row.getString("instance_id")), row));
        return rows;
    }

    private Statement upsert(Map<String, Object> columns, long now, boolean mayExist) {
        Map<String, Object> all = new LinkedHashMap<>(columns);
        all.put("registered_at", registeredAt);
        all.put("updated_at", now);
        String update = all.keySet().stream()
                .map(name -> name + " = excluded." + name)
                .collect(Collectors.joining(", ", "UPDATE SET ", ""));
        if (key.equals(instanceId)) {
            update = mayExist ? update + " WHERE services.registered_at = excluded.registered_at" : "NOTHING";
        }
        all.put("instance_id", key);
        return Statement.of(
                "INSERT INTO services (" + String.join(", ", all.keySet()) + ") VALUES " + list(all.size())
                        + " ON CONFLICT (instance_id) DO " + update,
                all.values().toArray());
    }

    /** Returns the statement that deletes the rows of this instance, and no row of another process. */
    Statement deletion() {
        return deletion(keys());
    }

    private Statement deletion(List<String> keys) {
        return onOwnRows("DELETE FROM services", List.of(), keys);
    }

    /** Returns the statement that sets the status of the rows of this instance. */
    Statement statusUpdate(HealthReport report, long now) {
        return onOwnRows(
                "UPDATE services SET status = ?, status_detail = ?, updated_at = ?",
                List.of(report.status().name(), report.detail(), now),
                keys());
    }

    private Statement onOwnRows(String sql, List<Object> parameters, List<String> keys) {
        List<Object> all = new ArrayList<>(parameters);
        all.add(instanceId);
        all.add(registeredAt);
        all.addAll(keys);
        return Statement.of(
                sql + " WHERE (instance_id <> ? OR registered_at = ?) AND instance_id IN " + list(keys.size()),
                all.toArray());
    }

    private static String list(int parameters) {
        return "(" + String.join(", ", Collections.nCopies(parameters, "?")) + ")";
    }
}
