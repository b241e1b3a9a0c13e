package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.store.DiskDamage;
import dev.corrosion.store.sqlite.SizeLimits;
import dev.corrosion.subscription.journal.Journal;
import dev.corrosion.subscription.journal.JournalSettings;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The operating system fails the reads of intact files for a while. The nodes run in a JVM whose {@code pread} is replaced. */
@Tag("medium")
@Needs({Capability.PROC, Capability.C_COMPILER})
class FailingReadsTest {

    private static final String EIO = "5";
    private static final String ETIMEDOUT = "110";

    @Test
    void loneNodeGoesOnWhenReadsWorkAgain(@TempDir Path directory) throws Exception {
        run(directory, "query", "write", "journal", "start");
    }

    @Test
    @Tag("long")
    void nodeWithAPeerIsNotReopened(@TempDir Path directory) throws Exception {
        run(directory, "peer", "query", "write", "timeout");
    }

    @Test
    @Tag("long")
    void checkpointAndCarryOverLoseNothing(@TempDir Path directory) throws Exception {
        run(directory, "checkpoint", "stop", "query", "carry");
    }

    private static void run(Path directory, String... steps) throws Exception {
        Path source = directory.resolve("failing-reads.c");
        // The temporary directory may be in a file system from which nothing can be loaded.
        Path library = Files.createTempFile(Path.of("target").toAbsolutePath(), "failing-reads", ".so");
        try (InputStream code = FailingReadsTest.class.getResourceAsStream("failing-reads.c")) {
            Files.copy(Objects.requireNonNull(code), source);
            succeeds(new ProcessBuilder("cc", "-shared", "-fPIC", "-o", library.toString(), source.toString()));
            ProcessBuilder jvm =
                    new ProcessBuilder(TestJvm.command(FailingReadsTest.class.getName(), String.join(",", steps)));
            jvm.environment()
                    .put(
                            "LD_PRELOAD",
                            Path.of("target").resolve(library.getFileName()).toString());
            jvm.environment().put("FAILING_READS", directory.resolve("errno").toString());
            succeeds(jvm);
        } finally {
            Files.deleteIfExists(library);
        }
    }

    private static void succeeds(ProcessBuilder command) throws Exception {
        Process process = command.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private static Path errno() {
        return Path.of(Objects.requireNonNull(System.getenv("FAILING_READS")));
    }

    private static void failReads(String code) throws IOException {
        Files.createSymbolicLink(errno(), Path.of(code));
    }

    public static void main(String[] arguments) throws Exception {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(2));
        try (TestCluster cluster = new TestCluster(errno().resolveSibling(""))) {
            Corrosion first = cluster.start("a");
            TestCluster.add(first, "kept");
            cluster.stop(first);
            for (String step : arguments[0].split(",", -1)) {
                Corrosion node =
                        step.equals("start") ? startWhileReadsFail(cluster) : cluster.start("a"); // with empty caches
                Runnable write = () -> node.write(Statement.of("UPDATE todo SET done = done + 1"));
                switch (step) {
                    case "peer" ->
                        TestCluster.awaitCluster(
                                node,
                                cluster.start(cluster.options("b", null).database(errno().resolveSibling("peer.db"))));
                    case "query" -> outlasts(node, EIO, () -> TestCluster.todos(node));
                    case "write" -> outlasts(node, EIO, write);
                    case "timeout" -> outlasts(node, ETIMEDOUT, write);
                    case "journal" -> keepsJournal(node);
                    case "checkpoint" -> outlastsCheckpoint(node);
                    case "stop" -> {
                        node.write(Statement.of("UPDATE todo SET title = 'in the WAL'"));
                        failReads(EIO);
                        cluster.stop(node);
                        Files.delete(errno());
                        Corrosion next = cluster.start("a");
                        assertThat(next.query(Statement.of("SELECT 1 FROM todo WHERE title = 'in the WAL'")))
                                .hasSize(1);
                        cluster.stop(next);
                        continue;
                    }
                    case "carry" -> {
                        carriesOver(cluster, node);
                        continue;
                    }
                    default -> {}
                }
                write.run();
                assertThat(TestCluster.todos(node)).hasSize(1);
                assertThat(node.actorId()).isEqualTo(first.actorId());
                cluster.stop(node);
            }
        }
    }

