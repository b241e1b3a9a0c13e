package dev.corrosion;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decodes text files as editors save them: UTF-8, or the encoding of the byte-order mark. Anything else is rejected,
 * since a wrong guess would give one node different data.
 */
@Internal
public final class TextFile {

    /** Longer marks first, because the mark of UTF-16 is a prefix of that of UTF-32. */
    private static final List<Map.Entry<byte[], Charset>> MARKS = List.of(
            Map.entry(new byte[] {(byte) 0xFF, (byte) 0xFE, 0, 0}, Charset.forName("UTF-32LE")),
            Map.entry(new byte[] {0, 0, (byte) 0xFE, (byte) 0xFF}, Charset.forName("UTF-32BE")),
            Map.entry(new byte[] {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF}, StandardCharsets.UTF_8),
            Map.entry(new byte[] {(byte) 0xFF, (byte) 0xFE}, StandardCharsets.UTF_16LE),
            Map.entry(new byte[] {(byte) 0xFE, (byte) 0xFF}, StandardCharsets.UTF_16BE));

    private static final int SHOWN_CHARACTERS = 20;

    private TextFile() {}

    /**
     * Decodes a text, with {@code \n} as the only line end.
     *
     * @param name name of the file, for messages
     * @throws CorrosionException if the file has another encoding, with the line
     */
    public static String read(byte[] content, String name) {
        return read(content, name, StandardCharsets.UTF_8);
    }

    /** Decodes a file with a known encoding if it has no byte-order mark. */
    static String read(byte[] content, String name, Charset withoutMark) {
        Optional<Map.Entry<byte[], Charset>> mark = MARKS.stream()
                .filter(entry -> startsWith(content, entry.getKey()))
                .findFirst();
        int start = mark.map(found -> found.getKey().length).orElse(0);
        Charset charset = mark.map(Map.Entry::getValue).orElse(withoutMark);
        ByteBuffer bytes = ByteBuffer.wrap(content, start, content.length - start);
        CharsetDecoder decoder = charset.newDecoder();
        CharBuffer characters =
                CharBuffer.allocate((int) Math.ceil(bytes.remaining() * (double) decoder.maxCharsPerByte()) + 1);
        CoderResult result = decoder.decode(bytes, characters, true);
        String text = withLineEnds(characters.flip().toString());
        int nul = text.indexOf('\0');
        if (result.isError() || nul >= 0) {
            throw new CorrosionException(problem(nul >= 0 ? text.substring(0, nul) : text, name, charset, nul >= 0));
        }
        return text;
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

    private static boolean startsWith(byte[] content, byte[] mark) {
        return content.length >= mark.length
                && ByteBuffer.wrap(content, 0, mark.length).equals(ByteBuffer.wrap(mark));
    }

    private static String problem(String before, String name, Charset charset, boolean nul) {
        long line = 1 + before.chars().filter(c -> c == '\n').count();
        String sameLine = before.substring(before.lastIndexOf('\n') + 1);
        String shown = sameLine.substring(Math.max(0, sameLine.length() - SHOWN_CHARACTERS));
        return name + ", line " + line + ", is not " + charset.name()
                + (shown.isBlank() ? "" : " after '" + shown + "'")
                + (nul ? ", it looks like UTF-16 without a byte-order mark" : "") + ": save it as UTF-8";
    }
}
