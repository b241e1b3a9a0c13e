package dev.corrosion.spring.jooq;

import dev.corrosion.values.internal.Readers;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jooq.Constants;
import org.jooq.ExecuteContext;
import org.jooq.Field;
import org.jooq.Record;
import org.jooq.Row;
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

    private static final Pattern JSON_TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\[\\]{},]");

    private final ExecuteContext context;

    /** The field of each column. */
    private @Nullable List<Field<?>> columns;

    ReadableTimes(ResultSet rows, ExecuteContext context) {
        super(rows);
        this.context = context;
    }

    @Override
    public @Nullable String getString(int column) throws SQLException {
        String text = super.getString(column);
        if (text == null) {
            return null;
        }
        boolean mayBeNested = text.startsWith("[");
        Field<?> field = mayBeNested || mayBeUnreadable(text) ? field(column) : null;
        return mayBeNested && field != null && field.getDataType().getRow() != null
                ? inJson(text, field)
                : readable(text, field);
    }

    private static boolean mayBeUnreadable(String text) {
        return text.endsWith("Z") || isTimeOfDay(text);
    }

    private static boolean isTimeOfDay(String text) {
        return text.length() == SECONDS + ZEROS.length() && text.charAt(2) == ':';
    }

    private static String readable(String text, @Nullable Field<?> field) {
        if (text.endsWith("Z") && isReadAs(field, TIMESTAMPS)) {
            return Readers.timestamp(text, null).toString();
        }
        return isTimeOfDay(text) && (text.endsWith(ZEROS) || isReadAs(field, WHOLE_SECONDS))
                ? text.substring(0, SECONDS)
                : text;
    }

    private static boolean isReadAs(@Nullable Field<?> field, Set<Class<?>> types) {
        return field != null
                && types.contains(field.getConverter().fromType())
                && UnchangedValues.hasDefaultBinding(field);
    }

    /** A multiset arrives as JSON: an array of rows, each of which is an array of values. */
    private static String inJson(String json, Field<?> field) {
        List<Integer> path = new ArrayList<>();
        return JSON_TOKEN.matcher(json).replaceAll(match -> {
            String token = match.group();
            int last = path.size() - 1;
            switch (token) {
                case "[", "{" -> path.add(0);
                case "]", "}" -> path.remove(last);
                case "," -> path.set(last, path.get(last) + 1);
                default -> {
                    String text = token.substring(1, token.length() - 1);
                    Field<?> nested = mayBeUnreadable(text) ? fieldAt(field, path) : null;
                    if (isReadAs(nested, TIMESTAMPS)) {
                        return Matcher.quoteReplacement('"' + readable(text, nested) + '"');
                    }
                }
            }
            return "$0";
        });
    }

    private static @Nullable Field<?> fieldAt(Field<?> field, List<Integer> path) {
        Row row = field.getDataType().getRow();
        int step = field.getDataType().isMultiset() ? 1 : 0;
        if (row == null || step >= path.size()) {
            return path.isEmpty() ? field : null;
        }
        Field<?> inner = row.field(path.get(step));
        return inner == null ? null : fieldAt(inner, path.subList(step + 1, path.size()));
    }

    private @Nullable Field<?> field(int column) throws SQLException {
        List<Field<?>> all = columns();
        return all.size() == getMetaData().getColumnCount() ? all.get(column - 1) : null;
    }

    /** Takes the fields from the present record at the first call, since jOOQ puts each nested record in its place. */
    List<Field<?>> columns() {
        if (columns == null) {
            Record first = context.record();
            columns = first == null ? List.of() : flattened(first.fields()).toList();
        }
        return columns;
    }

    /** Outside of a multiset, each value of a nested row is a column. */
    private static Stream<Field<?>> flattened(Field<?>[] fields) {
        return Arrays.stream(fields).flatMap(field -> {
            Row row = field.getDataType().getRow();
            return row == null || field.getDataType().isMultiset() ? Stream.of(field) : flattened(row.fields());
        });
    }
}
