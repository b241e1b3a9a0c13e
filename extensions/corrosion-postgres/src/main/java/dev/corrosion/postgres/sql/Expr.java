package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.INT4;
import static dev.corrosion.postgres.type.PgType.TEXT;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Routine;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.type.PgType;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Expression of the typed tree: names are resolved, and each conversion is a node. Equal nodes have equal values. */
sealed interface Expr {
    /** Returns {@code UNKNOWN} if only the values tell the type, as in a column that is declared without one. */
    PgType type();

    default List<Expr> parts() {
        return List.of();
    }

    default boolean isRandom() {
        return this instanceof Call call && call.routine().name().contains("random");
    }

    /** Returns whether the value may be taken for a type that applications keep in columns declared as TEXT. */
    default boolean mayHold(PgType other) {
        return Types.base(type()) == TEXT
                && contains(Column.class::isInstance)
                && (Types.TIMES.contains(other)
                        || other == PgType.UUID
                        || other == PgType.JSONB
                        || other == PgType.JSON);
    }

    default Expr comparable() {
        Errors.require(type() != PgType.JSON, "42883", "values of type json cannot be compared; cast them to jsonb");
        return this;
    }

    /** Looks at this node and all below it, except inside of subqueries. */
    default boolean contains(Predicate<Expr> test) {
        for (Expr part : parts()) {
            if (part.contains(test)) {
                return true;
            }
        }
        return test.test(this);
    }

    /** Returns the same value with another type that has the same form in SQLite. */
    default Expr as(PgType other) {
        return other == type() ? this : Op.RELABEL.of(other, plain());
    }

    /** Undoes {@link #as}. */
    default Expr plain() {
        return is(Op.RELABEL) ? parts().get(0) : this;
    }

    /** Returns the value in the form in which it is stored. */
    default Expr raw() {
        return plain() instanceof Stored stored ? stored.value().plain() : plain();
    }

    default boolean is(Op op) {
        return this instanceof Operation operation && operation.op() == op;
    }

    static Expr of(String text) {
        return new Constant(text, TEXT);
    }

    static Expr of(long number) {
        return new Constant(number, INT4);
    }

    /** Literal, or parameter if the number is positive, that still waits for the type of its context. */
    record Untyped(@Nullable String text, int parameter) implements Expr {
        @Override
        public PgType type() {
            return UNKNOWN;
        }
    }

    /** All columns, for a translator that does not know the tables. */
    record Star(@Nullable String source) implements Expr {
        @Override
        public PgType type() {
            return UNKNOWN;
        }
    }

    record Constant(@Nullable Object value, PgType type) implements Expr {}

    record Parameter(int number, PgType type) implements Expr {}

    /** Column of a source, whose name is unique in the statement, with the columns of its indexes up to itself. */
    record Column(String source, String name, PgType type, boolean notNull, List<String> index) implements Expr {
        Column(String source, String name, PgType type) {
            this(source, name, type, false, List.of());
        }
    }

    /** Value in any form that applications store, brought to that of {@code Values}. A negative scale is none. */
    record Stored(Expr value, PgType type, int scale) implements Expr {
        static Expr of(Expr value, int scale) {
            return Types.hasForms(value.type()) ? new Stored(value, value.type(), scale) : value;
        }

        @Override
        public List<Expr> parts() {
            return List.of(value);
        }
    }

    /** Operator, function or cast from {@code Routines}. */
    record Call(Routine routine, List<Expr> parts) implements Expr {
        @Override
        public PgType type() {
            return routine.result();
        }
    }

    /** Function that only the connection of the catalogue has. */
    record CatalogCall(String name, PgType type, List<Expr> parts) implements Expr {}

    /** Comparison of two values or rows of the same type. */
    record Comparison(String operator, Expr left, Expr right) implements Expr {
        @Override
        public PgType type() {
            return BOOL;
        }

        @Override
        public List<Expr> parts() {
            return List.of(left, right);
        }
    }

    /** Constructs that exist for all types. */
    enum Op {
        RELABEL,
        AND,
        OR,
        NOT,
        IS_NULL,
        NOT_NULL,
        ROW,
        COALESCE,
        NULLIF,
        /** A value and a list. */
        IN,
        /** A value or row, and a subquery. */
        IN_QUERY,
        /** A value and an array. */
        IN_ARRAY,
        /** An optional subject, pairs of a test and a result, and the result of ELSE. */
        CASE;

        Expr of(PgType type, Expr... parts) {
            return of(type, List.of(parts));
        }

        Expr of(PgType type, List<Expr> parts) {
            return new Operation(this, type, parts);
        }
    }

    record Operation(Op op, PgType type, List<Expr> parts) implements Expr {}

    /** The parts are the columns of outer queries that it uses. */
    record Subquery(Syntax.Use use, Query query, PgType type, List<Expr> parts) implements Expr {}

    /** Aggregate or window function, by its name in SQLite. */
    record Aggregate(
            String name,
            PgType type,
            List<Expr> arguments,
            boolean distinct,
            List<Order> order,
            @Nullable Expr filter,
            @Nullable Window window)
            implements Expr {
        @Override
        public List<Expr> parts() {
            List<Expr> parts = Lists.concat(arguments, Lists.map(order, Order::value));
            parts.addAll(Lists.optional(filter));
            if (window != null) {
                parts.addAll(window.partition());
                parts.addAll(Lists.map(window.order(), Order::value));
            }
            return parts;
        }
    }

    record Order(Expr value, boolean descending, boolean nullsFirst) {}

    /** Start and end are the offsets of the frame's bounds. */
    record Window(
            List<Expr> partition,
            List<Order> order,
            Syntax.@Nullable Frame frame,
            @Nullable Expr start,
            @Nullable Expr end) {}
}
