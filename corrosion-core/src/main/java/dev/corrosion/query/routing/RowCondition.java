package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Column;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Condition that a row of a table must meet to affect a query. A slot is a position in {@link Routing#slots}. */
sealed interface RowCondition {

    /** The column has one of the values of a slot. */
    record Equal(Column column, int slot) implements RowCondition {}

    /** A slot has this canonical value, as in {@code ?1 IS NULL OR room = ?1}. */
    record SlotIs(int slot, @Nullable Object value) implements RowCondition {}

    /** The column is true or false, as in {@code NOT hidden}. */
    record Truth(Column column, boolean value) implements RowCondition {

        /** SQLite converts texts and blobs to numbers in a way that is not imitated. */
        public boolean mayHold(@Nullable Object stored) {
            return stored instanceof Number number ? (number.doubleValue() != 0) == value : stored != null;
        }
    }

    /**
     * A row of another table has the same values in some columns, and meets a condition.
     *
     * @param own columns of this row, in the order of those by which the lookup searches
     * @param indexed whether an index serves the lookup
     */
    record Joined(List<Column> own, ColumnLookup lookup, boolean indexed, RowCondition partner)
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
                    if (leaf instanceof Truth truth) {
                        return Stream.of(truth.column);
                    }
                    return leaf instanceof Joined joined ? joined.own.stream() : Stream.empty();
                })
                .distinct()
                .toList();
    }
}
