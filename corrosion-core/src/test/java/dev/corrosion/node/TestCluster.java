package dev.corrosion.node;

import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Real nodes in one process, with files and QUIC on free loopback ports, by default on a {@link TestHost}. */
final class TestCluster implements AutoCloseable {

    static final String SECRET = "random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

    /** Suffices on loopback, and starts half a second faster, since keys are derived from secrets slowly. */
    static final @Nullable String NO_SECRET = null;

    static final String SCHEMA = "CREATE TABLE todo (id TEXT PRIMARY KEY, title TEXT, done INTEGER NOT NULL DEFAULT 0);"
            + "CREATE TABLE label (todo_id TEXT NOT NULL, name TEXT NOT NULL, PRIMARY KEY (todo_id, name));";

    private final Path directory;
    private final List<Corrosion> nodes = new ArrayList<>();

    TestCluster(Path directory) {
        this.directory = directory;
    }

    /** Starts a node whose seed node is the first running one. */
    Corrosion start(String name) {
        return start(name, NO_SECRET);
    }

    Corrosion start(String name, @Nullable String secret) {
        return start(options(name, secret));
    }

    CorrosionOptions.Builder options(String name, @Nullable String secret) {
        return withoutSchema(name, secret).schema("test", SCHEMA);
    }

    CorrosionOptions.Builder withoutSchema(String name, @Nullable String secret) {
        return CorrosionOptions.builder()
                .database(database(name))
                .name(name)
                .host("127.0.0.1")
                .port(0)
                .secret(secret)
                .syncInterval(Duration.ofMillis(500))
                .bootstrap(nodes.stream().limit(1).map(TestCluster::address).toList());
    }

    Corrosion start(CorrosionOptions.Builder options) {
        return start(options, SnapshotPolicy.DEFAULT);
    }

    Corrosion start(CorrosionOptions.Builder options, SnapshotPolicy policy) {
        return start(options, policy, new TestHost(Clock.systemUTC()));
    }

    Corrosion start(CorrosionOptions.Builder options, SnapshotPolicy policy, Host host) {
        Corrosion node = CorrosionNode.open(options.build(), policy, host);
        nodes.add(node);
        return node;
    }

    Path database(String name) {
        return directory.resolve(name).resolve("corrosion.db");
    }

    void stop(Corrosion node) {
        node.close();
        nodes.remove(node);
    }

    static String address(Corrosion node) {
        return "127.0.0.1:" + node.status().address().getPort();
    }

    static void awaitMembers(Corrosion node, int alive) {
        await().until(() -> node.status().members().stream()
                        .filter(member -> member.state() == Member.State.ALIVE)
                        .count()
                == alive);
    }

    /** Waits until each of these nodes sees the others and has compared its versions with them. */
    static void awaitCluster(Corrosion... all) {
        for (Corrosion node : all) {
            awaitMembers(node, all.length - 1);
            await().until(() -> node.status().activity().sync().synced());
        }
    }

    /** Waits until both nodes hold the same versions, among them their own. */
    static void awaitSameVersions(Corrosion a, Corrosion b) {
        awaitFlushed(a);
        awaitFlushed(b);
        await().until(() -> a.status().versions().equals(b.status().versions()));
    }

    /** A node lists and broadcasts its versions after the flush. A member that joins before it gets them without a sync. */
    static void awaitFlushed(Corrosion node) {
        long written = node.query(Statement.of(
                        "SELECT coalesce(max(db_version), 0) AS n FROM corrosion_changes WHERE site_id = ?",
                        HexFormat.of().formatHex(node.actorId().bytes())))
                .get(0)
                .getLong("n");
        await().until(() -> head(node) >= written);
    }

    private static long head(Corrosion node) {
        NodeStatus.Versions own = node.status().versions().get(node.actorId());
        return own == null ? 0 : own.head();
    }

    static List<Row> todos(Corrosion node) {
        return node.query(Statement.of("SELECT * FROM todo ORDER BY id"));
    }

    static void add(Corrosion node, String id) {
        node.write(Statement.of("INSERT INTO todo (id, title) VALUES (?, ?)", id, "title of " + id));
    }

    static void awaitSame(Corrosion a, Corrosion b) {
        await().until(() -> todos(a).equals(todos(b)));
    }

    @Override
    public void close() {
        nodes.forEach(Corrosion::close);
    }
}
