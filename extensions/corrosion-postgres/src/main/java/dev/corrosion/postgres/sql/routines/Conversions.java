package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.DATE;
import static dev.corrosion.postgres.type.PgType.FLOAT4;
import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.postgres.type.PgType.INT4;
import static dev.corrosion.postgres.type.PgType.INT8;
import static dev.corrosion.postgres.type.PgType.NUMERIC;
import static dev.corrosion.postgres.type.PgType.TEXT;
import static dev.corrosion.postgres.type.PgType.TIMESTAMPTZ;

import dev.corrosion.postgres.sql.routines.Routine.Arguments;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/** Casts, and the conversions of values that are read from columns or stored in them. */
final class Conversions {
    /** An instant as applications write it, cut to microseconds without a call of Java. */
    private static final String INSTANT =
            "iif(#1 GLOB '????-??-??T??:??:??*Z' AND length(#1) IN (20,24,27,30),iif(length(#1)=20,#1,"
                    + "replace(replace(replace(substr(rtrim(#1,'Z'),1,26)||'Z','000Z','Z'),'000Z','Z'),'.Z','Z')),#0)";

    private static final int DOUBLE_BITS = 53;

    private Conversions() {}

    static void addTo(Routines table) {
        numbers(table);
        table.add("::(bool) text", "(CASE #1 WHEN 1 THEN 'true' WHEN 0 THEN 'false' ELSE #1||'' END)", a -> a.get(0));
        table.sql("::(int8) text", "CAST(#1 AS TEXT)");
        table.sql("::(jsonb) json", "#1");
        table.java("::(json) jsonb", a -> Json.parse(a.text(0), true));
        for (PgType type : PgType.values()) {
            table.of(type).java("::(T,zone) text", a -> text(type, a));
            if (Values.SCALARS.contains(type) || type.element() != null) {
                table.of(type).java("::(text,zone) T", a -> parsed(type, a));
                table.of(type)
                        .java(
                                "::(unknown,zone) T",
                                a -> a.get(0) instanceof Number && Types.NUMBERS.contains(type)
                                        ? number(a.get(0), FLOAT8, type)
                                        : parsed(type, a));
            }
            if (Types.hasForms(type)) {
                table.of(type)
                        .add(
                                "$read(T) T",
                                type == TIMESTAMPTZ ? INSTANT : type == DATE ? "iif(#1 GLOB '????-??-??',#1,#0)" : "#0",
                                a -> a.get(0));
            }
        }
        table.java(
                "$read(numeric,int4) numeric",
                a -> Decimals.round(a.decimal(0), Math.max(a.decimal(0).scale(), a.whole(1))));
        columns(table);
    }

    /** A stored value that does not fit its column is shown as it is. */
    private static Object text(PgType type, Arguments a) {
        try {
            return Values.print(type, a.get(0), a.zone());
        } catch (PgException e) {
            return Values.read(TEXT, Objects.requireNonNull(a.raw().get(0)));
        }
    }

    private static Object parsed(PgType type, Arguments a) {
        if (a.raw().get(0) instanceof byte[] bytes) {
            return Values.read(type, bytes);
        }
        String text = (String) Values.read(TEXT, a.get(0));
        // applications store lists as JSON
        return Values.read(
                type, Types.isArray(type) && text.startsWith("[") ? text : Values.parse(type, text, a.zone()));
    }

    private static void numbers(Routines table) {
        table.sql("::(bool) int4", "#1");
        table.java("::(jsonb) bool", a -> scalar(a, Boolean.class));
        for (PgType from : List.of(INT4, INT8)) {
            table.of(from).sql("::(T) bool", "(#1<>0)");
            table.of(from).sql("::(T) float8", "CAST(#1 AS REAL)");
        }
        for (PgType to : Types.NUMBERS) {
            table.of(to).java("::(jsonb) T", a -> number(scalar(a, BigDecimal.class), NUMERIC, to));
            for (PgType from : Types.NUMBERS) {
                table.of(to).java("::(" + from.shortName() + ") T", a -> number(a.get(0), from, to));
                table.of(to)
                        .java(
                                "::(" + from.shortName() + "[]) T[]",
                                a -> ArrayFunctions.map(a.list(0), item -> number(item, from, to)));
            }
        }
    }

