package dev.corrosion.postgres.type;

import java.nio.ByteBuffer;

/** Vectors of numbers in the catalogue, whose text has spaces instead of commas and braces. */
final class VectorCodec implements Codec {

    private final ArrayCodec array;
    private final PgType element;

    VectorCodec(PgType element) {
        this.element = element;
        this.array = new ArrayCodec(element);
    }

    @Override
    public void writeText(Object value, PgBuffer out) {
        String text = value.toString();
        out.writeText(
                text.startsWith("[") ? text.substring(1, text.length() - 1).replace(",", " ") : text);
    }

    @Override
    public void writeBinary(Object value, PgBuffer out) {
        String text = value.toString();
        int start = out.size();
        array.writeBinary(text.startsWith("[") ? text : '[' + text.strip().replace(' ', ',') + ']', out);
        if (out.size() > start + 12) {
            out.setInt(start + 16, 0); // vectors begin at index 0
        }
    }

    @Override
    public Object parse(String text) {
        for (String number : text.isBlank() ? new String[0] : text.strip().split(" ")) {
            element.codec().parse(number);
        }
        return '[' + text.strip().replace(' ', ',') + ']';
    }

    @Override
    public Object read(ByteBuffer in) {
        return array.read(in);
    }
}
