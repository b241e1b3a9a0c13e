package dev.corrosion;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Decodes text files as editors save them: UTF-8, or UTF-16 with a byte-order mark. Anything else is rejected, since a
 * wrong guess would give one node different data.
 */
@Internal
public final class TextFile {

    private TextFile() {}

    /**
     * Decodes a text, with {@code \n} as the only line end.
     *
     * @param name name of the file, for messages
     * @throws CorrosionException if the file has another encoding
     */
    public static String read(byte[] content, String name) {
        StringWriter text = new StringWriter();
        try {
            new UnicodeReader(new ByteArrayInputStream(content)).transferTo(text);
        } catch (IOException e) {
            throw new CorrosionException(name + " is not UTF-8: save it as UTF-8", e);
        }
        requireNoNul(text.toString(), name);
        return withLineEnds(text.toString());
    }

    /** Refuses a text with NUL, which is what UTF-16 looks like when it is read as UTF-8. */
    public static void requireNoNul(String text, String name) {
        if (text.indexOf('\0') >= 0) {
            throw new CorrosionException(name + " looks like UTF-16 without a byte-order mark: save it as UTF-8");
        }
    }

    /** Converts the line ends of Windows and old Macs to {@code \n}. */
    static String withLineEnds(String text) {
        return text.indexOf('\r') < 0 ? text : text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /**
     * Removes blanks at both ends, including invisible ones that Java does not treat as blanks, such as a byte-order
     * mark.
     */
    public static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isBlank(text.charAt(start))) {
            start++;
        }
        while (end > start && isBlank(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    private static boolean isBlank(char character) {
        return Character.isWhitespace(character)
                || Character.isSpaceChar(character)
                || Character.isISOControl(character)
                || Character.getType(character) == Character.FORMAT;
    }
}
