package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Column;
import dev.corrosion.query.plan.ReadSet;
import dev.corrosion.query.plan.Table;
import dev.corrosion.query.rows.WrittenRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queries whose conditions differ only in their constants, indexed by these. Each has a number, so that a set of them is a bit set, and
 * a condition that thousands meet is as cheap as a narrow one. Not thread-safe.
 */
final class QueryIndex<Q> {

    record Member<Q>(Q query, Routing routing, RoutedQuery evaluation) {}

    private final Routing.Shape shape;
    private final ReadSet readSet;
    private final Map<String, RowCondition> conditions = new HashMap<>();
    private final List<@Nullable Member<Q>> members = new ArrayList<>();
    private final BitSet numbers = new BitSet();
    private final List<EqualityIndex> bySlot = new ArrayList<>();

    /** The queries that read a column, by table and column. */
    private final Map<List<String>, BitSet> readers = new HashMap<>();

    QueryIndex(Routing.Shape shape) {
        this.shape = shape;
        this.readSet = new ReadSet(
                shape.tables().stream().collect(Collectors.toMap(table -> table, table -> new HashSet<>())),
                shape.everything());
        FactoredConditions factored = new FactoredConditions();
        shape.routes().forEach((table, route) -> conditions.put(table, factored.of(route.condition())));
        for (int i = 0; i < shape.slots(); i++) {
            bySlot.add(new EqualityIndex());
        }
    }

    Routing.Shape shape() {
        return shape;
    }

    /** Returns what any of the queries reads, or has read. */
    ReadSet readSet() {
        return readSet;
    }

    @Nullable RowCondition condition(String table) {
        return conditions.get(table);
    }

    /** Returns the numbers of all queries. The caller must not change the set. */
    BitSet numbers() {
        return numbers;
    }

    Member<Q> member(int number) {
        return Objects.requireNonNull(members.get(number));
    }

    Stream<Member<Q>> members() {
        return numbers.stream().mapToObj(this::member);
    }

    /** Returns the candidates that read a written column of a row. */
    BitSet readers(WrittenRow row, BitSet candidates) {
        Set<String> written = row.columns();
        if (written == null || shape.everything()) {
            return candidates;
        }
        BitSet found = new BitSet();
        for (String column : written) {
            BitSet some = readers.get(List.of(row.table(), column));
            if (some != null) {
                found.or(some);
            }
        }
        found.and(candidates);
        return found;
    }

    EqualityIndex slot(int slot) {
        return bySlot.get(slot);
    }

    /** Returns the number of the query. */
    int add(Member<Q> member) {
        int number = numbers.nextClearBit(0);
        if (number == members.size()) {
            members.add(member);
        } else {
            members.set(number, member);
        }
        set(number, true);
        return number;
    }

    void remove(int number) {
        set(number, false);
        members.set(number, null);
    }

    private void set(int number, boolean present) {
        Member<Q> member = member(number);
        numbers.set(number, present);
        member.routing().readSet().columns().forEach((table, read) -> {
            Objects.requireNonNull(readSet.columns().get(table)).addAll(read);
            read.forEach(column -> readers.computeIfAbsent(List.of(table, column), first -> new BitSet())
                    .set(number, present));
        });
        List<Equality> slots = member.routing().slots();
        for (int i = 0; i < slots.size(); i++) {
            slot(i).set(number, slots.get(i).values(member.evaluation().parameters()), present);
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
