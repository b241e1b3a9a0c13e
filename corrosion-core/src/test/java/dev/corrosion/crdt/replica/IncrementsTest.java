package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.sqlite.UserSql;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rules N1 to N6 and W6, on databases that exchange their changes when the test says so. */
class IncrementsTest {

    private static final String SCHEMA = """
            CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER, d DECIMAL(12, 2), r REAL, s TEXT);
            CREATE TABLE counters (k TEXT PRIMARY KEY, n INTEGER NOT NULL DEFAULT 1);
            CREATE TABLE stock (a TEXT, b BLOB, n INTEGER CHECK (n >= 0), s TEXT NOT NULL, PRIMARY KEY (a, b));""";

    private final Path directory;
    private final List<Site> sites = new ArrayList<>();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");

    private final Site a;
    private final Site b;
    private final Site c;

    IncrementsTest(@TempDir Path directory) {
        this.directory = directory;
        a = new Site(1);
        b = new Site(2);
        c = new Site(3);
        a.write("INSERT INTO t VALUES (1, 10, 1.10, 0.5, 'x'), (2, NULL, NULL, NULL, NULL)");
        exchange();
    }

    private final class Site {
        private final ActorId id;
        private final Path file;
        private Replica replica;
        private Database database;
        private Duration skew = Duration.ZERO;

        Site(int number) {
            id = new ActorId(new UUID(0, number));
            file = directory.resolve(number + ".db");
            replica = new Replica(() -> id, true);
            database = Database.open(file, DatabaseOptions.DEFAULTS, replica);
            sites.add(this);
            run(connection -> {
                PlainSql.execute(connection, List.of(SCHEMA.split(";", -1)).subList(0, 3));
                for (String table : List.of("t", "counters", "stock")) {
                    replica.schema().adopt(connection, table);
                }
                return true;
            });
        }

        <T> T run(WriteTask<T> task) {
            return database.write(task).join();
        }

        void restart() {
            database.close();
            replica = new Replica(() -> id, true);
            database = Database.open(file, DatabaseOptions.DEFAULTS, replica);
        }

        void write(String... statements) {
            now = now.plusMillis(2);
            run(connection -> {
                replica.recorder().begin(now.plus(skew));
                for (String sql : statements) {
                    PlainSql.execute(connection, UserSql.of(connection, sql).sql());
                }
                return replica.recorder().finish();
            });
        }

        /** Returns what is left of an actor's versions here, as a fetch does. */
        List<Change> changesOf(Site author) {
            return database.read(connection -> {
                List<Change> changes = new ArrayList<>();
                try (ChangeReader reader = ChangeReader.of(connection, replica.tables())) {
                    for (long version = reader.nextSurviving(author.id, 1, 1 << 30);
                            version != 0;
                            version = reader.nextSurviving(author.id, version + 1, 1 << 30)) {
                        changes.addAll(
                                reader.read(author.id, version, 0, 1 << 30).changes());
                    }
                }
                return changes;
            });
        }

        void merge(List<Change> changes) {
            run(connection -> replica.merges().applyVersions(connection, changes));
        }

        List<String> rows(String select) {
            return database.read(connection -> PlainSql.list(
                    connection, select, row -> PlainSql.row(row).values().toString()));
        }

        long shares() {
            return rows("SELECT 1 FROM __corrosion_parked").size();
        }
    }

    @AfterEach
    void close() {
        sites.forEach(site -> site.database.close());
    }

    private void exchange() {
        List<List<Change>> written =
                sites.stream().map(site -> site.changesOf(site)).toList();
        sites.forEach(site -> written.forEach(site::merge));
    }

    private void assertEverywhere(String select, String... rows) {
        exchange();
        String records = "SELECT * FROM corrosion_changes WHERE cid <> '-1' ORDER BY 1, 2, 3";
        for (Site site : sites) {
            assertThat(site.rows(select)).containsExactly(rows);
            assertThat(site.rows(records)).isEqualTo(a.rows(records));
        }
    }

    @Test
    void addsUpEachFormOfAnIncrement() {
        List<String> forms = List.of(
                "UPDATE t SET n = n + 3",
                "UPDATE t SET n = 3 + n, s = 'y'",
                "UPDATE t AS x SET N = (x.\"n\" - 1) - (1 - 5)",
                "UPDATE t SET n = coalesce(n, 0) + 3",
                "UPDATE t SET (s, n) = ('z', n + 3)",
                "UPDATE t SET n = n + (SELECT count(*) + 1 FROM t)",
                "UPDATE t SET n = t.n + o.amount FROM (SELECT 3 AS amount) o",
                "INSERT INTO t (id, n) VALUES (1, 3) ON CONFLICT DO UPDATE SET n = t.n + excluded.n");
        long expected = 10;
        for (String form : forms) {
            a.write(form + " WHERE id = 1");
            b.write(form + " WHERE id = 1");
            expected += 6;
            assertEverywhere("SELECT n FROM t WHERE id = 1", "[" + expected + "]");
        }
    }

