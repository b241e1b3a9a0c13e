package dev.corrosion.postgres.type;

import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;

/**
 * Timestamps: ISO text, or the milliseconds since 1970 that other programs write. Stored text without a zone is in UTC. The binary format has
 * microseconds; further digits are cut there.
 */
final class TimestampCodec implements Codec {

    static final long EPOCH_DAY = LocalDate.of(2000, 1, 1).toEpochDay();

    private static final long EPOCH_SECOND = EPOCH_DAY * 86_400;
    private static final int SIZE = 8;

    private final String name;
    private final boolean zoned;

    TimestampCodec(boolean zoned) {
        this.zoned = zoned;
        this.name = zoned ? "timestamp with time zone" : "timestamp";
    }

    @Override
    public void writeText(Object value, PgBuffer out) {
        writeText(value, ZoneOffset.UTC, out);
    }

    @Override
    public void writeText(Object value, ZoneId zone, PgBuffer out) {
        if (zoned && zone.equals(ZoneOffset.UTC) && value instanceof String text && InstantText.write(text, out)) {
            return;
        }
        LocalDateTime utc = utc(value);
        ZoneOffset offset = zoned ? zone.getRules().getOffset(utc.toInstant(ZoneOffset.UTC)) : ZoneOffset.UTC;
        LocalDateTime time = utc.plusSeconds(offset.getTotalSeconds());
        TimeText.write(time.toLocalDate(), out);
        out.writeByte(' ');
        TimeText.write(time.toLocalTime(), out);
        if (zoned) {
            out.writeText(TimeZones.text(offset));
        }
        if (time.getYear() <= 0) {
            out.writeText(" BC");
        }
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        if (value instanceof String text) {
            DateTimeText found = read(text);
            long offset = found.offset() == DateTimeText.NONE ? 0 : found.offset();
            long seconds = (found.day() - EPOCH_DAY) * 86_400 - offset;
            out.writeLong(seconds * 1_000_000 + found.nanosOfDay() / 1000);
            return;
        }
        LocalDateTime time = utc(value);
        long seconds = time.toEpochSecond(ZoneOffset.UTC) - EPOCH_SECOND;
        out.writeLong(seconds * 1_000_000 + time.get(ChronoField.MICRO_OF_SECOND));
    }

    private LocalDateTime utc(Object value) {
        if (value instanceof Long || value instanceof Integer) {
            try {
                return LocalDateTime.ofInstant(Instant.ofEpochMilli(((Number) value).longValue()), ZoneOffset.UTC);
            } catch (DateTimeException e) {
                throw Codec.misfit(value, name);
            }
        } else if (value instanceof String text) {
            return read(text).utc();
        }
        throw Codec.misfit(value, name);
    }

    private DateTimeText read(String text) {
        try {
            DateTimeText found = DateTimeText.parse(text);
            if (found != null) {
                return found;
            }
        } catch (DateTimeException e) {
            throw Codec.misfit(text, name);
        }
        throw Codec.misfit(text, name);
    }

    /** Returns the text that the product stores for an {@link Instant} or {@link LocalDateTime}. */
    @Override
    public Object parse(String text) {
        return parse(text, ZoneOffset.UTC);
    }

    @Override
    public Object parse(String text, ZoneId zone) {
        DateTimeText found = DateTimeText.input(text, name);
        if (zoned && found.offset() == DateTimeText.NONE) {
            return stored(LocalDateTime.ofInstant(TimeZones.instant(found.local(), zone), ZoneOffset.UTC));
        }
        // PostgreSQL ignores the zone in a timestamp without one
        return stored(zoned ? found.utc() : found.local());
    }

    private String stored(LocalDateTime time) {
        DateCodec.storable(time.toLocalDate());
        return zoned ? time.toInstant(ZoneOffset.UTC).toString() : time.toString();
    }

    @Override
    public Object read(ByteBuffer in) {
        Codec.requireSize(in, SIZE, name);
        long micros = in.getLong();
        if (micros == Long.MAX_VALUE || micros == Long.MIN_VALUE) {
            throw new PgException("22008", "infinite timestamps are not supported; use NULL");
        }
        long seconds = Math.floorDiv(micros, 1_000_000) + EPOCH_SECOND;
        return stored(
                LocalDateTime.ofEpochSecond(seconds, (int) Math.floorMod(micros, 1_000_000L) * 1000, ZoneOffset.UTC));
    }
}
