package dev.corrosion.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.SchemaPlan;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.ScanPosition;
import dev.corrosion.crdt.TombstoneBatch;
import dev.corrosion.crdt.replica.Tombstones;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.protocol.TableDeclaration;
import dev.corrosion.protocol.TableShape;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In a cluster, no migration takes anything from the changes that a node passes on. */
@Tag("medium")
class ClusteredSchemaTest extends SchemaTestBase {

    private static final String OWN = "CREATE TABLE t (id TEXT PRIMARY KEY, a);";
    private static final String ORDERS = "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT, amount INT DEFAULT 1);";

    private final SchemaTestBase owner;

    ClusteredSchemaTest(@TempDir Path directory) {
        super(directory);
        owner = new SchemaTestBase(directory, 2);
    }

    @BeforeEach
    void join() {
        migrate(OWN);
        learn();
        owner.migrate(ORDERS);
        owner.write("INSERT INTO orders VALUES ('007', 'tea', 2), ('gone', NULL, 1), ('back', NULL, 1)");
        owner.write("DELETE FROM orders WHERE item IS NULL", "UPDATE orders SET amount = 3");
        owner.write("INSERT INTO orders (id) VALUES ('back')");
    }

    @AfterEach
    void closeOwner() {
        owner.close();
    }

    private static TableDeclaration declaration(String application, String sql, long since) {
        return new TableDeclaration(
                application,
                TableShapes.of(DeclaredSchema.read(sources(sql)).tables().get(0))
                        .orElseThrow(),
                since);
    }

    private Set<String> learn(TableDeclaration... declarations) {
        return database.writeInternal(c -> new KeptTables(c, replica.schema(), "test").learn(List.of(declarations)))
                .join();
    }

    private void fetch() {
        List<Change> changes = owner.changes();
        database.write(c -> replica.merges().applyVersions(c, changes)).join();
    }

