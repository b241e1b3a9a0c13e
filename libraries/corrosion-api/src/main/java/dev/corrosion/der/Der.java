package dev.corrosion.der;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;

/**
 * Encodes the elements of a certificate by the distinguished encoding rules (ITU-T X.690).
 *
 * <p>A node creates two certificates of a fixed structure at each start. With a certificate library that takes 0.35 s
 * of CPU, mainly to load its classes; here the time is negligible.
 */
public final class Der {

    private static final int BOOLEAN = 0x01;
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int NULL = 0x05;
    private static final int UTF8_STRING = 0x0C;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int CONTEXT = 0x80;
    private static final int CONSTRUCTED = 0x20;

    /** Times from this one on have a year with four digits (RFC 5280 section 4.1.2.5). */
    private static final Instant LONG_YEARS = Instant.parse("2050-01-01T00:00:00Z");

    private static final DateTimeFormatter SHORT_TIME = time("yyMMddHHmmss'Z'");
    private static final DateTimeFormatter LONG_TIME = time("yyyyMMddHHmmss'Z'");

    private Der() {}

    public static byte[] sequence(byte[]... parts) {
        return tagged(SEQUENCE, concat(parts));
    }

    /** Wraps an element in an explicit context-specific tag, so that it keeps its own tag. */
    public static byte[] explicit(int number, byte[] content) {
        return tagged(CONTEXT | CONSTRUCTED | number, content);
    }

    /** Encodes an ASCII text with an implicit context-specific tag, which replaces its own tag. */
    public static byte[] implicitText(int number, String text) {
        return tagged(CONTEXT | number, text.getBytes(StandardCharsets.US_ASCII));
    }

    public static byte[] integer(BigInteger value) {
        return tagged(INTEGER, value.toByteArray());
    }

    public static byte[] yes() {
        return tagged(BOOLEAN, new byte[] {(byte) 0xFF});
    }

    /** Encodes whole bytes as a bit string. */
    public static byte[] bits(byte[] content) {
        return tagged(BIT_STRING, concat(new byte[] {0}, content));
    }

    /** Encodes named bits, with numbers from 0 to 7 that are counted from the left. */
    public static byte[] namedBits(int... bits) {
        int set = 0;
        int last = 0;
        for (int bit : bits) {
            set |= 0x80 >> bit;
            last = Math.max(last, bit);
        }
        return tagged(BIT_STRING, new byte[] {(byte) (7 - last), (byte) set});
    }

    /** Encodes a text in UTF-8. */
    public static byte[] text(String text) {
        return tagged(UTF8_STRING, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Encodes a set with one element. */
    public static byte[] set(byte[] element) {
        return tagged(SET, element);
    }

    /** Encodes bytes with an implicit context-specific tag. */
    public static byte[] implicit(int number, byte[] content) {
        return tagged(CONTEXT | number, content);
    }

    /** Encodes the absence of a value. */
    public static byte[] none() {
        return tagged(NULL, new byte[0]);
    }

    public static byte[] octets(byte[] content) {
        return tagged(OCTET_STRING, content);
    }

    /** Encodes an object identifier in dotted notation. The first two numbers must fit into one byte. */
    public static byte[] oid(String dotted) {
        String[] numbers = dotted.split("\\.", -1);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(40 * Integer.parseInt(numbers[0]) + Integer.parseInt(numbers[1]));
        for (int i = 2; i < numbers.length; i++) {
            int number = Integer.parseInt(numbers[i]);
            for (int shift = 28; shift > 0; shift -= 7) {
                if (number >> shift != 0) {
                    bytes.write(0x80 | number >> shift);
                }
            }
            bytes.write(number & 0x7F);
        }
        return tagged(OBJECT_IDENTIFIER, bytes.toByteArray());
    }

    public static byte[] time(Instant instant) {
        boolean longYear = !instant.isBefore(LONG_YEARS);
        String text = (longYear ? LONG_TIME : SHORT_TIME).format(instant);
        return tagged(longYear ? GENERALIZED_TIME : UTC_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] tagged(int tag, byte[] content) {
        return concat(new byte[] {(byte) tag}, length(content.length), content);
    }

    private static byte[] length(int length) {
        if (length < 0x80) {
            return new byte[] {(byte) length};
        }
        byte[] bytes = BigInteger.valueOf(length).toByteArray();
        // Skips the zero byte that precedes values whose first bit would be taken for a sign.
        int from = bytes[0] == 0 ? 1 : 0;
        return concat(new byte[] {(byte) (0x80 | bytes.length - from)}, Arrays.copyOfRange(bytes, from, bytes.length));
    }

    private static byte[] concat(byte[]... parts) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            whole.writeBytes(part);
        }
        return whole.toByteArray();
    }

    private static DateTimeFormatter time(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
    }
}
