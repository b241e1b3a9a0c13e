package dev.corrosion.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code restore --table} writes all that the backup has of a table and nothing else, or says what differs. */
@Tag("medium")
class ExactRestoreTests {

    private static final String OUTBOX = """
            CREATE TABLE orders (id INTEGER PRIMARY KEY, price REAL);
            CREATE TABLE outbox (id INTEGER PRIMARY KEY);
            CREATE TRIGGER placed AFTER INSERT ON orders BEGIN INSERT INTO outbox VALUES (NEW.id); END;
            CREATE TRIGGER changed AFTER UPDATE ON orders BEGIN INSERT INTO outbox VALUES (-NEW.id); END;
            """;

    private static final String RELEASE_1 = "CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT COLLATE NOCASE);";
    private static final String RELEASE_2 = RELEASE_1.replace(");", ", size INTEGER DEFAULT 9);");
    private static final String ORDERS = "SELECT concat_ws(' ', id, item, quote(size)) FROM orders ORDER BY id";

    private final Path directory;
    private final List<TestAgent> agents = new ArrayList<>();

    ExactRestoreTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void close() {
        agents.forEach(TestAgent::close);
    }

    private TestAgent start(String tables, AccessToken... tokens) {
        HttpApiOptions options = new HttpApiOptions(List.of(tokens), tokens.length > 0, HttpApiLimits.DEFAULT);
        agents.add(new TestAgent(directory.resolve("node" + agents.size()), tables, options));
        return agents.get(agents.size() - 1);
    }

