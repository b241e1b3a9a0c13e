package dev.corrosion.discovery;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.NodeInternals;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * SQL query for instances of any service. Immutable.
 *
 * @param sql query or condition, with {@code ?} for parameters
 * @param isCondition whether {@code sql} is a condition on {@code healthy_instances}, as opposed to a whole query
 */
public record InstanceQuery(String sql, List<@Nullable Object> parameters, boolean isCondition) {

    public InstanceQuery {
        if (sql.isBlank()) {
            throw new IllegalArgumentException("The SQL of an instance query must not be empty");
        }
        parameters = Collections.unmodifiableList(new ArrayList<>(parameters));
    }

    /**
     * Selects the rows of {@code healthy_instances} in the namespace of the application that match a condition, such as
     * {@code service = ? AND version LIKE '2.%'}, ordered by service and instance ID.
     */
    public static InstanceQuery where(String condition, @Nullable Object... parameters) {
        return new InstanceQuery(condition, Arrays.asList(parameters), true);
    }

    /**
     * Selects the rows of a query, in its order. The query must select all columns of {@code healthy_instances} or
     * {@code service_instances}, for example {@code SELECT h.* FROM healthy_instances h JOIN machines USING (node_id)
     * WHERE region = ?}.
     */
    public static InstanceQuery select(String sql, @Nullable Object... parameters) {
        return new InstanceQuery(sql, Arrays.asList(parameters), false);
    }

    List<Row> run(Corrosion corrosion, String namespace) {
        return NodeInternals.of(corrosion).query(CallOrigin.LOOKUP, statement(namespace));
    }

    Statement statement(String namespace) {
        if (!isCondition) {
            return Statement.of(sql, parameters.toArray());
        }
        List<@Nullable Object> all = new ArrayList<>();
        all.add(namespace);
        all.addAll(parameters);
        // The closing parenthesis is on its own line because the condition may end with a comment.
        return Statement.of(
                "SELECT * FROM healthy_instances WHERE namespace = ? AND (" + sql + "\n) ORDER BY service, instance_id",
                all.toArray());
    }
}
