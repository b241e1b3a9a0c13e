package dev.corrosion.node;

import static dev.corrosion.node.TestCluster.SECRET;
import static dev.corrosion.node.TestCluster.add;
import static dev.corrosion.node.TestCluster.awaitMembers;
import static dev.corrosion.node.TestCluster.awaitSame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Software;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.protocol.NewerMessages;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.identity.ClusterAuthority;
import dev.corrosion.transport.quic.QuicTransport;
import dev.corrosion.transport.quic.TestOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that announce different releases over real transports. */
class MixedVersionsTest {

    private static final Software NEWER = new Software("9.0.0", NewerMessages.FEATURES);
    private static final String OLDEST = Objects.requireNonNull(Software.OLDEST.version());
    private static final String CURRENT =
            Objects.requireNonNull(Software.current().version());

    private final TestCluster cluster;
    private final LogLines log = new LogLines();

    MixedVersionsTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
        log.close();
    }

    private Corrosion start(String name, Software software) {
        ProcessHost host = new ProcessHost((options, self) -> transport(options, self, software));
        return cluster.start(cluster.options(name, SECRET).keepIdentity(true), SnapshotPolicy.NEVER, host);
    }

    private static Transport transport(CorrosionOptions options, ActorId self, Software software) {
        TestOptions quic = new TestOptions(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                ClusterAuthority.fromSecret(Objects.requireNonNull(options.secret()))
                        .issue(self, Instant.now(), List.of()));
        return QuicTransport.open(quic.withSoftware(software).build());
    }

    private static @Nullable String software(Corrosion node, Corrosion of) {
        return node.status().members().stream()
                .filter(member -> member.id().equals(of.actorId()))
                .findFirst()
                .map(Member::software)
                .orElse(null);
    }

    private static List<@Nullable String> view(Corrosion node) {
        return node.query(Statement.of("SELECT software FROM corrosion_members ORDER BY name")).stream()
                .map(row -> row.getString("software"))
                .toList();
    }

    @Test
    void refusesSeedNodeThatIsTooOldAndSaysWhatToDo() {
        Corrosion old = start("old", new Software("0.0.1", Set.of(Feature.MEMBER_SOFTWARE)));
        Corrosion node = cluster.start("node", SECRET);

        String advice = "Upgrade that node to " + OLDEST + " first";
        await().untilAsserted(() -> assertThat(node.status().warnings()).anyMatch(line -> line.contains(advice)));
        await().untilAsserted(() -> assertThat(log.warnings()).anyMatch(line -> line.contains(advice)));
        assertThat(node.status().members()).noneMatch(member -> member.id().equals(old.actorId()));
    }

    @Test
    void showsSoftwareVersionOfEachMember() {
        Corrosion a = cluster.start("a", SECRET);
        Corrosion b = start("b", Software.OLDEST);
        Corrosion c = start("c", NEWER);
        for (Corrosion node : List.of(a, b, c)) {
            awaitMembers(node, 2);
            add(node, node.status().name());
        }
        awaitSame(a, b);
        awaitSame(b, c);

        await().until(() -> "9.0.0".equals(software(a, c)) && CURRENT.equals(software(c, a)));
        await().until(() -> OLDEST.equals(software(a, b)));
        await().untilAsserted(() -> assertThat(view(a)).containsExactly(CURRENT, OLDEST, "9.0.0"));
        assertThat(a.status().software()).isEqualTo(CURRENT);
        assertThat(a.status().membersBySoftware()).containsEntry("9.0.0", 1L).containsEntry(OLDEST, 1L);
        assertThat(log.all()).noneMatch(line -> line.contains("not understood"));
    }

    @Test
    void updatesSoftwareVersionAfterUpgradeAndDowngrade() {
        Corrosion a = cluster.start("a", SECRET);
        Corrosion b = start("b", Software.OLDEST);
        awaitMembers(a, 1);
        cluster.stop(b);

        Corrosion updated = start("b", NEWER);
        await().until(() -> "9.0.0".equals(software(a, updated)));
        await().untilAsserted(() -> assertThat(view(a)).containsExactly(CURRENT, "9.0.0"));
        cluster.stop(updated);

        Corrosion back = start("b", Software.OLDEST);
        awaitMembers(a, 1);
        awaitMembers(back, 1);
        await().untilAsserted(() -> assertThat(view(a)).containsExactly(CURRENT, OLDEST));
        add(back, "still one cluster");
        awaitSame(a, back);
    }

    @Test
    @Tag("medium")
    void ignoresAndCountsUnknownFieldsAndMessages() {
        Corrosion node = cluster.start("node", SECRET);
        ActorId id = new ActorId(UUID.randomUUID());
        try (HostileMember newer =
                new HostileMember(cluster.options("newer", SECRET).build(), id)) {
            newer.sendFrame(node, NewerMessages.message("news").complete());
            newer.sendFrame(
                    node,
                    NewerMessages.withField(new VersionHead(id, 1), "news").complete());
            await().until(() -> counter(node, "field") == 1 && counter(node, "message") == 1);

            newer.ask(node, NewerMessages.message("news").complete());
            await().until(() -> newer.failed.get() == 1);
            assertThat(counter(node, "message")).isEqualTo(2);
            PushPull view = new PushPull(newer.self(), 0, List.of());
            newer.ask(node, NewerMessages.withField(view, "news").complete());
            await().until(() -> newer.answers.get() == 1);
            assertThat(counter(node, "field")).isEqualTo(2);

            assertThat(node.status().counters()).containsEntry("corrosion.messages.rejected", 0L);
            assertThat(node.operations().metrics())
                    .filteredOn(metric -> metric.name().equals("corrosion.links.opened"))
                    .singleElement()
                    .satisfies(opened -> assertThat(opened.value()).isEqualTo(1));
            assertThat(log.all()).noneMatch(line -> line.contains("not understood"));
        }
    }

    private static long counter(Corrosion node, String part) {
        Map<String, Long> counters = node.status().counters();
        return Objects.requireNonNull(counters.get("corrosion.messages.unknown{part=" + part + "}"));
    }

    @Test
    void updatesLiveQueryWithSoftwareVersions() {
        Corrosion a = cluster.start("a", SECRET);
        List<List<Row>> results = new CopyOnWriteArrayList<>();
        var subscription = a.live(Statement.of("SELECT name, software FROM corrosion_members WHERE name = 'c'"))
                .subscribe(results::add);
        try {
            start("c", NEWER);
            await().until(() ->
                    results.stream().flatMap(List::stream).anyMatch(row -> "9.0.0".equals(row.getString("software"))));
        } finally {
            subscription.dispose();
        }
    }
}
