package dev.corrosion.http;

import dev.corrosion.Statement;
import dev.corrosion.memory.HeapMeter;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.binding.ParameterBinder;
import java.io.ByteArrayOutputStream;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.exc.StreamReadException;

/**
 * Reads SQL statements from JSON: {@code "SQL"}, {@code ["SQL",[values]]}, {@code ["SQL",{":name":value}]} or
 * {@code {"query":"SQL","params":[..],"named_params":{..}}}, where {@code params} takes precedence over {@code named_params}.
 *
 * <p>A value is null, a boolean (stored as 0 or 1), a number (an integer beyond 64 bits becomes a REAL), a string, or an array of
 * integers from 0 to 255, which is a BLOB. All other arrays, and all objects, are stored as their JSON text. After IN, an array
 * stands for its elements.
 */
final class StatementReader {

    /** Limit of parameters in a statement. Checked while reading, before more values are kept in memory. */
    static final int MAX_PARAMETERS = 32_766;

    private static final int MAX_BYTE = 255;

    /** Memory of a parameter besides its content. */
    private static final int PARAMETER_BYTES = 64;

    private final HeapMeter meter = new HeapMeter();
    private final JsonParser parser;

    private StatementReader(JsonParser parser) {
        this.parser = parser;
    }

    /**
     * Reads a single statement.
     *
     * @throws ApiException if the body is not a statement
     */
    static Statement one(byte[] body) {
        return Json.read(body, parser -> {
            StatementReader reader = new StatementReader(parser);
            parser.nextToken();
            return reader.statement();
        });
    }

