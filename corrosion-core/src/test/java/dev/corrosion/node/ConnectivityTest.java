package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.build.Project;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.membership.SwimEvent;
import dev.corrosion.membership.SwimTimer;
import dev.corrosion.node.members.ConnectivityWarnings;
import dev.corrosion.node.members.SeedResolver;
import dev.corrosion.node.members.UncachedLookup;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.store.ThreadActivity;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.Credentials;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Warnings about members that a node cannot reach, in virtual time. */
class ConnectivityTest {

    private static final InetSocketAddress HERE = at("10.0.0.1");

    private final LogLines log = new LogLines();
    private final Map<InetSocketAddress, Contact> contacts = new HashMap<>(Map.of(HERE, Contact.SELF));
    private final Map<ActorId, MemberRecord> members = new LinkedHashMap<>();
    private long now = 17;
    private boolean membersRead = true;

    @AfterEach
    void stop() {
        log.close();
    }

    @Test
    void manualGivesRuleForStatelessFirewalls() throws Exception {
        assertThat(Files.readString(Project.ROOT.resolve("docs/operating/operations.md")))
                .contains(
                        "udp dport " + CorrosionOptions.DEFAULT_PORT + " accept",
                        "udp sport " + CorrosionOptions.DEFAULT_PORT + " accept");
    }

    @Test
    void warnsOnceAboutUnreachableAddressUntilResolved() {
        ConnectivityWarnings node = node();
        MemberRecord wrong = member("wrong", "10.9.9.9");
        MemberRecord right = member("right", "10.0.0.2");
        contacts.put(right.address(), Contact.ANSWERED);
        run(node, 5, wrong, right);
        assertThat(node.warnings()).isEmpty();
        run(node, 5, wrong, right);
        assertThat(node.warnings())
                .singleElement()
                .asString()
                .startsWith("wrong (")
                .contains(
                        "10.9.9.9:8787",
                        "corrosion.cluster.advertised-host",
                        "UDP packets to and from this port in the firewalls");
        run(node, 300, wrong, right);
        assertThat(log.containing("10.9.9.9:8787")).isEqualTo(1);

        contacts.put(wrong.address(), Contact.ANSWERED);
        run(node, 11, wrong, right);
        assertThat(node.warnings()).isEmpty();
        assertThat(log.containing("Resolved: wrong (")).isEqualTo(1);
    }

