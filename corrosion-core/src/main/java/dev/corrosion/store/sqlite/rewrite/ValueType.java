package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.DecimalType;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.TimeType;
import dev.corrosion.sql.syntax.Operator;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the values of an expression.
 *
 * @param time null unless the kind is {@code OTHER}, and all values have a type of times
 * @param origins the columns of tables from which these times come, and {@link #CALCULATED} if some come from elsewhere
 */
record ValueType(Kind kind, int scale, @Nullable TimeType time, Set<OldTimesIndex> origins) {

    /** In the order in which one prevails over another when a CASE chooses between them. */
    enum Kind {
        /** A parameter or NULL, and what is calculated from these and integers. */
        ANY,
        INTEGER,
        /** A literal such as 0.1, with which integers are calculated exactly. */
        FRACTION,
        /** A literal such as 100.0, which asks SQLite for a REAL, and what is calculated from it. Exact only beside a decimal. */
        POINT,
        OTHER,
        DECIMAL,
        REAL
    }

    static final OldTimesIndex CALCULATED = new OldTimesIndex("", "");

    /** Like {@link #CALCULATED}, for times that are known to be local. */
    static final OldTimesIndex CALCULATED_LOCAL = new OldTimesIndex("", "local");

    static final ValueType ANY = new ValueType(Kind.ANY, Decimals.ANY_SCALE);
    static final ValueType INTEGER = new ValueType(Kind.INTEGER, 0);
    static final ValueType OTHER = new ValueType(Kind.OTHER, Decimals.ANY_SCALE);
    static final ValueType REAL = new ValueType(Kind.REAL, Decimals.ANY_SCALE);

    private static final Pattern WHOLE = Pattern.compile("(?i)\\b(?:TINY|SMALL|MEDIUM|BIG)?INT(?:EGER|\\d++)?\\b");

    /** SQLite also takes types such as INTERVAL and FLOATING POINT for INTEGER. */
    static boolean isWhole(String declared) {
        return WHOLE.matcher(declared).find();
    }

    ValueType(Kind kind, int scale) {
        this(kind, scale, null, Set.of());
    }

    static ValueType of(@Nullable TimeType time) {
        return time == null ? OTHER : new ValueType(Kind.OTHER, Decimals.ANY_SCALE, time, Set.of(CALCULATED));
    }

    /** Returns this type as that of a column of a table. */
    ValueType in(String table, String column) {
        return time == null ? this : new ValueType(kind, scale, time, Set.of(new OldTimesIndex(table, column)));
    }

    /** Returns the column of a table that has all these times, if there is one. */
    @Nullable OldTimesIndex origin() {
        return origins.size() == 1 && !origins.contains(CALCULATED) && !origins.contains(CALCULATED_LOCAL)
                ? origins.iterator().next()
                : null;
    }

    static ValueType decimal(int scale) {
        return new ValueType(Kind.DECIMAL, scale);
    }

    static ValueType declared(String type) {
        DecimalType decimal = DecimalType.of(type);
        if (decimal != null) {
            return decimal(decimal.scale());
        }
        Affinity affinity = Affinity.of(type, false);
        return affinity == Affinity.INTEGER ? INTEGER : affinity == Affinity.REAL ? REAL : of(TimeType.of(type));
    }

    boolean isDecimal() {
        return kind == Kind.DECIMAL;
    }

    boolean hasScale() {
        return scale != Decimals.ANY_SCALE;
    }

    /** Returns the type of a value that has either of two. */
    ValueType or(ValueType other) {
        Kind both = kind.compareTo(other.kind) > 0 ? kind : other.kind;
        if (both == Kind.OTHER) {
            TimeType either =
                    kind == Kind.ANY ? other.time : other.kind == Kind.ANY ? time : TimeType.either(time, other.time);
            return either == null
                    ? OTHER
                    : new ValueType(
                            both,
                            Decimals.ANY_SCALE,
                            either,
                            Stream.concat(origins.stream(), other.origins.stream())
                                    .collect(Collectors.toSet()));
        }
        if (both == Kind.DECIMAL) {
            boolean unknown = (isDecimal() && !hasScale()) || (other.isDecimal() && !other.hasScale());
            return decimal(unknown ? Decimals.ANY_SCALE : Math.max(scale, other.scale));
        }
        return new ValueType(both, hasScale() && other.hasScale() ? Math.max(scale, other.scale) : Decimals.ANY_SCALE);
    }

    /** Returns the type of the result of an arithmetic operator. */
    ValueType apply(Operator operator, ValueType right) {
        Kind both = or(right).kind;
        boolean unknown = kind == Kind.ANY || right.kind == Kind.ANY || both == Kind.OTHER;
        if (both != Kind.DECIMAL && both != Kind.REAL) {
            if (isLiteral() || right.isLiteral()) {
                both = both == Kind.FRACTION && !unknown ? Kind.DECIMAL : Kind.POINT;
            } else if (unknown && both != Kind.OTHER) {
                both = Kind.ANY;
            }
        }
        if (both == Kind.INTEGER) {
            return INTEGER;
        }
        if (!hasScale() || !right.hasScale() || operator == Operator.DIVIDE) {
            return new ValueType(both, Decimals.ANY_SCALE);
        }
        return new ValueType(
                both,
                Math.min(
                        Decimals.MAX_DIGITS,
                        operator == Operator.MULTIPLY ? scale + right.scale : Math.max(scale, right.scale)));
    }

    boolean isLiteral() {
        return kind == Kind.FRACTION || kind == Kind.POINT;
    }
}