    private Corrosion open(String name, String schema, String... seeds) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve(name).resolve("corrosion.db"))
                .application(name)
                .schema(schema)
                .bootstrap(List.of(seeds))
                .port(0)
                .build());
    }

    private Path backupOf(String schema, String... writes) {
        try (Corrosion node = open("source", schema)) {
            Stream.of(writes).forEach(sql -> node.write(Statement.of(sql)));
            return node.backup(directory.resolve("backup.db")).file();
        }
    }

    private static Result restore(TestAgent agent, Path backup, String... options) {
        return agent.run(Stream.concat(Stream.of("restore", backup.toString(), "--table=orders"), Stream.of(options))
                .toArray(String[]::new));
    }

    /** Row 4 is written during the rollback, row 3 is replaced, and row 5 is deleted. */
    private Path backupDuringRollback() {
        try (Corrosion node = open("source", RELEASE_2)) {
            node.write(Statement.of(
                    "INSERT INTO orders VALUES (1, 'tea', 10), (2, 'milk', NULL), (3, 'old', 30), (5, 'gone', 50)"));
        }
        return backupOf(
                RELEASE_1,
                "INSERT INTO orders VALUES (4, 'jam')",
                "REPLACE INTO orders VALUES (3, 'new')",
                "DELETE FROM orders WHERE id = 5");
    }

    @Test
    void restoreAndImportNeedNoParents() throws IOException {
        String schema = "CREATE TABLE customers (id INTEGER PRIMARY KEY);"
                + "CREATE TABLE orders (id INTEGER PRIMARY KEY, customer INTEGER REFERENCES customers);";
        Path backup = backupOf(schema, "INSERT INTO customers VALUES (7)", "INSERT INTO orders VALUES (1, 7)");
        Path file = Files.writeString(directory.resolve("orders.csv"), "id,customer\n2,8\n");
        TestAgent agent = start(schema);

        assertThat(restore(agent, backup).err()).isEqualTo("1 row of orders restored\n");
        agent.run("import", "orders", file.toString());

        assertThat(agent.values("SELECT customer FROM orders ORDER BY id")).containsExactly(7L, 8L);
    }

    /** An earlier release stored such values in a column with a scale. */
    @Test
    void keepsDecimalsThatTheColumnWouldRoundOrRefuse() {
        String schema = "CREATE TABLE orders (id INTEGER PRIMARY KEY, total NUMERIC%s);";
        Path backup = backupOf(schema.formatted(""), "INSERT INTO orders VALUES (1, 5.005), (2, 12345)");
        TestAgent agent = start(schema.formatted("(4,2)"));

        restore(agent, backup);

        assertThat(agent.values("SELECT total FROM orders ORDER BY id")).containsExactly(5.005, 12345L);
    }

    @Test
    void firesNoTriggers() {
        Path backup = backupOf(OUTBOX, "INSERT INTO orders VALUES (1, 2.0), (2, 2.5)", "DELETE FROM outbox");
        TestAgent agent = start(OUTBOX);
        agent.write("INSERT INTO orders VALUES (2, 0)");
        agent.write("DELETE FROM outbox");

        assertThat(restore(agent, backup).err()).isEqualTo("1 row of orders restored\n");
        assertThat(restore(agent, backup, "--overwrite").err()).isEqualTo("1 row of orders restored\n");

        assertThat(agent.values("SELECT price FROM orders ORDER BY id")).containsExactly(2.0, 2.5);
        assertThat(agent.values("SELECT * FROM outbox")).isEmpty();
    }

    @Test
    void tokenForOneTableRestoresItUnlessItHasTriggers() {
        Path backup = backupOf(OUTBOX, "INSERT INTO orders VALUES (1, 2)");
        String secret = "bXkgdG9rZW4gZm9yIHRoZSByZXN0b3JlIHRlc3Rz";
        Set<Scope> scopes = Set.of(Scope.READ, Scope.WRITE);
        TestAgent agent = start(
                OUTBOX,
                new AccessToken("some", secret, scopes, Set.of("orders", "outbox")),
                new AccessToken("all", secret + "all", scopes, Set.of()));

        assertThat(restore(agent, backup, "--token=" + secret).err())
                .contains("nothing was restored", "triggers of orders", "read and write for all tables");
        assertThat(agent.run("restore", backup.toString(), "--table=outbox", "--token=" + secret)
                        .err())
                .contains("1 row of outbox restored");
        assertThat(restore(agent, backup, "--token=" + secret + "all").err()).isEqualTo("1 row of orders restored\n");
    }

    /** The key is renamed with the column. */
    private static String named(String item) {
        return item.equals("item")
                ? RELEASE_1
                : RELEASE_1
                        .replace("id ", "nr /* @corrosion renamed-from id */ ")
                        .replace("item ", item + " /* @corrosion renamed-from item */ ");
    }

    @ParameterizedTest
    @CsvSource({
        "item, product, product",
        "item, product, item",
        "product, item, product",
        "product, article, article",
        "product, product, product"
    })
    void restoresRenamedColumn(String then, String now, String inCondition) {
        Path backup = backupOf(named(then), "INSERT INTO orders VALUES (1, 'tea'), (2, 'milk')");
        String secret = "bXkgdG9rZW4gZm9yIHRoZSByZXN0b3JlIHRlc3Rz";
        TestAgent agent =
                start(named(now), new AccessToken("some", secret, Set.of(Scope.READ, Scope.WRITE), Set.of("orders")));

        Result result = restore(agent, backup, "--token=" + secret, "--where=" + inCondition + " = 'TEA'");

        assertThat(result.err()).contains("1 row of orders restored").doesNotContain("left out", "no value");
        assertThat(agent.node.query(Statement.of("SELECT " + now + " FROM orders")))
                .map(row -> row.get(0))
                .containsExactly("tea");
    }

    @Test
    void restoresHiddenRowOfRenamedColumn() {
        String checked = named("product").replace("NOCASE", "NOCASE CHECK (product <> 'tea') /* @corrosion shared */");
        Path backup = directory.resolve("backup.db");
        try (Corrosion loose = open("loose", RELEASE_1);
                Corrosion strict = open(
                        "strict",
                        checked,
                        "127.0.0.1:" + loose.status().address().getPort())) {
            loose.write(Statement.of("INSERT INTO orders VALUES (1, 'tea'), (2, 'milk')"));
            await().until(() ->
                    strict.query(Statement.of("SELECT 1 FROM orders")).size() == 1);
            strict.backup(backup);
        }
        TestAgent agent = start(named("article"));

        assertThat(restore(agent, backup).err()).isEqualTo("2 rows of orders restored\n");
        assertThat(agent.values("SELECT article FROM orders ORDER BY nr")).containsExactly("tea", "milk");
    }

    @Test
    void restoresTheValuesOfAColumnThatWasKeptDuringARollback() {
        Path backup = backupDuringRollback();
        TestAgent agent = start(RELEASE_2);

        assertThat(restore(agent, backup, "--dry-run", "--csv", "--where=orders.size = '10'")
                        .out()
                        .lines())
                .containsExactly("id,item,size", "1,tea,10");
        assertThat(restore(agent, backup, "--dry-run", "--where=item IN ('TEA', 'JAM')")
                        .err())
                .contains("2 rows of orders would");
        assertThat(restore(agent, backup).err())
                .contains("4 rows of orders restored", "2 rows: the backup has no value of size");
        assertThat(agent.values(ORDERS)).containsExactly("1 tea 10", "2 milk NULL", "3 new 9", "4 jam 9");

        agent.write("UPDATE orders SET size = 0");
        assertThat(restore(agent, backup, "--overwrite").err()).isEqualTo("2 rows of orders restored\n");
        assertThat(agent.values(ORDERS)).containsExactly("1 tea 10", "2 milk NULL", "3 new 0", "4 jam 0");
    }

    @Test
    void namesAKeptColumnThatTheTableLacks() {
        assertThat(restore(start(RELEASE_1), backupDuringRollback()).err())
                .contains("column size of the backup is left out", "4 rows of orders restored");
    }

    @Test
    void restoresRowsThatDidNotFitAndKeptTablesAndGoesOnAfterARefusedRow() {
        String strict = RELEASE_2.replace("DEFAULT 9", "DEFAULT 9 CHECK (size < 100) /* @corrosion shared */");
        Path backup = directory.resolve("backup.db");
        try (Corrosion loose = open("loose", RELEASE_2 + "CREATE TABLE kept (id TEXT PRIMARY KEY, n INTEGER);");
                Corrosion hiding = open(
                        "strict",
                        strict,
                        "127.0.0.1:" + loose.status().address().getPort())) {
            await().until(() -> hiding.status().tables().contains("kept"));
            for (String sql : List.of(
                    "INSERT INTO orders VALUES (1, 'big', 100), (2, 'small', 2), (3, 'grows', 3)",
                    "UPDATE orders SET size = 300 WHERE id = 3",
                    "INSERT INTO kept VALUES ('a', 1)")) {
                WriteResult written = loose.write(Statement.of(sql));
                hiding.await(written.actorId(), written.version(), Duration.ofMinutes(2));
            }
            hiding.backup(backup);
        }

        TestAgent refusing = start(strict);
        Result partly = restore(refusing, backup);
        assertThat(partly.status()).isEqualTo(1);
        assertThat(partly.err()).contains("1 row of orders restored, and 2 refused", "id = 1 (CHECK constraint failed");
        assertThat(refusing.values(ORDERS)).containsExactly("2 small 2");
        assertThat(restore(refusing, backup, "--where=size < 100").status()).isZero();

        TestAgent taking = start(RELEASE_2 + "CREATE TABLE kept (id TEXT PRIMARY KEY, n INTEGER);");
        assertThat(restore(taking, backup).err()).isEqualTo("3 rows of orders restored\n");
        assertThat(taking.values(ORDERS)).containsExactly("1 big 100", "2 small 2", "3 grows 300");
        assertThat(taking.run("restore", backup.toString(), "--table=kept").err())
                .isEqualTo("1 row of kept restored\n");
    }

    private static String parked(List<Object> key, String column, String value, int life) {
        return "INSERT INTO __corrosion_parked VALUES ('orders', x'"
                + HexFormat.of().formatHex(PackedKey.pack(key)) + "', '" + column + "', " + value + ", 1, 1, 0, " + life
                + ", 0, '0')";
    }

    @Test
    void restoresTableOfWhichTheBackupHasOnlyChanges() {
        Path backup = Backups.edited(
                backupOf("CREATE TABLE other (id INTEGER PRIMARY KEY);"),
                parked(List.of(1L), "item", "'whole'", 1),
                parked(List.of(1L), "size", "1", 1),
                parked(List.of(2L), "size", "2", 1),
                parked(List.of(3L), "item", "'of an earlier life'", 1),
                parked(List.of(3L), "size", "3", 3),
                parked(List.of(4L), "item", "'deleted'", 1),
                parked(List.of(4L), "-1", "NULL", 2),
                parked(List.of(5L, 5L), "size", "5", 1));
        TestAgent agent = start(RELEASE_2);

        assertThat(restore(agent, backup).err())
                .contains("2 rows: the backup has no value of item", "1 row: left out", "3 rows of orders restored");
        assertThat(agent.values(ORDERS)).containsExactly("1 whole 1", "2 2", "3 3");
    }

    @Test
    void restoresRowsThatASnapshotLeftOutOnlyIntoATable() {
        Path file = directory.resolve("left-out.db");
        Backups.sqlite3(
                file,
                "CREATE TABLE __corrosion_meta AS SELECT 'left_out' AS name, 1 AS value",
                "CREATE TABLE orders (id, item, size)",
                "INSERT INTO orders VALUES (1, 'earlier', 1), (1, 'a', NULL), (3, 'c', 3)",
                "CREATE TABLE __corrosion_parked (tbl, pk, cid, val, cv, cl)",
                "INSERT INTO __corrosion_parked VALUES ('orders', x'010902', 'item', 'b', 1, 1)");
        TestAgent agent = start(RELEASE_2);

        assertThat(agent.run("restore", file.toString(), "--directory=" + directory.resolve("new"))
                        .err())
                .contains("nothing was restored", "with --table");
        assertThat(restore(agent, file, "--where=id < 3").status()).isZero();
        assertThat(agent.values(ORDERS)).containsExactly("1 a NULL", "2 b 9");
    }

    @Test
    void reportsConversionsAndTakesValuesThatOnlyTheBackupComputed() {
        Path backup = backupOf(
                "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT, size INTEGER AS (length(item)), twice TEXT);",
                "INSERT INTO orders (id, item) VALUES ('1', '007'), ('7', 'a'), ('07', 'b')");
        TestAgent agent = start("CREATE TABLE orders (id INT PRIMARY KEY, item INT, size INT, twice AS (2 * size));");

        Result result = restore(agent, backup);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err())
                .contains(
                        "column twice",
                        "1 row: the value of item differs",
                        "2 rows: the value of id differs",
                        "2 rows of orders restored, and 1 refused",
                        "id = 07");
        assertThat(agent.values(ORDERS)).containsExactly("1 7 3", "7 a 1");
        assertThat(restore(agent, backup, "--dry-run").err()).contains("0 rows of orders would");
    }

    @Test
    void leavesOutExpiredRowsAndDoesNotMakeOldValuesTheLatest() {
        String table = "CREATE TABLE orders (id INTEGER PRIMARY KEY, until TEXT\n);";
        Path backup =
                backupOf(table, "INSERT INTO orders VALUES (1, 1500000000), (2, '9000-01-01'), (3, '2020-01-01')");
        TestAgent agent =
                start(table.replace("\n", " -- @corrosion expires-at until\n -- @corrosion latest-write-wins\n"));
        agent.write("INSERT INTO orders VALUES (3, NULL)");
        String version = "SELECT max(col_version) > 100 FROM corrosion_changes WHERE val = '9000-01-01'";

        assertThat(restore(agent, backup).err()).contains("1 row: expired and left out", "1 row of orders restored");
        assertThat(agent.values(version)).containsExactly(0L);

        agent.write("UPDATE orders SET until = NULL");
        assertThat(restore(agent, backup, "--overwrite").err()).contains("2 rows: expired", "1 row of orders restored");
        assertThat(agent.values(version)).containsExactly(1L);
        assertThat(agent.values("SELECT id FROM orders ORDER BY id")).containsExactly(2L, 3L);
        assertThat(restore(start(table), backup).err()).isEqualTo("3 rows of orders restored\n");
    }
}
