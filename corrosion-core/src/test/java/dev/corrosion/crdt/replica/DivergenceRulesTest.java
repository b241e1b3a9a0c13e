package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.UnfitRowsException;
import dev.corrosion.schema.SchemaMigration;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules D1 to D11, V5, V7 and T1, which keep copies equal and versions complete where cr-sqlite does not. */
class DivergenceRulesTest {

    private final DivergenceSite one;
    private final DivergenceSite two;
    private final DivergenceSite three;

    DivergenceRulesTest(@TempDir Path directory) {
        one = new DivergenceSite(directory.resolve("1.db"), new ActorId(new UUID(0, 1)));
        two = new DivergenceSite(directory.resolve("2.db"), new ActorId(new UUID(0, 2)));
        three = new DivergenceSite(directory.resolve("3.db"), new ActorId(new UUID(0, 3)));
    }

    @AfterEach
    void close() {
        all().forEach(DivergenceSite::close);
    }

    private List<DivergenceSite> all() {
        return List.of(one, two, three);
    }

    private void create(String columns) {
        all().forEach(site -> site.create("t", "CREATE TABLE t (" + columns + ")"));
    }

    /** Exchanges versions between all sites, in two rounds so that relayed versions arrive too. */
    private void exchange() {
        for (int round = 0; round < 2; round++) {
            all().forEach(to -> all().forEach(to::fetch));
        }
    }

    private void assertSameRows() {
        assertThat(all()).extracting(site -> site.rows("SELECT * FROM t")).containsOnly(one.rows("SELECT * FROM t"));
    }

    // D1

    @ParameterizedTest
    @ValueSource(strings = {"id PRIMARY KEY, a", "id TEXT, n, a, PRIMARY KEY (id, n)"})
    void rejectsKeyWithoutType(String columns) {
        assertRejected("CREATE TABLE t (" + columns + ")", "has no type");
    }

    @ParameterizedTest
    @ValueSource(doubles = {5, -0.0, 1e15})
    void rejectsIntegralRealInBlobKey(double real) {
        create("id BLOB PRIMARY KEY NOT NULL, a");
        one.write("INSERT INTO t VALUES (?, 1)", List.of((long) real));
        assertThatThrownBy(() -> two.write("INSERT INTO t VALUES (?, 2)", List.of(real)))
                .hasMessageContaining("the key column id of the replicated table t")
                .hasMessageContaining("INTEGER");
        assertThatThrownBy(() -> two.merge(List.of(new Change(
                        "t", PackedKey.pack(List.of(real)), "a", 2L, 1, 1, new ActorId(new UUID(0, 9)), 1, 0, "7"))))
                .hasCauseInstanceOf(MergeException.class);
        exchange();
        assertSameRows();
        assertThat(two.rows("SELECT * FROM t")).containsExactly("[" + (long) real + ", 1]");
    }

    @Test
    void rejectsExistingRowWithIntegralRealKey() {
        assertThatThrownBy(() -> one.database()
                        .write(c -> {
                            DivergenceSite.run(c, "CREATE TABLE t (id BLOB PRIMARY KEY NOT NULL)");
                            DivergenceSite.run(c, "INSERT INTO t VALUES (5.0)");
                            one.replica().recorder().begin("7");
                            one.replica().schema().adopt(c, "t");
                            return one.replica().recorder().finish();
                        })
                        .join())
                .hasCauseInstanceOf(UnfitRowsException.class)
                .hasMessageContaining("the key column id of the replicated table t");
    }

    @Test
    void acceptsOtherNumbersInBlobKey() {
        create("id BLOB PRIMARY KEY NOT NULL, a");
        one.write("INSERT INTO t VALUES (?, 1), (?, 2), (?, 3)", List.of(5.5, 5L, 1e300));
        exchange();
        assertSameRows();
        assertThat(two.rows("SELECT * FROM t")).hasSize(3);
    }

    /** The type of the column converts equal numbers to the same key. */
    @ParameterizedTest
    @CsvSource({"INTEGER, 5, integer", "NUMERIC, 4503599627370496, integer", "REAL, 5, real", "REAL, -0.0, real"})
    void treatsEqualNumbersInTypedKeyAsSame(String type, double number, String stored) {
        create("n " + type + " NOT NULL, id TEXT NOT NULL, a, PRIMARY KEY (n, id)");
        one.write("INSERT INTO t VALUES (?, 'x', 1)", List.of((long) number));
        two.write("INSERT INTO t VALUES (?, 'x', 2)", List.of(number));
        exchange();
        assertSameRows();
        assertThat(one.rows("SELECT typeof(n), a FROM t")).containsExactly("['" + stored + "', 2]");
        assertThat(one.changes()).hasSize(1);
        assertThat(all())
                .extracting(site -> Arrays.toString(site.changes().get(0).pk()))
                .containsOnly(Arrays.toString(one.changes().get(0).pk()));
    }

