package dev.corrosion.client.internal;

import dev.corrosion.SubscriptionEvent.RowChange;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * JSON of a change and its cells in the HTTP API and in notifications of PostgreSQL, such as {@code
 * {"change":["insert",2,["b","bread"],1]}}.
 */
public final class ChangeJson {

    private static final JsonFactory FACTORY = new JsonFactory();

    private ChangeJson() {}

    public static String of(RowChange change) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            writeChange(json, change, change.row().values());
            json.writeEndObject();
        }
        return text.toString();
    }

    /** Writes the property {@code change}, with these cells in place of the row. */
    public static void writeChange(JsonGenerator json, RowChange change, List<@Nullable Object> cells) {
        json.writeArrayPropertyStart("change");
        json.writeString(change.type().name().toLowerCase(Locale.ROOT));
        json.writeNumber(change.rowId());
        writeCells(json, cells);
        json.writeNumber(change.changeId());
        json.writeEndArray();
    }

    public static void writeCells(JsonGenerator json, List<@Nullable Object> cells) {
        json.writeStartArray();
        cells.forEach(cell -> writeCell(json, cell));
        json.writeEndArray();
    }

    /** Infinite numbers, which JSON does not have, become null; a BLOB becomes an array of numbers. */
    public static void writeCell(JsonGenerator json, @Nullable Object cell) {
        if (cell == null || (cell instanceof Double real && !Double.isFinite(real))) {
            json.writeNull();
        } else if (cell instanceof Double real) {
            json.writeNumber(real);
        } else if (cell instanceof BigDecimal decimal) {
            json.writeNumber(decimal.toPlainString());
        } else if (cell instanceof Number integer) {
            json.writeNumber(integer.longValue());
        } else if (cell instanceof byte[] bytes) {
            json.writeStartArray();
            for (byte b : bytes) {
                json.writeNumber(Byte.toUnsignedInt(b));
            }
            json.writeEndArray();
        } else {
            json.writeString(cell.toString());
        }
    }
}
