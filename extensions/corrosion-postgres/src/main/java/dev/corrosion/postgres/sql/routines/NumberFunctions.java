package dev.corrosion.postgres.sql.routines;

import static dev.corrosion.postgres.type.PgType.FLOAT4;
import static dev.corrosion.postgres.type.PgType.FLOAT8;
import static dev.corrosion.postgres.type.PgType.INT2;
import static dev.corrosion.postgres.type.PgType.INT4;
import static dev.corrosion.postgres.type.PgType.INT8;
import static dev.corrosion.postgres.type.PgType.NUMERIC;

import dev.corrosion.postgres.sql.routines.Routine.Arguments;
import dev.corrosion.postgres.type.PgType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Operators and functions of numbers, and those that make random values. */
final class NumberFunctions {
    private NumberFunctions() {}

    static void addTo(Routines table) {
        for (PgType type : List.of(INT2, INT4, INT8)) {
            integers(table.of(type), type);
        }
        decimals(table);
        floats(table);
        for (PgType type : Types.NUMBERS) {
            table.of(type).sql("+(T) T", "#1");
            table.of(type).java("$direction(T) int4", a -> direction(a.real(0)));
        }
        for (String operator : List.of("+", "-", "*", "/", "%")) {
            table.java(operator + "(unknown,unknown) unknown", a -> byValues(operator, a));
        }
        for (String name : List.of("-", "abs")) {
            table.java(name + "(unknown) unknown", a -> byValues(name, a));
        }
        table.java("round(unknown) numeric", a -> Decimals.round(Decimals.of(a.get(0)), 0));
        table.add("$least(int8,int4,text,text) int8?", "iif(#1>=#2,#1,#0)", a -> {
            Errors.require(
                    a.find(0) != null && a.whole(0) >= a.whole(1),
                    a.text(2),
                    a.text(3) + " must be at least " + a.whole(1));
            return a.get(0);
        });
        table.sql("$high(int8) int8", "(#1>>32)");
        table.add("$low(int8) int8", "iif(typeof(#1)='integer',#1&4294967295,#0)", a -> a.whole(0) & 0xFFFF_FFFFL);
        table.java(
                "$halves(int8,int8) numeric",
                a -> new BigDecimal(BigInteger.valueOf(a.whole(0)).shiftLeft(32).add(BigInteger.valueOf(a.whole(1)))));
        table.sql("random() float8", "((random()&9007199254740991)/9007199254740992.0)");
        table.sql(
                "gen_random_uuid() uuid",
                "format('%08x-%04x-4%03x-%04x-%012x',random()&0xffffffff,random()&0xffff,random()&0xfff,"
                        + "random()&0x3fff|0x8000,random()&0xffffffffffff)");
    }

    static double direction(double step) {
        Errors.require(step != 0, "22023", "the step must not be 0");
        return Math.signum(step);
    }

    /** Calculates with values whose type only they tell. */
    private static @Nullable Object byValues(String name, Arguments a) {
        PgType type = a.raw().stream().allMatch(Long.class::isInstance) || name.equals("%") ? INT8 : FLOAT8;
        return Objects.requireNonNull(Routines.exact(name, Collections.nCopies(a.size(), type)))
                .run(a.raw());
    }

    private static void integers(Routines t, PgType type) {
        int bits = 8 * type.size();
        // SQLite makes a REAL of what overflows
        String fits = type == INT8 ? "iif(typeof(@)='integer',@,#0)" : "iif(abs(@)<" + (1L << (bits - 1)) + ",@,#0)";
        t.add("+(T,T) T", fits.replace("@", "#1+#2"), a -> Math.addExact(a.whole(0), a.whole(1)));
        t.add("-(T,T) T", fits.replace("@", "#1-#2"), a -> Math.subtractExact(a.whole(0), a.whole(1)));
        t.add("*(T,T) T", fits.replace("@", "#1*#2"), a -> Math.multiplyExact(a.whole(0), a.whole(1)));
        t.add(
                "/(T,T) T",
                "iif(#2>0,#1/#2,#0)",
                a -> divisible(a).whole(1) == -1 ? Math.negateExact(a.whole(0)) : a.whole(0) / a.whole(1));
        t.add("% mod(T,T) T", "iif(#2>0,#1%#2,#0)", a -> divisible(a).whole(0) % a.whole(1));
        t.java("-(T) T", a -> Math.negateExact(a.whole(0)));
        t.java("abs(T) T", a -> Math.absExact(a.whole(0)));
        t.sql("&(T,T) T", "(#1&#2)");
        t.sql("|(T,T) T", "(#1|#2)");
        t.sql("~(T) T", "(~#1)");
        int mask = Math.max(bits, Integer.SIZE) - 1;
        t.java("<<(T,int4) T", a -> Values.wrapped(type, a.whole(0) << (a.whole(1) & mask)));
        t.java(">>(T,int4) T", a -> a.whole(0) >> (a.whole(1) & mask));
    }

    static Arguments divisible(Arguments a) {
        Errors.require(a.real(1) != 0, "22012", "division by zero");
        return a;
    }

    private static Arguments positive(Arguments a) {
        Errors.require(a.real(0) > 0, "2201E", "cannot take logarithm of zero or a negative number");
        return a;
    }

