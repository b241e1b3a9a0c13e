package dev.corrosion.postgres.type;

import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.LocalTime;

/** Times of day. */
final class TimeCodec implements Codec {

    static final String NAME = "time";
    private static final long DAY_MICROS = 86_400_000_000L;

    @Override
    public void writeText(Object value, PgBuffer out) {
        TimeText.write(time(value), out);
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        out.writeLong(time(value).toNanoOfDay() / 1000);
    }

    private static LocalTime time(Object value) {
        try {
            DateTimeText found = value instanceof String text ? DateTimeText.parseTime(text, 0, 0) : null;
            if (found != null && found.offset() == DateTimeText.NONE) {
                return LocalTime.ofNanoOfDay(found.nanos());
            }
        } catch (DateTimeException e) {
            throw Codec.misfit(value, NAME);
        }
        throw Codec.misfit(value, NAME);
    }

    @Override
    public Object parse(String text) {
        return LocalTime.ofNanoOfDay(DateTimeText.input(text, NAME).nanos()).toString();
    }

    @Override
    public Object read(ByteBuffer in) {
        Codec.requireSize(in, Long.BYTES, NAME);
        long micros = in.getLong();
        if (micros < 0 || micros >= DAY_MICROS) {
            throw new PgException("22008", "no such time of day");
        }
        return LocalTime.ofNanoOfDay(micros * 1000).toString();
    }
}
