package dev.corrosion.postgres.sql.routines;

import dev.corrosion.postgres.type.Interval;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.postgres.type.PgType;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operator, function or cast for certain types, with the result that it has in PostgreSQL.
 *
 * @param id number by which SQL calls the body
 * @param variadic whether the last parameter may be repeated
 * @param zoned whether the time zone of the session follows the arguments
 * @param strict whether the body is skipped, and the result null, if an argument is null
 * @param template SQL with #1, #2 and so on for the arguments and #0 for the call of the body
 */
public record Routine(
        int id,
        String name,
        List<PgType> parameters,
        PgType result,
        boolean variadic,
        boolean zoned,
        boolean strict,
        String template,
        @Nullable Body body) {

    /** SQL function that runs a body. */
    public static final String CALL = "postgres";

    /** Calculation in Java, with the classes of {@link Values}. */
    @FunctionalInterface
    interface Body {
        @Nullable Object apply(Arguments arguments);
    }

    public boolean accepts(int count) {
        return variadic ? count >= parameters.size() : count == parameters.size();
    }

    public PgType parameter(int index) {
        return parameters.get(Math.min(index, parameters.size() - 1));
    }

    /** Writes a call. A template beside a body is a shortcut that repeats the arguments, so they must be cheap. */
    public String sql(List<String> arguments, boolean cheap) {
        String form = body == null || cheap ? template : "#0";
        StringBuilder sql = new StringBuilder();
        for (int i = 0; i < form.length(); i++) {
            if (form.charAt(i) != '#') {
                sql.append(form.charAt(i));
            } else if (form.charAt(++i) != '0') {
                sql.append(arguments.get(form.charAt(i) - '1'));
            } else {
                sql.append(CALL).append('(').append(id);
                arguments.forEach(argument -> sql.append(',').append(argument));
                sql.append(')');
            }
        }
        return sql.toString();
    }

    /** Runs the body with values of SQLite. */
    public @Nullable Object run(List<@Nullable Object> values) {
        try {
            return body == null || (strict && values.contains(null))
                    ? null
                    : Values.write(result, body.apply(new Arguments(this, values)));
        } catch (ArithmeticException | DateTimeException e) {
            throw new PgException(
                    Types.NUMBERS.contains(result) ? "22003" : "22008", result.typeName() + " out of range");
        }
    }

    /** Values of SQLite, which are read as the types of the parameters. */
    record Arguments(Routine routine, List<@Nullable Object> raw) {
        int size() {
            return raw.size();
        }

        @Nullable Object find(int index) {
            Object value = index < size() ? raw.get(index) : null;
            return value == null ? null : Values.read(routine.parameter(index), value);
        }

        List<@Nullable Object> all() {
            List<@Nullable Object> all = new ArrayList<>();
            while (all.size() < size()) {
                all.add(find(all.size()));
            }
            return all;
        }

        Object get(int index) {
            return Objects.requireNonNull(find(index));
        }

        String text(int index) {
            return (String) get(index);
        }

        long whole(int index) {
            return (Long) get(index);
        }

        double real(int index) {
            return ((Number) get(index)).doubleValue();
        }

        BigDecimal decimal(int index) {
            return (BigDecimal) get(index);
        }

        Interval interval(int index) {
            return (Interval) get(index);
        }

        /** Returns the elements of an array; none if it is null. */
        List<?> list(int index) {
            return find(index) instanceof List<?> list ? list : Collections.emptyList();
        }

        ZoneId zone() {
            return routine.zoned ? ZoneId.of(String.valueOf(raw.get(size() - 1))) : ZoneOffset.UTC;
        }
    }
}
