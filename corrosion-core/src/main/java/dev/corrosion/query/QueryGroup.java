package dev.corrosion.query;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.Equality;
import dev.corrosion.query.plan.Routing;
import dev.corrosion.query.plan.RowCondition;
import dev.corrosion.query.plan.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Queries that differ only in their constants, indexed by these. Not thread-safe. */
final class QueryGroup<Q> {

    private record Constants(List<Equality> slots, List<@Nullable Object> parameters) {}

    private final Routing.Shape shape;
    private final Map<Q, Constants> members = new LinkedHashMap<>();
    private final List<EqualityIndex<Q>> indexes = new ArrayList<>();

    QueryGroup(Routing.Shape shape) {
        this.shape = shape;
        for (int i = 0; i < shape.slots(); i++) {
            indexes.add(new EqualityIndex<>());
        }
    }

    Routing.Shape shape() {
        return shape;
    }

    Set<Q> members() {
        return members.keySet();
    }

    EqualityIndex<Q> index(int slot) {
        return indexes.get(slot);
    }

    void add(Q query, List<Equality> slots, List<@Nullable Object> parameters) {
        members.put(query, new Constants(slots, parameters));
        for (int i = 0; i < slots.size(); i++) {
            index(i).add(query, slots.get(i).values(parameters));
        }
    }

    void remove(Q query) {
        Constants constants = Objects.requireNonNull(members.remove(query));
        for (int i = 0; i < constants.slots().size(); i++) {
            index(i).remove(query, constants.slots().get(i).values(constants.parameters()));
        }
    }

    /** Passes on the columns that the conditions read, by table. */
    void eachColumn(BiConsumer<Table, List<Column>> consumer) {
        shape.routes().values().forEach(route -> eachColumn(route.table(), route.condition(), consumer));
    }

    private static void eachColumn(Table table, RowCondition condition, BiConsumer<Table, List<Column>> consumer) {
        consumer.accept(table, condition.columns());
        condition.leaves().forEach(leaf -> {
            if (leaf instanceof RowCondition.Joined joined) {
                consumer.accept(joined.lookup().table(), joined.lookup().by());
                eachColumn(joined.lookup().table(), joined.partner(), consumer);
            }
        });
    }
}
