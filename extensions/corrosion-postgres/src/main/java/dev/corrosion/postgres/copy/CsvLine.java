package dev.corrosion.postgres.copy;

import dev.corrosion.postgres.sql.CopyOptions;
import dev.corrosion.postgres.type.PgException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Line of the format CSV. */
final class CsvLine {

    private CsvLine() {}

    static List<byte @Nullable []> parse(Bytes line, CopyOptions format) {
        List<byte @Nullable []> fields = new ArrayList<>();
        byte[] nullText = format.nullText().getBytes(StandardCharsets.UTF_8);
        Bytes value = new Bytes(Math.max(line.size(), 1));
        boolean inQuotes = false;
        boolean wasQuoted = false;
        for (int i = 0; i <= line.size(); i++) {
            boolean atEnd = i == line.size();
            byte b = atEnd ? 0 : line.at(i);
            if (inQuotes) {
                if (atEnd) {
                    throw invalid("a quotation mark is not closed");
                }
                boolean escapes = b == format.escape()
                        && i + 1 < line.size()
                        && (line.at(i + 1) == format.quote() || line.at(i + 1) == format.escape());
                if (escapes) {
                    i++;
                    value.add(line.at(i));
                } else if (b == format.quote()) {
                    inQuotes = false;
                } else {
                    value.add(b);
                }
            } else if (atEnd || b == format.delimiter()) {
                byte[] bytes = value.copy();
                fields.add(!wasQuoted && Arrays.equals(bytes, nullText) ? null : bytes);
                value.clear();
                wasQuoted = false;
            } else if (b == format.quote()) {
                inQuotes = true;
                wasQuoted = true;
            } else {
                value.add(b);
            }
        }
        return fields;
    }

    static PgException invalid(String message) {
        return new PgException("22P04", message);
    }
}
