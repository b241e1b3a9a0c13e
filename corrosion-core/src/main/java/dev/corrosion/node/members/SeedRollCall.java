package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.internal.AddressText;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sync.SeedAnswers;
import dev.corrosion.transport.Contact;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which seed nodes have answered. A node may be listed under another address than it advertises, but not under another
 * port or at another machine, since a load balancer there could hide further nodes. On the event loop.
 *
 * <p>A node with data that has greeted this node is awaited like a seed node. It may take this node for a {@linkplain Strangers stranger}
 * for a while, and this node must not go to it, since it may belong to another cluster.
 */
final class SeedRollCall {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    /** A member needs one more lookup after the outdated ones, and pauses before it. */
    private static final long INVITED_WITHIN =
            Strangers.STALE_LOOKUPS.plusSeconds(30).toNanos();

    /** One is enough to wait for; the others only make the reason more precise. */
    private static final int MAX_GREETINGS = 16;

    record Greeting(InetSocketAddress from, long at) {}

    private final NodeContext context;
    private final MemberList members;

    /** Addresses of this machine at which this node has answered its own probe. */
    private final Set<InetSocketAddress> own = new HashSet<>();

    /** Addresses that need no further probe. */
    private final Set<InetSocketAddress> examined = new HashSet<>();

    private final Map<InetSocketAddress, ActorId> answeredBy = new HashMap<>();
    private SeedResolver.Found found = SeedResolver.Found.NOTHING;

    /** The first greeting of each node with data; null once this node has the data itself. Guarded by this. */
    private @Nullable Map<ActorId, Greeting> greetings = new LinkedHashMap<>();

    SeedRollCall(NodeContext context, MemberList members) {
        this.context = context;
        this.members = members;
    }

    void resolved(SeedResolver.Found result) {
        found = result;
        Set<InetSocketAddress> listed = Set.copyOf(result.addresses());
        own.retainAll(listed);
        examined.retainAll(listed);
        answeredBy.keySet().retainAll(listed);
    }

    void linked(ActorId peer, InetSocketAddress at) {
        if (found.addresses().contains(at)) {
            answeredBy.put(at, peer);
        }
    }

    /** Any thread. */
    synchronized void greetedWithData(ActorId peer, InetSocketAddress address) {
        if (greetings != null && greetings.size() < MAX_GREETINGS) {
            greetings.putIfAbsent(peer, new Greeting(address, context.loop().now()));
        }
    }

    synchronized void ignoreGreetings() {
        greetings = null;
    }

    /** Returns the greetings of the nodes with data that are no present members. Any thread. */
    synchronized List<Greeting> absentWithData() {
        return greetings == null
                ? List.of()
                : greetings.entrySet().stream()
                        .filter(greeting -> !isPresent(greeting.getKey()))
                        .map(Map.Entry::getValue)
                        .toList();
    }

    /** Looks for this node behind addresses that it does not advertise, such as that of its host name in {@code /etc/hosts}. */
    @SuppressWarnings("FutureReturnValueIgnored") // a probe does not fail
    void probeLocalAddresses() {
        InetSocketAddress self = context.transport().address();
        for (InetSocketAddress address : found.addresses()) {
            if (address.getPort() == self.getPort()
                    && !address.equals(self)
                    && examined.add(address)
                    && context.host().names().isLocal(address.getAddress())) {
                context.transport().probe(address, PROBE_TIMEOUT).thenAccept(contact -> context.loop()
                        .execute(() -> probed(address, contact)));
            }
        }
    }

    private void probed(InetSocketAddress address, Contact contact) {
        if (contact == Contact.SELF) {
            own.add(address);
        } else if (contact == Contact.SILENT) {
            examined.remove(address);
        }
    }

    SeedAnswers answers() {
        List<String> missing = new ArrayList<>();
        found.unknown().forEach(name -> missing.add(name + " (the name cannot be resolved)"));
        silent().forEach(address -> missing.add(describe(address)));
        List<Greeting> absent = absentWithData();
        long now = context.loop().now();
        return new SeedAnswers(
                missing,
                found.byName().stream().flatMap(List::stream).anyMatch(this::isOwn),
                absent.stream()
                        .map(greeting -> AddressText.numeric(greeting.from()))
                        .toList(),
                absent.stream().anyMatch(greeting -> now - greeting.at() < INVITED_WITHIN));
    }

    /** A name may list each node with an IPv4 and an IPv6 address, so one of the two families is enough. */
    List<InetSocketAddress> silent() {
        return found.byName().stream()
                .filter(addresses -> addresses.stream()
                        .collect(Collectors.groupingBy(address -> address.getAddress() instanceof Inet4Address))
                        .values()
                        .stream()
                        .noneMatch(family -> family.stream().allMatch(this::hasAnswered)))
                .flatMap(List::stream)
                .filter(address -> !hasAnswered(address))
                .distinct()
                .toList();
    }

    /** Returns whether no seed node is this node or a member, so that a seed node with an empty disk would hear of no member. */
    boolean areAllAbsent() {
        return found.addresses().stream()
                .noneMatch(address -> hasAnswered(address) || isPresent(answeredBy.get(address)));
    }

    private boolean hasAnswered(InetSocketAddress address) {
        if (isOwn(address) || members.isPresentAt(address)) {
            return true;
        }
        ActorId id = answeredBy.get(address);
        MemberRecord member = id == null ? null : members.find(id);
        return member != null && member.isPresent() && member.address().getPort() == address.getPort();
    }

    private boolean isPresent(@Nullable ActorId id) {
        MemberRecord member = id == null ? null : members.find(id);
        return member != null && member.isPresent();
    }

    private boolean isOwn(InetSocketAddress address) {
        return address.equals(context.transport().address()) || own.contains(address);
    }

    private static String describe(InetSocketAddress address) {
        String numeric = AddressText.numeric(address);
        return SeedResolver.isFixed(address.getHostString()) ? numeric : address.getHostString() + " at " + numeric;
    }
}
