package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.AddressText;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.transport.Contact;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the advertised addresses of members. A member with a wrong address may look alive, because it connects to
 * others itself and links work in both directions, but nobody can connect to it. Event loop only.
 *
 * <p>An overloaded member still sends, but reads late. So silence at its address counts only if it answers in time by another way.
 */
final class AddressCheck {

    /** How long an address may be silent while its member is alive: some packets are lost. */
    private static final long PATIENCE = Duration.ofSeconds(6).toNanos();

    private static final int MIN_UNANSWERED = 3;

    /** How long a member counts as alive after its last message, whatever others say. */
    private static final long MEMORY = Duration.ofMinutes(1).toNanos();

    /** Messages sent before a member was replaced may arrive after the first message of its successor. */
    private static final long UNDER_WAY = Duration.ofSeconds(1).toNanos();

    /** Probe interval at first, and once an address is known to be silent. */
    private static final long SOON = Duration.ofMillis(1500).toNanos();

    private static final long LATER = Duration.ofSeconds(10).toNanos();

    /** Addresses probed in one check. */
    private static final int MAX_ASKED = 64;

    /** Members that are watched; further ones are not checked. */
    private static final int MAX_CLAIMS = 16_384;

    /** Advertised address of a member, and what this node has found out about it. */
    private static final class Claim {
        private final MemberRecord member;
        private final long begun;

        /** When the member sent a message itself. */
        private long spoke;

        /** When the member was last alive, by its own or others' messages. */
        private long there;

        /** When it last answered a member that pinged it for this node. */
        private long relayed;

        /** When a ping was sent that it has answered in time, over a link that it has opened. */
        private @Nullable Long pinged;

        private boolean pinging;
        private boolean reached;
        private boolean silent;
        private long firstAsked;
        private long lastAsked;
        private int unanswered;

        Claim(MemberRecord member, long now) {
            this.member = member;
            this.begun = now;
            this.spoke = now;
            this.relayed = now;
            this.lastAsked = now - LATER;
            this.firstAsked = now;
        }

        boolean isToBeAsked(long now) {
            return !reached && now - lastAsked >= (silent ? LATER : SOON);
        }

        boolean livesBeside(Claim other) {
            return Math.min(spoke, other.spoke) - Math.max(begun, other.begun) > UNDER_WAY;
        }

        @Override
        public String toString() {
            return member.name() + " (" + member.id().shortId() + ")";
        }
    }

    private final EventLoop loop;
    private final Transport transport;
    private final ActiveWarnings warnings;
    private final ConnectivityWarnings.Members members;
    private final Map<ActorId, Claim> claims = new LinkedHashMap<>();
    private Set<InetSocketAddress> shared = Set.of();

    AddressCheck(EventLoop loop, Transport transport, ActiveWarnings warnings, ConnectivityWarnings.Members members) {
        this.loop = loop;
        this.transport = transport;
        this.warnings = warnings;
        this.members = members;
    }

    /** Records a message that a member sent itself. */
    void heard(MemberRecord member) {
        long now = loop.now();
        if (member.state() == Member.State.LEFT) {
            forget(member.id());
            return;
        }
        Claim claim = claim(member, now);
        if (claim != null) {
            claim.spoke = now;
            claim.there = now;
        }
    }

    /** Records that others reach a member which does not answer this node. */
    void reachedByOthers(MemberRecord member) {
        long now = loop.now();
        Claim claim = claim(member, now);
        if (claim != null) {
            claim.there = now;
            claim.relayed = now;
            // On a full link, the ack of a helper often overtakes that of the member. A probe of 1200 bytes would make
            // it fuller.
            if (claim.reached && now - claim.spoke > PATIENCE) {
                claim.reached = false;
                claim.firstAsked = now;
            }
        }
    }

    /** Records a link that this node opened to a member at this address. */
    void reached(ActorId id, InetSocketAddress address) {
        Claim claim = claims.get(id);
        if (claim != null && claim.member.address().equals(address)) {
            reached(claim);
        }
    }

    private @Nullable Claim claim(MemberRecord member, long now) {
        Claim known = claims.get(member.id());
        if (known != null && known.member.address().equals(member.address())) {
            return known;
        }
        if (known != null) {
            forget(member.id());
        }
        if (claims.size() >= MAX_CLAIMS) {
            return null;
        }
        Claim added = new Claim(member, now);
        claims.put(member.id(), added);
        return added;
    }

