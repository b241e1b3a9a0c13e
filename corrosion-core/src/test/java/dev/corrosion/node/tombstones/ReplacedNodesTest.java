package dev.corrosion.node.tombstones;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.node.tombstones.TombstoneNode.Version;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.sync.HorizonMismatch;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A deployment without volumes, all of whose nodes are replaced every hour: each new node is a new actor, which inserts
 * a row and deletes it when it stops. Two nodes, which live for half a day, are simulated with their tables, ledgers and
 * tombstone rules, the others by their versions. Nothing may grow once the first actors have been forgotten.
 *
 * <p>{@code -Dreplaced.nodes=50} simulates the deployment of docs/internals/tombstones.md, for about 20 minutes.
 */
class ReplacedNodesTest {

    /** Nodes replaced every hour, in the simulated year. */
    private static final int NODES = Integer.getInteger("replaced.nodes", 5);

    private static final int FEW_NODES = 2;

    private static final int HOURS = 24;

    /** Retention of tombstones, and time for which nodes remember members that have left. */
    private static final int RETENTION = HOURS;

    /** The two simulated nodes meet this often, and one of them is replaced. */
    private static final int MEETING_HOURS = 6;

    /** Days after which the sizes are stable. */
    private static final int SETTLED = 12;

    private final Random random = new Random(1);
    private final List<Sizes> days = new ArrayList<>();
    private final Deque<ActorId> left = new ArrayDeque<>();
    private long now;

    /** Largest sizes of one day. */
    private record Sizes(
            long actors, long numbers, long tombstones, long horizon, long databaseBytes, long messageBytes) {

        static final Sizes NONE = new Sizes(0, 0, 0, 0, 0, 0);

        static Sizes of(TombstoneNode node) throws SQLException {
            return new Sizes(
                    node.count("__corrosion_heads"),
                    node.count("__corrosion_actor"),
                    node.count("__corrosion_2_row WHERE cl % 2 = 0"),
                    node.count("__corrosion_horizon") + node.count("__corrosion_floor"),
                    node.bytes(),
                    Wire.encode(new HorizonMismatch(node.horizon(), false)).length);
        }

        Sizes max(Sizes other) {
            return new Sizes(
                    Math.max(actors, other.actors),
                    Math.max(numbers, other.numbers),
                    Math.max(tombstones, other.tombstones),
                    Math.max(horizon, other.horizon),
                    Math.max(databaseBytes, other.databaseBytes),
                    Math.max(messageBytes, other.messageBytes));
        }

        boolean isAtMost(Sizes limit) {
            return limit.equals(max(limit));
        }

        Sizes plusTenth() {
            return new Sizes(
                    actors * 11 / 10,
                    numbers * 11 / 10,
                    tombstones * 11 / 10,
                    horizon * 11 / 10,
                    databaseBytes * 11 / 10,
                    messageBytes * 11 / 10);
        }
    }

    @Test
    void nothingGrowsFromWeekToWeek() throws SQLException {
        simulate(SETTLED + 4, FEW_NODES);
    }

    @Tag("long")
    @Test
    void nothingGrowsInAMonth() throws SQLException {
        simulate(30, NODES);
    }

    @Tag("nightly")
    @Test
    void nothingGrowsInAYear() throws SQLException {
        simulate(365, NODES);
    }

    private void simulate(int length, int nodes) throws SQLException {
        try (TombstoneNode a = node();
                TombstoneNode b = node()) {
            List<Version> running = new ArrayList<>();
            for (int day = 0; day < length; day++) {
                days.add(Sizes.NONE);
                try (TombstoneNode author = node()) {
                    author.align(a.horizon(), new MemberPresence(Set.of(), Set.of(), false));
                    author.merge(running);
                    for (int hour = 0; hour < HOURS; hour++) {
                        now++;
                        deploy(author, running, nodes, List.of(a, b));
                        if (hour % MEETING_HOURS == 0) {
                            boolean even = now / MEETING_HOURS % 2 == 0;
                            (even ? a : b).replaceBy(even ? b : a, now);
                            meet(a, b);
                            days.set(day, days.get(day).max(Sizes.of(a)));
                        }
                    }
                }
                if (day % 30 == 0) {
                    System.out.printf("day %d: %s%n", day, days.get(day));
                }
            }
            assertThat(a.rows()).hasSize(nodes).isEqualTo(b.rows());
            assertThat(a.holds()).isEqualTo(b.holds());
        }
        Sizes settled = days.subList(SETTLED - 2, SETTLED + 3).stream().reduce(Sizes.NONE, Sizes::max);
        Sizes last = days.get(length - 1);
        System.out.printf("after %d days %s%nafter %d days %s%n", SETTLED, settled, length, last);
        assertThat(days.subList(SETTLED, length)).allMatch(day -> day.isAtMost(settled.plusTenth()));
    }

