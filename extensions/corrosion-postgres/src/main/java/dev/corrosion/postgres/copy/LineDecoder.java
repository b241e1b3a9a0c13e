package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.sql.CopyOptions;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the lines of the formats text and CSV. A line end within a value is escaped in text and quoted in CSV. */
final class LineDecoder implements CopyDecoder {

    private final CopyOptions format;
    private final Consumer<List<byte @Nullable []>> rows;
    private final Bytes line;

    /** Whether the next byte belongs to an escape sequence of the format text. */
    private boolean escaped;

    /** Whether a quoted value of the format CSV has not ended. */
    private boolean quoted;

    private boolean afterReturn;
    private boolean first = true;
    private boolean ended;

    LineDecoder(CopyOptions format, int maxRowBytes, Consumer<List<byte @Nullable []>> rows) {
        this.format = format;
        this.rows = rows;
        this.line = new Bytes(maxRowBytes);
    }

    @Override
    public void accept(byte[] data) {
        boolean csv = format.format() == CopyOptions.Format.CSV;
        for (byte b : data) {
            boolean second = afterReturn && b == '\n';
            afterReturn = false;
            if (ended || second) {
                continue;
            }
            if ((b == '\n' || b == '\r') && !escaped && !quoted) {
                afterReturn = b == '\r';
                endLine();
                continue;
            }
            if (csv) {
                // An escaped quote changes this twice, unless the escape is another character.
                boolean isEscaped = escaped;
                escaped = quoted && !isEscaped && b == format.escape() && format.escape() != format.quote();
                quoted ^= b == format.quote() && !isEscaped;
            } else {
                escaped = !escaped && b == '\\';
            }
            line.add(b);
        }
    }

    private void endLine() {
        boolean isHeader = first && format.header();
        first = false;
        if (line.size() == 2 && line.at(0) == '\\' && line.at(1) == '.') {
            ended = true; // clients of older versions end the data so
        } else if (!isHeader) {
            rows.accept(
                    format.format() == CopyOptions.Format.CSV
                            ? CsvLine.parse(line, format)
                            : TextLine.parse(line, format));
        }
        line.clear();
    }

    @Override
    public void end() {
        if (quoted) {
            throw CsvLine.invalid("a quotation mark is not closed");
        }
        if (line.size() > 0) {
            endLine();
        }
    }
}
