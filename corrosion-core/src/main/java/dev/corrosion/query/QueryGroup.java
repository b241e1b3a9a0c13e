package dev.corrosion.query;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.Equality;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.plan.Routing;
import dev.corrosion.query.plan.RowCondition;
import dev.corrosion.query.plan.Table;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Queries whose conditions differ only in their constants, indexed by these. Not thread-safe. */
final class QueryGroup<Q> {

    private record Member(Routing routing, List<@Nullable Object> parameters) {}

    private final Routing.Shape shape;
    private final ReadSet readSet;
    private final Map<Q, Member> members = new LinkedHashMap<>();
    private final List<EqualityIndex<Q>> indexes = new ArrayList<>();

    QueryGroup(Routing.Shape shape) {
        this.shape = shape;
        this.readSet = new ReadSet(
                shape.tables().stream().collect(Collectors.toMap(table -> table, table -> new HashSet<>())),
                shape.everything());
        for (int i = 0; i < shape.slots(); i++) {
            indexes.add(new EqualityIndex<>());
        }
    }

    Routing.Shape shape() {
        return shape;
    }

    /** Returns what any of the queries reads, or has read. */
    ReadSet readSet() {
        return readSet;
    }

    boolean reads(Q query, ChangedRows changed) {
        return changed.touches(
                Objects.requireNonNull(members.get(query)).routing().readSet());
    }

    Set<Q> members() {
        return members.keySet();
    }

    EqualityIndex<Q> index(int slot) {
        return indexes.get(slot);
    }

    void add(Q query, Routing routing, List<@Nullable Object> parameters) {
        members.put(query, new Member(routing, parameters));
        routing.readSet().columns().forEach((table, read) -> Objects.requireNonNull(
                        readSet.columns().get(table))
                .addAll(read));
        List<Equality> slots = routing.slots();
        for (int i = 0; i < slots.size(); i++) {
            index(i).add(query, slots.get(i).values(parameters));
        }
    }

    void remove(Q query) {
        Member member = Objects.requireNonNull(members.remove(query));
        for (int i = 0; i < member.routing().slots().size(); i++) {
            index(i).remove(query, member.routing().slots().get(i).values(member.parameters()));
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
