package dev.corrosion.node;

import static dev.corrosion.node.TestCluster.NO_SECRET;
import static dev.corrosion.node.TestCluster.add;
import static dev.corrosion.node.TestCluster.awaitSame;
import static dev.corrosion.node.TestCluster.todos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.crdt.compare.KeyRange;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.antientropy.SyncServer;
import dev.corrosion.node.members.MembershipInbox;
import dev.corrosion.node.replication.Acknowledgements;
import dev.corrosion.node.runtime.PeerQuota;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.node.verify.VerifyServer;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.AwaitVersion;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.sync.SyncBuckets;
import dev.corrosion.protocol.sync.SyncFetch;
import dev.corrosion.protocol.sync.TableScope;
import dev.corrosion.protocol.sync.VerifyRanges;
import io.netty.util.internal.PlatformDependent;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Floods by one member: it gets its share, the log stays short, other members are served, and the memory is released.
 */
class FloodTest {

    /** Memory that a node may use in addition afterwards. A flood that is kept would take a multiple of it. */
    private static final long MARGIN_BYTES = 48L << 20;

    /** Concurrent requests that a transport permits on one link. */
    private static final int REQUESTS_PER_LINK = 64;

    /** Maximum number of log lines about other events, such as members and links. */
    private static final int OTHER_LINES = 20;

    private static final String TURNED_AWAY = "corrosion.messages.turned.away";
    private static final String REJECTED = "corrosion.messages.rejected";

    private final TestCluster cluster;
    private final List<HostileMember> hostile = new ArrayList<>();
    private final TestHost host = new TestHost(Clock.systemUTC());
    private final LogLines log = new LogLines();
    private Corrosion node;
    private Corrosion peer;
    private long usedBytesBefore;
    private int rows;

    FloodTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
    }

    @BeforeEach
    void start(TestInfo test) {
        if (test.getDisplayName().contains("WhileEventLoopIsBusy")) {
            host.separateLoop();
        }
        node = cluster.start(cluster.options("node", NO_SECRET), SnapshotPolicy.NEVER, host);
        peer = cluster.start("peer");
        TestCluster.awaitCluster(node, peer);
        requirePeerIsReplicated();
        usedBytesBefore = usedBytes();
    }

    @AfterEach
    void close() {
        hostile.forEach(HostileMember::close);
        log.close();
        cluster.close();
    }

    @Tag("long")
    @Test
    void dropsForgedPacketsAndLimitsLogLines() {
        HostileMember forger = member();
        SwimPacket forged = gossip(forger, peer.actorId(), System.currentTimeMillis() + 1_000);

        for (int i = 1; i <= 20; i++) {
            long rejectedBefore = counter(REJECTED);
            repeat(100, () -> forger.sendDatagram(node, forged));
            await().until(() -> counter(REJECTED) > rejectedBefore);
            requirePeerIsReplicated();
        }

        assertThat(counter(REJECTED)).isGreaterThan(10 * RateLimitedLog.MAX_WARNINGS);
        assertThat(log.containing("claims to come from")).isEqualTo(RateLimitedLog.MAX_WARNINGS);
        assertThat(linesOfFlood()).hasSizeLessThan(RateLimitedLog.MAX_WARNINGS + OTHER_LINES);
        assertThat(node.status().members()).singleElement().satisfies(member -> assertThat(member.address())
                .isEqualTo(peer.status().address()));
        requireMemoryIsReleased();
    }

    @Test
    void dropsForgedAnswersAndLimitsLogLines() {
        HostileMember forger = member();
        ActorId invented = new ActorId(UUID.randomUUID());
        byte[] forged = Wire.encode(new PushPull(forger.record(invented, 1), 0, List.of()));
        forger.answer = responder -> {
            for (int i = 0; i < 1000; i++) {
                responder.send(forged);
            }
            responder.end();
        };

        // A node asks each new member for its list of members.
        forger.sendDatagram(node, gossip(forger, forger.id, 1));
        await().until(() -> counter(REJECTED) > 0);
        await().until(() -> log.containing("claims to come from " + invented) > 0);

        assertThat(log.containing("claims to come from")).isLessThanOrEqualTo(RateLimitedLog.MAX_WARNINGS);
        assertThat(node.status().members()).noneMatch(member -> member.id().equals(invented));
        requirePeerIsReplicated();
    }

    @Tag("long")
    @Test
    void limitsWaitingPacketsWhileEventLoopIsBusy() throws Exception {
        HostileMember flooder = member();
        SwimPacket packet = gossip(flooder, flooder.id, 1);
        CountDownLatch busy = new CountDownLatch(1);
        host.blockLoop(busy);
        try {
            await().until(() -> {
                repeat(100, () -> flooder.sendDatagram(node, packet));
                return counter(TURNED_AWAY) > MembershipInbox.MAX_PACKET_RECORDS_OF_A_PEER;
            });
        } finally {
            busy.countDown();
        }
        requirePeerIsReplicated();
        requireFewLogLines(flooder.id);
        requireMemoryIsReleased();
    }

    @Tag("long")
    @Test
    void limitsFetchesPerMember() {
        for (int i = 0; i < 30; i++) {
            node.write(Statement.of("INSERT INTO todo (id, title) VALUES (?, hex(zeroblob(100000)))", "large" + i));
        }
        HostileMember flooder = member();
        SyncFetch all = new SyncFetch(
                List.of(new SyncFetch.Wanted(node.actorId(), RangeSet.EMPTY.plus(1, 1000))),
                Horizon.NONE.fingerprint(),
                new SyncBuckets(List.of(0L), Horizon.NONE.fingerprint()));
        flooder.ask(node, all, REQUESTS_PER_LINK, false);

        int refused = REQUESTS_PER_LINK - SyncServer.MAX_FETCHES_OF_A_PEER;
        await().until(() -> counter(TURNED_AWAY) >= refused);
        Corrosion late = cluster.start(cluster.options("late", NO_SECRET), SnapshotPolicy.NEVER, new ProcessHost());
        awaitSame(node, late);
        requirePeerIsReplicated();

        assertThat(flooder.ended)
                .as("exchanges that ended although their answers are not read")
                .hasValue(0);
        requireFewLogLines(flooder.id);
        cluster.stop(late);
        node.write(Statement.of("DELETE FROM todo"));
        requireMemoryIsReleased();
    }

    @Test
    void limitsVerificationRequests() {
        HostileMember flooder = member();
        TableScope scope = new TableScope("todo", 0, null);
        VerifyRanges question = new VerifyRanges(
                Horizon.NONE.fingerprint(), List.of(new VerifyRanges.Range(scope, KeyRange.ALL, 0, Fingerprint.NONE)));

        // How many questions wait at once depends on the speed of the machine.
        for (int i = 1; i <= 500 && (i <= 5 || counter(TURNED_AWAY) <= 10 * VerifyServer.MAX_QUESTIONS); i++) {
            flooder.ask(node, question, REQUESTS_PER_LINK, true);
            requirePeerIsReplicated();
            int asked = i * REQUESTS_PER_LINK;
            await().until(() -> flooder.ended.get() + flooder.failed.get() >= asked);
        }

        assertThat(flooder.ended.get()).isPositive();
        assertThat(counter(TURNED_AWAY)).isGreaterThan(10 * VerifyServer.MAX_QUESTIONS);
        requireFewLogLines(flooder.id);
        requireMemoryIsReleased();
    }

    @Tag("long")
    @Test
    void limitsVersionWaitsPerMember() {
        ActorId id = new ActorId(UUID.randomUUID());
        AwaitVersion question = new AwaitVersion(
                node.actorId(), 1_000_000, Duration.ofMinutes(5).toMillis());
        int links = 1 + Acknowledgements.MAX_WAITS_OF_A_PEER / REQUESTS_PER_LINK;
        repeat(links, () -> member(id).ask(node, question, REQUESTS_PER_LINK, true));

        int refused = links * REQUESTS_PER_LINK - Acknowledgements.MAX_WAITS_OF_A_PEER;
        await().until(() -> counter(TURNED_AWAY) == refused);
        requirePeerIsReplicated();
        requireFewLogLines(id);
        requireMemoryIsReleased();
    }

    private HostileMember member() {
        return member(new ActorId(UUID.randomUUID()));
    }

    private HostileMember member(ActorId id) {
        HostileMember member =
                new HostileMember(cluster.options("hostile", NO_SECRET).build(), id);
        hostile.add(member);
        return member;
    }

    private static SwimPacket gossip(HostileMember by, ActorId as, long incarnation) {
        return new SwimPacket(by.record(as, incarnation), new SwimPacket.Gossip(), List.of());
    }

    private static void repeat(int times, Runnable action) {
        for (int i = 0; i < times; i++) {
            action.run();
        }
    }

    private long counter(String name) {
        return node.status().counters().getOrDefault(name, 0L);
    }

    /** Requires that a write of another member arrives. */
    private void requirePeerIsReplicated() {
        rows++;
        String id = "peer" + rows;
        add(peer, id);
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> todos(node).stream().anyMatch(row -> id.equals(row.get("id"))));
    }

    private void requireFewLogLines(ActorId flooder) {
        assertThat(log.containing("Member " + flooder + " exceeded its limit")).isEqualTo(PeerQuota.MAX_LINES);
        assertThat(linesOfFlood()).hasSizeLessThan(OTHER_LINES);
    }

    /** On a busy machine, the regular members suspect each other any number of times. */
    private List<String> linesOfFlood() {
        return log.all().stream()
                .filter(line -> !line.matches("Member (node|peer|late) .* is (ALIVE|SUSPECT)"))
                .toList();
    }

    private void requireMemoryIsReleased() {
        hostile.forEach(HostileMember::close);
        await().pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(usedBytes()).isLessThan(usedBytesBefore + MARGIN_BYTES));
    }

    /** Returns the memory in use: live objects and direct buffers. */
    private static long usedBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory() + Math.max(0, PlatformDependent.usedDirectMemory());
    }
}
