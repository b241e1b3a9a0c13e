package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code status} covers all databases of a node. */
class StatusOfDatabasesTests {
    private static final HttpApiOptions OPTIONS = new HttpApiOptions(List.of(), false, HttpApiLimits.DEFAULT);

    @Test
    void namedDatabaseWithoutItsDataIsAProblemOfTheNode(@TempDir Path directory) throws Exception {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                Corrosion global = Corrosion.open(options(directory, "global")
                        .schema("CREATE TABLE named_database_holders (name TEXT PRIMARY KEY, node TEXT);")
                        .build());
                Corrosion billing = Corrosion.open(options(directory, "billing").build());
                Corrosion shop = Corrosion.open(options(directory, "shop")
                        .bootstrap(List.of("127.0.0.1:" + silent.getLocalPort()))
                        .waitForSync(Duration.ofHours(1))
                        .build());
                HttpApi api = new HttpApi(
                        global,
                        OPTIONS,
                        List.of(),
                        List.of(),
                        Map.of("billing", new HttpApi(billing, OPTIONS), "shop", new HttpApi(shop, OPTIONS)));
                HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0))) {
            for (String name : List.of("billing", "former", "shop")) {
                global.write(Statement.of(
                        "INSERT INTO named_database_holders VALUES (?, ?)",
                        name,
                        global.actorId().toString()));
            }
            String address = "http://127.0.0.1:" + server.address().getPort();
            String agent = "--agent=" + address;
            // The first connection loads classes, which takes longer on a busy machine than the command line waits.
            CorrosionClient.connect(ClientOptions.of(List.of(address))).close();

            assertThat(run("status", agent))
                    .startsWith("3 ")
                    .contains("database billing: 1 node", "PROBLEM  database shop: this node is not synced yet")
                    .doesNotContain("former", "All is well");
            assertThat(run("status", agent, "--all")).startsWith("3 ").contains("database shop");
            assertThat(run("status", agent, "--database=global"))
                    .startsWith("0 ")
                    .contains("since it is the only one", "All is well");
        }
    }

    private static CorrosionOptions.Builder options(Path directory, String name) {
        return CorrosionOptions.builder()
                .database(directory.resolve(name).resolve("corrosion.db"))
                .port(0);
    }

    /** Returns the exit code and the output. */
    private static String run(String... arguments) {
        StringWriter out = new StringWriter();
        int code = CorrosionCommand.create().setOut(new PrintWriter(out, true)).execute(arguments);
        return code + " " + out;
    }
}