    private static void outlasts(Corrosion node, String code, Runnable statement) throws IOException {
        AtomicBoolean reopened = new AtomicBoolean();
        ((NodeInternals) node).supervise(() -> reopened.set(true), () -> false);
        failReads(code);
        assertThatThrownBy(statement::run).isInstanceOf(CorrosionException.class);
        await().until(() -> !node.syncState().isReady());
        assertThat(String.join("\n", node.status().problems()))
                .contains("cannot be read")
                .doesNotContain("restore", "restart");

        Files.delete(errno());

        await().until(() ->
                node.syncState().isReady() && node.status().problems().isEmpty());
        assertThat(reopened).isFalse();
    }

    /** The writer has its pages in the cache, so only the checkpoint reads the WAL. */
    private static void outlastsCheckpoint(Corrosion node) throws IOException {
        Statement write =
                Statement.of("UPDATE todo SET done = done + 1, title = replace(hex(zeroblob(20000)), '0', done % 10)");
        node.write(write);
        node.write(write);
        failReads(EIO + " corrosion.db-wal");
        Path wal = errno().resolveSibling("a/corrosion.db-wal");
        long done = 2;
        while (Files.size(wal) < SizeLimits.WAL_STEP_BYTES + (200 << 10)
                && catchThrowable(() -> node.write(write)) == null) {
            done++;
        }
        assertThat(Files.size(wal)).isGreaterThan(SizeLimits.WAL_STEP_BYTES);
        await().until(() -> node.syncState().reason().contains("cannot be read"));

        Files.delete(errno());

        await().until(() -> node.syncState().isReady());
        assertThat(node.query(Statement.of("SELECT done FROM todo")).get(0).values())
                .containsExactly(done);
    }

    private static void carriesOver(TestCluster cluster, Corrosion node) throws Exception {
        Corrosion peer = cluster.start("b");
        TestCluster.awaitCluster(node, peer);
        cluster.stop(peer);
        TestCluster.add(node, "only here");
        cluster.stop(node);
        DiskDamage.zeroLeaf(cluster.database("a"), "label");
        cluster.start("b");
        failReads(EIO + " working-copy");

        Corrosion healing = cluster.start("a");
        await().until(() -> healing.syncState().reason().contains("has failed to carry over"));
        Files.delete(errno());

        await().until(() -> healing.syncState().isReady());
        assertThat(TestCluster.todos(healing)).hasSize(2);
    }

    private static void keepsJournal(Corrosion node) throws IOException {
        Path file = errno().resolveSibling("corrosion.db-subscriptions");
        JournalSettings settings =
                new JournalSettings(file, new ProcessHost()::openJournal, node.actorId(), Clock.systemUTC());
        SubscriptionLimits limits = SubscriptionLimits.DEFAULT;
        Journal.open(settings, limits).close();
        byte[] content = Files.readAllBytes(file);

        failReads(EIO);
        assertThatThrownBy(() -> Journal.open(settings, limits)).isInstanceOf(CorrosionException.class);
        Files.delete(errno());

        assertThat(file).hasBinaryContent(content);
    }

    /** Reads work again when the start pauses for the first time. */
    private static Corrosion startWhileReadsFail(TestCluster cluster) throws IOException {
        Host real = new TestHost(Clock.systemUTC());
        Host host = (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(), new Class<?>[] {Host.class}, (proxy, method, values) -> {
                    if (method.getName().equals("pause")) {
                        Files.deleteIfExists(errno());
                    }
                    return method.invoke(real, values);
                });
        failReads(EIO);
        return cluster.start(cluster.options("a", null), SnapshotPolicy.DEFAULT, host);
    }
}