    private void forget(ActorId id) {
        claims.remove(id);
        warnings.end(id);
    }

    /** Probes the addresses that are due. Called every few seconds. */
    @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
    void check(boolean mayProbe) {
        long now = loop.now();
        for (Claim claim : new ArrayList<>(claims.values())) {
            MemberRecord known = members.find(claim.member.id());
            boolean present = known != null && known.isPresent();
            if (present && claim.reached) { // so that an outage does not make all nodes check all addresses again
                claim.there = now;
            }
            boolean left = known != null && known.state() == Member.State.LEFT;
            if (left || (!present && now - claim.there > MEMORY)) {
                forget(claim.member.id());
            }
        }
        findShared();
        List<Claim> asked = claims.values().stream()
                .filter(claim -> mayProbe && claim.isToBeAsked(now))
                .limit(MAX_ASKED)
                .toList();
        for (Claim claim : asked) {
            claim.lastAsked = now;
            claim.unanswered++;
            transport
                    .probe(claim.member.address(), Duration.ofNanos(patience()))
                    .thenAccept(contact -> loop.execute(() -> found(claim, contact, now)));
            if (claim.unanswered > 1 && claim.pinged == null && !claim.pinging && now - claim.spoke < PATIENCE) {
                ping(claim, now);
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
    private void ping(Claim claim, long sent) {
        claim.pinging = true;
        members.ping(claim.member)
                .whenComplete((answer, failure) -> loop.execute(() -> {
                    claim.pinging = false;
                    if (failure == null && !claim.reached && loop.now() - sent < PATIENCE) {
                        claim.pinged = sent;
                    }
                }));
    }

    /** A node that is short of processor time reads the answers late. */
    private long patience() {
        return (long) (PATIENCE * members.lag());
    }

    private void findShared() {
        Map<InetSocketAddress, Claim> first = new HashMap<>();
        Set<InetSocketAddress> found = new HashSet<>();
        for (Claim claim : claims.values()) {
            InetSocketAddress address = claim.member.address();
            Claim other = first.putIfAbsent(address, claim);
            if (other != null && other.livesBeside(claim) && found.add(address)) {
                warnings.begin(address, shared(other, claim, address));
            }
        }
        shared.stream().filter(address -> !found.contains(address)).forEach(warnings::end);
        shared = found;
    }

    private void found(Claim claim, Contact contact, long sent) {
        if (contact == Contact.ANSWERED) {
            reached(claim);
            return;
        }
        boolean answersOtherwise = claim.relayed - claim.firstAsked >= patience() / 2
                || (claim.pinged != null && sent - claim.pinged >= 0);
        boolean certain = contact == Contact.SELF
                || (claim.unanswered >= MIN_UNANSWERED
                        && loop.now() - claim.firstAsked >= patience()
                        && answersOtherwise);
        if (certain
                && claims.get(claim.member.id()) == claim
                && !claim.reached
                && !shared.contains(claim.member.address())) {
            claim.silent = true;
            warnings.begin(claim.member.id(), describe(claim, contact));
        }
    }

    private void reached(Claim claim) {
        claim.reached = true;
        claim.silent = false;
        claim.unanswered = 0;
        claim.pinged = null;
        if (claims.get(claim.member.id()) == claim) {
            warnings.end(claim.member.id());
        }
    }

    private static String shared(Object one, Object other, InetSocketAddress address) {
        return one + " and " + other + " both advertise the address " + AddressText.numeric(address)
                + ": set corrosion.cluster.advertised-host on each to its own address, as host:port if a port is published under another number";
    }

    private String describe(Claim claim, Contact contact) {
        if (claim.member.address().equals(transport.address())) {
            return shared(claim, "this node", transport.address());
        }
        String told = claim + " advertises the address " + AddressText.numeric(claim.member.address());
        String wanted =
                ": set corrosion.cluster.advertised-host on it to an address that other machines can reach, as host:port if its port is published under another number";
        return contact == Contact.SELF
                ? told + ", which is also an address of this machine" + wanted
                : told + ", and nothing answers this node there" + wanted
                        + ", or allow UDP packets to and from this port in the firewalls. " + Transport.PACKET_SIZE;
    }
}
