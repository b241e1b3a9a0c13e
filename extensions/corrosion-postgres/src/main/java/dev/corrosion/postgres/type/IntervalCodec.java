package dev.corrosion.postgres.type;

import java.nio.ByteBuffer;

/** Intervals, stored as the ISO text of a duration or period. */
final class IntervalCodec implements Codec {

    private static final String NAME = "interval";
    private static final int SIZE = 16;

    @Override
    public void writeText(Object value, PgBuffer out) {
        out.writeText(interval(value).toString());
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        Interval interval = interval(value);
        out.writeLong(interval.micros()).writeInt(interval.days()).writeInt(interval.months());
    }

    private static Interval interval(Object value) {
        if (value instanceof String text) {
            try {
                return Interval.parse(text);
            } catch (PgException e) {
                throw Codec.misfit(value, NAME);
            }
        }
        throw Codec.misfit(value, NAME);
    }

    @Override
    public Object parse(String text) {
        return Interval.parse(text).toIso();
    }

    @Override
    public Object read(ByteBuffer in) {
        Codec.requireSize(in, SIZE, NAME);
        long micros = in.getLong();
        int days = in.getInt();
        return new Interval(in.getInt(), days, micros).toIso();
    }
}
