package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.SyncState.Phase;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.store.file.DatabaseLock;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real threads of a node whose disk does not answer. */
class SilentDiskTest {

    private static final Statement INSERT = Statement.of("INSERT INTO t VALUES (1, 1)");

    private final Path directory;

    SilentDiskTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private Corrosion open(String name, String... seeds) {
        CorrosionOptions options = CorrosionOptions.builder()
                .database(directory.resolve(name))
                .port(0)
                .bootstrap(List.of(seeds))
                .schema("CREATE TABLE t (k INTEGER PRIMARY KEY, v);")
                .build();
        return CorrosionNode.open(options, SnapshotPolicy.NEVER, new TestHost(Clock.systemUTC()));
    }

    @Test
    @Tag("medium")
    void reportsWhileReadsBlockAndRecovers() {
        try (Corrosion node = open("a.db")) {
            FailingDisk.whileReadsBlock(node, () -> {
                assertThat(node.status().tables()).contains("t");
                await().until(() -> node.syncState().phase() == Phase.UNWRITABLE);
                assertThat(node.status().problems()).singleElement().asString().contains("does not answer");
                assertThat(node.operations().metrics()).isNotEmpty();
                assertThatThrownBy(() -> node.write(INSERT)).hasMessageContaining("nothing was written");
            });

            await().until(() -> node.status().problems().isEmpty());
            node.write(INSERT);
        }
    }

    @Test
    @Tag("long")
    void waitsForTheLastWriteWhileOtherFlushesComplete() {
        CorrosionOptions options = CorrosionOptions.builder()
                .database(directory.resolve("a.db"))
                .port(0)
                .schema("CREATE TABLE t (k INTEGER PRIMARY KEY, v);")
                .build();
        try (Corrosion node = Corrosion.open(options)) {
            CompletableFuture<Boolean> gaveUp = new CompletableFuture<>();
            FailingDisk.whileProbesBlock(node, () -> {
                Future<Boolean> waiting = gaveUp.completeAsync(
                        () -> NodeInternals.of(node)
                                .unlessDiskStalls(DiskWait.LAST_WRITE, () -> node.write(INSERT))
                                .isPresent(),
                        task -> new Thread(task).start());
                await().during(Duration.ofSeconds(5))
                        .failFast("the node has given up", (Callable<Boolean>) waiting::isDone)
                        .until(() -> node.write(Statement.of("REPLACE INTO t VALUES (2, random())")) != null);
            });

            assertThat(gaveUp.join()).isFalse();
        }
    }

    @Test
    @Tag("medium")
    void takesPartInTheClusterWhileItsLogBlocks() {
        try (Corrosion node = open("a.db")) {
            String seed = "127.0.0.1:" + node.status().address().getPort();
            node.write(INSERT);
            try (Corrosion other = open("b.db", seed);
                    BlockedLog log = new BlockedLog()) {
                await().until(() -> other.query(Statement.of("SELECT k FROM t")).size() == 1);
                FailingDisk.whileStalled(node, () -> {
                    assertThat(NodeInternals.of(node)
                                    .submit(CallOrigin.APPLICATION, List.of(Statement.of("DELETE FROM t"))))
                            .isNotDone();
                    await().until(() -> MemberQuery.unwritable(other).contains(node.actorId()));
                    try (Corrosion third = open("c.db", seed)) {
                        await().until(() -> node.status().members().size() == 2);
                        await().until(() -> MemberQuery.unwritable(third).contains(node.actorId()));
                        await().until(log::isBlocking);
                    }
                });
            }
        }
    }

    @Test
    @SuppressWarnings("try") // the test closes the node itself
    @Tag("long")
    void servesItsVersionsAndStopsWhileACommitBlocks() {
        try (Corrosion node = open("a.db")) {
            node.write(INSERT);
            FailingDisk.whileStalled(node, () -> {
                assertThat(NodeInternals.of(node)
                                .submit(CallOrigin.APPLICATION, List.of(Statement.of("DELETE FROM t"))))
                        .isNotDone();
                try (Corrosion other =
                        open("b.db", "127.0.0.1:" + node.status().address().getPort())) {
                    await().until(() -> !node.status().members().isEmpty());
                    node.close();
                    assertThat(other.query(Statement.of("SELECT k FROM t"))).hasSize(1);
                }
            });
        }
        await().until(() -> !DatabaseLock.isTaken(directory.resolve("a.db")));
    }
}
