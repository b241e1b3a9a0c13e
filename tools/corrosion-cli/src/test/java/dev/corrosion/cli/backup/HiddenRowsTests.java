package dev.corrosion.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.Scope;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code export} and {@code restore --dry-run} on a node that hides rows. */
class HiddenRowsTests {

    private static final String LOOSE = "CREATE TABLE orders (id INTEGER PRIMARY KEY, size INTEGER);";
    private static final String STRICT = LOOSE.replace("size INTEGER", "size INTEGER CHECK (size < 100)");
    private static final String ALL = "bXkgdG9rZW4gZm9yIGFsbCB0YWJsZXMgaW4gdGVzdHM";
    private static final String READER = ALL + "reader";
    private static final String OTHER = ALL + "other";

    @Test
    void areNamedAndNotCountedAsRestorable(@TempDir Path directory) {
        Set<Scope> read = Set.of(Scope.READ);
        HttpApiOptions options = new HttpApiOptions(
                List.of(
                        new AccessToken("all", ALL, Set.of(Scope.READ, Scope.WRITE), Set.of()),
                        new AccessToken("reader", READER, read, Set.of("orders")),
                        new AccessToken("other", OTHER, read, Set.of("todo"))),
                true,
                HttpApiLimits.DEFAULT);
        String backup = directory.resolve("backup.db").toString();
        try (TestAgent agent = new TestAgent(directory.resolve("strict"), STRICT, options);
                Corrosion loose = Corrosion.open(CorrosionOptions.builder()
                        .database(directory.resolve("loose/corrosion.db"))
                        .application("loose")
                        .schema(LOOSE)
                        .bootstrap(List.of(
                                "127.0.0.1:" + agent.node.status().address().getPort()))
                        .port(0)
                        .build())) {
            loose.write(Statement.of("INSERT INTO orders VALUES (1, 1), (2, 2), (3, 300), (4, 4)"));
            loose.backup(Path.of(backup));
            WriteResult last = loose.write(
                    Statement.of("DELETE FROM orders WHERE id IN (3, 4)"),
                    Statement.of("UPDATE orders SET size = 200 WHERE id = 2"));
            agent.node.await(last.actorId(), last.version(), Duration.ofMinutes(2));

            for (String token : List.of(ALL, READER)) {
                Result export = agent.run("export", "orders", "--token=" + token);
                assertThat(export.out().lines()).containsExactly("id,size", "1,1");
                assertThat(export.err()).contains("the export lacks 1 row of orders that this node hides");
                assertThat(export.status()).isEqualTo(1);
            }
            assertThat(agent.run("query", ReadAccess.HIDDEN_KEYS, "orders", "--token=" + OTHER)
                            .err())
                    .contains("no access to table orders");

            Result dry = agent.run("restore", backup, "--table=orders", "--dry-run", "--csv", "--token=" + ALL);
            assertThat(dry.out().lines()).containsExactly("id,size", "4,4");
            assertThat(dry.err())
                    .contains(
                            "id = 2 (the node hides",
                            "id = 3 (CHECK constraint failed",
                            "1 row of orders would be restored, and 2 refused");
            assertThat(agent.run("restore", backup, "--table=orders", "--token=" + ALL)
                            .err())
                    .contains("1 row of orders restored, and 2 refused");
        }
    }
}
