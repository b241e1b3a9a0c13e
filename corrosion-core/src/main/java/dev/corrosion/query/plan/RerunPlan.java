package dev.corrosion.query.plan;

import java.util.List;

/**
 * Plan that executes the whole query again.
 *
 * @param columns names of the result columns
 * @param keyColumns result columns with the complete primary key of every table read; otherwise empty
 */
public record RerunPlan(String sql, List<String> columns, List<Integer> keyColumns, String reason) implements Plan {

    public RerunPlan because(String why) {
        return new RerunPlan(
                sql,
                columns,
                keyColumns,
                "it runs again as a whole when something that it reads has changed, because " + why);
    }

    @Override
    public int tier() {
        return 4;
    }

    @Override
    public List<String> statements() {
        return List.of(sql);
    }
}
