package dev.corrosion.cli.data;

import dev.corrosion.TextFile;
import dev.corrosion.cli.support.Cells;
import dev.corrosion.cli.support.CsvRecords.Field;
import dev.corrosion.internal.Texts;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.values.internal.TimeForms;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetTime;
import java.time.Year;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the texts of a file and the values of columns. SQLite permits any value in any column, so a value
 * whose text would be refused or misread is written with its type in front.
 */
final class ColumnValues {

    private static final String TEXT = "\\text:";
    private static final String BLOB = "\\blob:";
    private static final String INTEGER = "\\integer:";
    private static final String REAL = "\\real:";

    private static final int SHOWN_CHARACTERS = 40;
    private static final Pattern ISO_DATE = Pattern.compile(
            "(?<year>[-+]?\\d{4,10})-(?<month>0[1-9]|1[0-2])-(?<day>0[1-9]|[12]\\d|3[01])([T ].*)?|-?infinity");

    /** Seconds or milliseconds since 1970, or a Julian day. Five digits are the days that spreadsheets count. */
    private static final Pattern NUMERIC_DATE = Pattern.compile("0|-?[1-9](\\d{0,3}|\\d{5,}(\\.\\d+)?|\\.\\d+E\\d+)");

    private static final Pattern UUID = Pattern.compile(
            "\\{?(\\p{XDigit}{8})-?(\\p{XDigit}{4})-?(\\p{XDigit}{4})-?(\\p{XDigit}{4})-?(\\p{XDigit}{12})}?");

    /** How spreadsheets save an integer of twelve or more digits. */
    private static final Pattern ROUNDED = Pattern.compile("-?\\d[.,]\\d{1,5}E\\+1[1-9]");

    private static final ColumnValues AS_EXPORTED = new ColumnValues(new Numbers(Numbers.Mark.POINT, ','), false);

    private final Numbers numbers;
    private final boolean lenient;

    /** @param lenient whether to keep a text that does not fit its column */
    ColumnValues(Numbers numbers, boolean lenient) {
        this.numbers = numbers;
        this.lenient = lenient;
    }

    /**
     * Returns the field from which {@link #read} gets the value back.
     *
     * @param quoted whether the field has quotes in any case, as a string of JSON
     */
    static Field write(Object value, ColumnKind kind, boolean quoted) {
        String text = Cells.csv(value);
        Field field = quoted ? new Field(text, true) : Field.of(text);
        if (isReadAs(value, field, kind)) {
            return field;
        } else if (value instanceof String) {
            return isReadAs(value, new Field(text, true), kind) ? new Field(text, true) : Field.of(TEXT + text);
        } else if (value instanceof byte[] bytes) {
            return Field.of(BLOB + HexFormat.of().formatHex(bytes));
        }
        return Field.of((value instanceof Long ? INTEGER : REAL) + text);
    }