    // D2

    @Test
    void convergesAfterConcurrentWritesOfBothZeros() {
        create("id TEXT PRIMARY KEY NOT NULL, a, b");
        one.write("INSERT INTO t VALUES ('x', ?, ?)", List.of(0.0, -0.0));
        two.write("INSERT INTO t VALUES ('x', ?, ?)", List.of(-0.0, 0.0));
        exchange();
        assertSameRows();
    }

    @Test
    void recordsChangedSignOfZero() {
        create("id TEXT PRIMARY KEY NOT NULL, a, r REAL, n TEXT");
        one.write("INSERT INTO t VALUES ('x', ?, 1, 1)", List.of(0.0));
        exchange();
        assertThat(one.write("UPDATE t SET a = ?", List.of(-0.0))).isEqualTo(2);
        exchange();
        assertSameRows();
        assertThat(three.rows("SELECT a FROM t")).containsExactly("[real:8000000000000000]");
        assertThat(two.write("UPDATE t SET a = ?", List.of(0.0))).isEqualTo(1);
        exchange();
        assertSameRows();
        assertThat(one.rows("SELECT a FROM t")).containsExactly("[real:0]");
        assertThat(two.write("UPDATE t SET a = ?", List.of(0.0))).isZero();
    }

    @Test
    void dropsSignOfZeroInNumericColumns() {
        create("id TEXT PRIMARY KEY NOT NULL, r REAL, i INTEGER, n NUMERIC");
        one.write("INSERT INTO t VALUES ('x', ?, ?, ?)", List.of(-0.0, -0.0, -0.0));
        assertThat(one.changes())
                .extracting(change -> Vectors.show(change.val()))
                .containsExactlyInAnyOrder("real:0", "0", "0");
        assertThat(one.write("UPDATE t SET r = ?, i = ?, n = ?", List.of(0.0, 0.0, 0.0)))
                .isZero();
        exchange();
        assertSameRows();
    }

