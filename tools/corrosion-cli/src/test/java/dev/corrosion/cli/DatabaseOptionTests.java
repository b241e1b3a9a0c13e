package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The option {@code --database}. */
class DatabaseOptionTests {

    @Test
    void selectsADatabaseOrIsRefused(@TempDir Path directory) {
        try (TestAgent named = new TestAgent(directory.resolve("named"));
                TestAgent global = new TestAgent(directory.resolve("global"));
                HttpApi api = new HttpApi(
                        global.node,
                        HttpApiOptions.DEFAULT,
                        List.of(),
                        List.of(),
                        Map.of("shop", new HttpApi(named.node, HttpApiOptions.DEFAULT)));
                HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0))) {
            String agent = "--agent=127.0.0.1:" + server.address().getPort();
            String insert = "INSERT INTO todo (id) VALUES (1)";

            TestAgent.Result result = TestAgent.runWithoutAgent("exec", agent, "--database=shop", insert);
            assertThat(result.status()).as(result.err()).isZero();
            assertThat(global.run("exec", "--database=shop", insert).err()).contains("does not hold the database shop");
            assertThat(global.run("reload", "--database=shop").err()).contains("does not hold the database shop");
            assertThat(global.run("exec", "--database=a/b", insert).err()).contains("is not the name of a database");

            assertThat(named.values("SELECT id FROM todo")).containsExactly(1L);
            assertThat(global.values("SELECT id FROM todo")).isEmpty();
        }
    }
}
