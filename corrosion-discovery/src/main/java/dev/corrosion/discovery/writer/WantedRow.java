package dev.corrosion.discovery.writer;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A row as its source wants it to be. Columns that are not set keep their values. Not thread-safe. */
public final class WantedRow {

    private final Table table;

    /** Sorted, so that rows with the same columns share a prepared statement. */
    private final Map<String, Object> values = new TreeMap<>();

    private final Set<String> compared = new HashSet<>();
    private final Set<String> insertedOnly = new HashSet<>();
    private String updateCondition = "";

    private WantedRow(Table table) {
        this.table = table;
    }

    public static WantedRow machine(String nodeId) {
        return new WantedRow(Table.MACHINES).setOnInsert("node_id", nodeId);
    }

    public static WantedRow service(String key) {
        return new WantedRow(Table.SERVICES).setOnInsert("instance_id", key);
    }

    public static WantedRow check(String key, String checkId) {
        return new WantedRow(Table.CHECKS).setOnInsert("instance_id", key).setOnInsert("check_id", checkId);
    }

    /** Sets a column. A stored row with another value has to be written. */
    public WantedRow set(String column, Object value) {
        compared.add(column);
        return setOnWrite(column, value instanceof Integer number ? (Object) number.longValue() : value);
    }

    public WantedRow setAll(Map<String, Object> columns) {
        columns.forEach(this::set);
        return this;
    }

    /**
     * Sets a column that is no reason for a write, such as the time of the update.
     *
     * @param value may be a {@link Statement} with an SQL expression
     */
    public WantedRow setOnWrite(String column, Object value) {
        values.put(column, value);
        return this;
    }

    /** Sets a column of a new row. A stored row keeps its value. */
    public WantedRow setOnInsert(String column, Object value) {
        insertedOnly.add(column);
        return setOnWrite(column, value);
    }

    /** Leaves a stored row alone unless an SQL condition holds, in which {@code excluded} is the wanted row. */
    public WantedRow updateOnlyIf(String condition) {
        updateCondition = " WHERE " + condition;
        return this;
    }

    /** Returns whether the stored row needs no write. */
    public boolean matches(@Nullable Row stored) {
        return stored != null
                && compared.stream().allMatch(column -> Objects.equals(values.get(column), stored.get(column)));
    }

    Statement upsert() {
        List<String> expressions = new ArrayList<>();
        List<String> updates = new ArrayList<>();
        List<@Nullable Object> parameters = new ArrayList<>();
        values.forEach((column, value) -> {
            if (value instanceof Statement expression) {
                expressions.add(expression.sql());
                parameters.addAll(expression.parameters());
            } else {
                expressions.add("?");
                parameters.add(value);
            }
            if (!insertedOnly.contains(column)) {
                updates.add(column + " = excluded." + column);
            }
        });
        return Statement.of(
                "INSERT INTO " + table.sqlName() + " (" + String.join(", ", values.keySet()) + ") VALUES ("
                        + String.join(", ", expressions) + ") ON CONFLICT DO UPDATE SET " + String.join(", ", updates)
                        + updateCondition,
                parameters.toArray());
    }
}
