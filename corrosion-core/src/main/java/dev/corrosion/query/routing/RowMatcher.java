package dev.corrosion.query.routing;

import dev.corrosion.internal.BoundedMap;
import dev.corrosion.query.plan.Collation;
import dev.corrosion.query.plan.Column;
import dev.corrosion.query.rows.ChangedRows;
import dev.corrosion.query.rows.Keys;
import dev.corrosion.query.rows.StatementCache;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the queries of one {@link QueryIndex} whose conditions the rows of one step meet. A join is followed backwards, to the rows of the snapshot
 * and to the former values of changed rows.
 *
 * <p>Conditions on the row itself are always tested. Each join has a budget, in about microseconds. Beyond it, rows are taken to meet
 * that join, since updating the queries is then cheaper, or at least delays no others.
 *
 * <p>Methods do not change the sets of queries that they get, and may return them.
 */
final class RowMatcher<Q> {

    private static final long BASE_BUDGET = 2000;
    private static final long QUERY_COST = 100;
    private static final long MAX_BUDGET = 50_000;
    private static final long LOOKUP_COST = 10;
    private static final long ROW_COST = 3;

    /** Rows that SQLite scans for one unit of the budget. */
    private static final int SCANNED_PER_UNIT = 16;

    /** Largest table in which a join without an index is followed. */
    private static final long MAX_SCANNED = 200_000;

    /** Number of candidates that are worth only a short lookup, when other conditions have ruled out the rest. */
    private static final int FEW = 2;

    private static final long FEW_BUDGET = 500;

    /** Lookups of one join whose results are remembered. Each takes a bit for each query. */
    private static final int MAX_REMEMBERED = 1024;

    /** @param budget what the lookup was allowed to cost, if that was too little; otherwise {@link Long#MAX_VALUE} */
    private record Lookup(BitSet queries, long budget) {}

    /** What is known about one join in this step. */
    private static final class Partners {
        private final Map<List<Object>, List<RowVersions.Version>> former = new HashMap<>();

        /** Former rows whose values in the columns of the join are unknown. */
        private final List<RowVersions.Version> unknown = new ArrayList<>();

        private final Map<List<Object>, Lookup> lookups = BoundedMap.lru(MAX_REMEMBERED);
        private long spent;

        /** For a join without an index, the table has at least this many rows. */
        private long counted;

        private boolean countedAll;
    }

    private final QueryIndex<Q> index;
    private final int size;
    private final List<RowVersions> rows;
    private final StatementCache statements;
    private final Supplier<Connection> snapshot;
    private final IdentityHashMap<RowCondition, Partners> joins = new IdentityHashMap<>(2);
    private long batchBudget = -1;
    private long spent;
    private int skippedLookups;

    RowMatcher(QueryIndex<Q> index, List<RowVersions> rows, StatementCache statements, Supplier<Connection> snapshot) {
        this.index = index;
        this.size = index.numbers().cardinality();
        this.rows = rows;
        this.statements = statements;
        this.snapshot = snapshot;
    }

    /**
     * Passes on the changes of each query that has some. A query that has more rows than it can use takes no part in the remaining ones.
     * The last row comes first, since such a query names the transaction of that row.
     *
     * @param read all changes of the tables of the queries
     */
    void route(ChangedRows read, BiConsumer<Q, List<ChangedRows>> routed) throws SQLException {
        BitSet open = (BitSet) index.numbers().clone();
        Map<Integer, List<ChangedRows>> matched = new HashMap<>();
        int tested = 0;
        for (int i = rows.size() - 1; i >= 0 && !open.isEmpty(); i--) {
            RowVersions row = rows.get(i);
            RowCondition condition = index.condition(row.row().table());
            if (condition == null) {
                continue;
            }
            tested++;
            BitSet readers = index.readers(row.row(), open);
            BitSet found = new BitSet();
            found.or(match(condition, row.before(), readers, Long.MAX_VALUE));
            found.or(match(condition, row.after(), readers, Long.MAX_VALUE));
            for (int number = found.nextSetBit(0); number >= 0; number = found.nextSetBit(number + 1)) {
                List<ChangedRows> own = matched.computeIfAbsent(number, first -> new ArrayList<>(1));
                own.add(row.changed());
                QueryIndex.Member<Q> member = index.member(number);
                int maxKeys = member.evaluation().maxKeys();
                if (own.size() > maxKeys) {
                    open.clear(number);
                    matched.remove(number);
                    // A few rows may have been written many times.
                    routed.accept(
                            member.query(),
                            List.of(read.size() <= maxKeys ? read : own.get(0).whole()));
                }
            }
        }
        for (Map.Entry<Integer, List<ChangedRows>> query : matched.entrySet()) {
            List<ChangedRows> own = query.getValue();
            Collections.reverse(own);
            routed.accept(
                    index.member(query.getKey()).query(),
                    own.size() == tested && own.size() >= read.size() ? List.of(read) : own);
        }
    }

