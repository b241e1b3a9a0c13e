package dev.corrosion.postgres.sql;

import static dev.corrosion.postgres.type.PgType.BPCHAR;
import static dev.corrosion.postgres.type.PgType.DATE;
import static dev.corrosion.postgres.type.PgType.FLOAT4;
import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.postgres.type.PgType.INTERVAL;
import static dev.corrosion.postgres.type.PgType.JSON;
import static dev.corrosion.postgres.type.PgType.JSONB;
import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.TEXT;
import static dev.corrosion.postgres.type.PgType.TIME;
import static dev.corrosion.postgres.type.PgType.TIMESTAMP;
import static dev.corrosion.postgres.type.PgType.UNKNOWN;
import static dev.corrosion.postgres.type.PgType.UUID;

import dev.corrosion.postgres.sql.Expr.Op;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.sql.routines.Lists;
import dev.corrosion.postgres.sql.routines.Routine;
import dev.corrosion.postgres.sql.routines.Routines;
import dev.corrosion.postgres.sql.routines.Types;
import dev.corrosion.postgres.sql.routines.Values;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Puts conversions into the typed tree. */
final class Casts {
    private final Analysis analysis;

    Casts(Analysis analysis) {
        this.analysis = analysis;
    }

    /** A parameter that is declared as text gets the type of its context too, as drivers send many types that way. */
    Expr parameter(int number) {
        List<@Nullable PgType> types = analysis.parameters;
        while (types.size() < number) {
            types.add(types.size() < analysis.declared.size() ? analysis.declared.get(types.size()) : null);
        }
        PgType type = types.get(number - 1);
        Expr parameter = new Expr.Untyped(null, number);
        return type == null || Types.base(type) == TEXT ? parameter : to(parameter, type);
    }

    /** Makes a text of what has found no other type. */
    Expr typed(Expr value) {
        Errors.refuse(value.is(Op.ROW), "a row as a value", "use its columns");
        return value instanceof Expr.Untyped ? to(value, TEXT) : value;
    }

    private Expr resolved(Expr.Untyped value, PgType type) {
        String text = value.text();
        int number = value.parameter();
        if (number == 0) {
            return new Expr.Constant(text == null ? null : Values.parse(type, text, analysis.zone), type);
        }
        PgType known = Objects.requireNonNullElse(analysis.parameters.get(number - 1), type);
        analysis.parameters.set(number - 1, known == UNKNOWN ? null : known);
        return to(Expr.Stored.of(new Expr.Parameter(number, known), -1), type);
    }

    /** Converts a value. A time in a text column is a stored time, which does not depend on the zone of the session. */
    Expr to(Expr value, PgType type) {
        boolean stored =
                Types.TIMES.contains(type) && value instanceof Expr.Column && Types.common(value.type(), TEXT) != null;
        PgType form = type == DATE ? TIMESTAMP : type;
        return cast(stored ? Expr.Stored.of(value.as(form), -1) : value, type);
    }

    private Expr cast(Expr value, PgType type) {
        if (value instanceof Expr.Untyped untyped) {
            return resolved(untyped, type);
        } else if (typed(value).type() == type) {
            return value;
        }
        PgType from = Types.base(value.type());
        PgType to = Types.base(type);
        if (value.type() == BPCHAR) {
            return to(analysis.calls.call("rtrim", value.as(TEXT)), type);
        } else if (from == UNKNOWN && value.type() != UNKNOWN) {
            return to == TEXT
                    ? analysis.calls.inCatalog(value.type().shortName() + "out", type, List.of(value))
                    : value.as(type);
        } else if (to == UNKNOWN) {
            return (from == NUMERIC ? analysis.calls.call("$number", value) : value).as(type);
        } else if (from == to || (Types.isInteger(from) && Types.isInteger(to) && Types.widens(from, to))) {
            return value.as(type);
        } else if (Types.isInteger(from) && to == NUMERIC) {
            return new Expr.Stored(value, NUMERIC, -1);
        }
        Routine cast = Routines.exact("::" + to.shortName(), List.of(to == TEXT ? value.type() : from));
        if (cast == null) {
            throw new PgException("42846", "no conversion from " + from.typeName() + " to " + type.typeName());
        }
        return analysis.calls.apply(cast, List.of(value)).as(type);
    }

    /** Analyses {@code value::type}. */
    Expr explicit(Expr value, TypeName target) {
        if (target.isObjectName() && !Types.isArray(target.type())) {
            return analysis.calls.inCatalog("pg_" + target.name(), target.type(), List.of(value));
        }
        if (target.type() == PgType.NAME || target.type() == PgType.CHAR) {
            return analysis.calls
                    .call("left", cast(value, TEXT), Expr.of(target.type() == PgType.NAME ? 63 : 1))
                    .as(target.type());
        }
        return limited(cast(value, target.type()), target.length(), target.scale(), "");
    }

