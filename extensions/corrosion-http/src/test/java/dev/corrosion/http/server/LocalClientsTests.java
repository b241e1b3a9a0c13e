package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.access.SocketOwners;
import dev.corrosion.internal.access.TokenFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a port without tokens. With tables of sockets that do not exist, it behaves as on macOS and Windows. */
@NullUnmarked
class LocalClientsTests {

    private static final String SECRET = "random-key:" + "A".repeat(43) + "=";

    @TempDir
    Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Corrosion node;
    private HttpApi api;
    private HttpServer server;

    /** Extension of an application that checks no permission. */
    private static final class Careless implements ApiExtension {

        @Override
        public List<String> roots() {
            return List.of("/v1/careless");
        }

        @Override
        public ApiResponse answer(Call call) {
            return ApiResponse.json(200, "{}");
        }
    }

    private void start(String secret, boolean knowsUsers) {
        node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema("CREATE TABLE machines (id TEXT NOT NULL PRIMARY KEY);")
                .host("127.0.0.1")
                .port(0)
                .secret(secret)
                .build());
        api = new HttpApi(node, HttpApiOptions.DEFAULT, List.of(new Careless()));
        server = HttpServer.start(
                api,
                HttpServerOptions.of("127.0.0.1", 0),
                knowsUsers ? SocketOwners.SYSTEM : new SocketOwners(directory.resolve("none")));
    }

    @AfterEach
    void stop() {
        server.close();
        api.close();
        node.close();
    }

    private URI address() {
        return URI.create("http://127.0.0.1:" + server.address().getPort());
    }

    private Path tokenFile() {
        return directory.resolve("node.db.token-http");
    }

    private HttpResponse<String> post(String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(address().resolve(path))
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("\"SELECT * FROM machines\""));
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    @Needs(Capability.SOCKET_TABLES)
    void userOfTheNodeNeedsNoTokenUnlessItActsForOthers() throws Exception {
        start(SECRET, true);

        assertThat(post("/v1/queries").statusCode()).isEqualTo(200);
        assertThat(post("/v1/careless").statusCode()).isEqualTo(200);
        assertThat(tokenFile()).doesNotExist();
        for (String header : List.of(
                "Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Real-IP", "Corrosion-Forwarded")) {
            assertThat(post("/v1/queries", header, "192.0.2.1").statusCode())
                    .as(header)
                    .isEqualTo(401);
        }
        assertThat(post("/v1/queries", "Corrosion-Check", "true").statusCode()).isEqualTo(403);
        try (Http2Client client = new Http2Client(server.address().getPort())) {
            assertThat(client.send("POST", "/v1/queries", "\"SELECT * FROM machines\"")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void tokenFileTakesThePlaceOfTheUser() throws Exception {
        start(SECRET, false);

        HttpResponse<String> refused = post("/v1/queries");
        assertThat(refused.statusCode())
                .as("without discovery, this table is the application's")
                .isEqualTo(403);
        assertThat(refused.body()).contains("token");
        assertThat(post("/v1/careless").statusCode()).isEqualTo(403);
        assertThat(post("/v1/queries", "Authorization", "Bearer wrong-0123456789abc")
                        .statusCode())
                .isEqualTo(403);
        assertThat(post(
                                "/v1/queries",
                                "Authorization",
                                "Bearer " + Files.readString(tokenFile()).strip())
                        .statusCode())
                .isEqualTo(200);
        try (CorrosionClient client =
                CorrosionClient.connect(ClientOptions.of(List.of(address().toString())))) {
            assertThat(client.query(Statement.of("SELECT * FROM machines"))).isEmpty();
        }
    }

    @Test
    @Needs(Capability.UNIX_FILES)
    void clientSendsATokenOnlyToItsPort() throws Exception {
        start(SECRET, false);
        String header =
                post("/v1/queries").headers().firstValue(TokenFile.HEADER).orElseThrow();
        Path other =
                Files.writeString(directory.resolve("password"), "0123456789abcdef0123456789abcdef0123456789abcdef");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(tokenFile())))
                .isEqualTo("rw-------");
        assertThat(TokenFile.read(address(), header))
                .isEqualTo(Files.readString(tokenFile()).strip());
        assertThat(TokenFile.read(URI.create("http://127.0.0.1:1"), header)).isNull();
        assertThat(TokenFile.read(URI.create("http://192.0.2.1:" + address().getPort()), header))
                .isNull();
        assertThat(TokenFile.read(address(), other.toString())).isNull();
    }

    @Test
    void tokenFileThatCannotBeWrittenAdmitsNobodyAndShowsInHealth() throws Exception {
        Files.createDirectories(tokenFile().resolve("in-the-way"));
        start(SECRET, false);

        assertThat(post("/v1/queries").statusCode()).isEqualTo(403);
        assertThat(node.status().warnings()).anyMatch(warning -> warning.contains("node.db.token-http"));
    }

    @Test
    void nodeWithoutSecretNeedsNoTokenFile() throws Exception {
        start(null, false);

        assertThat(post("/v1/queries").statusCode()).isEqualTo(200);
        assertThat(tokenFile()).doesNotExist();
    }
}
