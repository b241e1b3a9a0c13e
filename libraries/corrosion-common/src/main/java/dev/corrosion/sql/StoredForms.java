package dev.corrosion.sql;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Locale;
import java.util.TimeZone;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The Java types whose stored form SQLite does not compare as Java would, and the values that make up for that. */
final class StoredForms {

    /** Beyond this scale, a decimal is written with an exponent. */
    private static final int MAX_PLAIN_SCALE = 400;

    /** Digits that a REAL keeps in every version of SQLite when it becomes text. */
    private static final int REAL_DIGITS = 15;

    private static final Instant LAST = Instant.parse("9999-12-31T23:59:59.999999999Z");

    private StoredForms() {}

    static boolean dependOnUse(Object value) {
        return value instanceof UUID
                || value instanceof BigDecimal
                || value instanceof TemporalAccessor
                || value instanceof TemporalAmount
                || value instanceof TimeZone
                || value instanceof Charset;
    }

    /** Returns another form in which rows may have this value; null if there is none. */
    static @Nullable Object second(@Nullable Object value, boolean binaryUuids) {
        if (value instanceof UUID uuid && binaryUuids) { // Hibernate's default
            return ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(uuid.getMostSignificantBits())
                    .putLong(uuid.getLeastSignificantBits())
                    .array();
        }
        if (value instanceof Instant instant
                && instant.equals(instant.truncatedTo(ChronoUnit.SECONDS))) { // strftime with %f
            return instant.toString().replace("Z", ".000Z");
        }
        if (value instanceof TimeZone || value instanceof Charset) { // JSON, from older nodes
            return "\"" + SqlValues.stored(value) + "\"";
        }
        return value instanceof BigDecimal decimal ? digits(decimal) : null;
    }

    /**
     * Returns the text of a decimal if a TEXT column would get other digits from its number; otherwise null. Numeric
     * columns convert that text to the number.
     */
    static @Nullable String digits(BigDecimal decimal) {
        String text = decimal.scale() > 0 && decimal.scale() <= MAX_PLAIN_SCALE
                ? decimal.toPlainString()
                : decimal.toString();
        if (Double.isInfinite(decimal.doubleValue())) {
            return text;
        }
        Object number = SqlValues.stored(decimal);
        boolean kept =
                number instanceof Long || (decimal.precision() <= REAL_DIGITS && text.equals(String.valueOf(number)));
        return kept ? null : text;
    }

    /**
     * Returns the bound for stored instants without their final Z, which sort by time. Equal times may still differ in
     * trailing zeros, so the bound is the first or the last of the equal texts.
     */
    static String exactBound(Instant instant, String operator) {
        LocalDateTime time = utc(instant);
        if (operator.equals(">") || operator.equals("<=")) {
            return String.format(
                    Locale.ROOT,
                    "%s:%02d.%09d",
                    time.truncatedTo(ChronoUnit.MINUTES),
                    time.getSecond(),
                    time.getNano());
        }
        return time.getNano() == 0 ? time.toString() : DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time);
    }

    /** Returns an inclusive bound for instants as they are stored, which an index can use. It admits a few more rows. */
    static String indexBound(Instant instant, String operator) {
        return operator.startsWith(">")
                ? exactBound(instant, ">=")
                : utc(instant).truncatedTo(ChronoUnit.MINUTES) + "Z";
    }

    private static LocalDateTime utc(Instant instant) {
        Instant first = LocalDateTime.MIN.toInstant(ZoneOffset.UTC);
        return LocalDateTime.ofInstant(
                instant.isAfter(LAST) ? LAST : instant.isBefore(first) ? first : instant, ZoneOffset.UTC);
    }
}
