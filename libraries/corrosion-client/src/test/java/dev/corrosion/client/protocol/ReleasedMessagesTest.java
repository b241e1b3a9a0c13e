package dev.corrosion.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The names on the wire are those of records and their components, so a rename would break released clients and agents. Each
 * {@linkplain MessageRecorder recorded message} must be read and written again with all of its values; additions are allowed.
 */
class ReleasedMessagesTest {

    static List<String> messages() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/released-messages.txt"));
    }

    @ParameterizedTest(name = "line {index}")
    @MethodSource("messages")
    void keepsEveryValue(String recorded) throws ClassNotFoundException {
        String[] parts = recorded.split(" ", 2);
        Class<?> type = Class.forName(parts[0]);
        List<String> written =
                values(MessageRecorder.encode(type, decode(type, parts[1].getBytes(StandardCharsets.UTF_8))));
        assertThat(written).containsSubsequence(values(parts[1]));
    }

    private static Object decode(Class<?> type, byte[] line) {
        if (type == ClientMessage.class) {
            return Objects.requireNonNull(SessionCodec.decode(line), "unknown message");
        }
        List<Object> received = new ArrayList<>();
        SessionCodec.decode(line, 0, line.length, new SessionCodec.Receiver() {
            @Override
            public void message(AgentMessage message) {
                received.add(message);
            }

            @Override
            public void result(long id, Object result) {
                received.add(result);
            }

            @Override
            public SessionCodec.ResultReader reader(long id) {
                return new SessionCodec.ResultReader(type, new RowColumns());
            }
        });
        assertThat(received).hasSize(1);
        return received.get(0);
    }

    /** Returns each value with its path and kind. */
    private static List<String> values(String json) {
        List<String> values = new ArrayList<>();
        try (JsonParser parser = new JsonFactory().createParser(ObjectReadContext.empty(), json)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isScalarValue()) {
                    values.add(parser.streamReadContext().pathAsPointer() + " " + token + " " + parser.getString());
                }
            }
        }
        return values;
    }
}
