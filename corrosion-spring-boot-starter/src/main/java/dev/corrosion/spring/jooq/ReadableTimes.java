package dev.corrosion.spring.jooq;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Set;
import org.jooq.Constants;
import org.jooq.ExecuteContext;
import org.jooq.Field;
import org.jooq.Record;
import org.jooq.tools.jdbc.DefaultResultSet;
import org.jooq.tools.reflect.Reflect;
import org.jspecify.annotations.Nullable;

/** jOOQ parses the text of a time itself, and fails at the fraction of a time of day and at the zone of a timestamp. */
final class ReadableTimes extends DefaultResultSet {

    private static final String ZEROS = ".000000000";
    private static final int SECONDS = "00:00:00".length();

    private static final Set<Class<?>> TIMESTAMPS = Set.of(Timestamp.class, LocalDateTime.class);

    /** The types whose fraction jOOQ cannot read. The compiler would inline the constant of the version. */
    private static final Set<Class<?>> WHOLE_SECONDS =
            Set.of("3.19", "3.20").contains(Reflect.onClass(Constants.class).<String>get("MINOR_VERSION"))
                    ? Set.of(Time.class, LocalTime.class)
                    : Set.of(Time.class);

    private final ExecuteContext context;

    ReadableTimes(ResultSet rows, ExecuteContext context) {
        super(rows);
        this.context = context;
    }

    @Override
    public @Nullable String getString(int column) throws SQLException {
        String text = super.getString(column);
        if (text == null) {
            return null;
        } else if (text.endsWith("Z") && isReadAs(column, TIMESTAMPS)) {
            return getTimestamp(column).toString();
        }
        boolean timeOfDay = text.length() == SECONDS + ZEROS.length() && text.charAt(2) == ':';
        return timeOfDay && (text.endsWith(ZEROS) || isReadAs(column, WHOLE_SECONDS))
                ? text.substring(0, SECONDS)
                : text;
    }

    private boolean isReadAs(int column, Set<Class<?>> types) throws SQLException {
        Record row = context.record();
        // With nested rows, the position of a column does not tell its field.
        if (row == null || row.size() != getMetaData().getColumnCount()) {
            return false;
        }
        Field<?> field = row.fields()[column - 1];
        return types.contains(field.getConverter().fromType()) && UnchangedValues.hasDefaultBinding(field);
    }
}
