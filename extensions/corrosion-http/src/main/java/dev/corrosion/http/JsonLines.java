package dev.corrosion.http;

import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.client.internal.ChangeJson;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/**
 * Encodes events as newline-delimited JSON: one object per line, with one key each. Values of type REAL keep a decimal point or an
 * exponent, which distinguishes them from INTEGER.
 */
final class JsonLines {

    private static final double NANOS = 1e9;

    private JsonLines() {}

    static byte[] columns(List<String> names) {
        return line(json -> {
            json.writeArrayPropertyStart("columns");
            names.forEach(json::writeString);
            json.writeEndArray();
        });
    }

    static byte[] row(long rowId, List<@Nullable Object> cells) {
        return line(json -> {
            json.writeArrayPropertyStart("row");
            json.writeNumber(rowId);
            ChangeJson.writeCells(json, cells);
            json.writeEndArray();
        });
    }

    /** @param changeId for subscriptions, ID of the last change contained in the rows; otherwise null */
    static byte[] endOfQuery(Duration time, @Nullable Long changeId) {
        return line(json -> {
            json.writeObjectPropertyStart("eoq");
            json.writeNumberProperty("time", seconds(time));
            if (changeId != null) {
                json.writeNumberProperty("change_id", changeId);
            }
            json.writeEndObject();
        });
    }

    /** @param rows number of all rows of a result, of which fewer may have been sent */
    static byte[] endOfResult(int rows) {
        return line(json -> {
            json.writeObjectPropertyStart("eoq");
            json.writeNumberProperty("rows", rows);
            json.writeEndObject();
        });
    }

    static byte[] change(RowChange change, List<@Nullable Object> cells) {
        return line(json -> ChangeJson.writeChange(json, change, cells));
    }

    static byte[] notify(String type, List<@Nullable Object> key) {
        return line(json -> {
            json.writeArrayPropertyStart("notify");
            json.writeString(type);
            ChangeJson.writeCells(json, key);
            json.writeEndArray();
        });
    }

    /** Encodes an error, which is the last line of a stream. */
    static byte[] error(String message) {
        return line(json -> json.writeStringProperty("error", message));
    }

    /** Encodes an object without a trailing newline. */
    static byte[] object(Consumer<JsonGenerator> properties) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(bytes, properties);
        return bytes.toByteArray();
    }

    /** Encodes one cell. */
    static byte[] value(@Nullable Object cell) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = Json.FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            ChangeJson.writeCell(json, cell);
        }
        return bytes.toByteArray();
    }

    static double seconds(Duration time) {
        return time.toNanos() / NANOS;
    }

    private static byte[] line(Consumer<JsonGenerator> properties) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(bytes, properties);
        bytes.write('\n');
        return bytes.toByteArray();
    }

    private static void write(ByteArrayOutputStream bytes, Consumer<JsonGenerator> properties) {
        try (JsonGenerator json = Json.FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            json.writeStartObject();
            properties.accept(json);
            json.writeEndObject();
        }
    }
}
