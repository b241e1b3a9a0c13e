package dev.corrosion;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Identity of a database, and author of its changes. Created once and stored in the database file.
 *
 * <p>Ordered by its unsigned bytes, as the conflict rules require ({@link UUID#compareTo} compares signed halves).
 */
public record ActorId(UUID value) implements Comparable<ActorId> {

    /** Length of {@link #bytes()}. */
    public static final int BYTES = 16;

    public static ActorId of(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("an actor id has " + BYTES + " bytes, not " + bytes.length);
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new ActorId(new UUID(buffer.getLong(), buffer.getLong()));
    }

    public static ActorId parse(String text) {
        return new ActorId(UUID.fromString(text));
    }

    public byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .putLong(value.getMostSignificantBits())
                .putLong(value.getLeastSignificantBits())
                .array();
    }

    /** Returns the first eight hexadecimal digits, for log lines. */
    public String shortId() {
        return value.toString().substring(0, 8);
    }

    @Override
    public int compareTo(ActorId other) {
        int high = Long.compareUnsigned(value.getMostSignificantBits(), other.value.getMostSignificantBits());
        return high != 0
                ? high
                : Long.compareUnsigned(value.getLeastSignificantBits(), other.value.getLeastSignificantBits());
    }

    @Override
    public String toString() {
        return value.toString();
    }
}
