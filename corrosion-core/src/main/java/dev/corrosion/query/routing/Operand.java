package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Collation;
import dev.corrosion.query.plan.Column;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.TimeType;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** What is known about the value of an expression. */
sealed interface Operand {

    static Operand unknown() {
        return new Unknown();
    }

    record Unknown() implements Operand {}

    /**
     * One of these parameters or literals.
     *
     * @param date whether it is a date, which equals other texts in a column of dates with times
     */
    record Constants(List<Equality.Constant> values, boolean date) implements Operand {

        Constants(List<Equality.Constant> values) {
            this(values, false);
        }
    }

    /**
     * The value of a table's column.
     *
     * @param origins one for each SELECT of a compound, all with one affinity and collation
     * @param unlessNull holds if the value is not NULL
     * @param optional whether NULL may stand for a missing row
     */
    record Stored(List<Origin> origins, Facts unlessNull, boolean optional) implements Operand {}

    /** A column of a compound such as {@code SELECT ?1 UNION SELECT friend FROM ...}. */
    record Either(Constants constants, Stored stored) implements Operand {}

    record Origin(TableUse use, Column column) {

        /** Returns whether SQLite compares both columns by one collation, and converts no value. Equal times may have different texts. */
        boolean comparesWith(Origin other) {
            return column.collation() == other.column.collation()
                    && kind() == other.kind()
                    && (column.time() == null || other.column.time() == null);
        }

        private Affinity kind() {
            Affinity affinity = column.affinity();
            return affinity == Affinity.TEXT || affinity == Affinity.BLOB ? affinity : Affinity.NUMERIC;
        }
    }

    /** Returns the value that is NULL unless these facts hold, as on the right of a LEFT JOIN. */
    default Operand nullUnless(Facts facts) {
        return this instanceof Stored stored
                ? new Stored(stored.origins, stored.unlessNull.and(facts), true)
                : unknown();
    }

    /** Returns a column of a compound SELECT. */
    default Operand union(Operand other) {
        if (this instanceof Stored left && other instanceof Stored right) {
            Column first = left.origins.get(0).column;
            Column second = right.origins.get(0).column;
            if (first.collation() == second.collation() && first.affinity() == second.affinity()) {
                return new Stored(
                        Stream.concat(left.origins.stream(), right.origins.stream())
                                .toList(),
                        left.unlessNull.or(right.unlessNull),
                        left.optional || right.optional);
            }
        }
        return unknown();
    }

    /** Returns what holds if {@code this = other} is true. */
    default Facts equalTo(Operand other) {
        if (!(this instanceof Stored stored)) {
            return other instanceof Stored ? other.equalTo(this) : Facts.NONE;
        }
        if (other instanceof Either either && stored.origins.get(0).comparesWith(either.stored.origins.get(0))) {
            return equalTo(either.constants).or(equalTo(either.stored));
        }
        Facts facts = stored.unlessNull;
        for (Origin origin : stored.origins) {
            if (other instanceof Constants constants
                    && !(constants.date && origin.column.time() == TimeType.TIMESTAMP)) {
                facts = facts.and(Facts.of(new Facts.Equal(origin.use, new Equality(origin.column, constants.values))));
            } else if (other instanceof Stored joined && origin.comparesWith(joined.origins.get(0))) {
                for (Origin partner : joined.origins) {
                    facts = facts.and(Facts.of(new Facts.Join(origin, partner)));
                }
            }
        }
        return other instanceof Stored joined ? facts.and(joined.unlessNull) : facts;
    }

    /** Returns what holds if {@code this IS other} is true, which it also is for two NULLs. */
    default Facts is(Operand other) {
        if (!(other instanceof Constants constants)) {
            return this instanceof Constants ? other.is(this) : Facts.NONE;
        }
        if (this instanceof Constants tested) {
            return same(tested.values.get(0), constants.values.get(0));
        }
        return this instanceof Stored stored && !stored.optional ? equalTo(other) : Facts.NONE;
    }

    /** Constants have no affinity, so SQLite compares them as they are. */
    private static Facts same(Equality.Constant one, Equality.Constant other) {
        if (other.parameter() > 0) {
            return one.parameter() > 0 ? Facts.NONE : same(/* one= */ other, /* other= */ one);
        }
        Object value = Collation.BINARY.canonical(other.value());
        boolean always = one.parameter() == 0 && Objects.equals(Collation.BINARY.canonical(one.value()), value);
        return always || !Collation.BINARY.isExact(value) ? Facts.NONE : Facts.of(new Facts.Is(one, value));
    }

    /** Returns what holds if the value is true, or if it is false. NULL is neither. */
    default Facts hasTruth(boolean value) {
        if (!(this instanceof Stored stored)) {
            return Facts.NONE;
        }
        return stored.origins.stream()
                .map(origin -> Facts.of(new Facts.Truth(origin, value)))
                .reduce(stored.unlessNull, Facts::and);
    }
}
