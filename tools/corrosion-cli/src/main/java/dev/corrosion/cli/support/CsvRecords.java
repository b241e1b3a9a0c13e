package dev.corrosion.cli.support;

import dev.corrosion.CorrosionException;
import dev.corrosion.TextFile;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Syntax of CSV (RFC 4180). It tells whether a field has quotes, and refuses quotes that do not match. */
public final class CsvRecords {

    /** Size of the largest row that an agent returns, in hexadecimal digits. */
    public static final int MAX_ROW_CHARACTERS = 64 << 20;

    private static final int MAX_FIELDS = 32_768;
    private static final int END = -1;

    /** Field of a record, with its text without quotes. */
    public record Field(String text, boolean isQuoted) {

        public static final Field EMPTY = new Field("", false);

        /** Returns a field that has quotes if its text could otherwise be misread, also by a spreadsheet that splits at semicolons and tabs. */
        public static Field of(String text) {
            boolean quoted = text.isEmpty()
                    || "#{[".indexOf(text.charAt(0)) >= 0
                    || TextFile.strip(text).length() < text.length();
            for (int i = 0; i < text.length() && !quoted; i++) {
                quoted = ",;\t\"\r\n".indexOf(text.charAt(i)) >= 0;
            }
            return new Field(text, quoted);
        }

        public String written() {
            return isQuoted ? '"' + text.replace("\"", "\"\"") + '"' : text;
        }
    }

    private final Reader in;
    private final String name;
    private final char separator;
    private final boolean padded;
    private final char[] buffer = new char[8192];
    private int position;
    private int limit;
    private long line = 1;
    private long start;
    private int size;

    /** @param padded whether spaces after a separator belong to it */
    public CsvRecords(Reader in, String name, char separator, boolean padded) {
        this.in = in;
        this.name = name;
        this.separator = separator;
        this.padded = padded;
    }

    /** Returns the text of a record, with commas and its line end, and without live {@link Formulas}. */
    public static String format(List<Field> fields) {
        return formatVerbatim(fields.stream().map(Formulas::guard).toList());
    }

    /** Is like {@link #format}, for fields that are guarded already. */
    public static String formatVerbatim(List<Field> fields) {
        return fields.stream().map(Field::written).collect(Collectors.joining(",", "", "\r\n"));
    }

    /** Returns the line in which the last record began, from 1. */
    public long line() {
        return start;
    }

    /** Returns the next record, which has no fields at the end of the text. Skips empty lines. */
    public List<Field> next() throws IOException {
        while (peek() == '\r' || peek() == '\n') {
            take();
        }
        start = line;
        size = 0;
        List<Field> fields = new ArrayList<>();
        if (peek() != END) {
            do {
                if (fields.size() == MAX_FIELDS) {
                    throw invalid(start, "the row has more than " + MAX_FIELDS + " fields: check the line ends");
                }
                if (padded) {
                    skipSpaces();
                }
                fields.add(peek() == '"' ? quoted() : plain());
            } while (peek() != END && take() == separator);
        }
        return fields;
    }

    private Field plain() throws IOException {
        StringBuilder text = new StringBuilder();
        while (!atEndOfField()) {
            append(text, take());
        }
        return new Field(text.toString(), false);
    }

    private Field quoted() throws IOException {
        long opened = line;
        StringBuilder text = new StringBuilder();
        take();
        while (peek() != END) {
            char next = take();
            if (next == '"' && peek() != '"') {
                skipSpaces();
                if (atEndOfField()) {
                    return new Field(text.toString(), true);
                }
                break;
            }
            append(text, next == '"' ? take() : next);
        }
        throw invalid(
                opened,
                "a quote is not closed at the end of its field: close it, and write quotes inside a value twice");
    }

    private void append(StringBuilder text, char next) {
        if (++size > MAX_ROW_CHARACTERS) {
            throw invalid(
                    start,
                    "the row has more than " + MAX_ROW_CHARACTERS + " characters: look for a quote that is not closed");
        }
        text.append(next);
    }

    private void skipSpaces() throws IOException {
        while (peek() == ' ') {
            take();
        }
    }

    private boolean atEndOfField() throws IOException {
        int next = peek();
        return next == separator || next == '\n' || next == '\r' || next == END;
    }

    private int peek() throws IOException {
        if (position == limit) {
            limit = in.read(buffer);
            position = 0;
        }
        return limit < 0 ? END : buffer[position];
    }

    /** Consumes the character that {@link #peek} has returned. */
    private char take() throws IOException {
        char next = buffer[position++];
        if (next == '\n' || (next == '\r' && peek() != '\n')) {
            line++;
        }
        return next;
    }

    private CorrosionException invalid(long at, String problem) {
        return new CorrosionException(name + ", line " + at + ": " + problem);
    }
}
