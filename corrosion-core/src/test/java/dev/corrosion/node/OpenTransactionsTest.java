package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.sql.PlainSql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server whose clients hold as many read-only transactions as it allows. */
class OpenTransactionsTest {

    private static final int MAX_TRANSACTIONS = 16;

    @Test
    void checksTheTablesOfATokenWithoutAnotherTransaction(@TempDir Path directory) throws SQLException {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema("CREATE TABLE t (id INTEGER PRIMARY KEY);")
                .port(0)
                .build())) {
            DataSource server = NodeInternals.of(node)
                    .serverDataSource(DataSourceOptions.defaults().withWaitTimeout(Duration.ofSeconds(1)));
            for (int i = 0; i < MAX_TRANSACTIONS; i++) {
                Connection client = server.getConnection(); // closed with the node
                client.setReadOnly(true);
                client.setAutoCommit(false);
                PlainSql.number(client, "SELECT count(*) FROM t");
            }
            Caller limited = new Caller("limited", Set.of(Scope.READ), Set.of("t"));

            assertThatNoException()
                    .isThrownBy(() -> new ReadAccess(node, server).require(limited, Statement.of("SELECT * FROM t")));
        }
    }
}
