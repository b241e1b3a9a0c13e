package dev.corrosion.jdbc;

import dev.corrosion.sql.TimeType;
import dev.corrosion.values.internal.Readers;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The objects that {@code getObject} returns for a column of times. JDBC's types lack offsets, some digits, and the local times that the
 * JVM's zone skips. So each object keeps its stored text, for those who convert it further or write it back.
 */
@SuppressWarnings("JavaUtilDate")
public final class JdbcTimes {

    /** The classes of the objects. */
    public static final List<Class<?>> CLASSES = List.of(StoredTimestamp.class, StoredTime.class, Date.class);

    private JdbcTimes() {}

    /** Returns the stored text of an object of one of the {@link #CLASSES}. Returns other values as they are. */
    public static Object stored(Object value) {
        return value instanceof Date ? value.toString() : unwrapped(value);
    }

    /** Like {@link #stored}, but leaves a date, and a time that has been changed since it was read. */
    static Object unwrapped(Object value) {
        if (value instanceof StoredTimestamp stamp && stamp.equals(Readers.timestamp(stamp.text, null))) {
            return stamp.text;
        }
        return value instanceof StoredTime time && time.equals(Readers.time(time.text, null)) ? time.text : value;
    }

    /** Returns a value as it is if it is no text of a time, or has a year that JDBC's types would get wrong. */
    static @Nullable Object of(TimeType type, @Nullable Object value) {
        if (!(value instanceof String text) || text.isEmpty() || !Character.isDigit(text.charAt(0))) {
            return value;
        }
        try {
            return switch (type) {
                case TIMESTAMP -> new StoredTimestamp(Readers.timestamp(text, null), text);
                case TIME -> new StoredTime(Readers.time(text, null), text);
                case DATE -> {
                    Date day = Readers.date(text, null);
                    yield day.toString().equals(text) ? day : text;
                }
            };
        } catch (DateTimeException | IllegalArgumentException e) {
            return text;
        }
    }

    /** Answers a method of {@link java.sql.ResultSetMetaData}; null where the answer is the usual one. */
    static @Nullable Object describe(TimeType type, String method, String declared) {
        return switch (method) {
            case "getColumnType" -> type.jdbcType();
            case "getColumnTypeName" -> TimeType.of(declared) == type ? null : type.name();
            case "getColumnClassName" ->
                (type == TimeType.DATE ? Date.class : type == TimeType.TIME ? Time.class : Timestamp.class).getName();
            default -> null;
        };
    }

    private static final class StoredTimestamp extends Timestamp {
        private static final long serialVersionUID = 1;

        private final String text;

        StoredTimestamp(Timestamp time, String text) {
            super(time.getTime());
            super.setNanos(time.getNanos());
            this.text = text;
        }
    }

    private static final class StoredTime extends Time {
        private static final long serialVersionUID = 1;

        private final String text;

        StoredTime(Time time, String text) {
            super(time.getTime());
            this.text = text;
        }
    }
}
