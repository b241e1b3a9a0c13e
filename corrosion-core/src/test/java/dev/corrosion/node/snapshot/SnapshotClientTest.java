package dev.corrosion.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.internal.FileMode;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.HurriedLoop;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.ThreadEventLoop;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SnapshotChunk;
import dev.corrosion.protocol.sync.SnapshotHeader;
import dev.corrosion.protocol.sync.SnapshotRequest;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.sync.SnapshotEvent;
import dev.corrosion.transport.Credentials;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetches of a snapshot over links that break. */
@Tag("medium")
class SnapshotClientTest {

    private static final ActorId PEER = new ActorId(new UUID(0, 1));
    private static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final EventLoop loop = new HurriedLoop(new ThreadEventLoop("snapshot-test", failure -> {}));
    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final ExecutorService network = Executors.newSingleThreadExecutor();
    private final Path directory;
    private final Database database;
    private final SnapshotFiles files;
    private final List<Long> offsets = new CopyOnWriteArrayList<>();
    private final AtomicLong sent = new AtomicLong();
    private final CompletableFuture<String> installed = new CompletableFuture<>();

    /** Number of chunks after which a link breaks. */
    private volatile int chunksPerLink = Integer.MAX_VALUE;

    private volatile Runnable atEvent = () -> {};
    private volatile boolean damaged;
    private volatile boolean trusted = true;
    private final List<SnapshotEvent> events = new CopyOnWriteArrayList<>();

    SnapshotClientTest(@TempDir Path directory) {
        this.directory = directory;
        this.database = Database.open(directory.resolve("a.db"), DatabaseOptions.DEFAULTS, connection -> {});
        this.files = new SnapshotFiles(database, loop, executor);
    }

    @BeforeEach
    void fill() {
        database.write(connection -> {
                    fill(connection);
                    return true;
                })
                .join();
    }