    int skippedLookups() {
        return skippedLookups;
    }

    /**
     * Returns the candidates whose condition a row may meet.
     *
     * @param ceiling value of {@link #spent} from which the enclosing join allows no lookup
     */
    private BitSet match(RowCondition condition, RowVersions.@Nullable Version row, BitSet candidates, long ceiling)
            throws SQLException {
        if (row == null || candidates.isEmpty()) {
            return new BitSet();
        }
        if (condition instanceof RowCondition.Equal equal) {
            Object value = row.get(equal.column());
            if (RowVersions.ABSENT.equals(value)) {
                return new BitSet();
            }
            Collation collation = equal.column().collation();
            return collation.isExact(value)
                    ? index.slot(equal.slot()).find(collation.canonical(value), candidates)
                    : candidates;
        }
        if (condition instanceof RowCondition.Truth truth) {
            Object value = row.get(truth.column());
            return !RowVersions.ABSENT.equals(value) && truth.mayHold(value) ? candidates : new BitSet();
        }
        if (condition instanceof RowCondition.SlotIs slot) {
            return index.slot(slot.slot()).find(slot.value(), candidates);
        }
        if (condition instanceof RowCondition.Joined joined) {
            return follow(joined, row, candidates, ceiling);
        }
        if (condition instanceof RowCondition.And and) {
            BitSet found = candidates;
            for (RowCondition part : and.parts()) {
                found = match(part, row, found, ceiling);
            }
            return found;
        }
        BitSet found = new BitSet();
        for (RowCondition part : ((RowCondition.Or) condition).parts()) {
            if (!found.equals(candidates)) {
                found.or(match(part, row, candidates, ceiling));
            }
        }
        return found;
    }

    private BitSet follow(RowCondition.Joined join, RowVersions.Version row, BitSet candidates, long ceiling)
            throws SQLException {
        List<Object> values = values(join.own(), row);
        if (values == null || values.isEmpty()) {
            return values == null ? candidates : new BitSet();
        }
        Partners partners = partners(join);
        int count = candidates.cardinality();
        long budget = Math.min(ceiling - spent, count <= FEW && count < size ? FEW_BUDGET : budgetOf(count));
        Lookup lookup = partners.lookups.get(values);
        if (lookup == null || lookup.budget() < budget / 2) {
            int skipped = skippedLookups;
            BitSet queries = matchPartners(join, partners, values, budget);
            lookup = new Lookup(queries, skipped == skippedLookups ? Long.MAX_VALUE : budget);
            partners.lookups.put(values, lookup);
        } else if (lookup.budget() != Long.MAX_VALUE) {
            skippedLookups++;
        }
        BitSet found = (BitSet) lookup.queries().clone();
        found.and(candidates);
        return found;
    }

    private static long budgetOf(int queries) {
        return Math.min(MAX_BUDGET, BASE_BUDGET + QUERY_COST * queries);
    }

    /** Returns whether a join may spend this much in all. */
    private boolean affords(long cost) {
        if (cost <= budgetOf(size)) {
            return true;
        }
        if (batchBudget < 0) {
            batchBudget = batchBudget();
        }
        return cost <= batchBudget;
    }

