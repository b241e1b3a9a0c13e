package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.internal.access.SocketOwners;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands on a system that cannot tell the user of a connection, with a node that has a secret and no tokens. */
class TokenFileTests {

    private static final class Reload implements ApiExtension {

        @Override
        public List<String> roots() {
            return List.of("/v1/schema/reload");
        }

        @Override
        public ApiResponse answer(Call call) {
            return ApiResponse.json(200, "{\"steps\":[]}");
        }
    }

    @Test
    void commandsReadTheTokenFile(@TempDir Path directory) throws Exception {
        new TestAgent(directory.resolve("first"))
                .close(); // loads the classes, which the command line does not wait for
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                        .database(directory.resolve("corrosion.db"))
                        .schema(TestAgent.SCHEMA)
                        .host("127.0.0.1")
                        .port(0)
                        .secret("random-key:" + "A".repeat(43) + "=")
                        .build());
                HttpApi api = new HttpApi(node, HttpApiOptions.DEFAULT, List.of(new Reload()));
                HttpServer server = HttpServer.start(
                        api, HttpServerOptions.of("127.0.0.1", 0), new SocketOwners(directory.resolve("none")))) {
            String agent = "--agent=http://127.0.0.1:" + server.address().getPort();
            List<String[]> commands = List.of(
                    new String[] {"query", agent, "SELECT * FROM config"},
                    new String[] {"subscriptions", agent},
                    new String[] {"reload", agent});

            assertThat(commands).allSatisfy(command -> assertThat(
                            TestAgent.runWithoutAgent(command).status())
                    .isZero());

            Files.delete(directory.resolve("corrosion.db.token-http")); // as for a user who cannot read it
            assertThat(commands)
                    .allSatisfy(command ->
                            assertThat(TestAgent.runWithoutAgent(command).err()).contains("corrosion.http.tokens"));
        }
    }
}
