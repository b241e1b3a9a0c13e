package dev.corrosion.spring.jooq;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import org.jooq.ExecuteContext;
import org.jooq.Record;
import org.jooq.tools.jdbc.DefaultResultSet;
import org.jspecify.annotations.Nullable;

/** jOOQ parses the text of a time itself, and fails at the fraction of a time of day and at the zone of a timestamp. */
final class ReadableTimes extends DefaultResultSet {

    private static final String ZEROS = ".000000000";
    private static final int SECONDS = "00:00:00".length();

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
        } else if (text.endsWith("Z") && isReadAsTimestamp(column)) {
            return getTimestamp(column).toString();
        }
        boolean whole = text.length() == SECONDS + ZEROS.length() && text.endsWith(ZEROS) && text.charAt(2) == ':';
        return whole ? text.substring(0, SECONDS) : text;
    }

    private boolean isReadAsTimestamp(int column) throws SQLException {
        Record row = context.record();
        // With nested rows, the position of a column does not tell its field.
        if (row == null || row.size() != getMetaData().getColumnCount()) {
            return false;
        }
        Class<?> type = row.fields()[column - 1].getConverter().fromType();
        return type == Timestamp.class || type == LocalDateTime.class;
    }
}