    private TombstoneNode node() throws SQLException {
        TombstoneNode node = new TombstoneNode(newActor(), RETENTION, now, true);
        node.left = left;
        return node;
    }

    private ActorId newActor() {
        return new ActorId(new UUID(random.nextLong(), random.nextLong()));
    }

    /** Starts new nodes, which insert their rows, and stops the old ones, which delete theirs. */
    private void deploy(TombstoneNode author, List<Version> running, int count, List<TombstoneNode> nodes)
            throws SQLException {
        List<ActorId> started =
                IntStream.range(0, count).mapToObj(i -> newActor()).toList();
        List<ActorId> stopped = running.stream().map(Version::actor).toList();
        List<Version> inserts = write(author, started, 1, "INSERT INTO narrow VALUES ('%s', 'UP')");
        List<Version> versions = new ArrayList<>(inserts);
        versions.addAll(write(author, stopped, 2, "DELETE FROM narrow WHERE id = '%s'"));
        for (TombstoneNode node : nodes) {
            node.merge(versions);
        }
        left.addAll(stopped);
        while (left.size() > count * RETENTION) {
            left.remove();
        }
        running.clear();
        running.addAll(inserts);
    }

    /** Writes a row for each actor, as a version of that actor. */
    private static List<Version> write(TombstoneNode author, List<ActorId> actors, long number, String sql)
            throws SQLException {
        List<Version> versions = new ArrayList<>();
        Version written = author.write(
                actors.stream().map(actor -> String.format(sql, actor)).toList());
        Map<String, List<Change>> byKey = written == null
                ? Map.of()
                : written.changes().stream().collect(Collectors.groupingBy(change -> key(change.pk())));
        for (ActorId actor : actors) {
            List<Change> own = Objects.requireNonNull(byKey.get(key(PackedKey.pack(List.of(actor.toString())))));
            versions.add(new Version(
                    actor,
                    number,
                    IntStream.range(0, own.size())
                            .mapToObj(seq -> by(actor, number, seq, own.get(seq)))
                            .toList()));
        }
        return versions;
    }

    private static String key(byte[] packed) {
        return HexFormat.of().formatHex(packed);
    }

    private static Change by(ActorId actor, long number, long seq, Change change) {
        return new Change(
                change.table(),
                change.pk(),
                change.cid(),
                change.val(),
                change.colVersion(),
                number,
                actor,
                change.cl(),
                seq,
                change.ts());
    }

    /** Lets both nodes compare their ledgers, collect tombstones and begin generations. */
    private void meet(TombstoneNode a, TombstoneNode b) throws SQLException {
        ask(a, b);
        ask(b, a);
        for (TombstoneNode node : List.of(a, b)) {
            TombstoneNode peer = node == a ? b : a;
            node.collect(known(peer), now, Integer.MAX_VALUE);
            ask(peer, node);
            ask(node, peer);
            if (node.beginGeneration(known(peer), now)) {
                ask(peer, node);
            }
        }
    }

    private MemberPresence known(TombstoneNode peer) {
        return new MemberPresence(Set.of(peer.id), Set.of(peer.id), true);
    }

    private void ask(TombstoneNode client, TombstoneNode server) throws SQLException {
        Horizon horizon = client.horizon();
        Horizon theirs = server.horizon();
        TombstoneRule.Relation relation =
                server.rule().asked(client.id, client.holds(), horizon, server.holds(), known(client));
        assertThat(relation).isIn(TombstoneRule.Relation.EQUAL, TombstoneRule.Relation.TO_BE_ALIGNED);
        if (relation == TombstoneRule.Relation.TO_BE_ALIGNED) {
            align(server, horizon, client);
            align(client, theirs, server);
            server.rule().asked(client.id, client.holds(), client.horizon(), server.holds(), known(client));
        }
    }

    private void align(TombstoneNode node, Horizon other, TombstoneNode peer) throws SQLException {
        if (!node.horizon().join(other).equals(node.horizon())) {
            node.align(other, known(peer));
        }
    }
}
