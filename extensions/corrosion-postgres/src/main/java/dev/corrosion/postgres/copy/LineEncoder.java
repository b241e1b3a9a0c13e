package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.sql.CopyOptions;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgType;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The formats text and CSV. */
final class LineEncoder implements CopyEncoder {

    private final CopyOptions format;
    private final ZoneId zone;
    private final byte[] nullText;

    /** Holds one value, after its length. */
    private final PgBuffer value = new PgBuffer();

    private boolean isFirst = true;

    /** Number of columns of the row, since CSV has to distinguish a single empty value from the end of the data. */
    private int width;

    LineEncoder(CopyOptions format, ZoneId zone) {
        this.zone = zone;
        this.format = format;
        this.nullText = format.nullText().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean begin(List<String> columns, PgBuffer out) {
        if (!format.header()) {
            return false;
        }
        beginRow(columns.size(), out);
        columns.forEach(name -> write(PgType.TEXT, name, out));
        endRow(out);
        return true;
    }

    @Override
    public void beginRow(int columns, PgBuffer out) {
        isFirst = true;
        width = columns;
    }

    @Override
    public void write(PgType type, @Nullable Object cell, PgBuffer out) {
        if (!isFirst) {
            out.writeByte(format.delimiter());
        }
        isFirst = false;
        if (cell == null) {
            out.write(nullText);
            return;
        }
        value.truncate(0);
        type.write(cell, false, zone, value);
        if (format.format() == CopyOptions.Format.CSV) {
            quoted(out);
        } else {
            escaped(out);
        }
    }

    private void escaped(PgBuffer out) {
        byte[] bytes = value.array();
        for (int i = Integer.BYTES; i < value.size(); i++) {
            byte b = bytes[i];
            switch (b) {
                case '\b' -> out.writeByte('\\').writeByte('b');
                case '\f' -> out.writeByte('\\').writeByte('f');
                case '\n' -> out.writeByte('\\').writeByte('n');
                case '\r' -> out.writeByte('\\').writeByte('r');
                case '\t' -> out.writeByte('\\').writeByte('t');
                case 0x0b -> out.writeByte('\\').writeByte('v');
                case '\\' -> out.writeByte('\\').writeByte('\\');
                default -> {
                    if (b == format.delimiter()) {
                        out.writeByte('\\');
                    }
                    out.writeByte(b);
                }
            }
        }
    }

    private void quoted(PgBuffer out) {
        byte[] bytes = value.array();
        boolean plain = !needsQuotes(bytes);
        if (!plain) {
            out.writeByte(format.quote());
        }
        for (int i = Integer.BYTES; i < value.size(); i++) {
            if (!plain && (bytes[i] == format.quote() || bytes[i] == format.escape())) {
                out.writeByte(format.escape());
            }
            out.writeByte(bytes[i]);
        }
        if (!plain) {
            out.writeByte(format.quote());
        }
    }

    private boolean needsQuotes(byte[] bytes) {
        int length = value.size() - Integer.BYTES;
        if (Arrays.equals(bytes, Integer.BYTES, value.size(), nullText, 0, nullText.length)
                || (width == 1 && length == 2 && bytes[Integer.BYTES] == '\\' && bytes[Integer.BYTES + 1] == '.')) {
            return true;
        }
        for (int i = Integer.BYTES; i < value.size(); i++) {
            byte b = bytes[i];
            if (b == format.delimiter() || b == format.quote() || b == '\n' || b == '\r') {
                return true;
            }
        }
        return false;
    }

    @Override
    public void endRow(PgBuffer out) {
        out.writeByte('\n');
    }

    @Override
    public boolean end(PgBuffer out) {
        return false;
    }
}