    /**
     * Allows a lookup for each row, unless running all queries is cheaper. Then the changes of a result would all name one transaction,
     * so the rows of several transactions are looked up in any case.
     */
    private long batchBudget() {
        long forRows = budgetOf(size) + (LOOKUP_COST + 2 * ROW_COST) * rows.size();
        if (!Objects.equals(
                        rows.get(0).row().cause(),
                        rows.get(rows.size() - 1).row().cause())
                && index.members().anyMatch(member -> member.evaluation().maxKeys() > 0)) {
            return forRows;
        }
        long runs = index.members()
                .mapToLong(member -> Math.max(QUERY_COST, member.evaluation().completeNanos() / 1000))
                .sum();
        return Math.min(forRows, BASE_BUDGET + runs);
    }

    /** Returns false, and spends nothing, if the lookup or the join would exceed its budget. */
    private boolean spend(Partners partners, long cost, long ceiling) {
        if (cost > ceiling - spent || !affords(partners.spent + cost)) {
            skippedLookups++;
            return false;
        }
        partners.spent += cost;
        spent += cost;
        return true;
    }

    private BitSet matchPartners(RowCondition.Joined join, Partners partners, List<Object> values, long budget)
            throws SQLException {
        long ceiling = spent + budget;
        List<RowVersions.Version> former = partners.former.getOrDefault(values, List.of());
        long search = LOOKUP_COST + (join.indexed() ? 0 : scanCost(join, partners, budget));
        if (!spend(partners, search + former.size() + partners.unknown.size(), ceiling)) {
            return index.numbers();
        }
        Set<Map<String, @Nullable Object>> current = new LinkedHashSet<>();
        try (ResultSet row = statements
                .of(snapshot.get())
                .bound(join.lookup().sql(), values.stream().map(Keys::bindable).toList())
                .executeQuery()) {
            while (row.next()) {
                if (!spend(partners, ROW_COST, ceiling)) {
                    return index.numbers();
                }
                current.add(join.lookup().values(row));
            }
        }
        List<RowVersions.Version> versions = new ArrayList<>(former);
        versions.addAll(partners.unknown);
        current.forEach(row -> versions.add(column -> row.get(SqlNames.lower(column.name()))));
        BitSet found = new BitSet();
        for (int i = 0; i < versions.size() && !found.equals(index.numbers()); i++) {
            found.or(match(join.partner(), versions.get(i), index.numbers(), ceiling));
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
        for (RowVersions row : rows) {
            RowVersions.Version before = row.row().table().equals(table) ? row.before() : null;
            if (before != null) {
                List<Object> values = values(join.lookup().by(), before);
                (values == null
                                ? partners.unknown
                                : partners.former.computeIfAbsent(values, first -> new ArrayList<>()))
                        .add(before);
            }
        }
        joins.put(join, partners);
        return partners;
    }

    /** Counts only as many rows as the budget could scan. */
    private long scanCost(RowCondition.Joined join, Partners partners, long budget) throws SQLException {
        long limit = Math.min(MAX_SCANNED, budget * SCANNED_PER_UNIT);
        if (!partners.countedAll && limit > 2 * partners.counted) {
            String table = SqlNames.quote(join.lookup().table().name());
            partners.counted = Objects.requireNonNull(statements
                    .of(snapshot.get())
                    .number("SELECT count(*) FROM (SELECT 1 FROM " + table + " LIMIT ?)", limit));
            partners.countedAll = partners.counted < limit;
        }
        return partners.countedAll ? partners.counted / SCANNED_PER_UNIT : MAX_BUDGET;
    }

    /** Returns the canonical values of one side of a join; empty if they equal nothing, and null if they are unknown. */
    private static @Nullable List<Object> values(List<Column> columns, RowVersions.Version row) throws SQLException {
        List<Object> values = new ArrayList<>(columns.size());
        for (Column column : columns) {
            Object value = column.collation().canonical(row.get(column));
            if (value == null || RowVersions.ABSENT.equals(value)) {
                return List.of();
            }
            if (!column.collation().isExact(value)) {
                return null;
            }
            values.add(value);
        }
        return values;
    }
}
