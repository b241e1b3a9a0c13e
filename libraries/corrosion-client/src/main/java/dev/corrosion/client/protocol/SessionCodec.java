package dev.corrosion.client.protocol;

import java.io.ByteArrayOutputStream;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Encodes messages as newline-delimited JSON. A result is {@code {"id": 7, "result": ...}}; all other messages begin with their
 * type.
 */
public final class SessionCodec {

    /** Value of the header {@code Upgrade} that starts a session. */
    public static final String PROTOCOL = "corrosion-session";

    /** Path of the request that starts a session. */
    public static final String PATH = "/v1/session";

    /** Maximum size of a message from a client. */
    public static final int MAX_CLIENT_BYTES = 32 << 20;

    private static final String ID = "id";
    private static final String RESULT = "result";

    private static final int MAX_DEPTH = 100;

    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final SealedType<ClientMessage> CLIENT = new SealedType<>(ClientMessage.class);
    private static final SealedType<AgentMessage> AGENT = new SealedType<>(AgentMessage.class);

    private SessionCodec() {}

    /** Returns all records in messages, which are read and written by reflection. */
    public static Set<Class<?>> records() {
        Operation.RESULT_TYPES.values().stream()
                .filter(type -> type != Void.class)
                .forEach(JsonTypes::of);
        return RecordType.known();
    }

    /** Receives the messages of an agent. */
    public interface Receiver {

        /** Called for all messages but results. */
        void message(AgentMessage message);

        /** Called for a result. */
        default void result(long id, Object result) {}

        /** Returns what is needed to read a result, or null if the operation has ended; the result is then skipped. */
        default @Nullable ResultReader reader(long id) {
            return null;
        }
    }

    /**
     * State for reading the results of an operation.
     *
     * @param type class of the results
     */
    public record ResultReader(Class<?> type, RowColumns columns) {}

    /** Encodes a message of a client as a line. */
    public static byte[] encode(ClientMessage message) {
        return line(json -> CLIENT.write(json, message, new RowColumns()));
    }

    /** Encodes a message of an agent as a line. */
    public static byte[] encode(AgentMessage message) {
        return line(json -> AGENT.write(json, message, new RowColumns()));
    }

    /** Encodes a result as a line. */
    public static byte[] encodeResult(long id, Object result, Class<?> type, RowColumns columns) {
        return line(json -> {
            json.writeStartObject();
            json.writeNumberProperty(ID, id);
            json.writeName(RESULT);
            JsonTypes.of(type).write(json, result, columns);
            json.writeEndObject();
        });
    }

    /**
     * Decodes a message of a client.
     *
     * @return null if it belongs to a later release
     * @throws IllegalArgumentException if it is invalid
     */
    public static @Nullable ClientMessage decode(byte[] line) {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), line)) {
            json.nextToken();
            return CLIENT.read(json, new RowColumns());
        } catch (JacksonException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getOriginalMessage(), e);
        }
    }

    /**
     * Decodes a message of an agent.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static void decode(byte[] line, int offset, int length, Receiver receiver) {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), line, offset, length)) {
            json.nextToken();
            String first = json.nextName();
            if (!ID.equals(first)) {
                AgentMessage message = AGENT.readFrom(json, first, new RowColumns());
                if (message != null) {
                    receiver.message(message);
                }
                return;
            }
            json.nextToken();
            long id = json.getLongValue();
            ResultReader reader = receiver.reader(id);
            if (reader != null && RESULT.equals(json.nextName()) && json.nextToken() != JsonToken.VALUE_NULL) {
                Object result = JsonTypes.<Object>of(reader.type()).read(json, reader.columns());
                if (result != null) {
                    receiver.result(id, result);
                }
            }
        } catch (JacksonException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static byte[] line(Consumer<JsonGenerator> content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
            content.accept(json);
        }
        bytes.write('\n');
        return bytes.toByteArray();
    }
}