    private static boolean isReadAs(Object value, Field field, ColumnKind kind) {
        try {
            Object read = AS_EXPORTED.read(field, kind);
            // Times come back as the same values, in the form that the cluster writes.
            boolean sameTime = value instanceof String text
                    && (read instanceof WrittenDate || TimeForms.isTime(read))
                    && TimeForms.parse(text) != null;
            return sameTime || Objects.deepEquals(value, read instanceof WrittenDate date ? date.dayFirst() : read);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * Returns the value to store, or a {@link WrittenDate}, whose value may depend on the other rows.
     *
     * @throws IllegalArgumentException if the text does not fit the column
     */
    Object read(Field field, ColumnKind kind) {
        String text = field.text();
        Object typed = text.startsWith("\\") ? typed(text, kind) : null;
        if (typed != null) {
            return typed;
        }
        String bare = text.strip();
        return switch (kind) {
            case TEXT -> text;
            case ANY -> field.isQuoted() ? text : Numbers.asExported(text);
            case OTHER -> other(text);
            case TIME -> timeOfDay(text);
            case UUID -> uuid(text);
            case INTEGER, REAL, DECIMAL -> require(number(TextFile.strip(text), kind), text, "a number");
            case BOOLEAN -> require(truth(bare), text, "true, false, 1 or 0");
            case DATE, TIMESTAMP, INSTANT ->
                require(
                        date(text),
                        text,
                        "a date like 2027-03-01 or 1 Mar 2027, with an existing day and all digits of the year");
        };
    }

    private Object other(String text) {
        return Numbers.isPlain(text.strip()) ? converted(text.strip()) : text;
    }

    private Object timeOfDay(String text) {
        Object time = TimeForms.parse(text.strip().replaceFirst("^\\d:", "0$0").replaceFirst("[-+]\\d\\d$", "$0:00"));
        return time instanceof LocalTime || time instanceof OffsetTime ? time : other(text);
    }

    private Object uuid(String text) {
        Matcher parts = UUID.matcher(text.strip());
        return parts.matches() ? parts.replaceFirst("$1-$2-$3-$4-$5").toLowerCase(Locale.ROOT) : other(text);
    }

    private @Nullable Object number(String text, ColumnKind kind) {
        if (kind == ColumnKind.INTEGER
                && !lenient
                && text.contains("E")
                && ROUNDED.matcher(text).matches()) {
            throw new IllegalArgumentException("'" + text
                    + "' looks rounded by a spreadsheet: save the column with all digits, or accept it with --lenient");
        }
        return numbers.read(text, kind);
    }

    /** Returns the number that SQLite makes of a text, unless that would change a code such as 007 or 12e3. */
    private Object converted(String text) {
        Object number = Numbers.exact(text, ColumnKind.OTHER);
        if (!lenient && Numbers.asExported(text) instanceof String) {
            throw new IllegalArgumentException("SQLite would store '" + text + "' as " + number
                    + ": declare the column as TEXT, or accept it with --lenient");
        }
        return number;
    }

    private static @Nullable Object typed(String text, ColumnKind kind) {
        int colon = text.indexOf(':') + 1;
        String rest = text.substring(colon);
        return switch (text.substring(0, colon)) {
            case TEXT -> rest;
            case BLOB -> HexFormat.of().parseHex(rest);
            case INTEGER -> Long.valueOf(rest);
            case REAL -> SqlValues.stored(Double.valueOf(rest));
            default -> kind != ColumnKind.TEXT && Cells.parseBlob(text) instanceof byte[] bytes ? bytes : null;
        };
    }

    private static @Nullable Object truth(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "on" -> 1L;
            case "false", "f", "no", "n", "off" -> 0L;
            default -> Numbers.isPlain(text) ? Numbers.exact(text, ColumnKind.BOOLEAN) : null;
        };
    }

    private static @Nullable Object date(String text) {
        String bare = text.strip();
        Matcher iso = ISO_DATE.matcher(bare);
        if (iso.matches()) {
            return iso.group("day") == null || dayExists(iso)
                    ? Objects.requireNonNullElseGet(WrittenDate.parse(bare), () -> new WrittenDate(bare, bare, bare))
                    : null;
        }
        return Numbers.isPlain(bare) && NUMERIC_DATE.matcher(bare).matches()
                ? Numbers.exact(bare, ColumnKind.DATE)
                : WrittenDate.parse(text);
    }

    private static boolean dayExists(Matcher iso) {
        Month month = Month.of(Integer.parseInt(iso.group("month")));
        return Integer.parseInt(iso.group("day")) <= month.length(Year.isLeap(Long.parseLong(iso.group("year"))));
    }

    private Object require(@Nullable Object value, String text, String expected) {
        if (value == null && !lenient) {
            String shown = Texts.shortened(text, SHOWN_CHARACTERS);
            throw new IllegalArgumentException(
                    "'" + shown + "' is not " + expected + ": correct it, or store it as it is with --lenient");
        }
        return value == null ? text : value;
    }
}
