package dev.corrosion.query;

import dev.corrosion.query.plan.Collation;
import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.Routing;
import dev.corrosion.query.plan.RowCondition;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queries of one group whose conditions the rows of one step meet. A join is followed backwards, to the rows of the snapshot
 * and to the former values of changed rows.
 *
 * <p>The work has a budget, in about microseconds. Beyond it, rows are taken to meet the conditions, since updating the queries is then
 * cheaper, or at least delays no others.
 */
final class GroupMatcher<Q> {

    private static final long BASE_BUDGET = 2000;
    private static final long QUERY_COST = 100;
    private static final long MAX_BUDGET = 50_000;
    private static final long LOOKUP_COST = 10;
    private static final long ROW_COST = 2;

    /** Rows that SQLite scans, or members of a set that are visited, for one unit of the budget. */
    private static final int ITEMS_PER_UNIT = 16;

    /** Largest table in which a join without an index is followed. */
    private static final long MAX_SCANNED = 200_000;

    /** Number of candidates that are cheaper to update than to narrow down by a join. */
    private static final int FEW = 2;

    /** The rows that have matched a query. Queries with the same rows, such as the members of a room, share one list. */
    private static final class Matched {
        private final @Nullable Matched earlier;
        private final WrittenRow last;

        Matched(@Nullable Matched earlier, WrittenRow last) {
            this.earlier = earlier;
            this.last = last;
        }

        ChangedRows build() {
            Deque<WrittenRow> inOrder = new ArrayDeque<>();
            for (Matched at = this; at != null; at = at.earlier) {
                inOrder.addFirst(at.last);
            }
            ChangedRows.Builder changed = new ChangedRows.Builder();
            inOrder.forEach(changed::add);
            return changed.build();
        }
    }

    /** What is known about one join in this step. */
    private final class Partners {
        private final Map<List<Object>, List<RowVersions.Version>> former = new HashMap<>();

        /** Former rows whose values in the columns of the join are unknown. */
        private final List<RowVersions.Version> unknown = new ArrayList<>();

        private final Map<List<Object>, Set<Q>> matches = new HashMap<>();
        private long lookupCost = LOOKUP_COST;
    }

    private final QueryGroup<Q> group;
    private final Set<Q> all;
    private final List<RowVersions> rows;
    private final StatementCache statements;
    private final Supplier<Connection> snapshot;
    private final IdentityHashMap<RowCondition, Partners> joins = new IdentityHashMap<>(2);
    private long budget;

    GroupMatcher(
            QueryGroup<Q> group, List<RowVersions> rows, StatementCache statements, Supplier<Connection> snapshot) {
        this.group = group;
        this.all = group.members();
        this.rows = rows;
        this.statements = statements;
        this.snapshot = snapshot;
        this.budget = Math.min(MAX_BUDGET, BASE_BUDGET + QUERY_COST * all.size());
    }

    /** Returns the rows for each query that has some; null if all queries need all changes. */
    @Nullable Map<Q, ChangedRows> route() throws SQLException {
        Map<Q, Matched> routed = new LinkedHashMap<>();
        for (RowVersions versions : rows) {
            WrittenRow row = versions.row();
            Routing.Route route = group.shape().routes().get(row.table());
            if (route == null || !group.readSet().reads(row.table(), row.columns())) {
                continue;
            }
            budget += LOOKUP_COST + 2 * ROW_COST;
            Set<Q> found = union(
                    match(route.condition(), versions.before(), all.size()),
                    match(route.condition(), versions.after(), all.size()));
            budget -= found.size() / ITEMS_PER_UNIT;
            if (budget < -MAX_BUDGET) {
                return null;
            }
            Map<@Nullable Matched, Matched> longer = new HashMap<>(2);
            for (Q query : found) {
                routed.put(query, longer.computeIfAbsent(routed.get(query), earlier -> new Matched(earlier, row)));
            }
        }
        Map<Matched, ChangedRows> built = new HashMap<>();
        Map<Q, ChangedRows> changes = new LinkedHashMap<>();
        routed.forEach((query, matched) -> changes.put(query, built.computeIfAbsent(matched, Matched::build)));
        return changes;
    }

    /** @param candidates number of queries that the condition can still rule out, which bounds what a join is worth */
    private Set<Q> match(RowCondition condition, RowVersions.@Nullable Version row, int candidates)
            throws SQLException {
        if (row == null) {
            return Set.of();
        }
        if (condition instanceof RowCondition.Equal equal) {
            Object value = row.get(equal.column());
            if (RowVersions.ABSENT.equals(value)) {
                return Set.of();
            }
            return equal.collation().isExact(value)
                    ? find(equal.slot(), equal.collation().canonical(value))
                    : all;
        }
        if (condition instanceof RowCondition.NullSlot slot) {
            return find(slot.slot(), null);
        }
        if (condition instanceof RowCondition.Joined joined) {
            return candidates <= FEW && candidates < all.size() ? all : follow(joined, row, candidates);
        }
        if (condition instanceof RowCondition.And and) {
            Set<Q> found = all;
            for (int i = 0; i < and.parts().size() && !found.isEmpty(); i++) {
                found = intersection(found, match(and.parts().get(i), row, Math.min(candidates, found.size())));
            }
            return found;
        }
        Set<Q> found = Set.of();
        for (RowCondition part : ((RowCondition.Or) condition).parts()) {
            found = isAll(found) ? found : union(found, match(part, row, candidates));
        }
        return found;
    }

