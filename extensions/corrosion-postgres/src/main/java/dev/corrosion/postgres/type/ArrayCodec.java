package dev.corrosion.postgres.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Arrays of one dimension, which are JSON arrays in SQLite. */
final class ArrayCodec implements Codec {

    private static final int HEADER = 12;

    private final PgType element;

    ArrayCodec(PgType element) {
        this.element = element;
    }

    @Override
    public void writeText(Object value, PgBuffer out) {
        writeText(value, ZoneOffset.UTC, out);
    }

    @Override
    public void writeText(Object value, ZoneId zone, PgBuffer out) {
        out.writeByte('{');
        boolean first = true;
        PgBuffer cell = new PgBuffer();
        for (Object item : elements(value)) {
            if (!first) {
                out.writeByte(',');
            }
            first = false;
            if (item == null) {
                out.writeText("NULL");
            } else {
                cell.truncate(0);
                element.codec().writeText(item, zone, cell);
                out.writeText(ArrayText.quoted(new String(cell.array(), 0, cell.size(), UTF_8)));
            }
        }
        out.writeByte('}');
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        List<@Nullable Object> items = elements(value);
        out.writeInt(items.isEmpty() ? 0 : 1);
        out.writeInt(items.contains(null) ? 1 : 0);
        out.writeInt(element.oid());
        if (!items.isEmpty()) {
            out.writeInt(items.size()).writeInt(1);
        }
        for (Object item : items) {
            element.write(item, true, out);
        }
    }

    private List<@Nullable Object> elements(Object value) {
        if (value instanceof String text) {
            try {
                return JsonArray.parse(text);
            } catch (PgException e) {
                throw Codec.misfit(value, element.typeName() + "[]");
            }
        }
        throw Codec.misfit(value, element.typeName() + "[]");
    }

    @Override
    public Object parse(String text) {
        return parse(text, ZoneOffset.UTC);
    }

    @Override
    public Object parse(String text, ZoneId zone) {
        StringBuilder json = new StringBuilder("[");
        for (String item : ArrayText.split(text)) {
            append(item == null ? null : element.codec().parse(item, zone), json);
        }
        return json.append(']').toString();
    }

    @Override
    public Object read(ByteBuffer in) {
        if (in.remaining() < HEADER) {
            throw Codec.invalidBinary("array");
        }
        int dimensions = in.getInt();
        in.getInt(); // whether it has nulls
        in.getInt(); // type of the elements, known from the array's
        if (dimensions == 0) {
            return "[]";
        } else if (dimensions != 1) {
            throw ArrayText.dimensions();
        }
        if (in.remaining() < 8) {
            throw Codec.invalidBinary("array");
        }
        int count = in.getInt();
        in.getInt(); // index of the first element
        StringBuilder json = new StringBuilder("[");
        for (int i = 0; i < count; i++) {
            append(readElement(in), json);
        }
        return json.append(']').toString();
    }

    private @Nullable Object readElement(ByteBuffer in) {
        int length = in.remaining() < Integer.BYTES ? Integer.MAX_VALUE : in.getInt();
        if (length < 0) {
            return null;
        } else if (length > in.remaining()) {
            throw Codec.invalidBinary("array");
        }
        ByteBuffer item = in.slice().limit(length);
        in.position(in.position() + length);
        return element.codec().read(item);
    }

    private void append(@Nullable Object item, StringBuilder json) {
        if (json.length() > 1) {
            json.append(',');
        }
        if (item instanceof String text) {
            JsonArray.quote(text, json);
        } else if (item instanceof byte[] bytes) {
            JsonArray.quote("\\x" + java.util.HexFormat.of().formatHex(bytes), json);
        } else if (item instanceof Double real && Double.isInfinite(real)) {
            throw Codec.outOfRange(real, "a JSON array");
        } else {
            json.append(element == PgType.BOOL && item != null ? item.equals(1L) : item);
        }
    }
}
