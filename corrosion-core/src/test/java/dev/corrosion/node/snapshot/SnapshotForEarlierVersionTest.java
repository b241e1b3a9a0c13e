package dev.corrosion.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.replica.AllChanges;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.Statements;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotForEarlierVersionTest {

    private static CorrosionOptions.Builder options(Path file) {
        return CorrosionOptions.builder().database(file).host("127.0.0.1").port(0);
    }

    @Test
    void hasParkedChangesInPlaceOfKeptTables(@TempDir Path directory) throws SQLException {
        Path file = directory.resolve("snapshot.db");
        try (Corrosion owner = Corrosion.open(options(directory.resolve("a.db"))
                .schema("CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT)")
                .build())) {
            owner.write(Statement.of("INSERT INTO t VALUES (1, 'tea')"));
            List<String> seeds = List.of("127.0.0.1:" + owner.status().address().getPort());
            try (Corrosion keeper = Corrosion.open(
                    options(directory.resolve("b.db")).bootstrap(seeds).build())) {
                await().ignoreException(CorrosionException.class)
                        .until(() ->
                                !keeper.query(Statement.of("SELECT * FROM t")).isEmpty());
                keeper.backup(file);
            }
        }

        SnapshotDatabase.parkKeptTables(file);

        try (Connection snapshot = DatabaseBackup.openExclusive(file)) {
            assertThat(Statements.query(snapshot, Statement.of("SELECT 1 FROM sqlite_schema WHERE name = 't'")))
                    .isEmpty();
            assertThat(AllChanges.of(snapshot, List.of()))
                    .extracting(Change::val)
                    .containsExactly("tea");
        }
    }
}
