package dev.corrosion.store.sqlite.routines;

import dev.corrosion.CorrosionException;
import dev.corrosion.JavaValues;
import dev.corrosion.internal.Texts;
import dev.corrosion.values.internal.TimeForms;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/** The functions of one row. Each gives NULL if an argument is NULL. A time is two arguments: its value and its kind. */
public enum Routine {
    /** A time, and the kind that it gets. */
    TIME_AS(3),
    /** A text, and the kind that it gets. */
    TIME_OF_TEXT(2),
    /** A time. */
    TIME_TEXT(2),
    /** A time and a pattern of {@code DateTimeFormatter}. */
    TIME_FORMAT(3),
    /** A time and a field. */
    TIME_PART(3),
    /** A time and a unit. */
    TIME_TRUNC(3),
    /** A time, a unit and an amount. */
    TIME_ADD(4),
    /** The first time, the second, and a unit. */
    TIME_DIFF(5),
    /** A duration or nanoseconds, of which it gives the stored form. */
    DURATION(1),
    /** A duration or nanoseconds, of which it gives the nanoseconds. */
    NANOS(1),
    /** A number or its text, and the bits of the integer to which it is rounded. */
    WHOLE(2),
    /** A number or its text. */
    REAL(1),
    /** A floating-point number, which it rounds to the even neighbour if both are as near. */
    RINT(1),
    /** A number, and the digits that it keeps after the point. */
    TRUNC(2),
    /** A floating-point number, and whether it is a {@code float}. */
    REAL_TEXT(2),
    /** A text. */
    FLAG(1);

    /** Begins the name of each function, also of the aggregates that have their names in standard SQL after it. */
    public static final String PREFIX = "corrosion_";

    /** {@code SQLITE_DIRECTONLY}. Results depend on the zone of the JVM, so no index or default may have them. */
    private static final int FLAGS = Function.FLAG_DETERMINISTIC | 0x80000;

    private final int arguments;

    Routine(int arguments) {
        this.arguments = arguments;
    }

    /** Returns the SQL of a call. */
    public String of(String... sql) {
        return sqlName() + "(" + String.join(",", sql) + ")";
    }

    private String sqlName() {
        return PREFIX + name().toLowerCase(Locale.ROOT);
    }

    public static void install(Connection connection) throws SQLException {
        for (Routine routine : values()) {
            Function.create(connection, routine.sqlName(), new Call(routine), routine.arguments, FLAGS);
        }
        for (String group : List.of("samp", "pop")) {
            Function.create(connection, PREFIX + "var_" + group, new Spread(group.equals("samp"), false), 1, FLAGS);
            Function.create(connection, PREFIX + "stddev_" + group, new Spread(group.equals("samp"), true), 1, FLAGS);
        }
    }

    private Object apply(Arguments a) {
        return switch (this) {
            case TIME_AS -> stored(a.kind(2), a.time(0));
            case TIME_OF_TEXT -> stored(a.kind(1), Times.parse(a.text(0), a.kind(1)));
            case TIME_TEXT -> Times.text(a.time(0));
            case TIME_FORMAT -> Times.format(a.text(2), a.time(0));
            case TIME_PART -> Times.part(a.text(2), a.time(0));
            case TIME_TRUNC -> stored(a.kind(1), Times.truncate(a.text(2), a.time(0)));
            case TIME_ADD -> stored(a.kind(1), Times.add(a.text(2), Conversions.number(a.get(3)), a.time(0)));
            case TIME_DIFF -> Times.difference(a.text(4), a.time(0), a.time(2));
            case DURATION -> TimeForms.sortable(Times.duration(a.get(0)));
            case NANOS -> Times.nanos(Times.duration(a.get(0)));
            case WHOLE -> Conversions.whole(a.get(0), a.whole(1));
            case REAL -> Conversions.number(a.get(0)).doubleValue();
            case RINT -> Math.rint(JavaValues.read(a.get(0), Double.class));
            case TRUNC -> Conversions.truncate(a.get(0), a.whole(1));
            case REAL_TEXT -> Conversions.text(a.get(0), a.whole(1) != 0);
            case FLAG -> Conversions.flag(a.text(0));
        };
    }

    private static String stored(TimeKind kind, Temporal time) {
        return TimeForms.sortable(kind.of(time));
    }

    private record Arguments(List<Object> values) {

        Object get(int index) {
            return values.get(index);
        }

        String text(int index) {
            return JavaValues.read(get(index), String.class);
        }

        long whole(int index) {
            return JavaValues.read(get(index), Long.class);
        }

        TimeKind kind(int index) {
            return TimeKind.valueOf(text(index));
        }

        Temporal time(int index) {
            return kind(index + 1).read(get(index));
        }
    }

    private static final class Call extends Function {
        private static final int MAX_SHOWN = 40;

        private final Routine routine;

        Call(Routine routine) {
            this.routine = routine;
        }

        @Override
        protected void xFunc() throws SQLException {
            List<Object> values = new ArrayList<>();
            for (int i = 0; i < routine.arguments; i++) {
                switch (value_type(i)) {
                    case Codes.SQLITE_INTEGER -> values.add(value_long(i));
                    case Codes.SQLITE_FLOAT -> values.add(value_double(i));
                    case Codes.SQLITE_NULL -> {
                        return;
                    }
                    default -> values.add(Objects.requireNonNullElse(value_text(i), ""));
                }
            }
            try {
                Object value = routine.apply(new Arguments(values));
                if (value instanceof Double real) {
                    result(real.doubleValue());
                } else if (value instanceof Number whole) {
                    result(whole.longValue());
                } else {
                    result((String) value);
                }
            } catch (IllegalArgumentException | ArithmeticException | DateTimeException | CorrosionException e) {
                error("cannot convert or calculate with '"
                        + Texts.shortened(values.get(0).toString(), MAX_SHOWN) + "' (" + e.getMessage()
                        + "); correct the value, or write a condition that leaves it out");
            }
        }
    }
}
