package dev.corrosion.crdt.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.replica.ClockTables;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.ProgressHandler;

class RowReaderTest {

    private final Replica replica = new Replica(() -> new ActorId(new UUID(0, 1)));
    private final Database database;

    RowReaderTest(@TempDir Path directory) {
        database = Database.open(directory.resolve("data.db"), DatabaseOptions.DEFAULTS, replica);
        database.write(connection -> {
                    PlainSql.execute(
                            connection, "CREATE TABLE t (a TEXT NOT NULL, b INTEGER NOT NULL, v, PRIMARY KEY (a, b))");
                    replica.schema().adopt(connection, "t");
                    return true;
                })
                .join();
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void workOfAPageDoesNotGrowWithTheRowsBehindIt() {
        insert("a", 20);
        long few = database.read(RowReaderTest::stepsOfSecondPage);
        insert("b", 2000);
        long many = database.read(RowReaderTest::stepsOfSecondPage);

        assertThat(many).isLessThan(2 * few);
    }

    @Test
    void pagesHaveAllRowsWithAndWithoutRecords() {
        insert("a", 20);
        String records = ClockTables.rows(replica.tables().iterator().next().id());
        database.write(c -> PlainSql.update(c, "DELETE FROM " + records + " WHERE k1 IN (1, 6, 7, 8, 19, 20)"))
                .join();

        for (int size = 1; size <= 21; size++) {
            int maxRows = size;
            List<RowDigest> rows = database.read(connection -> {
                RowPage page = page(connection, RowKey.NONE, maxRows);
                List<RowDigest> all = new ArrayList<>(page.rows());
                while (!page.whole()) {
                    page = page(connection, page.read(), maxRows);
                    all.addAll(page.rows());
                }
                return all;
            });
            assertThat(rows).hasSize(20).doesNotHaveDuplicates();
        }
    }

    private void insert(String a, long rows) {
        database.write(connection -> {
                    replica.recorder().begin("1");
                    PlainSql.update(
                            connection,
                            "INSERT INTO t WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT ?)"
                                    + " SELECT ?, i, i FROM n",
                            rows,
                            a);
                    return replica.recorder().finish();
                })
                .join();
    }

    private static RowPage page(Connection connection, RowKey after, int rows) throws SQLException {
        return new RowReader(connection, Objects.requireNonNull(ComparedTable.read(connection, "t")))
                .page(new KeyRange(after, RowKey.NONE), Horizon.NONE, rows, Long.MAX_VALUE);
    }

    private static long stepsOfSecondPage(Connection connection) throws SQLException {
        RowKey after = page(connection, RowKey.NONE, 5).read();
        AtomicLong steps = new AtomicLong();
        ProgressHandler.setHandler(connection, 1, new ProgressHandler() {
            @Override
            protected int progress() {
                steps.incrementAndGet();
                return 0;
            }
        });
        assertThat(page(connection, after, 5).rows()).hasSize(5);
        ProgressHandler.clearHandler(connection);
        return steps.get();
    }
}
