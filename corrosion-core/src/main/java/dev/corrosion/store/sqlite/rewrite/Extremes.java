package dev.corrosion.store.sqlite.rewrite;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.corrosion.sql.Decimals;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import org.sqlite.Function;

/** The SQL functions for JPQL's {@code least} and {@code greatest}. Unlike SQLite's {@code min} and {@code max}, they skip NULL. */
public final class Extremes extends ValueFunction {

    public static final String LEAST = "corrosion_least";
    public static final String GREATEST = "corrosion_greatest";

    private final int sign;

    /** Whether the arguments are decimals, which may come as texts. */
    private final boolean digits;

    private Extremes(String name, boolean digits) {
        this.sign = name.equals(LEAST) ? -1 : 1;
        this.digits = digits;
    }

    static void install(Connection connection) throws SQLException {
        for (String name : new String[] {LEAST, GREATEST}) {
            Function.create(connection, name, new Extremes(name, false), -1, FLAG_DETERMINISTIC);
            Function.create(
                    connection, DecimalFunctions.name(name, true), new Extremes(name, true), 2, FLAG_DETERMINISTIC);
        }
    }

    /** Returns whether a function returns the least or the greatest of its arguments. */
    static boolean isExtreme(String name) {
        return name.equals("min") || name.equals("max") || name.equals(LEAST) || name.equals(GREATEST);
    }

    @Override
    protected void xFunc() throws SQLException {
        Object best = null;
        for (int i = 0; i < args(); i++) {
            Object value = value(i);
            if (value != null && (best == null || sign * compare(value, best) > 0)) {
                best = value;
            }
        }
        answer(best);
    }

    private int compare(Object one, Object other) {
        BigDecimal first = digits || one instanceof Number ? Decimals.of(one) : null;
        BigDecimal second = digits || other instanceof Number ? Decimals.of(other) : null;
        if (first != null && second != null) {
            return first.compareTo(second);
        } else if (one instanceof Number left) {
            return other instanceof Number right ? Double.compare(left.doubleValue(), right.doubleValue()) : -1;
        }
        return other instanceof Number ? 1 : Arrays.compareUnsigned(bytes(one), bytes(other));
    }

    private static byte[] bytes(Object value) {
        return value instanceof byte[] blob ? blob : value.toString().getBytes(UTF_8);
    }
}
