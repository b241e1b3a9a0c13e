package dev.corrosion.query;

import dev.corrosion.query.EqualityIndex.Signature;
import dev.corrosion.query.plan.FromTable;
import dev.corrosion.query.plan.QueryAnalysis;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes the changed rows of one table to evaluations: those whose queries require the values of the row, those that
 * contain the row now, and all whose queries have no such conditions. Not thread-safe.
 */
final class TableRoutes {

    /**
     * How rows of the table lead to an evaluation.
     *
     * @param keys values of the columns of the signature
     * @param conditions lower-case columns that decide whether a row belongs to the result
     */
    record Entry(FromTable table, Signature signature, List<List<@Nullable Object>> keys, Set<String> conditions) {}

    private final Registrations others = new Registrations();
    private final Map<Signature, EqualityIndex> indexes = new LinkedHashMap<>();
    private final Map<Object, Set<Evaluation>> holders = new HashMap<>();

    /**
     * Lower-case columns that decide whether a row belongs to one of the indexed evaluations, with the number of
     * evaluations.
     */
    private final Map<String, Integer> conditions = new HashMap<>();

    /** The table with the columns to read; null while there is no index. */
    private @Nullable FromTable source;

    private List<String> columns = List.of();
    private String select = "";

    void add(QueryAnalysis analysis, Evaluation evaluation) {
        others.add(analysis, evaluation);
    }

    void remove(QueryAnalysis analysis, Evaluation evaluation) {
        others.remove(analysis, evaluation);
    }

    /** Adds an evaluation to which only rows with the values of an entry can belong. */
    void add(Entry entry, Evaluation evaluation) {
        EqualityIndex index = indexes.computeIfAbsent(entry.signature(), EqualityIndex::new);
        entry.keys().forEach(key -> index.add(key, evaluation));
        entry.conditions().forEach(column -> conditions.merge(column, 1, Integer::sum));
        read(entry.table());
    }

    void remove(Entry entry, Evaluation evaluation) {
        EqualityIndex index = indexes.get(entry.signature());
        if (index != null) {
            entry.keys().forEach(key -> index.remove(key, evaluation));
            entry.conditions()
                    .forEach(column ->
                            conditions.computeIfPresent(column, (name, count) -> count == 1 ? null : count - 1));
            if (index.isEmpty()) {
                indexes.remove(entry.signature());
                read(entry.table());
            }
        }
    }

    /** Records that an evaluation contains a row, or no longer does. */
    void held(Object key, boolean holds, Evaluation evaluation) {
        if (holds) {
            Set<Evaluation> before = holders.get(key);
            if (before == null) {
                holders.put(key, Set.of(evaluation)); // most rows belong to one result
            } else if (!before.contains(evaluation)) {
                Set<Evaluation> more = new LinkedHashSet<>(before);
                more.add(evaluation);
                holders.put(key, more);
            }
            return;
        }
        Set<Evaluation> before = holders.get(key);
        if (before != null && before.contains(evaluation)) {
            if (before.size() == 1) {
                holders.remove(key);
            } else {
                before.remove(evaluation);
            }
        }
    }

    /** Removes all rows of an evaluation. */
    void forget(Evaluation evaluation) {
        for (Object key : List.copyOf(holders.keySet())) {
            held(key, false, evaluation);
        }
    }

    /**
     * Finds the evaluations affected by changes.
     *
     * @param some receives an evaluation and an affected row
     * @param whole receives evaluations that are affected by all changes
     */
    void route(
            StatementCache statements,
            Connection snapshot,
            ChangedRows changed,
            BiConsumer<Evaluation, ChangedRows.Key> some,
            Consumer<Evaluation> whole)
            throws SQLException {
        others.touchedBy(changed, whole);
        FromTable source = this.source;
        if (source == null) {
            return;
        }
        List<ChangedKey> keys = ChangedKey.of(source, changed);
        if (keys == null) {
            indexes.values().forEach(index -> index.all().forEach(whole));
            return;
        }
        if (keys.isEmpty()) {
            return;
        }
        PreparedStatement statement = statements.get(snapshot, select);
        for (ChangedKey key : keys) {
            for (Evaluation holder : holders.getOrDefault(key.canonical(), Set.of())) {
                some.accept(holder, key.change());
            }
            for (int i = 0; i < key.values().size(); i++) {
                SqlValues.bind(statement, i + 1, Keys.bindable(key.values().get(i)));
            }
            try (ResultSet row = statement.executeQuery()) {
                while (row.next()) {
                    for (EqualityIndex index : indexes.values()) {
                        index.find(values(row, index)).forEach(found -> some.accept(found, key.change()));
                    }
                }
            }
        }
    }

    /** Passes on the affected evaluations that are not found by individual rows. */
    void others(ChangedRows changed, Consumer<Evaluation> consumer) {
        others.touchedBy(changed, consumer);
    }

    /**
     * Returns whether a row of this table may affect one of the evaluations found by rows; true if that would require
     * reading the row.
     */
    boolean mayConcern(WrittenRow row) {
        FromTable source = this.source;
        if (source == null) {
            return false;
        }
        Object key = Keys.canonical(source.table().key(), row.key());
        if (key == null) {
            return true;
        }
        for (Evaluation holder : holders.getOrDefault(key, Set.of())) {
            if (holder.analysis().readSet().reads(row.table(), row.columns())) {
                return true;
            }
        }
        if (row.gone() || (row.columns() != null && Collections.disjoint(row.columns(), conditions.keySet()))) {
            return false; // the row was in none of their results, and still is not
        }
        return indexes.values().stream().anyMatch(index -> mayConcern(row, source, index));
    }

    private static boolean mayConcern(WrittenRow row, FromTable source, EqualityIndex index) {
        List<@Nullable Object> values = new ArrayList<>(index.columns().size());
        for (String column : index.columns()) {
            if (source.table().column(column).filter(row::knows).isEmpty()) {
                return true;
            }
            values.add(row.values().get(SqlNames.lower(column)));
        }
        return !index.find(values).isEmpty();
    }

    private List<@Nullable Object> values(ResultSet row, EqualityIndex index) throws SQLException {
        List<@Nullable Object> values = new ArrayList<>(index.columns().size());
        for (String column : index.columns()) {
            values.add(SqlValues.read(row, 1 + columns.indexOf(column)));
        }
        return values;
    }

    /** Prepares the statement that reads the columns of all indexes. */
    private void read(FromTable table) {
        Set<String> all = new LinkedHashSet<>();
        indexes.values().forEach(index -> all.addAll(index.columns()));
        if (all.isEmpty()) {
            source = null;
            return;
        }
        if (source != null && columns.equals(List.copyOf(all))) {
            return;
        }
        FromTable plain = new FromTable(table.table().name(), table.table(), false);
        columns = List.copyOf(all);
        select = "SELECT "
                + String.join(", ", columns.stream().map(SqlNames::quote).toList()) + " FROM "
                + SqlNames.quote(plain.alias()) + " WHERE " + plain.keyIs(1);
        source = plain;
    }
}
