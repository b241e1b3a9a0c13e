package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.store.DiskDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the check of a start reads, for a file that fits into its cache and for one that does not. */
@Tag("long")
@Needs(Capability.PROC)
class StartAfterKillTest {

    private static final int BATCH = 10_000;

    @ParameterizedTest
    @ValueSource(ints = {40_000, 400_000})
    void readsAtMostThreeTimesTheFile(int rows, @TempDir Path directory) throws IOException {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion node = cluster.start("a");
            for (int from = 0; from < rows; from += BATCH) {
                node.write(Statement.of(
                        "WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n LIMIT ?) INSERT INTO todo (id, title)"
                                + " SELECT printf('%036d', i * 2654435761 % 4294967296), hex(zeroblob(30)) FROM n",
                        from, BATCH));
            }
            cluster.stop(node);
            node = cluster.start("a");
            TestCluster.add(node, "in the WAL");
            TestCluster.awaitFlushed(node);
            Path killed = cluster.database("killed");
            Files.createDirectories(killed.resolveSibling(""));
            for (String suffix : List.of(".actor", "", "-wal")) {
                Files.copy(DiskDamage.beside(cluster.database("a"), suffix), DiskDamage.beside(killed, suffix));
            }
            cluster.stop(node);

            long before = bytesRead();
            cluster.start("killed");

            assertThat(bytesRead() - before).isBetween(Files.size(killed) / 2, 3 * Files.size(killed));
        }
    }

    /** The check runs on the thread that opens the node. */
    private static long bytesRead() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/thread-self/io")).get(0).replace("rchar: ", ""));
    }
}