    private void assertSameOrders() {
        String all = "SELECT id, item, amount FROM orders ORDER BY id";
        assertThat(query(all)).isEqualTo(owner.query(all));
        assertThat(changes()).containsExactlyInAnyOrderElementsOf(owner.changes());
        assertThat(replica.hidden().tables()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "b TEXT)",
                "b TEXT NOT NULL DEFAULT 'new'); CREATE INDEX i ON t (b)",
                "b TEXT, CHECK (b <> ''))",
                "b TEXT, c AS (b || a)); CREATE VIEW v AS SELECT c FROM t",
                "b TEXT); CREATE TABLE u (id TEXT PRIMARY KEY); CREATE TRIGGER g AFTER INSERT ON u BEGIN UPDATE t SET b = 1; END"
            })
    void rollsBackAndForward(String added) {
        String next = "CREATE TABLE t (id TEXT PRIMARY KEY, a, " + added;
        migrateDestructively(next);
        write("INSERT INTO t (id, a, b) VALUES ('x', 1, 'first'), ('y', 2, 'only')");
        write("UPDATE t SET b = 'second' WHERE id = 'x'");
        List<Change> before = changes();

        SchemaPlan dryRun = SchemaMigration.plan(file, sources(OWN), false);
        assertThat(migrate(OWN)).isEqualTo(dryRun).asString().contains("its values are kept");

        assertThat(migrate(OWN)).matches(SchemaPlan::isEmpty);
        assertThat(changes()).isEqualTo(before);
        write("INSERT OR REPLACE INTO t VALUES ('y', 3)");
        migrateDestructively(next);
        assertThat(query("SELECT b FROM t"))
                .extracting(row -> row.get(0))
                .contains("second")
                .doesNotContain("only");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ORDERS,
                "CREATE TABLE orders (id TEXT PRIMARY KEY)",
                "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT NOT NULL DEFAULT '', amount INT DEFAULT 5)",
                "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT CHECK (item <> 'tea'))",
                "CREATE TABLE orders (id INT PRIMARY KEY, item TEXT)",
                "CREATE TABLE orders (item TEXT PRIMARY KEY, id TEXT)",
                "CREATE TABLE orders (id TEXT PRIMARY KEY, Item TEXT)",
                "CREATE TABLE ORDERS (id TEXT PRIMARY KEY)",
                "CREATE VIEW orders AS SELECT 1",
                "CREATE INDEX orders ON t (a)"
            })
    void declaresNameOfKeptTableAndGivesItUp(String declared) {
        fetch();
        learn(declaration("shop", ORDERS, 0));
        assertSameOrders();

        SchemaPlan dryRun = SchemaMigration.plan(file, sources(OWN + declared), false);
        assertThat(migrate(OWN + declared)).isEqualTo(dryRun);

        assertThat(migrate(OWN + declared)).matches(SchemaPlan::isEmpty);
        assertThat(changes()).containsExactlyInAnyOrderElementsOf(owner.changes());
        migrateDestructively(OWN);
        assertSameOrders();
    }

    /** Earlier releases took a peer's memory of its schema over with the snapshot, and stored no declarations. */
    @Test
    void keepsTableThatAnEarlierReleaseRemembersAsDeclared() {
        migrate(OWN + ORDERS + "CREATE INDEX i ON orders (item)");
        fetch();
        executeInShell("DROP TABLE __corrosion_declaration", "DELETE FROM __corrosion_schema WHERE type = 'declared'");

        assertThat(migrateDestructively(OWN)).matches(SchemaPlan::isEmpty);

        assertSameOrders();
        migrate(OWN + ORDERS);
        assertSameOrders();
    }

    @Test
    void followsReleasesOfTheOwner() {
        learn(declaration("shop", "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT)", 1));
        fetch();

        assertThat(learn(declaration("shop", ORDERS, 2))).containsExactly("orders");
        assertThat(learn(declaration("reports", ORDERS, 3))).isEmpty();
        assertThat(learn(declaration("shop", ORDERS.replace("amount INT", "amount TEXT"), 4)))
                .isNotEmpty();
        assertThat(learn(declaration("billing", "CREATE TABLE orders (id INTEGER PRIMARY KEY)", 5)))
                .isEmpty();

        assertSameOrders();
    }

    @ParameterizedTest
    @ValueSource(strings = {"id INTEGER PRIMARY KEY", "id TEXT PRIMARY KEY, amount INT CHECK (amount > 5)"})
    void countsRowsThatDoNotFit(String columns) {
        migrate(OWN + "CREATE TABLE orders (" + columns + ")");
        learn(declaration("shop", ORDERS, 0));
        fetch();
        assertThat(replica.hidden().tables()).singleElement().satisfies(table -> {
            assertThat(table.describe()).contains("orders hides 2 rows");
            assertThat(table.tolerated()).isTrue();
        });

        owner.write("DELETE FROM orders");
        fetch();

        assertThat(replica.hidden().tables()).isEmpty();
    }

    @Test
    void collectsParkedTombstones() {
        owner.write("DELETE FROM orders WHERE id = '007'");
        fetch();

        Horizon horizon = database.write(c -> {
                    Tombstones tombstones = replica.tombstones(c);
                    Horizon reach = Horizon.NONE;
                    for (ScanPosition at = ScanPosition.START; at != null; ) {
                        TombstoneBatch<Horizon> batch =
                                tombstones.reach(Map.of(owner.replica.own().id(), 3L), at, 1);
                        reach = reach.join(batch.found());
                        at = batch.next();
                    }
                    for (ScanPosition at = ScanPosition.START; at != null; ) {
                        at = tombstones.drop(reach, at, 1).next();
                    }
                    return reach;
                })
                .join();

        assertThat(horizon).isEqualTo(new Horizon(Map.of(owner.replica.own().id(), 2L), Map.of("orders", 2L)));
        assertThat(changes())
                .isEqualTo(owner.changes().stream()
                        .filter(change -> change.dbVersion() != 2)
                        .toList());
    }

    @Test
    void takesTextOfPeersAsText() {
        String odd = "x\"); DROP TABLE t; --";
        List<TableShape.Column> columns = List.of(new TableShape.Column(odd, odd, 1, "'it''s'", "", odd));
        executeInShell("CREATE TABLE hand (a)");

        for (String name : List.of("__corrosion_x", "sqlite_x", "pragma_table_info", "corrosion_members", "HAND")) {
            assertThat(learn(new TableDeclaration("", new TableShape(name, columns, false), 1)))
                    .isEmpty();
        }
        assertThat(learn(new TableDeclaration(odd, new TableShape(odd, columns, false), 1)))
                .containsExactly(odd);

        assertThat(query("SELECT * FROM t")).isEmpty();
        assertThatThrownBy(() -> new TableShape.Column("c", "", 0, "'a' || 'b'", "", ""))
                .hasMessageContaining("no literal");
    }

    @ParameterizedTest
    @ValueSource(strings = {"library", "priority"})
    void applicationsMayHaveDifferentVersionsOfALibrary(String origin) {
        List<TableDeclaration> before = database.read(ClusterTables::read).all();

        assertThat(migrate("-- corrosion:" + origin + " t\n" + OWN)).matches(SchemaPlan::isEmpty);

        ClusterTables known = database.read(ClusterTables::read);
        TableDeclaration own = known.find(known.own().get(0)).orElseThrow();
        assertThat(TableOrigin.application(own)).isEqualTo(before.get(0).application());
        assertThat(own.shape()).isEqualTo(before.get(0).shape());
        assertThat(known.withPriority().contains("t")).isEqualTo(origin.equals("priority"));
        assertThat(TableConflict.exists(own, declaration("mail", OWN.replace("a)", "a, b)"), 2)))
                .isFalse();
        assertThat(TableConflict.exists(own, declaration("mail", OWN.replace("a)", "c)"), 2)))
                .isTrue();
    }

    @Test
    void priorityOfOthersHoldsForKeptTablesOnly() {
        String mail = "mail" + TableOrigin.PRIORITY.suffix;

        learn(declaration(mail, ORDERS, 1), declaration(mail, OWN, 1));

        assertThat(database.read(ClusterTables::read).withPriority()).containsExactly("orders");
    }

    @ParameterizedTest
    @ValueSource(strings = {"checks", "config"})
    void nameOfALibrarysTableDoesNotHideAConflict(String name) {
        String table = "CREATE TABLE " + name + " (id TEXT PRIMARY KEY, a);";

        assertThat(TableConflict.exists(
                        declaration("shop", table, 1), declaration("mail", table.replace("a)", "a, b)"), 2)))
                .isTrue();
    }

    @Test
    void tellsReleasesFromConflicts() {
        String more = OWN.replace("a)", "a, b)");
        String other = OWN.replace("a)", "c)");

        assertThat(TableConflict.exists(declaration("shop", OWN, 1), declaration("shop", other, 2)))
                .isFalse();
        assertThat(TableConflict.exists(declaration("shop", OWN, 1), declaration("mail", OWN, 2)))
                .isFalse();
        assertThat(TableConflict.exists(declaration("shop", OWN, 1), declaration("mail", more, 2)))
                .isTrue();
        assertThat(TableConflict.exists(declaration("", OWN, 1), declaration("", more, 2)))
                .isFalse();
        assertThat(TableConflict.exists(declaration("", OWN, 1), declaration("", other, 2)))
                .isTrue();
    }
}