    /** Applies a length or precision. Only a cast, which has no column, may cut a text. */
    private Expr limited(Expr value, int length, int scale, String column) {
        if (length < 0) {
            return value;
        }
        OverloadResolver calls = analysis.calls;
        Expr size = Expr.of(length);
        Expr limited =
                switch (value.type()) {
                    case VARCHAR ->
                        column.isEmpty()
                                ? calls.call("left", value, size)
                                : calls.call("$fit", value, size, Expr.of(column));
                    case BPCHAR -> calls.call("rpad", value, size);
                    case NUMERIC -> calls.call("$fit", value, size, Expr.of(Math.max(scale, 0)));
                    case TIMESTAMP, TIMESTAMPTZ, TIME -> length >= 6 ? value : calls.call("$fit", value, size);
                    default -> {
                        Errors.refuse(
                                column.isEmpty(), "a length of " + value.type().typeName(), "leave it out");
                        yield value;
                    }
                };
        return limited.as(value.type());
    }

    /** Converts a value for a column, where PostgreSQL does that without a cast, to the form in which it is stored. */
    Expr assigned(Expr value, Tables.Column column, SchemaTables.Declaration declaration) {
        PgType type = Objects.requireNonNullElse(column.type(), UNKNOWN);
        PgType from = Types.base(value.type());
        boolean text = Types.base(type) == TEXT;
        boolean related = Types.common(from, type) != null
                || EnumSet.of(JSON, JSONB).containsAll(List.of(from, type))
                || (type == TIME && Types.TIMES.contains(from));
        if (!text && !related && !value.mayHold(type)) {
            throw new PgException(
                    "42804",
                    "column \"" + column.name() + "\" is of type " + type.typeName() + ", but the value is of type "
                            + from.typeName() + "; cast the value");
        }
        // applications read times, durations and lists from text columns in the form in which they store them
        boolean kept = text && (Types.TIMES.contains(from) || from == INTERVAL || Types.isArray(from));
        Expr fitting = limited(
                kept ? value.as(type) : to(value, type), declaration.length(), declaration.scale(), column.name());
        PgType written = kept ? from : type;
        if (written == TIME || written == INTERVAL || (written != PgType.DATE && Types.TIMES.contains(written))) {
            return new Expr.Call(Routines.named("$time").get(0), List.of(fitting)).as(type);
        }
        return type == NUMERIC || type == JSONB || type == JSON
                ? analysis.calls.call("$store", fitting, Expr.of(column.name()))
                : fitting;
    }

    /** Converts a value to the type that a clause needs. */
    Expr implicit(Expr value, PgType type, String clause) {
        if (Types.common(value.type(), type) == null) {
            throw new PgException(
                    "42804",
                    "argument of " + clause + " must be type " + type.typeName() + ", not type "
                            + value.type().typeName());
        }
        return to(value, type);
    }

    /** Returns the type that the branches of CASE, COALESCE, UNION and the like have in common. */
    PgType common(List<Expr> values, String sqlState) {
        Expr widest = null;
        for (Expr value : values) {
            if (!(value instanceof Expr.Untyped)) {
                widest = widest == null ? value : widest.as(common(widest, value, sqlState));
            }
        }
        return widest == null ? TEXT : widest.type();
    }

    private PgType common(Expr first, Expr second, String sqlState) {
        PgType common = Types.common(first.type(), second.type());
        if (common != null) {
            return common;
        }
        boolean held = first.mayHold(second.type()) || second.mayHold(first.type());
        if (held && sqlState.equals("42883")) {
            PgType type = (Types.base(first.type()) == TEXT ? second : first).type();
            return type == DATE ? TIMESTAMP : type;
        }
        // some columns of the catalogue have a simpler type than in PostgreSQL
        Errors.require(
                !analysis.catalog.isEmpty(),
                sqlState,
                "types " + first.type().typeName() + " and " + second.type().typeName()
                        + " do not match; cast one of the values");
        return UNKNOWN;
    }

    List<Expr> unified(List<Expr> values) {
        PgType type = common(values, "42804");
        return Lists.map(values, value -> to(value, type));
    }

    /** Converts values that are compared with each other. */
    List<Expr> compared(List<Expr> values) {
        Expr open = values.stream()
                .filter(value -> value.type() == UNKNOWN && !(value instanceof Expr.Untyped))
                .findFirst()
                .orElse(null);
        PgType widest = common(values, "42883");
        PgType common = open != null && Types.NUMBERS.contains(widest) ? UNKNOWN : widest;
        PgType literals = Types.base(common) == TEXT && common != BPCHAR ? TEXT : common;
        List<Expr> typed = Lists.map(
                values,
                value -> !(value instanceof Expr.Untyped)
                        ? value
                        : open != null && common == UNKNOWN
                                ? analysis.calls.call("$like", open, value)
                                : to(value, literals));
        // a UUID in a text column is found by its text, with the index
        boolean text = common == BPCHAR || (common == UUID && typed.stream().anyMatch(value -> value.type() != UUID));
        PgType type = text ? TEXT : common == FLOAT4 ? FLOAT8 : literals;
        return Lists.map(typed, value -> to(value, type).comparable());
    }
}
