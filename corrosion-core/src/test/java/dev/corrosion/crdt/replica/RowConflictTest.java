package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.Conflict;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.compare.ComparedTable;
import dev.corrosion.crdt.compare.RowReader;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.WriteTask;
import dev.corrosion.store.file.FileCheck;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.UserSql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Conflicts and broken sums on databases that get changes in the order of the test. */
class RowConflictTest {

    private final Path directory;
    private final List<Site> sites = new ArrayList<>();
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private final Site a;
    private final Site b;
    private final Site c;

    RowConflictTest(@TempDir Path directory) {
        this.directory = directory;
        a = new Site(1);
        b = new Site(2);
        c = new Site(3);
        List<Change> insert = a.write("INSERT INTO t VALUES (1, 1, 'x')");
        b.merge(insert);
        c.merge(insert);
    }

    private final class Site {
        private final Replica replica;
        private final Database database;

        Site(int number) {
            replica = new Replica(() -> new ActorId(new UUID(0, number)));
            database = Database.open(directory.resolve(number + ".db"), DatabaseOptions.DEFAULTS, replica);
            sites.add(this);
            run(connection -> {
                PlainSql.execute(
                        connection, "CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER CHECK (n >= 0), s TEXT)");
                replica.schema().adopt(connection, "t");
                return true;
            });
        }

        <T> T run(WriteTask<T> task) {
            return database.write(task).join();
        }

        List<Change> write(String sql) {
            now = now.plusMillis(2);
            return run(connection -> {
                replica.recorder().begin(now);
                PlainSql.execute(connection, UserSql.of(connection, sql).sql());
                return replica.recorder()
                        .changes(replica.recorder().finish(), 1 << 20)
                        .changes();
            });
        }

        List<Conflict.Kind> merge(List<Change> changes) {
            return run(connection -> {
                List<Conflict.Kind> found = new ArrayList<>();
                replica.merges().applyWithoutSums(connection, changes, conflict -> found.add(conflict.kind()));
                replica.merges().applySums();
                return found;
            });
        }

        RowState row(Connection connection) throws SQLException {
            return new RowReader(connection, Objects.requireNonNull(ComparedTable.read(connection, "t")))
                    .row(new RowKey(PackedKey.pack(List.of(1L))));
        }
    }

    @AfterEach
    void close() {
        sites.forEach(site -> site.database.close());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UPDATE t SET s = 'a'   | UPDATE t SET s = 'c'   | UPDATE t SET s = 'b'
            UPDATE t SET s = 'a'   | UPDATE t SET s = 'c'   | DELETE FROM t
            UPDATE t SET s = 'a'   | DELETE FROM t          | INSERT INTO t (id) VALUES (1)
            UPDATE t SET n = n + 1 | UPDATE t SET n = n + 1 | UPDATE t SET n = 0
            UPDATE t SET n = 5     | UPDATE t SET n = n + 1 | UPDATE t SET n = n + 1
            """)
    void lateChangeThatAThirdNodeHadSeenIsNoConflict(String late, String onC, String onB) {
        List<Change> delayed = a.write(late);
        c.merge(delayed);
        assertThat(b.merge(c.write(onC))).isEmpty();
        b.write(onB);

        assertThat(b.merge(delayed)).isEmpty();
    }

    @Test
    void remembersTheThirdNodeAfterManyOtherRows() {
        List<Change> delayed = a.write("UPDATE t SET s = 'a'");
        c.merge(delayed);
        b.merge(c.write("UPDATE t SET s = 'c'"));
        b.merge(c.write("WITH RECURSIVE n(i) AS (VALUES (2) UNION ALL SELECT i + 1 FROM n WHERE i < 4000)"
                + " INSERT INTO t (id) SELECT i FROM n"));
        b.write("UPDATE t SET s = 'b' WHERE id = 1");

        assertThat(b.merge(delayed)).isEmpty();
    }

    @Test
    void lateChangeThatNobodyHadSeenIsAConflict() {
        List<Change> delayed = a.write("UPDATE t SET s = 'a'");
        b.merge(c.write("UPDATE t SET n = 9"));
        b.write("UPDATE t SET s = 'b'");

        assertThat(b.merge(delayed)).containsExactly(Conflict.Kind.ASSIGNMENT);
    }

    /** Returns changes as they are when a node has recorded them again. */
    private static List<Change> again(List<Change> changes, long counted, UnaryOperator<String> ts) {
        ActorId other = new ActorId(new UUID(0, 9));
        return changes.stream()
                .map(c -> new Change(
                        c.table(),
                        c.pk(),
                        c.cid(),
                        c.val(),
                        c.colVersion() + counted,
                        1,
                        other,
                        c.cl(),
                        c.seq(),
                        ts.apply(c.ts())))
                .toList();
    }

    @Test
    void rowThatIsRecordedAgainIsNoConflict() {
        List<Change> insert = a.write("INSERT INTO t VALUES (2, 1, 'x')");
        List<Change> update = a.write("UPDATE t SET s = 'a' WHERE id = 2");
        b.merge(insert);
        b.merge(update);
        b.write("UPDATE t SET s = 'b' WHERE id = 2");
        String later = String.valueOf(now.plusSeconds(1).toEpochMilli());

        assertThat(b.merge(again(insert, 0, ts -> ts))).as("V10").isEmpty();
        assertThat(b.merge(again(update, 0, ts -> ts))).as("V10").isEmpty();
        assertThat(b.merge(again(insert, 0, ts -> later + "/1/r1"))).as("G5").isEmpty();
        assertThat(b.merge(again(update, 1, ts -> later))).as("N7").isEmpty();
    }

    private void oversell() {
        List<Change> sale = a.write("UPDATE t SET n = n - 1");
        b.write("UPDATE t SET n = n - 1");
        b.merge(sale);
    }

    @Test
    void repairWritesAndListsABrokenSum() {
        oversell();
        RowState broken = b.run(b::row);

        c.run(connection -> {
            c.replica.merges().repair(connection, "t", c.row(connection), broken);
            return true;
        });

        assertThat(c.<RowState>run(c::row)).isEqualTo(broken);
        assertThat(c.replica.merges().broken().warnings())
                .singleElement()
                .asString()
                .contains("n >= 0", "(1)");
    }

    @Test
    void brokenSumIsNoDamage() throws SQLException {
        oversell();
        Path copy = directory.resolve("copy.db");

        try (Connection connection = DatabaseBackup.openForCopy(b.database.file())) {
            assertThat(FileCheck.find(connection, true)).isEmpty();
            DatabaseBackup.vacuumInto(connection, copy);
        }

        assertThat(DatabaseBackup.verify(copy, (done, all) -> true)).isEmpty();
    }

    @Test
    void sharesOfADroppedTableBringNoRowBack() {
        oversell();

        long rows = b.run(connection -> {
            b.replica.schema().drop(connection, "t");
            PlainSql.execute(connection, List.of("DROP TABLE t", "CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER)"));
            b.replica.schema().adopt(connection, "t");
            return PlainSql.number(connection, "SELECT count(*) FROM t");
        });

        assertThat(rows).isZero();
        assertThat(b.replica.merges().broken().warnings()).isEmpty();
    }
}
