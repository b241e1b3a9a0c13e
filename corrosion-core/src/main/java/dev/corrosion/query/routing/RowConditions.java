package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Collation;
import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.GroupPlan;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.plan.Table;
import dev.corrosion.sql.Affinity;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns the facts about the uses of a table into one condition for its rows. */
final class RowConditions {

    /** Compares a parameter without converting it. */
    private static final Column UNTYPED = new Column("", Affinity.BLOB, Collation.BINARY, false, null);

    private final Connection connection;
    private final ReadSet readSet;
    private final List<Equality> slots = new ArrayList<>();
    private final Map<String, Boolean> indexed = new HashMap<>();

    RowConditions(Connection connection, ReadSet readSet) {
        this.connection = connection;
        this.readSet = readSet;
    }

    List<Equality> slots() {
        return List.copyOf(slots);
    }

    /** Returns the condition for all uses of one table; null if any row may matter. */
    @Nullable RowCondition of(List<TableUse> uses) throws SQLException {
        Set<RowCondition> alternatives = new LinkedHashSet<>();
        for (TableUse use : uses) {
            List<RowCondition.Or> factors = new ArrayList<>();
            for (List<Set<Facts.Fact>> factor : use.required().factors()) {
                anyOf(use, factor).ifPresent(factors::add);
            }
            if (factors.isEmpty() || !isObserved(use)) {
                return null;
            }
            alternatives.addAll(
                    factors.size() == 1 ? factors.get(0).parts() : List.of(new RowCondition.And(List.copyOf(factors))));
        }
        return new RowCondition.Or(List.copyOf(alternatives));
    }

    /** Returns nothing if any row may meet one of the alternatives. */
    private Optional<RowCondition.Or> anyOf(TableUse use, List<Set<Facts.Fact>> factor) throws SQLException {
        Set<RowCondition> alternatives = new LinkedHashSet<>();
        for (Set<Facts.Fact> facts : factor) {
            List<RowCondition> parts = new ArrayList<>();
            for (Facts.Fact fact : facts) {
                if (fact instanceof Facts.Is test) {
                    parts.add(new RowCondition.SlotIs(
                            slot(new Equality(UNTYPED, List.of(test.constant()))), test.value()));
                }
            }
            parts.addAll(conditions(use, facts, new HashSet<>(Set.of(use))));
            if (parts.isEmpty()) {
                return Optional.empty();
            }
            alternatives.add(new RowCondition.And(List.copyOf(parts)));
        }
        return Optional.of(new RowCondition.Or(List.copyOf(alternatives)));
    }

    /** @param visited uses that are part of the condition already, so that it is a tree */
    private List<RowCondition> conditions(TableUse use, Set<Facts.Fact> facts, Set<TableUse> visited)
            throws SQLException {
        List<RowCondition> parts = new ArrayList<>();
        Map<TableUse, List<Facts.Join>> joins = new LinkedHashMap<>();
        for (Facts.Fact fact : facts) {
            if (fact instanceof Facts.Equal equal && equal.use() == use) {
                parts.add(new RowCondition.Equal(equal.equality().column(), slot(equal.equality())));
            } else if (fact instanceof Facts.Truth truth && truth.origin().use() == use) {
                parts.add(new RowCondition.Truth(truth.origin().column(), truth.value()));
            } else if (fact instanceof Facts.Join join && join.uses().contains(use)) {
                Facts.Join outward = join.one().use() == use
                        ? join
                        : new Facts.Join(/* one= */ join.other(), /* other= */ join.one());
                TableUse other = outward.other().use();
                if (!visited.contains(other) && facts.contains(new Facts.Present(other)) && isObserved(other)) {
                    joins.computeIfAbsent(other, first -> new ArrayList<>()).add(outward);
                }
            }
        }
        visited.addAll(joins.keySet());
        for (Map.Entry<TableUse, List<Facts.Join>> join : joins.entrySet()) {
            List<RowCondition> partner = conditions(join.getKey(), facts, visited);
            if (!partner.isEmpty()) {
                parts.add(joined(join.getKey().table(), join.getValue(), new RowCondition.And(List.copyOf(partner))));
            }
        }
        return parts;
    }

    /** Changes of a table that SQLite has optimized away are not reported, and rows without a key cannot be looked up. */
    private boolean isObserved(TableUse use) {
        return readSet.tables().contains(use.tableName()) && !use.table().key().isEmpty();
    }

    private RowCondition joined(Table table, List<Facts.Join> joins, RowCondition partner) throws SQLException {
        ColumnLookup lookup = ColumnLookup.of(
                table, joins.stream().map(join -> join.other().column()).toList(), partner.columns());
        Boolean searched = indexed.get(lookup.sql());
        if (searched == null) {
            searched = GroupPlan.isSearched(connection, lookup.sql());
            indexed.put(lookup.sql(), searched);
        }
        return new RowCondition.Joined(
                joins.stream().map(join -> join.one().column()).toList(), lookup, searched, partner);
    }

    private int slot(Equality equality) {
        if (!slots.contains(equality)) {
            slots.add(equality);
        }
        return slots.indexOf(equality);
    }
}
