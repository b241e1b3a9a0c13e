package dev.corrosion.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.LocalTransaction;
import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import java.nio.file.Path;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which rows and cells a version has touched. */
class TouchedRowsTest {

    private static final ActorId WRITER = new ActorId(new UUID(0, 1));

    private final Replica writer = new Replica(() -> WRITER);
    private final Replica reader = new Replica(() -> new ActorId(new UUID(0, 2)));
    private final Database written;
    private final Database read;

    TouchedRowsTest(@TempDir Path directory) {
        written = Database.open(directory.resolve("1.db"), DatabaseOptions.DEFAULTS, writer);
        read = Database.open(directory.resolve("2.db"), DatabaseOptions.DEFAULTS, reader);
        for (Replica replica : List.of(writer, reader)) {
            write(replica == writer ? written : read, replica, "CREATE TABLE t (id TEXT PRIMARY KEY NOT NULL, a, b)");
        }
        write(written, writer, "INSERT INTO t VALUES ('x', 1, 2)");
        write(written, writer, "UPDATE t SET b = 3");
    }

    @AfterEach
    void close() {
        written.close();
        read.close();
    }

    private static List<String> write(Database database, Replica replica, String sql) {
        List<TouchedRow> rows = new ArrayList<>();
        database.write(c -> {
                    replica.recorder().begin("1");
                    try (Statement statement = c.createStatement()) {
                        statement.executeUpdate(sql);
                    }
                    if (sql.startsWith("CREATE")) {
                        replica.schema().adopt(c, "t");
                    }
                    LocalTransaction done = replica.recorder().finish();
                    if (done.version() > 0) {
                        replica.recorder().rows(done, replica.recorder().changes(done, 1000), 3, rows::add);
                    }
                    return done;
                })
                .join();
        return describe(rows);
    }

    private List<String> merge(long version) {
        List<Change> changes = written.read(c -> AllChanges.of(c, writer.tables())).stream()
                .filter(change -> change.dbVersion() == version)
                .toList();
        assertThat(changes).isNotEmpty();
        return describe(read.write(c -> reader.merges().applyVersions(c, changes))
                .join()
                .rows());
    }

    private static List<String> describe(List<TouchedRow> rows) {
        return rows.stream()
                .map(row -> row.kind() + " " + row.key() + " " + new TreeSet<>(row.columns()) + " "
                        + new TreeMap<>(row.values()))
                .toList();
    }

    private List<String> write(String sql) {
        return write(written, writer, sql);
    }

    @Test
    void reportsCellForUpdateOfExistingRow() {
        merge(1);

        assertThat(merge(2)).containsExactly("UPDATED [x] [b] {b=3}");
        assertThat(merge(2)).isEmpty();
    }

    @Test
    void reportsRowForUpdateBeforeInsert() {
        assertThat(merge(2)).containsExactly("INSERTED [x] [b] {b=3}");
    }

    @Test
    void reportsRemainingCellsForInsertAfterUpdate() {
        merge(2);

        assertThat(merge(1)).containsExactly("UPDATED [x] [a] {a=1}");
    }

    @Test
    void treatsChangeOfSomeColumnsAsUpdate() {
        assertThat(write("UPDATE t SET a = NULL")).containsExactly("UPDATED [x] [a] {a=null}");
    }

    @Test
    void treatsChangeOfAllColumnsAsPossibleInsert() {
        assertThat(write("INSERT INTO t VALUES ('y', 1, 2), ('z', 1, 2); UPDATE t SET b = 4 WHERE id = 'y'"))
                .containsExactly("CREATED [y] [a, b] {a=1, b=4}", "CREATED [z] [a, b] {a=1, b=2}");
    }

    @Test
    void reportsDeletedAndRecreatedRow() {
        merge(1);

        assertThat(write("DELETE FROM t")).containsExactly("GONE [x] [] {}").isEqualTo(merge(3));
        assertThat(write("INSERT INTO t VALUES ('x', 5, 6)"))
                .containsExactly("INSERTED [x] [a, b] {a=5, b=6}")
                .isEqualTo(merge(4));
    }

    @Test
    void leavesOutValuesOfLargeVersionAndStopsAfterTheLimit() {
        assertThat(write("INSERT INTO t SELECT 'k' || value, zeroblob(500), 0 FROM json_each('[1,2,3,4,5,6]')"))
                .hasSize(4)
                .startsWith("CREATED [k1] [a, b] {}");
    }
}
