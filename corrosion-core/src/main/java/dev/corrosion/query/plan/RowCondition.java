package dev.corrosion.query.plan;

import java.util.List;
import java.util.stream.Stream;

/** Condition that a row of a table must meet to affect a query. A slot is a position in {@link Routing#slots}. */
public sealed interface RowCondition {

    /** The column has one of the values of a slot. */
    record Equal(Column column, Collation collation, int slot) implements RowCondition {}

    /** The value of a slot is NULL, as in {@code ?1 IS NULL OR room = ?1}. */
    record NullSlot(int slot) implements RowCondition {}

    /**
     * A row of another table has the same values in some columns, and meets a condition.
     *
     * @param own columns of this row, in the order of those by which the lookup searches
     * @param indexed whether an index serves the lookup
     */
    record Joined(
            List<Column> own, List<Collation> collations, ColumnLookup lookup, boolean indexed, RowCondition partner)
            implements RowCondition {}

    /** All parts hold. Joins come last, since they must read */
    record And(List<RowCondition> parts) implements RowCondition {}

    record Or(List<RowCondition> parts) implements RowCondition {}

    /** Returns the conditions below AND and OR. */
    default Stream<RowCondition> leaves() {
        if (this instanceof And and) {
            return and.parts.stream().flatMap(RowCondition::leaves);
        }
        return this instanceof Or or ? or.parts.stream().flatMap(RowCondition::leaves) : Stream.of(this);
    }

    /** Returns the columns of the row itself that the condition reads. */
    default List<Column> columns() {
        return leaves().flatMap(leaf -> {
                    if (leaf instanceof Equal equal) {
                        return Stream.of(equal.column);
                    }
                    return leaf instanceof Joined joined ? joined.own.stream() : Stream.empty();
                })
                .distinct()
                .toList();
    }
}