    private static Arguments raisable(Arguments a, double exponent) {
        Errors.require(
                a.real(0) > 0 || (a.real(0) == 0 ? exponent >= 0 : exponent == Math.rint(exponent)),
                "2201F",
                "a root of a negative number or a negative power of zero does not exist");
        return a;
    }

    private static void decimals(Routines table) {
        Routines t = table.of(NUMERIC);
        t.java("+(T,T) T", a -> a.decimal(0).add(a.decimal(1)));
        t.java("-(T,T) T", a -> a.decimal(0).subtract(a.decimal(1)));
        t.java("*(T,T) T", a -> a.decimal(0).multiply(a.decimal(1)));
        t.java("/(T,T) T", a -> dev.corrosion.sql.Decimals.divide(divisible(a).decimal(0), a.decimal(1)));
        t.java(
                "% mod(T,T) T",
                a -> a.decimal(0)
                        .subtract(divisible(a)
                                .decimal(0)
                                .divide(a.decimal(1), 0, RoundingMode.DOWN)
                                .multiply(a.decimal(1))));
        t.java("-(T) T", a -> a.decimal(0).negate());
        t.java("abs(T) T", a -> a.decimal(0).abs());
        t.java("scale(T) int4", a -> a.decimal(0).scale());
        t.java("$part(T,int4) int8", a -> Decimals.part(a.decimal(0), (int) a.whole(1)));
        t.java("$millionths(T) int8", a -> Decimals.millionths(a.decimal(0)));
        t.java("$parts(int8...) T", Decimals::ofParts);
        t.java("sign(T) T", a -> a.decimal(0).signum());
        t.java("round(T) T", a -> Decimals.round(a.decimal(0), 0));
        t.java("round(T,int4) T", a -> Decimals.round(a.decimal(0), a.whole(1)));
        t.java("trunc(T) T", a -> a.decimal(0).setScale(0, RoundingMode.DOWN));
        t.java("trunc(T,int4) T", a -> Decimals.round(a.decimal(0), a.whole(1), RoundingMode.DOWN));
        t.java("floor(T) T", a -> a.decimal(0).setScale(0, RoundingMode.FLOOR));
        t.java("ceil ceiling(T) T", a -> a.decimal(0).setScale(0, RoundingMode.CEILING));
        t.java("sqrt(T) T", a -> Decimals.sqrt(raisable(a, 0.5).decimal(0)));
        t.java("^ power pow(T,T) T", a -> Decimals.power(raisable(a, a.real(1)).decimal(0), a.decimal(1)));
        t.java("exp(T) T", a -> Decimals.exp(a.decimal(0)));
        t.java("ln(T) T", a -> Decimals.logarithm(positive(a).decimal(0), false));
        t.java("log log10(T) T", a -> Decimals.logarithm(positive(a).decimal(0), true));
    }

    private static void floats(Routines table) {
        for (PgType type : List.of(FLOAT4, FLOAT8)) {
            Routines t = table.of(type);
            String fits = type == FLOAT8 ? "iif(abs(@) BETWEEN 1e-300 AND 1e300,@,#0)" : "#0";
            t.add("+(T,T) T", fits.replace("@", "#1+#2"), a -> checked(a, a.real(0) + a.real(1), true));
            t.add("-(T,T) T", fits.replace("@", "#1-#2"), a -> checked(a, a.real(0) - a.real(1), true));
            t.add(
                    "*(T,T) T",
                    fits.replace("@", "#1*#2"),
                    a -> checked(a, a.real(0) * a.real(1), a.real(0) == 0 || a.real(1) == 0));
            t.java("/(T,T) T", a -> checked(divisible(a), a.real(0) / a.real(1), a.real(0) == 0));
            t.java("-(T) T", a -> -a.real(0));
            t.java("abs(T) T", a -> Math.abs(a.real(0)));
        }
        Routines t = table.of(FLOAT8);
        for (String name : "floor ceil ceiling trunc atan sinh cosh tanh asinh degrees radians".split(" ", -1)) {
            t.sql(name + "(T) T", name + "(#1)");
        }
        t.java("sin(T) T", a -> Math.sin(a.real(0)));
        t.java("cos(T) T", a -> Math.cos(a.real(0)));
        t.java("tan(T) T", a -> Math.tan(a.real(0)));
        t.sql("atan2(T,T) T", "atan2(#1,#2)");
        t.sql("pi() T", "pi()");
        t.sql("sign(T) T", "(sign(#1)+0.0)");
        t.java("round(T) T", a -> Math.rint(a.real(0)));
        t.java("sqrt(T) T", a -> Math.sqrt(raisable(a, 0.5).real(0)));
        t.java(
                "^ power pow(T,T) T",
                a -> checked(raisable(a, a.real(1)), Math.pow(a.real(0), a.real(1)), a.real(0) == 0));
        t.java("exp(T) T", a -> checked(a, Math.exp(a.real(0)), false));
        t.java("ln(T) T", a -> Math.log(positive(a).real(0)));
        t.java("log log10(T) T", a -> Math.log10(positive(a).real(0)));
    }

    /** Refuses overflow and underflow. */
    private static double checked(Arguments a, double result, boolean mayBeZero) {
        if ((Double.isInfinite(result) || (result == 0 && !mayBeZero))
                && Double.isFinite(a.real(0))
                && Double.isFinite(a.real(a.size() - 1))) {
            throw new ArithmeticException();
        }
        return result;
    }
}