    @Test
    void addsToTheRowThatAJoinReadsAgain() {
        for (Site site : List.of(a, b)) {
            site.write("UPDATE t AS x SET n = p.n + 1 FROM t p WHERE p.s = 'x' AND x.id = p.id");
        }

        assertEverywhere("SELECT n FROM t WHERE id = 1", "[12]");
    }

    @Test
    void tellsAnIncrementFromTheWritesOfItsTriggers() {
        for (Site site : List.of(a, b)) {
            site.write(
                    "CREATE TRIGGER early BEFORE UPDATE OF n ON t WHEN __corrosion_recording() BEGIN"
                            + " UPDATE t SET r = 7 WHERE id = NEW.id; END",
                    "CREATE TRIGGER late AFTER UPDATE OF n ON t WHEN __corrosion_recording() BEGIN"
                            + " UPDATE t SET s = 'touched' WHERE id = NEW.id + 1; END",
                    "UPDATE t SET n = coalesce(n, 0) + (SELECT 1)");
        }

        assertEverywhere("SELECT n, r, s FROM t", "[12, 7.0, x]", "[2, 7.0, touched]");
    }

    @Test
    void takesAllElseForAnAssignment() {
        for (String set : List.of(
                "n = n + n",
                "n = 100 - n",
                "n = n * 2 + 1",
                "n = max(n - 1, 0)",
                "n = coalesce(n, 5) + 1",
                "n = n + 1, n = 7",
                "n = n - (SELECT min(m) FROM (SELECT n AS m FROM t)) + 1",
                "r = r + 1")) {
            a.write("UPDATE t SET " + set + " WHERE id = 1");
            b.write("UPDATE t SET " + set + " WHERE id = 1");
            assertEverywhere(
                    "SELECT n, r FROM t WHERE id = 1",
                    a.rows("SELECT n, r FROM t WHERE id = 1").get(0));
            assertThat(a.shares()).as(set).isZero();
        }
    }

    @Test
    void addsDecimalsExactlyAndNullAsZero() {
        a.write("UPDATE t SET d = coalesce(d, 0) + 0.1, n = ifnull(n, 0) + 1");
        b.write("UPDATE t SET d = coalesce(d, 0) + 0.204, n = n + 1");

        assertEverywhere("SELECT d, n FROM t", "[1.4, 12]", "[0.3, 1]");
    }

    @Test
    void addsUpUpsertsThatCreateACounter() {
        for (Site site : sites) {
            site.write(
                    "INSERT INTO counters VALUES ('a', 2), ('a', 3) ON CONFLICT DO UPDATE SET n = n + excluded.n",
                    "INSERT INTO counters (k) VALUES ('b') ON CONFLICT DO UPDATE SET n = n + 1",
                    "INSERT INTO counters SELECT 'c', 4 WHERE 1 ON CONFLICT DO UPDATE SET n = n + excluded.n",
                    "INSERT INTO counters VALUES ('d', 99) ON CONFLICT DO UPDATE SET n = n - 1",
                    "INSERT INTO t (id, n, d) VALUES (3, 98, 2) ON CONFLICT DO UPDATE SET n = n - excluded.d",
                    "INSERT OR IGNORE INTO counters VALUES ('e', 100)",
                    "UPDATE counters SET n = n + 1 WHERE k = 'e'");
        }

        assertEverywhere("SELECT * FROM counters ORDER BY k", "[a, 15]", "[b, 3]", "[c, 12]", "[d, 97]", "[e, 103]");
        assertEverywhere("SELECT n FROM t WHERE id = 3", "[94]");
    }

    @Test
    void letsNoIncrementsOvertakeALaterAssignmentWhateverTheClocksSay() {
        a.skew = Duration.ofHours(1);
        a.write("UPDATE t SET n = 500 WHERE id = 1");
        exchange();
        b.write("UPDATE t SET n = 0 WHERE id = 1", "UPDATE t SET n = n + 1 WHERE id = 1");
        for (int i = 0; i < 5; i++) {
            c.write("UPDATE t SET n = n + 1 WHERE id = 1");
        }

        assertEverywhere("SELECT n FROM t WHERE id = 1", "[1]");
        assertThat(sites).allMatch(site -> site.shares() == 1);
    }

