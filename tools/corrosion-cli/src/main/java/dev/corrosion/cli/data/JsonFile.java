package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import dev.corrosion.cli.data.TableShape.Column;
import dev.corrosion.cli.support.CsvRecords;
import dev.corrosion.cli.support.CsvRecords.Field;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;

/** Reads the rows of a file with a JSON object per line, once. */
final class JsonFile {

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(CsvRecords.MAX_ROW_CHARACTERS)
                    .build())
            .build();

    private final DataFile file;
    private final ColumnValues values;

    JsonFile(DataFile file) {
        this.file = file;
        this.values = file.values(',');
    }

    void read(Reader text, Consumer<DataFile.Line> receiver) throws IOException {
        long line = 1;
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
            while (json.nextToken() != null) {
                line = json.currentTokenLocation().getLineNr();
                if (json.currentToken() != JsonToken.START_OBJECT) {
                    throw file.invalid(line, "expected a JSON object per row, without an array around them");
                }
                receiver.accept(row(line, json));
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        } catch (JacksonException e) {
            long at = e.getLocation() == null
                    ? line
                    : Math.max(line, e.getLocation().getLineNr());
            throw new CorrosionException(
                    file.name + ", line " + at + ", is not valid JSON: " + e.getOriginalMessage(), e);
        }
    }

    private DataFile.Line row(long line, JsonParser json) {
        DataFile.Line row = new DataFile.Line(line);
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            Column column = file.column(line, name, row.columns());
            json.nextToken();
            file.add(row, column, () -> value(json, column.kind()));
            json.skipChildren();
        }
        file.requireKey(line, row.columns());
        return row;
    }

    private @Nullable Object value(JsonParser json, ColumnKind kind) {
        return switch (json.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_TRUE, VALUE_FALSE ->
                kind == ColumnKind.TEXT || kind.isOther() ? json.getString() : json.getBooleanValue() ? 1L : 0L;
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
                kind == ColumnKind.TEXT ? json.getString() : Numbers.exact(json.getString(), kind);
            case START_OBJECT, START_ARRAY -> text(copy(json), kind);
            default -> text(json.getString(), kind);
        };
    }

    private Object text(String text, ColumnKind kind) {
        if (text.codePoints().anyMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
            throw new IllegalArgumentException("the text has half of a surrogate pair: complete or remove it");
        }
        return values.read(new Field(text, true), kind);
    }

    /** Returns an object or array as text, with its numbers as they are written. */
    private static String copy(JsonParser json) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            out.copyCurrentEvent(json);
            while (!out.streamWriteContext().inRoot()) {
                if (json.nextToken().isNumeric()) {
                    out.writeNumber(json.getString());
                } else {
                    out.copyCurrentEvent(json);
                }
                if (text.getBuffer().length() > CsvRecords.MAX_ROW_CHARACTERS) {
                    throw new IllegalArgumentException(
                            "the value has more than " + CsvRecords.MAX_ROW_CHARACTERS + " characters");
                }
            }
        }
        return text.toString();
    }
}