    private Set<Q> find(int slot, @Nullable Object value) {
        return union(group.index(slot).find(value), group.index(slot).uncertain());
    }

    private Set<Q> follow(RowCondition.Joined join, RowVersions.Version row, int candidates) throws SQLException {
        List<Object> values = values(join, join.own(), row);
        if (values == null || values.isEmpty()) {
            return values == null ? all : Set.of();
        }
        Partners partners = partners(join);
        Set<Q> found = partners.matches.get(values);
        if (found == null) {
            found = matchPartners(join, partners, values, candidates);
            partners.matches.put(values, found);
        }
        return found;
    }

    private Set<Q> matchPartners(RowCondition.Joined join, Partners partners, List<Object> values, int candidates)
            throws SQLException {
        long floor = Math.max(0, budget - BASE_BUDGET - QUERY_COST * candidates);
        if (budget - floor < partners.lookupCost) {
            return all;
        }
        budget -= partners.lookupCost;
        Set<Map<String, @Nullable Object>> current = new LinkedHashSet<>();
        try (ResultSet row = statements
                .of(snapshot.get())
                .bound(join.lookup().sql(), values.stream().map(Keys::bindable).toList())
                .executeQuery()) {
            while (row.next()) {
                budget -= ROW_COST;
                if (budget < floor) {
                    return all;
                }
                current.add(join.lookup().values(row));
            }
        }
        List<RowVersions.Version> versions = new ArrayList<>(partners.former.getOrDefault(values, List.of()));
        versions.addAll(partners.unknown);
        current.forEach(row -> versions.add(column -> row.get(SqlNames.lower(column.name()))));
        Set<Q> found = new LinkedHashSet<>();
        for (RowVersions.Version version : versions) {
            Set<Q> more = match(join.partner(), version, candidates);
            budget -= 1 + more.size() / ITEMS_PER_UNIT;
            if (isAll(more) || budget < floor) {
                return all;
            }
            found.addAll(more);
        }
        return found;
    }

    private Partners partners(RowCondition.Joined join) throws SQLException {
        Partners known = joins.get(join);
        if (known != null) {
            return known;
        }
        Partners partners = new Partners();
        String table = SqlNames.lower(join.lookup().table().name());
        if (!join.indexed()) {
            partners.lookupCost = scanCost(table);
        }
        for (RowVersions row : rows) {
            RowVersions.Version before = row.row().table().equals(table) ? row.before() : null;
            if (before != null) {
                List<Object> values = values(join, join.lookup().by(), before);
                (values == null
                                ? partners.unknown
                                : partners.former.computeIfAbsent(values, first -> new ArrayList<>()))
                        .add(before);
            }
        }
        joins.put(join, partners);
        return partners;
    }

    private long scanCost(String table) throws SQLException {
        long limit = Math.min(MAX_SCANNED, Math.max(0, budget) * ITEMS_PER_UNIT);
        long size = Objects.requireNonNull(statements
                .of(snapshot.get())
                .number("SELECT count(*) FROM (SELECT 1 FROM " + SqlNames.quote(table) + " LIMIT ?)", limit));
        return size == limit ? Long.MAX_VALUE : LOOKUP_COST + size / ITEMS_PER_UNIT;
    }

    /** Returns the canonical values of one side of a join; empty if they equal nothing, and null if they are unknown. */
    private static @Nullable List<Object> values(
            RowCondition.Joined join, List<Column> columns, RowVersions.Version row) throws SQLException {
        List<Object> values = new ArrayList<>(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            Collation collation = join.collations().get(i);
            Object value = collation.canonical(row.get(columns.get(i)));
            if (value == null || RowVersions.ABSENT.equals(value)) {
                return List.of();
            }
            if (!collation.isExact(value)) {
                return null;
            }
            values.add(value);
        }
        return values;
    }

    private boolean isAll(Set<Q> queries) {
        return queries.size() == all.size();
    }

    private Set<Q> union(Set<Q> one, Set<Q> other) {
        if (one.size() < other.size()) {
            return union(other, one);
        }
        if (other.isEmpty() || isAll(one)) {
            return one;
        }
        budget -= one.size() / ITEMS_PER_UNIT;
        Set<Q> both = new LinkedHashSet<>(one);
        both.addAll(other);
        return both;
    }

    private Set<Q> intersection(Set<Q> one, Set<Q> other) {
        if (one.size() > other.size()) {
            return intersection(other, one);
        }
        if (one.isEmpty() || isAll(other)) {
            return one;
        }
        budget -= one.size() / ITEMS_PER_UNIT;
        Set<Q> both = new LinkedHashSet<>();
        for (Q query : one) {
            if (other.contains(query)) {
                both.add(query);
            }
        }
        return both;
    }
}