    /**
     * Reads an array of at least one statement.
     *
     * @param max maximum number of statements
     * @throws ApiException if the body is not such an array
     */
    static List<Statement> many(byte[] body, int max) {
        return Json.read(body, parser -> {
            StatementReader reader = new StatementReader(parser);
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                throw reader.refuse("expected an array of statements, such as [\"DELETE FROM t\"]");
            }
            List<Statement> all = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                if (all.size() == max) {
                    throw reader.refuse("more than " + max + " statements: split them into several transactions");
                }
                all.add(reader.statement());
            }
            if (all.isEmpty()) {
                throw reader.refuse("a transaction needs at least one statement");
            }
            return all;
        });
    }

    private Statement statement() {
        JsonToken token = parser.currentToken();
        if (token == null) {
            throw refuse("empty body: expected a statement");
        }
        return switch (token) {
            case VALUE_STRING -> of(parser.getString(), List.of(), Map.of());
            case START_ARRAY -> pair();
            case START_OBJECT -> verbose();
            default ->
                throw refuse("expected a statement: \"SQL\", [\"SQL\",[values]], [\"SQL\",{\":name\":value}] or"
                        + " {\"query\":\"SQL\",\"params\":[values]}");
        };
    }

    private Statement pair() {
        String sql = text("the SQL");
        JsonToken token = parser.nextToken();
        Statement statement =
                switch (token) {
                    case START_ARRAY -> of(sql, values(), Map.of());
                    case START_OBJECT -> of(sql, List.of(), named());
                    default -> throw refuse("expected an array or object of parameters after the SQL");
                };
        if (parser.nextToken() != JsonToken.END_ARRAY) {
            throw refuse(
                    "unexpected value after the parameters: a statement consists of the SQL and one array or object of parameters");
        }
        return statement;
    }

    private Statement verbose() {
        String sql = null;
        List<@Nullable Object> values = null;
        Map<String, @Nullable Object> named = Map.of();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            switch (name) {
                case "query" -> sql = text("the SQL");
                case "params" -> values = isNull(JsonToken.START_ARRAY, name) ? null : values();
                case "named_params" -> named = isNull(JsonToken.START_OBJECT, name) ? Map.of() : named();
                default -> {
                    parser.nextToken();
                    parser.skipChildren();
                }
            }
        }
        if (sql == null) {
            throw refuse("the statement has no \"query\"");
        }
        return values != null ? of(sql, values, Map.of()) : of(sql, List.of(), named);
    }

    private boolean isNull(JsonToken expected, String name) {
        JsonToken token = parser.nextToken();
        if (token != expected && token != JsonToken.VALUE_NULL) {
            throw refuse("\"" + name + "\" must be " + (expected == JsonToken.START_ARRAY ? "an array" : "an object"));
        }
        return token == JsonToken.VALUE_NULL;
    }

    private String text(String what) {
        if (parser.nextToken() != JsonToken.VALUE_STRING) {
            throw refuse(what + " must be a string");
        }
        return parser.getString();
    }

    private Statement of(String sql, List<@Nullable Object> values, Map<String, @Nullable Object> named) {
        try {
            return ArrayParameter.bind(new Statement(sql, values, named));
        } catch (IllegalArgumentException e) {
            throw refuse(String.valueOf(e.getMessage()));
        }
    }

    /** Reads an array of values. The parser is positioned at its start. */
    private List<@Nullable Object> values() {
        List<@Nullable Object> values = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            requireRoom(values.size());
            values.add(value(true));
        }
        return values;
    }

    /** Reads an object of named values. The parser is positioned at its start. SQLite's prefix of the names is removed. */
    private Map<String, @Nullable Object> named() {
        Map<String, @Nullable Object> named = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String given = parser.currentName();
            String name = !given.isEmpty() && ":@$".indexOf(given.charAt(0)) >= 0 ? given.substring(1) : given;
            parser.nextToken();
            if (name.isEmpty() || named.containsKey(name)) {
                throw refuse(name.isEmpty() ? "empty parameter name" : "duplicate parameter " + given);
            }
            requireRoom(named.size());
            named.put(name, value(true));
        }
        return named;
    }

    private void requireRoom(int parameters) {
        meter.allocated(PARAMETER_BYTES);
        if (parameters == MAX_PARAMETERS) {
            throw refuse("more than " + MAX_PARAMETERS + " parameters: split the statement");
        }
    }

    /** @param parameter false for an element of an array */
    private @Nullable Object value(boolean parameter) {
        return switch (parser.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_TRUE -> 1L;
            case VALUE_FALSE -> 0L;
            case VALUE_STRING -> parser.getString();
            case VALUE_NUMBER_INT ->
                parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER ? real() : (Object) parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> real();
            case START_ARRAY -> array(parameter);
            case START_OBJECT -> json();
            default -> throw refuse("expected a value");
        };
    }

    /** Returns a decimal if a REAL would lose digits, so that its column can keep or refuse them. */
    private Object real() {
        double real = parser.getDoubleValue();
        if (Double.isInfinite(real)) {
            throw refuse("the number " + parser.getString() + " is too large for a REAL: send it as a string");
        }
        if (real == 0 || parser.getStringLength() <= Decimals.REAL_DIGITS) {
            return real;
        }
        BigDecimal written = new BigDecimal(parser.getString());
        return Decimals.isPrinted(written, real) ? real : written;
    }

    /** Reads an array as a BLOB, or as JSON text if it is not one. Both are collected until that is known. */
    private Object array(boolean parameter) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        StringWriter text = new StringWriter();
        boolean blob = true;
        try (JsonGenerator json = Json.FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartArray();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                blob = blob && isByte();
                if (blob) {
                    bytes.write(parser.getIntValue());
                }
                json.copyCurrentStructure(parser);
            }
            json.writeEndArray();
        }
        if (blob) {
            byte[] content = bytes.toByteArray();
            return new ArrayParameter(content, () -> elements(content, parameter));
        }
        String content = text.toString();
        return new ArrayParameter(
                content,
                () -> Json.read(
                        content.getBytes(StandardCharsets.UTF_8), again -> new StatementReader(again).elements()));
    }

    /** After IN, small integers may mean numbers or one BLOB. No number equals a BLOB, so the list can have both. */
    private static List<@Nullable Object> elements(byte[] bytes, boolean parameter) {
        IntStream numbers = IntStream.range(0, bytes.length).map(i -> Byte.toUnsignedInt(bytes[i]));
        List<@Nullable Object> elements = new ArrayList<>();
        (parameter ? numbers.distinct() : numbers.limit(ParameterBinder.MAX_VALUES)).forEach(elements::add);
        if (parameter && bytes.length > 0) {
            elements.add(bytes);
        }
        return elements;
    }

    private List<@Nullable Object> elements() {
        List<@Nullable Object> elements = new ArrayList<>();
        parser.nextToken();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            meter.allocated(PARAMETER_BYTES);
            if (elements.size() == ParameterBinder.MAX_VALUES) {
                throw refuse("an array for IN has more than " + ParameterBinder.MAX_VALUES
                        + " elements: put them into a table");
            }
            elements.add(value(false));
        }
        return elements;
    }

    private boolean isByte() {
        return parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                && parser.getNumberType() == JsonParser.NumberType.INT
                && parser.getIntValue() >= 0
                && parser.getIntValue() <= MAX_BYTE;
    }

    private String json() {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = Json.FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            json.copyCurrentStructure(parser);
        }
        return text.toString();
    }

    /** Returns an exception with the current position. */
    private StreamReadException refuse(String why) {
        return new StreamReadException(parser, why, parser.currentTokenLocation());
    }
}
