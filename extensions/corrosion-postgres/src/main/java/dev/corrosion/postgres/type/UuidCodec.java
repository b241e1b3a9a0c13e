package dev.corrosion.postgres.type;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/** UUIDs: text, or the 16 bytes that other programs write. */
final class UuidCodec implements Codec {

    private static final String NAME = "uuid";
    private static final int SIZE = 16;
    private static final Pattern GROUPED = Pattern.compile("(?:[0-9a-f]{4}-?){7}[0-9a-f]{4}");

    @Override
    public void writeText(Object value, PgBuffer out) {
        out.writeText(
                value instanceof String text && isCanonical(text)
                        ? text
                        : uuid(value).toString());
    }

    private static boolean isCanonical(String text) {
        if (text.length() != 36) {
            return false;
        }
        for (int i = 0; i < 36; i++) {
            char c = text.charAt(i);
            boolean dash = i == 8 || i == 13 || i == 18 || i == 23;
            if (dash ? c != '-' : (c < '0' || c > '9') && (c < 'a' || c > 'f')) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        UUID uuid = uuid(value);
        out.writeLong(uuid.getMostSignificantBits()).writeLong(uuid.getLeastSignificantBits());
    }

    private static UUID uuid(Object value) {
        if (value instanceof byte[] bytes && bytes.length == SIZE) {
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return new UUID(buffer.getLong(), buffer.getLong());
        }
        if (value instanceof String text && text.length() == 36) {
            try {
                return UUID.fromString(text);
            } catch (IllegalArgumentException e) {
                throw Codec.misfit(value, NAME);
            }
        }
        throw Codec.misfit(value, NAME);
    }

    @Override
    public Object parse(String text) {
        String lower = text.strip().toLowerCase(Locale.ROOT);
        String inner = lower.startsWith("{") && lower.endsWith("}") ? lower.substring(1, lower.length() - 1) : lower;
        String hex = inner.replace("-", "");
        if (!GROUPED.matcher(inner).matches()) {
            throw Codec.invalid(text, NAME);
        }
        return new UUID(Long.parseUnsignedLong(hex, 0, SIZE, 16), Long.parseUnsignedLong(hex, SIZE, 2 * SIZE, 16))
                .toString();
    }

    @Override
    public Object read(ByteBuffer in) {
        Codec.requireSize(in, SIZE, NAME);
        return new UUID(in.getLong(), in.getLong()).toString();
    }
}
