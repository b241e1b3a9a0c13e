package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.access.SocketOwners;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a port without tokens on a system that cannot tell the user of a connection. */
class TokenFileTests {

    @Test
    void tokenFileTakesThePlaceOfTheUser(@TempDir Path directory) throws Exception {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                        .database(directory.resolve("node.db"))
                        .schema(TestNode.SCHEMA)
                        .host("127.0.0.1")
                        .port(0)
                        .secret("random-key:" + "A".repeat(43) + "=")
                        .build());
                PostgresServer server = PostgresServer.start(
                        node, Map.of(), PostgresOptions.local(0), new SocketOwners(directory.resolve("none")))) {
            String url = "jdbc:postgresql://127.0.0.1:" + server.address().getPort() + "/node";
            String token = Files.readString(directory.resolve("node.db.token-postgres"))
                    .strip();

            try (Connection stranger = DriverManager.getConnection(url, "me", "");
                    Connection holder = DriverManager.getConnection(url, "corrosion", token)) {
                assertThat(TestNode.answer(stranger, "SELECT count(*) FROM secret"))
                        .isEqualTo("42501");
                assertThat(TestNode.answer(holder, "SELECT count(*) FROM secret"))
                        .isEqualTo("0");
            }
            assertThatThrownBy(() -> DriverManager.getConnection(url, "corrosion", "wrong")
                            .close())
                    .hasMessageContaining("wrong password");
        }
    }
}