    private static Object scalar(Arguments a, Class<?> kind) {
        Object value = a.get(0);
        Errors.require(
                kind.isInstance(value),
                "22023",
                "cannot cast jsonb " + Json.kind(value) + " to "
                        + a.routine().result().typeName());
        return value;
    }

    /** A half is rounded to the even number if it is a float, and away from zero if it is a numeric. */
    private static Object number(Object value, PgType from, PgType to) {
        if (to == FLOAT4 || to == FLOAT8) {
            return value instanceof BigDecimal ? to.parse(value.toString()) : value;
        } else if (value instanceof Double real) {
            Errors.require(Double.isFinite(real), "22003", "infinity is out of range");
            return to == NUMERIC
                    ? new BigDecimal(real, new MathContext(from == FLOAT4 ? 6 : 15, RoundingMode.HALF_EVEN))
                            .stripTrailingZeros()
                    : (Object) new BigDecimal(Math.rint(real)).longValueExact();
        }
        return to == NUMERIC ? value : Decimals.round(Decimals.of(value), 0).longValueExact();
    }

    private static void columns(Routines table) {
        table.add("$key(int8,text) int8?", "coalesce(#1,#0)", a -> {
            Errors.require(a.find(0) != null, "23502", "null value violates not-null constraint on " + a.text(1));
            return a.get(0);
        });
        table.add("$fit(text,int4,text) text", "iif(length(#1)<=#2,#1,#0)", a -> {
            String kept = TextFunctions.slice(a.text(0), 0, a.whole(1));
            Errors.require(
                    a.text(0).chars().skip(kept.length()).allMatch(c -> c == ' '),
                    "22001",
                    "the value is too long for column \"" + a.text(2) + "\" of type character varying(" + a.whole(1)
                            + ')');
            return kept;
        });
        table.java("$fit(numeric,int4,int4) numeric", a -> {
            BigDecimal rounded = Decimals.round(a.decimal(0), a.whole(2));
            Errors.require(
                    rounded.precision() <= a.whole(1),
                    "22003",
                    "the value is too large for type numeric(" + a.whole(1) + ',' + a.whole(2) + ')');
            return rounded;
        });
        // a literal beside a value without a type is a number if that value is one
        table.add(
                "$like(unknown,text) unknown?",
                "iif(typeof(#1)='text',#2,#0)",
                a -> a.find(0) instanceof Number && a.find(1) != null ? NUMERIC.parse(a.text(1)) : a.find(1));
        table.java("$number(numeric) unknown", a -> nearest(a.decimal(0)));
        table.java("$rest(numeric) float8", a -> rest(a.decimal(0)));
        // bytes are equal to no number
        table.java(
                "$exact(numeric) unknown",
                a -> rest(a.decimal(0)).signum() == 0
                        ? nearest(a.decimal(0))
                        : a.decimal(0).stripTrailingZeros().toString().getBytes(StandardCharsets.UTF_8));
        // the node chooses the form of a time
        table.sql("$time(unknown) unknown", "corrosion_time(#1)");
        table.java("$store(numeric,text) unknown", a -> storable(a.decimal(0), a.text(1)));
        // SQLite stores JSON that is only a number as a number
        table.java(
                "$store(jsonb,text) unknown",
                a -> a.get(0) instanceof BigDecimal number ? storable(number, a.text(1)) : Json.text(a.get(0)));
        table.java(
                "$store(json,text) unknown",
                a -> Json.parse(a.text(0), false) instanceof BigDecimal number
                        ? storable(number, a.text(1))
                        : a.get(0));
    }

    private static Object nearest(BigDecimal number) {
        int bits = number.toBigInteger().bitLength();
        boolean whole =
                bits > DOUBLE_BITS || BigDecimal.valueOf(number.longValue()).compareTo(number) == 0;
        return whole && bits < Long.SIZE ? (Object) number.longValue() : (Object) Double.valueOf(number.toString());
    }

    private static BigDecimal rest(BigDecimal number) {
        return number.subtract(Decimals.of(nearest(number)));
    }

    private static Object storable(BigDecimal number, String column) {
        Object stored = nearest(number);
        if (Decimals.of(stored).compareTo(number) != 0) {
            throw Errors.unsupported(
                    "storing " + number + " in column \"" + column + '"',
                    "SQLite keeps 15 digits, so round it or use a TEXT column");
        }
        return stored;
    }
}
