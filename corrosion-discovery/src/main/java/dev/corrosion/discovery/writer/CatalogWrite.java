package dev.corrosion.discovery.writer;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.internal.AgentSession;
import dev.corrosion.internal.ModuleSql;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects changes of the catalogue's tables, and commits them as one transaction. Not thread-safe. */
public final class CatalogWrite {

    private final List<Statement> statements = new ArrayList<>();

    /** Inserts or updates a row. */
    public CatalogWrite put(WantedRow wanted) {
        statements.add(wanted.upsert());
        return this;
    }

    /** Inserts or updates a row, unless the stored one is as wanted. */
    public CatalogWrite reconcile(WantedRow wanted, @Nullable Row stored) {
        return wanted.matches(stored) ? this : put(wanted);
    }

    /** Sets columns in the rows that meet an SQL condition. */
    public CatalogWrite update(Table table, Map<String, Object> columns, String condition, Object... parameters) {
        Map<String, Object> sorted = new TreeMap<>(columns);
        statements.add(Statement.of(
                "UPDATE " + table.sqlName() + " SET " + String.join(" = ?, ", sorted.keySet()) + " = ? WHERE "
                        + condition,
                Stream.concat(sorted.values().stream(), Arrays.stream(parameters))
                        .toArray()));
        return this;
    }

    /** Sets the status of the instances that meet an SQL condition. */
    public CatalogWrite setStatus(ServiceStatus status, String detail, String condition, Object... parameters) {
        return update(Table.SERVICES, Map.of("status", status.name(), "status_detail", detail), condition, parameters);
    }

    /** Deletes the rows that meet an SQL condition. */
    public CatalogWrite delete(Table table, String condition, @Nullable Object... parameters) {
        statements.add(Statement.of("DELETE FROM " + table.sqlName() + " WHERE " + condition, parameters));
        return this;
    }

    /** Deletes an instance and its checks, also if only one of the two is left. */
    public CatalogWrite deleteInstance(String key) {
        return delete(Table.SERVICES, "instance_id = ?", key).delete(Table.CHECKS, "instance_id = ?", key);
    }

    /** Deletes the instances that meet an SQL condition, and their checks. */
    public CatalogWrite deleteInstances(String condition, Object... parameters) {
        return delete(
                        Table.CHECKS,
                        "instance_id IN (SELECT instance_id FROM services WHERE " + condition + ")",
                        parameters)
                .delete(Table.SERVICES, condition, parameters);
    }

    public CatalogWrite deleteCheck(Row stored) {
        return delete(
                Table.CHECKS, "instance_id = ? AND check_id = ?", stored.get("instance_id"), stored.get("check_id"));
    }

    /** Returns the number of statements. */
    public int size() {
        return statements.size();
    }

    /** Commits the changes. If there are none, it does not wait for the database and returns the version 0. */
    public WriteResult commit(Corrosion corrosion) {
        return statements.isEmpty()
                ? new WriteResult(corrosion.actorId(), 0, List.of())
                : ModuleSql.write(corrosion, toArray());
    }

    /** Commits the changes, and waits until other members have stored them. */
    public AcknowledgedWrite commit(Corrosion corrosion, Acknowledgement wanted) {
        return ModuleSql.write(corrosion, wanted, toArray());
    }

    /** Lets the agent commit the changes when this process is gone; see {@link CorrosionClient#onDisconnect}. */
    public void commitOnDisconnect(AgentSession agent, String key) {
        agent.onDisconnectOrMove(key, toArray());
    }

    private Statement[] toArray() {
        return statements.toArray(Statement[]::new);
    }
}
