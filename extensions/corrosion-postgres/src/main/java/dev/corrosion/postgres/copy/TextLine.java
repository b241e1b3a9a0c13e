package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.sql.CopyOptions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Line of the format text. */
final class TextLine {

    private static final int OCTAL_DIGITS = 3;
    private static final int HEX_DIGITS = 2;

    private final Bytes line;
    private int at;

    private TextLine(Bytes line) {
        this.line = line;
    }

    static List<byte @Nullable []> parse(Bytes line, CopyOptions format) {
        List<byte @Nullable []> fields = new ArrayList<>();
        byte[] nullText = format.nullText().getBytes(StandardCharsets.UTF_8);
        TextLine reader = new TextLine(line);
        do {
            int start = reader.at;
            byte[] value = reader.value(format.delimiter());
            boolean isNull = Arrays.equals(line.copy(start, reader.at), nullText);
            fields.add(isNull ? null : value);
            reader.at++;
        } while (reader.at <= line.size());
        return fields;
    }

    /** Reads up to the delimiter or the end of the line. */
    private byte[] value(char delimiter) {
        int start = at;
        boolean plain = true;
        while (at < line.size() && line.at(at) != delimiter) {
            if (line.at(at) == '\\') {
                plain = false;
                at++;
            }
            at++;
        }
        at = Math.min(at, line.size());
        if (plain) {
            return line.copy(start, at);
        }
        int end = at;
        Bytes value = new Bytes(Math.max(end - start, 1));
        at = start;
        while (at < end) {
            byte b = line.at(at++);
            value.add(b == '\\' && at < end ? escaped(end) : b);
        }
        return value.copy();
    }

    private byte escaped(int end) {
        byte b = line.at(at++);
        return switch (b) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0b;
            case 'x' -> at < end && Character.digit(line.at(at), 16) >= 0 ? number(end, 16, HEX_DIGITS) : b;
            case '0', '1', '2', '3', '4', '5', '6', '7' -> {
                at--;
                yield number(end, 8, OCTAL_DIGITS);
            }
            default -> b;
        };
    }

    private byte number(int end, int radix, int maxDigits) {
        int number = 0;
        for (int i = 0; i < maxDigits && at < end; i++) {
            int digit = Character.digit(line.at(at), radix);
            if (digit < 0) {
                break;
            }
            number = number * radix + digit;
            at++;
        }
        return (byte) number;
    }
}
