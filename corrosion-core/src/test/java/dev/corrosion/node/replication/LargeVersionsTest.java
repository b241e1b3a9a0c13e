package dev.corrosion.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.VirtualEventLoop;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Function;

/** Large versions are merged in sets, and row by row if that fails. */
class LargeVersionsTest {

    private static final ActorId SELF = new ActorId(new UUID(0, 1));
    private static final ActorId PEER = new ActorId(new UUID(0, 2));
    private static final ActorId OTHER = new ActorId(new UUID(0, 3));
    private static final int ROWS = 600;

    private final Replica replica = new Replica(() -> SELF);
    private final AtomicInteger statements = new AtomicInteger();
    private final Database database;
    private final Applier applier;
    private final ApplyQueue queue;

    LargeVersionsTest(@TempDir Path directory) {
        database = Database.open(directory.resolve("data.db"), DatabaseOptions.DEFAULTS, replica);
        Ledger ledger = database.writeInternal(connection -> {
                    // SQLite calls a deterministic function without arguments once for each statement.
                    Function.create(
                            connection,
                            "counted",
                            new Function() {
                                @Override
                                protected void xFunc() throws SQLException {
                                    statements.incrementAndGet();
                                    result(0);
                                }
                            },
                            0,
                            Function.FLAG_DETERMINISTIC);
                    PlainSql.execute(connection, "CREATE TABLE t (id TEXT PRIMARY KEY, a CHECK (a >= counted()), b)");
                    replica.schema().adopt(connection, "t");
                    Ledger.createTables(connection);
                    PartialVersions.createTable(connection);
                    return Ledger.load(connection, SELF, 0);
                })
                .join();
        applier = new Applier(
                replica,
                ledger,
                new NodeCounters(System::nanoTime),
                new OutdatedListener(() -> {}),
                received -> true,
                new PriorityTables(),
                Clock.systemUTC());
        queue = new ApplyQueue(database, applier, new VirtualEventLoop(), new PriorityTables(), received -> true);
    }

    @AfterEach
    void close() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {77, 2 * ROWS})
    void oneStatementWritesAllRows(int partSize) {
        receive(inserts(PEER, 1, 0, ROWS), partSize);
        receive(updates(ROWS), partSize);

        assertThat(number("SELECT count(*) FROM t WHERE a = 2 AND b = 1")).isEqualTo(ROWS);
        assertThat(statements).hasValue(2);
        assertThat(number("PRAGMA __corrosion_staging.freelist_count")).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {77, 2 * ROWS})
    void updateWaitsForOneMissingInsert(int partSize) {
        receive(inserts(PEER, 1, 0, ROWS), partSize);

        receive(updates(ROWS + 1), partSize);
        queue.submit(new ApplyEvent.Tick()).settled().join();
        assertThat(number("SELECT count(*) FROM t WHERE a = 2")).isZero();

        receive(inserts(OTHER, 1, ROWS, 1), partSize);
        // A version in stored parts is not examined again before a comparison.
        queue.submit(new ApplyEvent.Compared(1, PEER, Map.of(PEER, RangeSet.EMPTY.plus(2, 2)), true))
                .settled()
                .join();
        assertThat(number("SELECT count(*) FROM t WHERE a = 2 AND b = 1")).isEqualTo(ROWS + 1);
    }

    @Test
    void laterVacuumKeepsTheModeOfTheFile() {
        receive(inserts(PEER, 1, 0, ROWS), ROWS);

        database.writeInternal(connection -> {
                    PlainSql.execute(connection, List.of("COMMIT", "VACUUM", "BEGIN"));
                    return true;
                })
                .join();

        assertThat(number("PRAGMA auto_vacuum")).isZero();
    }

    @Test
    void refusedRowIsHiddenAlone() {
        receive(inserts(PEER, 1, 0, ROWS), ROWS);
        List<Change> updates = new ArrayList<>(updates(ROWS));
        updates.set(300, new Change("t", key(300), "a", -1L, 2, 2, PEER, 1, 300, "2"));

        receive(updates, ROWS);

        assertThat(number("SELECT count(*) FROM t WHERE a = 2")).isEqualTo(ROWS - 1);
        assertThat(number("SELECT count(*) FROM __corrosion_hidden")).isOne();
    }

    @Test
    void malformedKeyRejectsTheWholeVersion() {
        List<Change> inserts = inserts(PEER, 1, 0, ROWS);
        inserts.add(new Change("t", new byte[] {9}, "a", 1L, 1, 1, PEER, 1, 2 * ROWS, "1"));

        receive(inserts, ROWS);

        assertThat(number("SELECT count(*) FROM t")).isZero();
        assertThat(applier.rejections()).hasSize(1);
    }

    @Test
    void mergesRowByRowIfSqliteHasNoRoomForASet() {
        receive(inserts(PEER, 1, 0, ROWS), ROWS);
        number("PRAGMA __corrosion_staging.max_page_count = 5");

        receive(inserts(PEER, 2, ROWS, ROWS), ROWS);

        assertThat(number("SELECT count(*) FROM t")).isEqualTo(2 * ROWS);
        assertThat(statements).hasValue(1 + ROWS);
        assertThat(number("SELECT count(*) FROM temp.sqlite_schema WHERE type = 'table'"))
                .isZero();
        assertThat(database.diskError()).isEmpty();
    }

    @Test
    void cacheIsLargerOnlyDuringALargeTransaction() {
        long usual = number("PRAGMA cache_size");

        long during = database.write(connection -> {
                    replica.recorder().begin("1");
                    PlainSql.execute(
                            connection,
                            "INSERT INTO t WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 11000) SELECT i, i, i FROM n");
                    assertThat(PlainSql.number(connection, "SELECT changes()")).isEqualTo(11_000);
                    replica.recorder().finish();
                    return PlainSql.number(connection, "PRAGMA cache_size");
                })
                .join();

        assertThat(-during).isGreaterThan(-usual);
        assertThat(number("PRAGMA cache_size")).isEqualTo(usual);
    }

    private static List<Change> inserts(ActorId author, long version, int from, int rows) {
        List<Change> changes = new ArrayList<>();
        for (int seq = 0; seq < 2 * rows; seq++) {
            changes.add(new Change(
                    "t", key(from + seq / 2), seq % 2 == 0 ? "a" : "b", 1L, 1, version, author, 1, seq, "1"));
        }
        return changes;
    }

    private static List<Change> updates(int rows) {
        return IntStream.range(0, rows)
                .mapToObj(i -> new Change("t", key(i), "a", 2L, 2, 2, PEER, 1, i, "2"))
                .toList();
    }

    private static byte[] key(int row) {
        return PackedKey.pack(List.of("row " + row));
    }

    private void receive(List<Change> version, int partSize) {
        Change first = version.get(0);
        for (int from = 0; from < version.size(); from += partSize) {
            int to = Math.min(version.size(), from + partSize);
            VersionPart part = new VersionPart(
                    first.site(), first.dbVersion(), from, to - 1, to == version.size(), version.subList(from, to));
            queue.submit(new ReceivedVersions(first.site(), new Changes(List.of(part)), null))
                    .settled()
                    .join();
        }
    }

    private long number(String sql) {
        return database.writeInternal(connection -> PlainSql.number(connection, sql))
                .join();
    }
}
