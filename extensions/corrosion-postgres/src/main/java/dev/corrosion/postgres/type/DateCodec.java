package dev.corrosion.postgres.type;

import dev.corrosion.JavaValues;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;

/** Dates: ISO text, or the milliseconds since 1970 that other programs write for midnight in the zone of this process. */
final class DateCodec implements Codec {

    private static final String NAME = "date";

    @Override
    public void writeText(Object value, PgBuffer out) {
        LocalDate date = date(value);
        TimeText.write(date, out);
        if (date.getYear() <= 0) {
            out.writeText(" BC");
        }
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        out.writeInt((int) (date(value).toEpochDay() - TimestampCodec.EPOCH_DAY));
    }

    /** A time other than midnight would be lost, so it is refused. */
    private static LocalDate date(Object value) {
        try {
            if (value instanceof Long || value instanceof Integer) {
                LocalDateTime time = JavaValues.read(value, LocalDateTime.class);
                if (time.toLocalTime().equals(LocalTime.MIDNIGHT)) {
                    return time.toLocalDate();
                }
            }
            DateTimeText found = value instanceof String text ? DateTimeText.parse(text) : null;
            if (found != null && found.nanosOfDay() == 0) {
                return LocalDate.ofEpochDay(found.day());
            }
        } catch (DateTimeException | IllegalArgumentException e) {
            throw Codec.misfit(value, NAME);
        }
        throw Codec.misfit(value, NAME);
    }

    @Override
    public Object parse(String text) {
        return storable(LocalDate.ofEpochDay(DateTimeText.input(text, NAME).day()))
                .toString();
    }

    /** The texts of other years would not sort by time. */
    static LocalDate storable(LocalDate date) {
        if (date.getYear() < 1 || date.getYear() > 9999) {
            throw new PgException("22008", "the year must be from 1 to 9999: " + date);
        }
        return date;
    }

    static PgException invalid(String text, String type) {

        return new PgException(
                "22007",
                "not a value of type " + type + ": \"" + Codec.excerpt(text)
                        + "\"; write dates and times like 2026-03-01 08:30:00+00");
    }

    @Override
    public Object read(ByteBuffer in) {
        Codec.requireSize(in, Integer.BYTES, NAME);
        int day = in.getInt();
        if (day == Integer.MAX_VALUE || day == Integer.MIN_VALUE) {
            throw new PgException("22008", "infinite dates are not supported; use NULL");
        }
        return storable(LocalDate.ofEpochDay(day + TimestampCodec.EPOCH_DAY)).toString();
    }
}
