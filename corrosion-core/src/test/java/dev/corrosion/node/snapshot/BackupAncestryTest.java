package dev.corrosion.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generations begin only with more than 1000 actors, so these tests write them and further actors into copies of a backup. */
class BackupAncestryTest {

    private final Path directory;
    private final Path original;
    private int copies;

    BackupAncestryTest(@TempDir Path directory) {
        this.directory = directory;
        this.original = backUpNewCluster("shop");
    }

    private Path backUpNewCluster(String name) {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve(name).resolve("corrosion.db"))
                .schema("CREATE TABLE t (k INTEGER PRIMARY KEY NOT NULL);")
                .port(0)
                .build())) {
            node.write(Statement.of("INSERT INTO t VALUES (1)"));
            return node.backup(directory.resolve(name + ".db")).file();
        }
    }

    private Path copy(Path source, int generation, int... actors) throws IOException, SQLException {
        Path copy = Files.copy(source, directory.resolve("copy" + copies++ + ".db"));
        change(copy, "INSERT INTO __corrosion_horizon VALUES (zeroblob(16), " + generation + ")");
        for (int actor : actors) {
            change(copy, "INSERT INTO __corrosion_heads VALUES (x'" + ("0" + actor).repeat(16) + "', 5)");
        }
        return copy;
    }

    private static void change(Path file, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            PlainSql.execute(connection, sql);
        }
    }

    private static List<Path> ancestors(Path backup, Path... older) {
        return BackupAncestry.of(backup, List.of(older)).ancestors();
    }

    @Test
    void descendsFromABackupWhoseActorsItHasHadTheTimeToForget() throws IOException, SQLException {
        Path weekAgo = copy(original, 1, 1, 2);

        assertThat(ancestors(copy(original, 8, 3), weekAgo)).containsExactly(weekAgo);
    }

    @Test
    void descendsFromABackupThatHadMarkedTheForgottenActorAsGone() throws IOException, SQLException {
        Path yesterday = copy(original, 4, 1);
        change(yesterday, "INSERT INTO __corrosion_floor VALUES ('__corrosion_@AQEBAQEBAQEBAQEBAQEBAQ', 2)");

        assertThat(ancestors(copy(original, 5), yesterday)).containsExactly(yesterday);
    }

    @Test
    void doesNotTakeActorsThatItHasNeverKnownForForgottenOnes() throws IOException, SQLException {
        Path afterTheRestoredOne = copy(original, 1, 1);

        assertThat(ancestors(copy(original, 2), afterTheRestoredOne)).isEmpty();
        assertThat(ancestors(copy(original, 20), afterTheRestoredOne)).isEmpty();
    }

    @Test
    void neverDescendsFromAnotherClusterHoweverMuchItHasForgotten() throws IOException, SQLException {
        assertThat(ancestors(copy(original, 20), backUpNewCluster("billing"))).isEmpty();
    }

    @Test
    void descendsThroughANewerBackupIfNoActorOfTheOlderIsLeft() throws IOException, SQLException {
        Path empty = Files.copy(original, directory.resolve("empty.db"));
        change(empty, "UPDATE __corrosion_meta SET value = 0 WHERE name = 'version'");
        change(empty, "DELETE FROM __corrosion_1_row");
        Path oldest = copy(empty, 1, 1);
        Path middle = copy(empty, 5, 1, 2);
        Path newest = copy(empty, 9, 2, 3);

        assertThat(ancestors(newest, oldest)).isEmpty();
        assertThat(ancestors(newest, middle, oldest)).containsExactly(middle, oldest);
    }

    @Test
    void descendsFromABackupOnceItHasCaughtUpWithIt() throws IOException, SQLException {
        Path ofAnotherNode = copy(original, 1, 1);

        assertThat(ancestors(copy(original, 1), ofAnotherNode)).isEmpty();
        assertThat(ancestors(copy(original, 1, 1), ofAnotherNode)).containsExactly(ofAnotherNode);
        assertThat(ancestors(copy(original, 9), ofAnotherNode)).containsExactly(ofAnotherNode);
    }
}
