package dev.corrosion.http;

import com.sun.management.ThreadMXBean;
import dev.corrosion.Statement;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonWriteFeature;

/** Fuzz target for the parser of statements. Parses the input as a single statement and as an array of statements. */
public final class StatementFuzz {

    /** Maximum number of statements, small enough for inputs to exceed it. */
    static final int MAX_STATEMENTS = 5;

    private static final int MAX_EXPLANATION = 10_000;

    /** Memory that parsing may allocate, independent of the size of the input; mostly buffers of the parser. */
    private static final long FIXED_BYTES = 1 << 20;

    private static final long BYTES_PER_BYTE = 512;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private StatementFuzz() {}

    /** Entry point of Jazzer, which requires this name. */
    public static void fuzzerTestOneInput(byte[] input) {
        long allowed = FIXED_BYTES + BYTES_PER_BYTE * input.length;
        long used = allocated(input);
        if (used > allowed) {
            used = allocated(input); // repeated, since the first run may have loaded classes
        }
        if (used > allowed) {
            throw new AssertionError("parsing allocated " + used + " bytes, more than the limit of " + allowed);
        }
    }

    private static long allocated(byte[] input) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        read(input);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    private static void read(byte[] input) {
        try {
            stable(StatementReader.one(input));
        } catch (ApiException e) {
            refused(e);
        }
        try {
            List<Statement> many = StatementReader.many(input, MAX_STATEMENTS);
            if (many.isEmpty() || many.size() > MAX_STATEMENTS) {
                throw new AssertionError(many.size() + " statements");
            }
            many.forEach(StatementFuzz::stable);
        } catch (ApiException e) {
            refused(e);
        }
    }

    private static void refused(ApiException e) {
        if (e.status() != ApiException.BAD_REQUEST
                || e.reason().isBlank()
                || e.reason().length() > MAX_EXPLANATION) {
            throw new AssertionError("unexpected error response: " + e.status() + " " + e.reason(), e);
        }
    }

    private static void stable(Statement statement) {
        if (statement.parameters().size() + statement.named().size() > StatementReader.MAX_PARAMETERS) {
            throw new AssertionError("too many parameters");
        }
        Statement again = StatementReader.one(write(statement));
        if (!statement.sql().equals(again.sql())
                || !Arrays.deepEquals(
                        statement.parameters().toArray(), again.parameters().toArray())
                || !Arrays.deepEquals(
                        statement.named().keySet().toArray(),
                        again.named().keySet().toArray())
                || !Arrays.deepEquals(
                        statement.named().values().toArray(),
                        again.named().values().toArray())) {
            throw new AssertionError("statement differs after writing and parsing it: " + statement + " and " + again);
        }
    }

    private static byte[] write(Statement statement) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        // Unpaired surrogates cannot be encoded as UTF-8.
        try (JsonGenerator json = Json.FACTORY
                .rebuild()
                .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                .build()
                .createGenerator(ObjectWriteContext.empty(), out)) {
            json.writeStartArray();
            json.writeString(statement.sql());
            if (statement.named().isEmpty()) {
                json.writeStartArray();
                statement.parameters().forEach(value -> write(json, value));
                json.writeEndArray();
            } else {
                json.writeStartObject();
                for (Map.Entry<String, @Nullable Object> named :
                        statement.named().entrySet()) {
                    json.writeName(":" + named.getKey());
                    write(json, named.getValue());
                }
                json.writeEndObject();
            }
            json.writeEndArray();
        }
        return out.toByteArray();
    }

    private static void write(JsonGenerator json, @Nullable Object value) {
        if (value == null) {
            json.writeNull();
        } else if (value instanceof Long number) {
            json.writeNumber(number);
        } else if (value instanceof Double number) {
            json.writeNumber(number);
        } else if (value instanceof BigDecimal number) {
            json.writeNumber(number);
        } else if (value instanceof String text) {
            json.writeString(text);
        } else if (value instanceof byte[] bytes) {
            json.writeStartArray();
            for (byte each : bytes) {
                json.writeNumber(each & 0xff);
            }
            json.writeEndArray();
        } else {
            throw new AssertionError("not a value of SQLite: " + value.getClass());
        }
    }
}
