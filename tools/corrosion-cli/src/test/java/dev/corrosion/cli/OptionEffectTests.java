package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.feature.Software;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Each option takes effect or is refused. */
@NullUnmarked
class OptionEffectTests {

    private static TestAgent agent;
    private static Path home;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        home = directory;
        agent = new TestAgent(home.resolve("data"));
        agent.write("INSERT INTO todo (id) VALUES (1)");
        agent.write("INSERT INTO config (key, value) VALUES ('a', 'b'), ('old', 'c')");
        agent.node.backup(home.resolve("backup.db"));
        Files.writeString(home.resolve("rows.csv"), "id\n1\n");
        Files.writeString(home.resolve("rows.txt"), "{\"id\": 1}\n");
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    private static Result run(String line) {
        return TestAgent.runWithoutAgent(Stream.of(line.split(" "))
                .map(word -> word.replace("AGENT", "--agent=" + agent.address()).replace("HOME", home.toString()))
                .toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            config get a AGENT --json                            | {"key":"a","value":"b"}
            config get a AGENT --csv                             | key,value
            config export AGENT --json                           | {"key":"a","value":"b"}
            config set x y AGENT --json                          | {"key":"x","value":"y"}
            config rm old AGENT --json                           | {"removed":"old"}
            backup HOME/second.db AGENT --csv                    | file,bytes
            restore HOME/backup.db --table=todo AGENT --json     | {"table":"todo","restored":0,"refused":0}
            restore HOME/backup.db --directory=HOME/whole --csv  | database,file
            """)
    void printsTheFormatThatIsAskedFor(String line, String first) {
        assertThat(run(line).out().lines()).first().isEqualTo(first);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            query --file=HOME/backup.db VALUES(1) AGENT               | 2 | --agent has no effect with --file
            --token=t query --file=HOME/backup.db VALUES(1)           | 2 | --token has no effect with --file
            query --file=HOME/backup.db VALUES(1) --database=shop     | 2 | --database has no effect with --file
            restore HOME/backup.db --directory=HOME/none AGENT        | 2 | --agent has no effect with --directory
            restore HOME/backup.db --directory=HOME/none --token=t    | 2 | --token has no effect with --directory
            restore HOME/backup.db --directory=HOME/none --where=id=1 | 2 | --table
            restore HOME/backup.db --directory=HOME/none --overwrite  | 2 | --table
            restore HOME/backup.db --table=todo AGENT --owner=0       | 2 | --directory
            restore HOME/backup.db --table=todo AGENT --mode=0640     | 2 | --directory
            restore HOME/backup.db --table=todo --table=config AGENT  | 2 | --table
            import todo HOME/rows.csv AGENT --json                    | 1 | is not JSON
            import todo HOME/rows.txt AGENT --csv                     | 1 | is JSON
            listeners --watch forget mailer AGENT                     | 2 | --watch
            template a:b --json AGENT                                 | 2 | --json
            """)
    void refusesWhatWouldHaveNoEffect(String line, int status, String message) {
        Result result = run(line);

        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(status);
        assertThat(home.resolve("none")).doesNotExist();
    }

    @Test
    void defaultsAreNoError() {
        CommandLine line = CorrosionCommand.create();
        line.setDefaultValueProvider(option -> option.paramLabel().matches("URL|TOKEN") ? "http://127.0.0.1:1" : null);

        assertThat(line.execute("restore", home + "/backup.db", "--directory=" + home + "/none", "--dry-run"))
                .isZero();
    }

    @Test
    void printsTheVersionAfterACommand() {
        assertThat(run("config get --version").out())
                .isEqualToIgnoringNewLines("corrosion " + Software.current().version())
                .isEqualTo(run("--version").out());
    }

    @Test
    void reloadUsesEachAgentTheDatabaseAndTheFormat() throws IOException {
        ApiExtension reload = new ApiExtension() {
            @Override
            public List<String> roots() {
                return List.of("/v1/schema/reload");
            }

            @Override
            public ApiResponse answer(Call call) {
                return ApiResponse.json(200, "{\"steps\": [\"" + call.query() + "\"]}");
            }
        };
        try (Socket notListening = new Socket();
                HttpApi api = new HttpApi(agent.node, HttpApiOptions.DEFAULT, List.of(reload));
                HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0))) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String agents = "--agent=127.0.0.1:" + notListening.getLocalPort() + ",127.0.0.1:"
                    + server.address().getPort();

            assertThat(run("reload --database=global --json " + agents).out())
                    .isEqualTo("{\"step\":\"{named=false}\"}\n");
        }
    }
}
