package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BOOL;
import static dev.corrosion.postgres.type.PgType.INT8;
import static dev.corrosion.postgres.type.PgType.INTERVAL;
import static dev.corrosion.postgres.type.PgType.TIMESTAMP;
import static dev.corrosion.postgres.type.PgType.TIMESTAMPTZ;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.Query.Field;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.type.PgType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Functions that return several rows. Those in one SELECT are read together: a shorter one gives nulls at its end. */
final class SetFunctions {
    private static final Set<String> NAMES =
            TokenReader.words("unnest generate_series generate_subscripts _pg_expandarray json_array_elements"
                    + " jsonb_array_elements json_array_elements_text jsonb_array_elements_text");

    private final Analysis analysis;
    private final OverloadResolver calls;
    private final String source;
    private final List<Expr> arrays = new ArrayList<>();

    SetFunctions(Analysis analysis, String source) {
        this.analysis = analysis;
        this.calls = analysis.calls;
        this.source = source;
    }

    static boolean isKnown(String name) {
        return NAMES.contains(name);
    }

    /** Returns the index of the first element, which is 0 for the vectors of the catalogue. */
    static Expr firstIndex(Expr array) {
        PgType type = array.plain().type();
        return Expr.of(type == PgType.INT2VECTOR || type == PgType.OIDVECTOR ? 0 : 1);
    }

    /** Returns the number of the row, from 1. */
    Expr ordinality() {
        return calls.call("+", new Expr.Column(source, "key", INT8), Expr.of(1));
    }

    Expr inResults(String name, List<Expr> arguments) {
        Expr value = add(name, arguments);
        return name.equals("_pg_expandarray") ? calls.call("$pair", value.as(UNKNOWN), ordinality()) : value;
    }

    /** Adds a function and returns its value in a row. */
    Expr add(String name, List<Expr> arguments) {
        Expr array = array(name, arguments);
        Errors.refuse(
                array.contains(Expr.Aggregate.class::isInstance) || isUsedBy(array),
                name + " of an aggregate or of rows",
                "use a subquery");
        if (!arrays.contains(array)) {
            arrays.add(array);
        }
        PgType type = Types.element(array.type());
        return array.equals(arrays.get(0))
                ? Expr.Stored.of(new Expr.Column(source, "value", type), -1)
                : calls.call("[]", array, ordinality(), Expr.of(1)).as(type);
    }

    boolean isUsedBy(Expr value) {
        return value.contains(
                part -> part instanceof Expr.Column column && column.source().equals(source));
    }

    /** Returns the source of the rows; null if no function was added. */
    Query.@Nullable From rows() {
        if (arrays.size() <= 1) {
            return arrays.isEmpty() ? null : new Query.Elements(arrays.get(0), source);
        }
        Expr length = calls.call("greatest", Lists.map(arrays, array -> calls.call("cardinality", array)));
        return new Query.Elements(calls.call("$pad", arrays.get(0), length), source);
    }

    private Expr array(String name, List<Expr> arguments) {
        if (name.equals("generate_series")) {
            return Aggregates.array(analysis, series(arguments), arguments);
        } else if (name.startsWith("json")) {
            return calls.call(name, arguments);
        } else if (name.equals("generate_subscripts") && arguments.size() == 2) {
            return calls.call(name, arguments.get(0), arguments.get(1), firstIndex(arguments.get(0)));
        }
        Errors.refuse(
                arguments.size() != 1 || name.startsWith("generate"), name + " with these arguments", "pass one array");
        Expr array = arguments.get(0);
        Errors.refuse(array.type() == PgType.BYTEA_ARRAY, "an array of bytea", "use rows");
        return Types.isArray(array.type()) ? array : analysis.casts.implicit(array, PgType.TEXT_ARRAY, name);
    }

    /** Returns a recursive query for the numbers or times from the first to the last. */
    Query series(List<Expr> arguments) {
        if (arguments.size() < 2 || arguments.size() > 3) {
            throw OverloadResolver.undefined("generate_series", arguments);
        }
        Casts casts = analysis.casts;
        Expr given = arguments.size() == 3 ? arguments.get(2) : Expr.of(1);
        PgType ends = casts.common(arguments.subList(0, 2), "42883");
        boolean times = Types.TIMES.contains(ends) || given.type() == INTERVAL;
        PgType common = times ? ends : casts.common(Lists.concat(arguments, List.of(Expr.of(1))), "42883");
        PgType type = times ? (ends == TIMESTAMP ? ends : TIMESTAMPTZ) : common == UNKNOWN ? INT8 : common;
        Expr step = casts.to(given, times ? INTERVAL : type);
        Expr last = casts.to(arguments.get(1), type);
        Errors.refuse(
                last.contains(Expr::isRandom) || step.contains(Expr::isRandom),
                "a random end or step of a series",
                "pass it as a parameter");
        UnaryOperator<Expr> within =
                value -> step instanceof Expr.Constant constant && constant.value() instanceof Long size && size != 0
                        ? new Expr.Comparison(size > 0 ? "<=" : ">=", value, last)
                        : Op.CASE.of(
                                BOOL,
                                calls.call("$direction", step),
                                Expr.of(1),
                                new Expr.Comparison("<=", value, last),
                                Expr.of(-1),
                                new Expr.Comparison(">=", value, last),
                                Expr.of(0));
        String name = analysis.source("the series");
        Query.Table table = new Query.Table(null, name, name);
        Expr first = casts.to(arguments.get(0), type);
        Expr value = new Expr.Column(name, Query.column(0), type);
        Expr next = calls.call("+", value, step);
        Query start = new Query.Select(List.of(new Field(name, first)), null, within.apply(first));
        Query rest = new Query.Select(List.of(new Field(name, next)), table, within.apply(next));
        return new Query.With(
                List.of(new Query.Common(
                        name, false, new Query.SetOperation(start.fields(), "UNION ALL", start, rest))),
                new Query.Select(List.of(new Field(name, value)), table, null));
    }
}