    @Test
    void keepsOneShareForAnActorAndDropsItWithItsAssignmentOrRow() {
        for (String end : List.of("UPDATE t SET n = 0", "UPDATE t SET id = id + 10", "DELETE FROM t")) {
            for (int run = 0; run < 2; run++) {
                a.write("UPDATE t SET n = n + 1 WHERE id IN (1, 11)");
                b.write("UPDATE t SET n = n + 1 WHERE id IN (1, 11)");
                exchange();
                a.restart();
            }
            assertThat(sites).allMatch(site -> site.shares() == 2);
            assertEverywhere("SELECT n % 10 FROM t WHERE id IN (1, 11)", end.startsWith("DELETE") ? "[8]" : "[4]");
            c.write(end);
            exchange();
            assertThat(sites).as(end).allMatch(site -> site.shares() == 0);
        }
    }

    @Test
    void undoesTheShareOfAFailedStatement() {
        a.write("INSERT INTO stock VALUES ('a', x'00', 5, ''), ('b', x'00', 0, '')");
        exchange();
        a.run(connection -> {
            a.replica.recorder().begin(now);
            String sql = UserSql.of(connection, "UPDATE stock SET n = n - 1").sql();
            assertThatThrownBy(() -> PlainSql.execute(connection, sql)).hasMessageContaining("CHECK");
            return a.replica.recorder().finish();
        });
        b.write("UPDATE stock SET n = n + 1");

        assertEverywhere("SELECT n FROM stock ORDER BY a", "[6]", "[1]");
    }

    @Test
    void showsARowWhoseSumBreaksACheck() {
        a.write("INSERT INTO stock VALUES ('a', x'00', 1, '')");
        exchange();
        a.write("UPDATE stock SET n = n - 1");
        b.write("UPDATE stock SET n = n - 1");
        assertEverywhere("SELECT n FROM stock", "[-1]");

        c.write("UPDATE stock SET s = 'sold out'");
        assertEverywhere("SELECT n, s FROM stock", "[-1, sold out]");
        assertThatThrownBy(() -> a.write("UPDATE stock SET n = n - 1")).hasMessageContaining("CHECK");
    }

    @Test
    void letsTheLaterInsertWinAsAWholeButNotOverAnUpdate() {
        b.write("INSERT INTO t VALUES (3, 900, 5, 1, 'Coffee'), (4, 900, 5, 1, 'Coffee'), (5, 1, 1, 1, 'Tea')");
        b.write("UPDATE t SET s = 'Beans', n = n + 1 WHERE id = 4");
        a.write("INSERT INTO t VALUES (3, 200, 30, 0, 'Rice'), (4, 2000, 30, 0, 'Rice')");
        now = now.minusMillis(6); // the same millisecond as the first, so the actor decides
        c.write("INSERT INTO t VALUES (5, 0, 2, 0, 'Salt')");

        assertEverywhere("SELECT n, d, s FROM t WHERE id > 2", "[200, 30, Rice]", "[901, 30, Beans]", "[0, 2, Salt]");
    }

    /** The thousands of a value name the assignment on which it builds. */
    @Test
    void endsWithTheWinningAssignmentPlusItsIncrementsInRandomHistories() {
        for (int seed = 1; seed <= Integer.getInteger("increments.seeds", 4); seed++) {
            Random random = new Random(seed);
            String where = " WHERE id = " + (100 + seed);
            a.write("INSERT INTO t (id, n) VALUES (" + (100 + seed) + ", 0)");
            exchange();
            Map<Long, Long> added = new HashMap<>();
            List<List<Change>> inFlight = new ArrayList<>();
            for (int step = 1; step <= 40; step++) {
                Site site = sites.get(random.nextInt(3));
                site.skew = Duration.ofSeconds(random.nextInt(3));
                int action = random.nextInt(20);
                if (action == 0) {
                    site.write("UPDATE t SET n = " + step * 1000 + where);
                } else if (action < 10) {
                    long amount = random.nextInt(10);
                    site.write("UPDATE t SET n = n + " + amount + where);
                    added.merge(value(site, where) / 1000, amount, Long::sum);
                } else if (action < 14 || inFlight.isEmpty()) {
                    inFlight.add(site.changesOf(sites.get(random.nextInt(3))));
                } else {
                    site.merge(inFlight.get(random.nextInt(inFlight.size())));
                }
            }
            exchange();
            long assignment = value(a, where) / 1000;
            assertEverywhere(
                    "SELECT n FROM t" + where, "[" + (assignment * 1000 + added.getOrDefault(assignment, 0L)) + "]");
        }
    }

    private static long value(Site site, String where) {
        return site.database.read(connection -> PlainSql.number(connection, "SELECT n FROM t" + where));
    }
}