    @Test
    void doesNotBlameTheAddressOfAMemberThatSendsButReadsNothing() {
        ConnectivityWarnings node = node();
        membersRead = false;
        run(node, 300, member("overloaded", "10.0.0.2"));
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void warnsAboutMemberReachableOnlyThroughOthers() {
        ConnectivityWarnings node = node();
        MemberRecord helper = member("helper", "10.0.0.2");
        MemberRecord behind = member("behind", "10.0.0.3");
        contacts.put(helper.address(), Contact.ANSWERED);
        members.put(behind.id(), behind);
        for (int second = 0; second < 10; second++) {
            node.notice(
                    new SwimEvent.PacketReceived(
                            new SwimPacket(helper, new SwimPacket.Ack(second, behind.id()), List.of())),
                    true);
            run(node, 1, helper);
        }
        assertThat(node.warnings()).singleElement().asString().startsWith("behind (");
    }

    @Test
    void doesNotWarnAboutMembersDownOrLeft() {
        ConnectivityWarnings node = node();
        MemberRecord crashed = member("crashed", "10.0.0.2");
        run(node, 1, crashed);
        members.put(crashed.id(), crashed.with(Member.State.DOWN));
        run(node, 100);
        assertThat(node.warnings()).isEmpty();

        MemberRecord leaving = member("leaving", "10.0.0.3");
        run(node, 10, leaving);
        assertThat(node.warnings()).hasSize(1);
        members.put(leaving.id(), leaving.with(Member.State.LEFT));
        run(node, 1);
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    void treatsLinkAsProofOfAddress() {
        ConnectivityWarnings node = node();
        MemberRecord member = member("b", "10.0.0.2");
        node.linked(
                new Peer(member.id(), member.address(), Credentials.of(member.id()), Software.current()),
                at("10.0.0.2"));
        run(node, 1, member);
        node.linked(
                new Peer(member.id(), member.address(), Credentials.of(member.id()), Software.current()),
                at("10.0.0.2"));
        run(node, 60, member);
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    void warnsAboutMembersWithSameAddress() {
        ConnectivityWarnings node = node();
        MemberRecord one = member("one", "172.17.0.1");
        MemberRecord two = member("two", "172.17.0.1");
        contacts.put(one.address(), Contact.ANSWERED);
        run(node, 5, one, two);
        assertThat(node.warnings())
                .singleElement()
                .asString()
                .startsWith("one (")
                .contains("two (", "172.17.0.1:8787", "corrosion.cluster.advertised-host");
        assertThat(log.containing("172.17.0.1")).isEqualTo(1);
        members.put(two.id(), two.with(Member.State.LEFT));
        run(node, 2, one);
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    void warnsImmediatelyAboutMemberWithOwnAddress() {
        ConnectivityWarnings node = node();
        run(node, 2, member("other", "10.0.0.1"));
        assertThat(node.warnings()).singleElement().asString().contains("this node", "10.0.0.1:8787");
    }

    @Test
    void acceptsSuccessorAtAddressOfCrashedMember() {
        ConnectivityWarnings node = node();
        MemberRecord crashed = member("pod", "10.0.0.2");
        contacts.put(crashed.address(), Contact.ANSWERED);
        run(node, 10, crashed);
        run(node, 120, member("pod", "10.0.0.2"));
        assertThat(node.warnings()).isEmpty();
        assertThat(log.all()).isEmpty();
    }

    @Test
    void warnsWhenNoSeedNodeAnswers() {
        ConnectivityWarnings node = node("10.0.0.1", "10.0.0.2:9000", "unknown.invalid");
        run(node, 7);
        assertThat(node.warnings()).isEmpty();
        run(node, 5);
        assertThat(node.warnings())
                .singleElement()
                .asString()
                .contains(
                        "10.0.0.2:9000",
                        "unknown.invalid",
                        "corrosion.cluster.bootstrap",
                        "firewalls allow UDP packets to and from these ports",
                        "MTU of at least 1228")
                .doesNotContain("10.0.0.1:");
        run(node, 300);
        assertThat(log.containing("this node is alone")).isEqualTo(1);

        MemberRecord found = member("found", "10.0.0.2");
        contacts.put(found.address(), Contact.ANSWERED);
        run(node, 2, found);
        assertThat(node.warnings()).isEmpty();
        assertThat(log.containing("Resolved: this node is alone")).isEqualTo(1);
    }

    @Test
    void doesNotWarnWithoutOtherSeedNodes() {
        ConnectivityWarnings node = node("10.0.0.1");
        run(node, 60);
        assertThat(node.warnings()).isEmpty();
        ConnectivityWarnings single = node();
        run(single, 60);
        assertThat(single.warnings()).isEmpty();
    }

    @Test
    void showsOnlyRefusalsOfSeedNodes() {
        ConnectivityWarnings node = node("10.0.0.2");
        contacts.put(at("10.0.0.2"), Contact.ANSWERED);
        node.refused(at("10.0.0.2"), "Refused by the node at 10.0.0.2:8787: another secret");
        node.refused(at("203.0.113.9"), "Refused the node connecting from 203.0.113.9:8787: it showed no certificate");
        run(node, 60);
        assertThat(node.warnings()).containsExactly("Refused by the node at 10.0.0.2:8787: another secret");
        node.linked(
                new Peer(
                        new ActorId(new UUID(1, 1)),
                        at("10.0.0.2"),
                        Credentials.of(new ActorId(new UUID(1, 1))),
                        Software.current()),
                at("10.0.0.2"));
        assertThat(node.warnings()).isEmpty();

        node.refused(at("10.0.0.2"), "Refused by the node at 10.0.0.2:8787: another secret");
        run(node, 240);
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    void summarizesWarningsBeyondTheLimit() {
        ConnectivityWarnings node = node();
        MemberRecord[] many = new MemberRecord[30];
        for (int i = 0; i < many.length; i++) {
            many[i] = member("n" + i, "10.9.9." + i);
        }
        run(node, 10, many);
        assertThat(node.warnings())
                .hasSize(ActiveWarnings.MAX_SHOWN + 1)
                .last()
                .asString()
                .contains("20 more");
        assertThat(log.all()).hasSize(RateLimitedLog.MAX_WARNINGS + 1);
    }

    private ConnectivityWarnings node(String... bootstrap) {
        SeedResolver seeds =
                new SeedResolver(List.of(bootstrap), null, null, UncachedLookup.SYSTEM, new DirectExecutor());
        seeds.resolve(found -> {});
        return new ConnectivityWarnings(
                new VirtualLoop(),
                Clock.systemUTC(),
                new ScriptedTransport(),
                seeds,
                new ConnectivityWarnings.Members() {
                    @Override
                    public @Nullable MemberRecord find(ActorId id) {
                        return members.get(id);
                    }

                    @Override
                    public List<MemberRecord> all() {
                        return List.copyOf(members.values());
                    }

                    @Override
                    public double lag() {
                        return 1;
                    }

                    @Override
                    public CompletableFuture<?> ping(MemberRecord member) {
                        return membersRead && member.equals(members.get(member.id()))
                                ? CompletableFuture.completedFuture(null)
                                : CompletableFuture.failedFuture(new IOException("timed out"));
                    }
                });
    }

    /** Advances the time, while these members send packets. */
    private void run(ConnectivityWarnings node, int seconds, MemberRecord... senders) {
        for (int i = 0; i < 2 * seconds; i++) {
            now += Duration.ofMillis(500).toNanos();
            for (MemberRecord member : senders) {
                members.put(member.id(), member);
                node.notice(
                        new SwimEvent.PacketReceived(new SwimPacket(member, new SwimPacket.Gossip(), List.of())), true);
            }
            node.notice(new SwimEvent.TimerFired(new SwimTimer.ProbePeriod()), true);
        }
    }

    private MemberRecord member(String name, String host) {
        ActorId id = new ActorId(new UUID(members.size(), now + name.hashCode()));
        return new MemberRecord(id, name, "", at(host), 1, 1, Member.State.ALIVE);
    }

    private static InetSocketAddress at(String host) {
        return new InetSocketAddress(host, 8787);
    }

    private final class VirtualLoop implements EventLoop {

        @Override
        public long now() {
            return now;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ThreadActivity occupation() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private final class ScriptedTransport implements Transport {

        @Override
        public InetSocketAddress address() {
            return HERE;
        }

        @Override
        public CompletableFuture<Contact> probe(InetSocketAddress address, Duration patience) {
            return CompletableFuture.completedFuture(contacts.getOrDefault(address, Contact.SILENT));
        }

        @Override
        public void start(TransportListener listener) {}

        @Override
        public void sendDatagram(InetSocketAddress to, Payload payload) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sendFrame(InetSocketAddress to, Payload frame) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void exchange(InetSocketAddress to, Payload request, ExchangeHandler handler) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private static final class DirectExecutor extends AbstractExecutorService {

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
