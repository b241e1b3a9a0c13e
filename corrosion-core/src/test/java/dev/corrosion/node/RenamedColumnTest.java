package dev.corrosion.node;

import static dev.corrosion.node.TestCluster.awaitCluster;
import static dev.corrosion.node.TestCluster.awaitSameVersions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes of the releases before and after the rename in the manual. */
@Tag("medium")
class RenamedColumnTest {

    private static final String BEFORE = "CREATE TABLE owners (id TEXT PRIMARY KEY, telephone TEXT);";

    private final TestCluster cluster;
    private final String after;

    RenamedColumnTest(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory);
        String page = Files.readString(Path.of("../docs/guides/changing-tables.md"));
        int start = page.indexOf("CREATE TABLE", page.indexOf("## Rename a column"));
        after = page.substring(start, page.indexOf("```", start));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Corrosion start(String node, String schema) {
        CorrosionOptions.Builder options = cluster.withoutSchema(node, TestCluster.NO_SECRET);
        return cluster.start(options.application(node.replaceAll("\\d", "")).schema(schema), SnapshotPolicy.NEVER);
    }

    private static void awaitRows(Corrosion node, String sql, String rows) {
        await().ignoreException(CorrosionException.class)
                .untilAsserted(
                        () -> assertThat(text(node.query(Statement.of(sql)))).isEqualTo(rows));
    }

    private static String text(List<Row> rows) {
        return rows.stream().map(row -> row.values().toString()).collect(Collectors.joining());
    }

    @Test
    void otherApplicationReadsFirstName() {
        Corrosion clinic = start("clinic", after);
        Corrosion reports = start("reports", "");

        clinic.write(Statement.of("INSERT INTO owners (id, phone) VALUES ('a', '030')"));

        awaitRows(reports, "SELECT telephone FROM owners", "[030]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void verificationComparesAndRepairsColumn(boolean tampersWithRenamed) {
        Corrosion older = start("clinic1", BEFORE);
        Corrosion newer = start(
                "clinic2", after.replace("id TEXT PRIMARY KEY,", "k TEXT PRIMARY KEY, -- @corrosion renamed-from id"));
        awaitCluster(older, newer);
        older.write(Statement.of("INSERT INTO owners VALUES ('a', '030'), ('b', '040')"));
        awaitSameVersions(older, newer);
        Tampering.execute(
                cluster.database(tampersWithRenamed ? "clinic2" : "clinic1"),
                "UPDATE owners SET " + (tampersWithRenamed ? "phone" : "telephone") + " = '0' WHERE rowid = 1");

        NodeStatus.Verification found = Verifications.run(newer, older).get(0);

        assertThat(found.note()).isEmpty();
        assertThat(found.repaired()).isEqualTo(1);
        awaitRows(older, "SELECT telephone FROM owners", "[030][040]");
        awaitRows(newer, "SELECT phone FROM owners", "[030][040]");
        assertThat(Verifications.run(older, newer).get(0).diverged()).isZero();
    }

    @Test
    void foreignKeyFollowsRenamedKey() {
        String pets = "CREATE TABLE pets (name TEXT PRIMARY KEY, owner TEXT REFERENCES owners (id) ON DELETE CASCADE);";
        Corrosion first = start("clinic", BEFORE + pets);
        first.write(
                Statement.of("INSERT INTO owners (id) VALUES ('a')"),
                Statement.of("INSERT INTO pets VALUES ('Rex', 'a')"));
        cluster.stop(first);

        Corrosion node = start(
                "clinic",
                BEFORE.replace("id TEXT", "k /* @corrosion renamed-from id */ TEXT")
                        + pets.replace("(id)", "(k)")
                                .replace("owner TEXT", "holder /* @corrosion renamed-from owner */ TEXT"));

        assertThatThrownBy(() -> node.write(Statement.of("UPDATE pets SET holder = 'b'")))
                .hasMessageContaining("FOREIGN KEY");
        node.write(Statement.of("DELETE FROM owners WHERE k = 'a'"));
        assertThat(node.query(Statement.of("SELECT * FROM pets"))).isEmpty();
    }
}