    // D3, D4

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE t (id TEXT COLLATE NOCASE PRIMARY KEY, a)",
                "CREATE TABLE t (id TEXT COLLATE RTRIM PRIMARY KEY, a) WITHOUT ROWID",
                "CREATE TABLE t (id TEXT, n TEXT, a, PRIMARY KEY (id, n COLLATE NOCASE))"
            })
    void rejectsKeyWithCollation(String sql) {
        assertRejected(sql, "collation");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE t (id TEXT PRIMARY KEY, a, b, CHECK (a IS NULL OR a < b))",
                "CREATE TABLE t (id TEXT PRIMARY KEY, a, b CHECK (b IS NOT \"A\"))"
            })
    void rejectsCheckOfSeveralColumns(String sql) {
        assertRejected(sql, "several columns");
    }

    private void assertRejected(String sql, String reason) {
        assertThatThrownBy(() -> one.database()
                        .write(c -> {
                            one.replica().recorder().begin("7");
                            SchemaMigration.apply(
                                    c,
                                    one.replica().schema(),
                                    List.of(new SchemaSource("test", sql)),
                                    false,
                                    "",
                                    Instant.EPOCH);
                            return one.replica().recorder().finish();
                        })
                        .join())
                .hasCauseInstanceOf(SchemaException.class)
                .hasMessageContaining(reason);
        assertThat(one.replica().tables()).isEmpty();
    }

    // D8

    @Test
    void keepsSameRecordOfEqualWritesEverywhere() {
        create("id TEXT PRIMARY KEY NOT NULL, a");
        all().forEach(site -> site.write("INSERT INTO t VALUES ('x', 1)"));
        exchange();
        assertThat(all()).extracting(DivergenceSite::changes).containsOnly(three.changes());
        assertThat(one.changes())
                .extracting(Change::site)
                .containsOnly(three.replica().own().id());
    }

    // D9

    @Test
    void doesNotRestoreValueFromBeforeDeletion() {
        create("id TEXT PRIMARY KEY NOT NULL, a");
        List.of(one, two).forEach(site -> site.addColumn("t", "z TEXT DEFAULT 'default'"));
        one.write("INSERT INTO t VALUES ('x', 1, 'before')");
        two.fetch(one);
        three.write("INSERT INTO t VALUES ('x', 2)");
        three.write("DELETE FROM t");
        one.fetch(three);
        three.write("INSERT INTO t VALUES ('x', 3)"); // without z, which this site does not have yet
        three.addColumn("t", "z TEXT DEFAULT 'default'");

        two.fetch(three); // receives only the recreated row
        exchange();

        assertSameRows();
        assertThat(two.rows("SELECT * FROM t")).containsExactly("['x', 3, 'default']");
    }

    @Test
    void mergesRecreatedRowInAnyOrder() {
        create("id TEXT PRIMARY KEY NOT NULL, a, b");
        one.write("INSERT INTO t VALUES ('x', 1, 'before')");
        exchange();
        three.write("DELETE FROM t");
        three.write("INSERT INTO t VALUES ('x', 2, 'after')");
        three.write("UPDATE t SET b = 'later'");
        ActorId writer = three.replica().own().id();
        two.merge(three.version(writer, 3)); // the last version first, which contains only b
        two.merge(three.version(writer, 2));
        one.merge(three.version(writer, 2));
        one.merge(three.version(writer, 3));
        assertSameRows();
        assertThat(two.rows("SELECT * FROM t")).containsExactly("['x', 2, 'later']");
    }

    // D10, V5, V7

    @Test
    void usesNoVersionTwiceAfterRollbackToSavepoint() {
        create("id TEXT PRIMARY KEY NOT NULL, a");
        long undone = one.write(
                "SAVEPOINT s", "INSERT INTO t VALUES ('x', 1)", "ROLLBACK TO s", "INSERT INTO t VALUES ('y', 1)");
        exchange();
        one.reopen();
        assertThat(one.replica().own().version()).isEqualTo(undone);
        assertThat(one.write("INSERT INTO t VALUES ('z', 1)")).isGreaterThan(undone);
        exchange();
        assertSameRows();
        assertThat(three.rows("SELECT id FROM t")).containsExactly("['y']", "['z']");
    }

    @Test
    void persistsVersionWithoutChanges() {
        create("id TEXT PRIMARY KEY NOT NULL, a");
        one.write("SAVEPOINT s", "INSERT INTO t VALUES ('x', 1)", "ROLLBACK TO s");
        long before = one.replica().own().version();
        one.reopen();
        assertThat(one.replica().own().version()).isEqualTo(before);
        assertThat(one.write("INSERT INTO t VALUES ('y', 1)")).isEqualTo(before + 1);
        exchange();
        assertSameRows();
    }

    @Test
    void keepsVersionWhoseChangesAreOverwritten() {
        create("id TEXT PRIMARY KEY NOT NULL, a");
        one.write("INSERT INTO t VALUES ('x', 1)");
        exchange();
        two.write("UPDATE t SET a = 2");
        exchange();
        assertThat(one.changes())
                .extracting(Change::site)
                .containsOnly(two.replica().own().id());
        one.reopen();
        assertThat(one.replica().own().version()).isEqualTo(1);
        assertThat(one.write("INSERT INTO t VALUES ('y', 1)")).isEqualTo(2);
    }

    @Test
    void keepsOrderOfSeqsAfterFailedStatement() {
        create("id TEXT PRIMARY KEY NOT NULL, a CHECK (a IS NOT 9), b");
        one.database()
                .write(c -> {
                    one.replica().recorder().begin("7");
                    DivergenceSite.run(c, "INSERT INTO t VALUES ('x', 1, 1)");
                    assertThatThrownBy(() -> DivergenceSite.run(c, "INSERT INTO t VALUES ('y', 1, 1), ('z', 9, 1)"))
                            .hasMessageContaining("CHECK");
                    DivergenceSite.run(c, "INSERT INTO t VALUES ('z', 1, 1)");
                    return one.replica().recorder().finish();
                })
                .join();
        List<Change> version = one.version(one.replica().own().id(), 1);
        assertThat(version)
                .extracting(change -> PackedKey.unpack(change.pk()).get(0))
                .containsExactly("x", "x", "z", "z");
        assertThat(version).extracting(Change::seq).isSorted().doesNotHaveDuplicates();
        exchange();
        assertSameRows();
    }

    // T1

    @Test
    void rejectsWritesWithoutTimestamp() {
        create("id TEXT PRIMARY KEY NOT NULL, a");
        one.write("INSERT INTO t VALUES ('x', 1)");
        assertThat(one.changes()).extracting(Change::ts).containsOnly("7");
        String insert = "INSERT INTO t VALUES ('y', 1)";
        assertThatThrownBy(() -> one.database()
                        .write(c -> {
                            DivergenceSite.run(c, insert);
                            return true;
                        })
                        .join())
                .hasMessageContaining("only be written in a transaction of the node");
        assertThatThrownBy(() -> {
                    try (var shell = DriverManager.getConnection(
                            "jdbc:sqlite:" + one.database().file())) {
                        DivergenceSite.run(shell, insert);
                    }
                })
                .hasMessageContaining("no such function");
    }

    // D11

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES ('new', CAST(x'ff' AS TEXT), 1)",
                "INSERT INTO t VALUES ('new', x'c3' || '', 1)",
                "INSERT INTO t VALUES ('new', 'a' || char(0) || trim(x'80'), 1)",
                "INSERT INTO t VALUES ('new', '{\"t\":\"cut \\ud83d\"}' ->> '$.t', 1)",
                "INSERT INTO t VALUES ('new', char(0xd83d), x'a9' || '')",
                "REPLACE INTO t VALUES ('old', CAST(x'ff' AS TEXT), 1)",
                "UPDATE t SET a = CAST(x'ff' AS TEXT)",
                "UPDATE t SET id = 'new', a = CAST(x'ff' AS TEXT)",
                "INSERT INTO t VALUES ('old', 'x', 1) ON CONFLICT DO UPDATE SET a = CAST(x'e282' AS TEXT)",
            })
    void rejectsInvalidUtf8(String sql) {
        create("id TEXT PRIMARY KEY, a TEXT, b");
        one.write("INSERT INTO t VALUES ('old', '\uFFFD\uD83D\uDE00', x'ff')");
        assertThatThrownBy(() -> one.write(sql))
                .hasMessageContaining("the column a of the replicated table t is not valid UTF-8")
                .hasMessageContaining("write it as a BLOB");
        exchange();
        assertSameRows();
        assertThat(two.rows("SELECT id, hex(a), typeof(b) FROM t"))
                .containsExactly("['old', 'EFBFBDF09F9880', 'blob']");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INSERT INTO t VALUES (x'ff' || '', 1)", "UPDATE t SET id = CAST(x'fe' AS TEXT)"})
    void rejectsInvalidUtf8InKey(String sql) {
        create("id TEXT PRIMARY KEY, a");
        one.write("INSERT INTO t VALUES ('old', 1)");
        assertThatThrownBy(() -> one.write(sql)).hasMessageContaining("the column id of the replicated table t");
    }

    @Test
    void rejectsExistingRowWithInvalidUtf8() {
        assertThatThrownBy(() -> one.database()
                        .write(c -> {
                            DivergenceSite.run(c, "CREATE TABLE t (id TEXT PRIMARY KEY NOT NULL, a)");
                            DivergenceSite.run(c, "INSERT INTO t VALUES ('x', 'y'), ('y', CAST(x'ff' AS TEXT))");
                            one.replica().recorder().begin("7");
                            one.replica().schema().adopt(c, "t");
                            return one.replica().recorder().finish();
                        })
                        .join())
                .hasCauseInstanceOf(UnfitRowsException.class)
                .hasMessageContaining("the column a of the replicated table t is not valid UTF-8");
    }

    /** The table has more columns than a function of SQLite may have arguments. */
    @Test
    void namesColumnWithInvalidUtf8InWideTable() {
        String columns = IntStream.range(0, 1500).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
        one.create("t", "CREATE TABLE t (id TEXT PRIMARY KEY, " + columns + ")");
        one.write("INSERT INTO t (id, c1499) VALUES ('x', 'y')");
        assertThatThrownBy(() -> one.write("INSERT INTO t (id, c1234) VALUES ('z', CAST(x'ff' AS TEXT))"))
                .hasMessageContaining("the column c1234 of");
    }

    /** Texts that contain NUL or look alike are stored exactly. */
    @Test
    void distinguishesKeysThatDifferInOneByte() {
        create("id TEXT PRIMARY KEY, a");
        List<String> keys =
                List.of("a", "a\0", "a\0b", "a\0c", "\0", "", "\uFFFD", "\u00E4", "a\u0308", "\uFFFF", "\uFEFFa");
        keys.forEach(key -> one.write("INSERT INTO t VALUES (?, ?)", List.of(key, key)));
        exchange();
        assertSameRows();
        assertThat(two.rows("SELECT hex(id) FROM t WHERE id = a")).hasSize(keys.size());
        one.write("UPDATE t SET a = 'new' WHERE id = ?", List.of("a\0b"));
        one.write("DELETE FROM t WHERE id = ?", List.of("a\0c"));
        exchange();
        assertSameRows();
        assertThat(two.rows("SELECT hex(id) FROM t WHERE a = 'new'")).containsExactly("['610062']");
        assertThat(two.rows("SELECT id FROM t")).hasSize(keys.size() - 1);
    }
}
