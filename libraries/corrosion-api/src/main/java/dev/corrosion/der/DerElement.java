package dev.corrosion.der;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Decoded element.
 *
 * @param encoded the whole element
 * @param content the element without its tag and length
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record DerElement(int tag, byte[] encoded, byte[] content) {

    private static final int SEQUENCE = 0x30;
    private static final int MAX_LENGTH_BYTES = 3;

    /**
     * Decodes a sequence and returns its elements.
     *
     * @throws IllegalArgumentException if the bytes are something else
     */
    public static List<DerElement> sequence(byte[] encoded) {
        DerElement outer = read(encoded, 0);
        if (outer.tag != SEQUENCE || outer.encoded.length != encoded.length) {
            throw malformed();
        }
        List<DerElement> elements = new ArrayList<>();
        int at = 0;
        while (at < outer.content.length) {
            DerElement element = read(outer.content, at);
            elements.add(element);
            at += element.encoded.length;
        }
        return elements;
    }

    private static DerElement read(byte[] bytes, int start) {
        if (start + 2 > bytes.length) {
            throw malformed();
        }
        int length = bytes[start + 1] & 0xFF;
        int content = start + 2;
        if (length >= 0x80) {
            int size = length & 0x7F;
            if (size == 0 || size > MAX_LENGTH_BYTES || content + size > bytes.length) {
                throw malformed();
            }
            length = 0;
            for (int i = 0; i < size; i++) {
                length = (length << 8) | (bytes[content++] & 0xFF);
            }
        }
        if (content + length > bytes.length) {
            throw malformed();
        }
        return new DerElement(
                bytes[start] & 0xFF,
                Arrays.copyOfRange(bytes, start, content + length),
                Arrays.copyOfRange(bytes, content, content + length));
    }

    private static IllegalArgumentException malformed() {
        return new IllegalArgumentException("the content is damaged, or not in DER format");
    }
}