    private static void fill(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t (b)");
        }
        Random random = new Random(1);
        byte[] incompressible = new byte[100_000];
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t VALUES (?)")) {
            for (int i = 0; i < 40; i++) {
                random.nextBytes(incompressible);
                insert.setBytes(1, incompressible);
                insert.execute();
            }
        }
    }

    @AfterEach
    void close() {
        database.close();
        files.close();
        loop.close();
        executor.shutdownNow();
        network.shutdownNow();
    }

    private boolean fetch() {
        return fetch(client(), 0);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // its result completes another future
    private boolean fetch(SnapshotClient client, long peerBytes) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        loop.execute(() -> client.begin(PEER, ADDRESS, peerBytes).thenAccept(done::complete));
        return done.join();
    }

    private SnapshotClient client() {
        return new SnapshotClient(
                loop,
                executor,
                new BrokenNetwork(),
                new NodeCounters(System::nanoTime),
                List::of,
                directory.resolve("b.db"),
                peer -> trusted,
                file -> {
                    try {
                        if (FileMode.isSupported(file)) {
                            assertThat(Files.getPosixFilePermissions(file))
                                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
                        }
                        installed.complete(SnapshotChecksum.of(file));
                    } catch (IOException | AssertionError e) {
                        installed.completeExceptionally(e);
                    }
                    return CompletableFuture.completedFuture(new LocalChangesTransfer.Result(0, 0));
                },
                event -> {
                    events.add(event);
                    atEvent.run();
                });
    }

    @Test
    void reportsSizeOfInstalledDatabase() {
        assertThat(fetch(client(), 5_000_000)).isTrue();
        assertThat(events).containsExactly(new SnapshotEvent.Begun(), new SnapshotEvent.Ended(5_000_000));
    }

    @Test
    void reportsTransferThatBreaksOff() {
        chunksPerLink = 0;
        assertThat(fetch(client(), 0)).isFalse();
        assertThat(events).containsExactly(new SnapshotEvent.Begun(), new SnapshotEvent.BrokenOff(false));
    }

    @Test
    void resumesAfterBrokenLinkWithoutRepeatingChunks() {
        chunksPerLink = 3;
        assertThat(fetch()).isTrue();
        SnapshotFiles.Copy copy = files.take("");
        assertThat(copy).isNotNull();
        assertThat(installed.join()).isEqualTo(copy.checksum);
        assertThat(sent.get()).isEqualTo(copy.bytes);
        assertThat(offsets).hasSizeGreaterThan(2).isSorted().doesNotHaveDuplicates();
        CompletableFuture.runAsync(() -> {}, executor).join();
        assertThat(Files.exists(directory.resolve("b.db.incoming"))).isFalse();
    }

    @Test
    void eventLoopLeavesTheDeletionOfTheFileToTheExecutor() {
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        atEvent = () -> {
            if (installed.isDone()) {
                executor.execute(resume::join);
            }
        };
        try {
            assertThat(fetch()).isTrue();
            assertThat(directory.resolve("b.db.incoming")).exists();
        } finally {
            resume.complete(true);
        }
    }

    @Test
    void stopsAfterSeveralLinksWithoutProgress() {
        chunksPerLink = 0;
        assertThat(fetch()).isFalse();
        assertThat(installed).isNotDone();
    }

    @Test
    void rejectsSnapshotOfPeerWithoutWritePermission() {
        trusted = false;
        assertThat(fetch()).isFalse();
        assertThat(installed).isNotDone();
    }

    @Test
    void rejectsSnapshotWithWrongHash() {
        damaged = true;
        assertThat(fetch()).isFalse();
        assertThat(installed).isNotDone();
    }

    @Test
    void rejectsSnapshotWithAChangedBit() throws IOException {
        assertThat(fetch()).isTrue();
        Path served = directory.resolve("a.db.snapshot-1");
        byte[] bytes = Files.readAllBytes(served);
        bytes[bytes.length / 2] ^= 1;
        Files.write(served, bytes);

        assertThat(fetch()).isFalse();
    }

    @Test
    void checksumsAreThoseOfTheirStandards() throws IOException {
        Path file = Files.writeString(directory.resolve("digits"), "123456789");
        assertThat(SnapshotChecksum.of(file)).isEqualTo("crc:e3069283cbf43926");
    }

    @Test
    void peerThatCannotCreateASnapshotFailsRequestsInsteadOfLettingThemWait() throws IOException {
        Files.createDirectories(directory.resolve("a.db.snapshot-1/in the way"));

        assertThat(files.take("")).isNull();
        CompletableFuture.runAsync(() -> {}, executor).join();
        assertThatThrownBy(() -> files.take("")).hasMessageContaining("failed to create a snapshot");
    }

    @Test
    void deletesSnapshotFilesLeftByCrash() throws IOException {
        Path left = Files.createFile(directory.resolve("a.db.snapshot-9"));
        new SnapshotFiles(database, loop, executor).close();
        assertThat(left).doesNotExist();
    }

    /** Transport that answers with a real snapshot, and breaks the link after some chunks. */
    private final class BrokenNetwork implements Transport {

        @Override
        public void exchange(InetSocketAddress to, Payload request, ExchangeHandler handler) {
            network.execute(() -> answer((SnapshotRequest) Wire.decode(request.complete()), handler));
        }

        private void answer(SnapshotRequest request, ExchangeHandler handler) {
            int chunks = 0;
            handler.onPeer(new Peer(PEER, ADDRESS, Credentials.of(PEER), Software.current()));
            try (SnapshotSource source = new SnapshotSource(files, request, SnapshotSource.CHUNK_BYTES)) {
                for (List<Message> next = source.next(); next != null; next = source.next()) {
                    for (Message message : next) {
                        if (message instanceof SnapshotHeader header) {
                            offsets.add(header.offset());
                        }
                        if (message instanceof SnapshotChunk chunk) {
                            if (chunks++ == chunksPerLink) {
                                handler.onFailure(new IOException("broken"));
                                return;
                            }
                            sent.addAndGet(chunk.bytes());
                        }
                        handler.onFrame(Wire.encode(withWrongHashIfDamaged(message)))
                                .toCompletableFuture()
                                .join();
                    }
                }
            } catch (RuntimeException e) {
                handler.onFailure(e);
                return;
            }
            handler.onEnd();
        }

        private Message withWrongHashIfDamaged(Message message) {
            return damaged && message instanceof SnapshotHeader header
                    ? new SnapshotHeader(withAnotherLastDigit(header.checksum()), header.bytes(), header.offset())
                    : message;
        }

        private static String withAnotherLastDigit(String hash) {
            return hash.substring(0, hash.length() - 1) + (hash.endsWith("0") ? "1" : "0");
        }

        @Override
        public InetSocketAddress address() {
            return ADDRESS;
        }

        @Override
        public void start(TransportListener listener) {}

        @Override
        public void sendDatagram(InetSocketAddress to, Payload payload) {}

        @Override
        public void sendFrame(InetSocketAddress to, Payload frame) {}

        @Override
        public void close() {}
    }
}
