package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.http.server.Http2Client.Stream;
import dev.corrosion.http.server.TestServer.Lines;
import io.netty.handler.codec.http2.Http2Error;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that clients of any HTTP version notice if a stream is interrupted. */
@NullUnmarked
class UnfinishedStreamTests {

    private static final String QUERY = "\"SELECT id FROM todo\"";

    /** Query whose result cannot be read completely before the node stops. */
    private static final String LONG_QUERY =
            "\"WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i, hex(zeroblob(500)) FROM n\"";

    @TempDir
    Path directory;

    private TestServer node;

    @BeforeEach
    void start() {
        node = TestServer.start(directory);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    static List<Arguments> interruptedStreams() {
        Consumer<TestServer> serverStops = node -> node.server.close();
        Consumer<TestServer> nodeCloses = node -> node.corrosion.close();
        return List.of(
                Arguments.argumentSet("subscription, server stops", "/v1/subscriptions", QUERY, serverStops),
                Arguments.argumentSet("subscription, node closes", "/v1/subscriptions", QUERY, nodeCloses),
                Arguments.argumentSet("updates, server stops", "/v1/updates/todo", "", serverStops),
                Arguments.argumentSet("updates, node closes", "/v1/updates/todo", "", nodeCloses),
                Arguments.argumentSet("query, server stops", "/v1/queries", LONG_QUERY, serverStops),
                Arguments.argumentSet("query, node closes", "/v1/queries", LONG_QUERY, nodeCloses));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("interruptedStreams")
    void failsInJavaHttpClient(String path, String body, Consumer<TestServer> end) throws Exception {
        try (Lines lines = node.streamPost(path, body)) {
            assertThat(lines.status()).isEqualTo(200);

            end.accept(node);

            assertThatThrownBy(() -> {
                        while (lines.next() != null) {
                            // skips lines that were sent before
                        }
                    })
                    .hasRootCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void omitsLastChunkOfSubscription() throws Exception {
        omitsLastChunkInHttp11("/v1/subscriptions", QUERY, stopping -> stopping.server.close());
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("interruptedStreams")
    void omitsLastChunkInHttp11(String path, String body, Consumer<TestServer> end) throws Exception {
        try (Socket socket = send("HTTP/1.1", path, body)) {
            BufferedReader reader = reader(socket);
            assertThat(reader.readLine()).startsWith("HTTP/1.1 200");

            end.accept(node);

            assertThat(reader.lines()).isNotEmpty().doesNotContain("0");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("interruptedStreams")
    void resetsConnectionInHttp10(String path, String body, Consumer<TestServer> end) throws Exception {
        try (Socket socket = send("HTTP/1.0", path, body)) {
            BufferedReader reader = reader(socket);
            assertThat(reader.readLine()).startsWith("HTTP/1.1 200");

            end.accept(node);

            assertThatThrownBy(() -> reader.lines().count()).hasRootCauseInstanceOf(IOException.class);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("interruptedStreams")
    void resetsStreamInHttp2(String path, String body, Consumer<TestServer> end) throws Exception {
        try (Http2Client client = new Http2Client(node.port())) {
            Stream stream = client.send("POST", path, body);
            assertThat(stream.status()).isEqualTo(200);

            end.accept(node);

            String line;
            do {
                line = stream.next();
            } while (line != null && line.startsWith("{"));
            assertThat(line).isEqualTo(Http2Client.ABORTED);
            assertThat(Http2Error.valueOf(stream.resetCode())).isEqualTo(Http2Error.INTERNAL_ERROR);
        }
    }

    @Test
    void earlyResponseIsNoStreamError() throws Exception {
        try (Http2Client client = new Http2Client(node.port())) {
            Stream stream = client.send("POST", "/v1/nothing", "x".repeat(3_000_000));

            assertThat(stream.status()).isEqualTo(404);
            assertThat(stream.next()).startsWith("{\"error\"");
            assertThat(stream.next()).isEqualTo(Http2Client.END);
            assertThat(stream.resetCode()).isIn(-1L, Http2Error.NO_ERROR.code());
        }
    }

    private Socket send(String version, String path, String body) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port());
        socket.setSoTimeout(120_000);
        String head = "POST " + path + " " + version + "\r\nHost: localhost\r\nContent-Type: application/json\r\n";
        String all = head + "Content-Length: " + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(all.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static BufferedReader reader(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
    }
}
