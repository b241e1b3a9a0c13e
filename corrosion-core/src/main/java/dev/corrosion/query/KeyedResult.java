package dev.corrosion.query;

import dev.corrosion.memory.HeapMeter;
import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.FromTable;
import dev.corrosion.query.plan.KeyedPlan;
import dev.corrosion.query.rows.Cause;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.Keys;
import dev.corrosion.query.rows.WrittenRow;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Maintained result of a query whose rows are identified by the keys of its tables. */
final class KeyedResult implements KeptResult {

    private final KeyedPlan plan;
    private final QueryAnalysis query;
    private final QueryRun run;
    private final RowIds ids;
    private final KeyedRows<KeptRow> rows;
    private int size;

    KeyedResult(KeyedPlan plan, QueryAnalysis query, QueryRun run, RowIds ids) {
        this.plan = plan;
        this.query = query;
        this.run = run;
        this.ids = ids;
        this.rows = new KeyedRows<>(plan, run);
    }

    @Override
    public List<ResultChange> reset(Connection snapshot, @Nullable Cause cause) throws SQLException {
        return apply(rows.all(snapshot, cause));
    }

    @Override
    public List<ResultChange> update(Connection snapshot, ChangedRows changed) throws SQLException {
        return apply(rows.after(snapshot, changed));
    }

    /** See {@link Evaluation#copy}. */
    @Nullable List<ResultChange> copy(List<WrittenRow> written) {
        if (plan.copied().isEmpty() || size + written.size() > run.maxRows()) {
            return null;
        }
        FromTable source = plan.sources().get(0);
        Affected affected = new Affected();
        for (WrittenRow row : written) {
            if (!row.table().equals(source.tableName())) {
                continue;
            }
            Object key = Keys.canonical(source.table().key(), row.key());
            if (key == null) {
                return null;
            }
            Affected.Group earlier = affected.groups().remove(key); // the last change determines the position
            List<@Nullable Object[]> now = new ArrayList<>(1);
            if (!row.gone()) {
                @Nullable Object[] values = values(row, row.columns() == null ? null : before(key, earlier));
                if (values == null) {
                    return null;
                }
                run.meter().reserve(QueryRun.ROW_OVERHEAD);
                now.add(values);
            }
            affected.add(key, now, new ChangedRows.Key(row.key(), row.cause(), 0));
        }
        return apply(new KeyedRows.Changes(affected, Map.of()));
    }

    private @Nullable List<@Nullable Object> before(Object key, Affected.@Nullable Group earlier) {
        if (earlier != null) {
            return earlier.rows().isEmpty()
                    ? null
                    : Arrays.asList(earlier.rows().get(0));
        }
        List<KeptRow> kept = rows.groups().get(key);
        return kept == null ? null : kept.get(0).row().values();
    }

    /** Returns the columns of the result for a row; null if one is unknown. */
    private @Nullable Object @Nullable [] values(WrittenRow row, @Nullable List<@Nullable Object> before) {
        @Nullable Object[] values = new @Nullable Object[query.columns().size()];
        Set<String> changed = row.columns();
        for (int i = 0; i < values.length; i++) {
            Column column = plan.copied().get(i);
            if (before != null && changed != null && !changed.contains(SqlNames.lower(column.name()))) {
                values[i] = before.get(i);
            } else if (row.knows(column)) {
                Object value = row.values().get(SqlNames.lower(column.name()));
                run.meter().allocated(HeapMeter.sizeOf(value));
                values[i] = value instanceof byte[] bytes ? bytes.clone() : value; // broadcast has it, too
            } else {
                return null;
            }
        }
        return values;
    }

    @Override
    public List<ResultRow> rows() {
        List<KeptRow> all = new ArrayList<>(size);
        rows.groups().values().forEach(all::addAll);
        return KeptRow.sorted(all, plan.order());
    }

    @Override
    public int maxKeys() {
        return rows.maxKeys();
    }

    @Override
    public long completeNanos() {
        return rows.completeNanos();
    }

    @Override
    public int size() {
        return size;
    }

    private List<ResultChange> apply(KeyedRows.Changes changes) {
        Diff diff = new Diff(ids);
        Map<Object, List<KeptRow>> now = new LinkedHashMap<>();
        changes.affected().groups().forEach((group, affected) -> {
            List<KeptRow> read = new ArrayList<>(affected.rows().size());
            for (@Nullable Object[] values : affected.rows()) {
                read.add(KeptRow.read(0, query, values, rows.layout().optionalKeys(values), plan.order()));
            }
            now.put(
                    group,
                    diff.group(
                            rows.groups().getOrDefault(group, List.of()),
                            read,
                            affected.last().cause()));
        });
        if (size + diff.growth() > run.maxRows()) {
            throw run.tooMany();
        }
        size += diff.growth();
        rows.keep(changes, now);
        return diff.changes();
    }
}
