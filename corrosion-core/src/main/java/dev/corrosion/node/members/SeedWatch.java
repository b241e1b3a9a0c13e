package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.membership.SwimEvent;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.SeedView;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sync.ReadyNodes;
import dev.corrosion.sync.SeedAnswers;
import dev.corrosion.sync.SyncStateMachine;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the names of the seed nodes, and of the ready nodes if the platform has such a name. Passes their addresses to membership,
 * and concludes {@link ReadyNodes} from them. On the event loop, except for {@link #rejoin} and {@link #linked}.
 */
final class SeedWatch implements SeedView {

    /** A name without addresses looks like a lost DNS packet, so one such lookup proves nothing. */
    private static final int EMPTY_LOOKUPS = 2;

    /** By then the application has become ready, and caches of DNS have expired. */
    private static final Duration LISTED_WITHIN = Duration.ofSeconds(90);

    /** CoreDNS keeps an empty answer for 30 s. One that lasts longer shows that no node was ready at some time since it was first seen. */
    private static final long CACHE_EXPIRED = Duration.ofSeconds(33).toNanos();

    /** A node that refuses this one gets the time to see that too. Otherwise the faster of the two would keep the other from starting. */
    private static final long WAIT_FOR_REFUSER = Duration.ofSeconds(45).toNanos();

    /** Further nodes that refuse this one do not prolong its wait. */
    private static final int MAX_REFUSERS = 8;

    /** Time for which a node that serves without evidence looks up its seed nodes each second. Membership goes on at its own pace. */
    private static final long EAGER_LOOKUPS = Duration.ofMinutes(2).toNanos();

    private final NodeContext context;
    private final SeedRollCall rollCall;
    private final SeedResolver resolver;
    private final MemberList members;
    private final ConnectivityWarnings connectivity;
    private final Strangers strangers;
    private final Consumer<SwimEvent> swim;
    private final AtomicBoolean rejoins = new AtomicBoolean();

    /** DNS may still list this node under the address of its last run. */
    private final Set<InetSocketAddress> formerAddress;

    /** Addresses of the members of the last run; null if the database has never been in service. */
    private final @Nullable Set<InetSocketAddress> formerMembers;

    private SeedResolver.Found found = SeedResolver.Found.NOTHING;
    private int emptyLookups;
    private final Set<InetSocketAddress> refusers = new HashSet<>();
    private long newRefuserAt;
    private @Nullable Long noneSince;
    private boolean sawNone;
    private boolean sawSome;
    private boolean joining = true;
    private long joinedAt;
    private int turn;

    SeedWatch(
            NodeContext context,
            SeedResolver resolver,
            MemberList members,
            ConnectivityWarnings connectivity,
            Strangers strangers,
            Consumer<SwimEvent> swim,
            List<MemberRecord> remembered,
            boolean isNew) {
        this.context = context;
        this.rollCall = new SeedRollCall(context, members);
        this.resolver = resolver;
        this.members = members;
        this.connectivity = connectivity;
        this.strangers = strangers;
        this.swim = swim;
        this.formerAddress =
                addresses(remembered.stream().filter(member -> member.id().equals(context.self())));
        this.formerMembers = isNew || context.replica().own().isCopy()
                ? null
                : addresses(remembered.stream().filter(member -> member.state() != Member.State.LEFT));
    }

    private static Set<InetSocketAddress> addresses(Stream<MemberRecord> members) {
        return members.map(MemberRecord::address).collect(Collectors.toSet());
    }

    /** Looks up the seed nodes and joins through them. Any thread. */
    void rejoin() {
        rejoins.set(true);
        lookUp();
    }

    private void lookUp() {
        resolver.resolve(addresses -> {
            SeedResolver.Found result = resolver.found();
            context.loop().execute(() -> resolved(result));
        });
    }

    private void resolved(SeedResolver.Found result) {
        boolean hasNews = !found.addresses().containsAll(result.addresses());
        found = result;
        rollCall.resolved(result);
        strangers.seedsResolved(found.addresses());
        if (rejoins.getAndSet(false) || hasNews) {
            swim.accept(new SwimEvent.SeedsResolved(found.addresses()));
        }
        if (resolver.readyName().isEmpty()) {
            return;
        }
        emptyLookups = found.ready().isEmpty() && found.dnsAnswers() ? emptyLookups + 1 : 0;
        sawSome |= !found.ready().isEmpty();
        long now = context.loop().now();
        if (isKnown() && ready().isEmpty()) {
            noneSince = Objects.requireNonNullElse(noneSince, now);
            sawNone |= now - noneSince >= CACHE_EXPIRED;
        } else {
            noneSince = null;
        }
        if (joining
                && refusers.size() < MAX_REFUSERS
                && refusers.addAll(unreached().filter(connectivity::isRefusedBy).toList())) {
            newRefuserAt = now;
        }
        checkReadyName();
        if (resolver.listsAllNodes()
                && found.addresses().contains(context.transport().address())) {
            unheard()
                    .filter(member -> !found.addresses().contains(member.address()) || isTaken(member.address()))
                    .forEach(member -> swim.accept(new SwimEvent.Replaced(member.id())));
        }
    }

    /** A name that does not exist would let each node start as the first one. */
    private void checkReadyName() {
        if (sawSome) {
            connectivity.active().end(this);
        } else if (!joining
                && emptyLookups >= EMPTY_LOOKUPS
                && context.loop().now() - joinedAt >= LISTED_WITHIN.toNanos()) {
            connectivity
                    .active()
                    .begin(
                            this,
                            "the name " + resolver.readyName().orElseThrow()
                                    + " has never listed a ready node, so a starting node that is cut off would not stop a rollout."
                                    + " Create its Service, or correct " + SeedResolver.READY_NODES);
        }
    }

    /** Returns the members of the last run that have given no sign of life since. They have left if the platform no longer lists them. */
    private Stream<MemberRecord> unheard() {
        return members.records().stream()
                .filter(member -> member.state() == Member.State.DOWN && member.incarnation() == 0);
    }

    private boolean isTaken(InetSocketAddress address) {
        return address.equals(context.transport().address()) || members.isPresentAt(address);
    }

    @Override
    public void tick(boolean isJoining, boolean confirmed) {
        if (joining) {
            joinedAt = context.loop().now();
        }
        joining = isJoining;
        if (confirmed) {
            rollCall.ignoreGreetings();
        }
        boolean hasReadyName = resolver.readyName().isPresent();
        resolver.includeReadyNodes(joining || !sawSome);
        boolean settling = context.loop().now() - joinedAt < 2 * LISTED_WITHIN.toNanos();
        if (resolver.hasNames()
                && (joining
                        || (!confirmed && context.loop().now() - joinedAt < EAGER_LOOKUPS)
                        || (hasReadyName
                                && settling
                                && (!sawSome || unheard().findAny().isPresent())))) {
            lookUp();
        }
        // Membership rarely asks further seed nodes once it has a member, which may be another starting node.
        List<InetSocketAddress> awaited = !joining
                ? List.of()
                : hasReadyName && ready().isEmpty() ? unreached().toList() : ready();
        if (!awaited.isEmpty() && awaited.stream().noneMatch(members::isPresentAt)) {
            swim.accept(new SwimEvent.SeedsResolved(List.of(awaited.get(turn++ % awaited.size()))));
        } else if (joining && !confirmed && hasContact()) {
            List<InetSocketAddress> silent = rollCall.silent();
            if (!silent.isEmpty()) {
                swim.accept(new SwimEvent.SeedsResolved(List.of(silent.get(turn++ % silent.size()))));
            }
        }
        if (areConfigured() && (joining || !confirmed)) {
            rollCall.probeLocalAddresses();
        }
    }

    @Override
    public void seekIfAllAbsent() {
        if (areConfigured() && rollCall.areAllAbsent()) {
            rejoin();
        }
    }

    @Override
    public void linked(ActorId peer, InetSocketAddress at) {
        context.loop().execute(() -> rollCall.linked(peer, at));
    }

    @Override
    public void greetedWithData(ActorId peer, InetSocketAddress address) {
        if (areConfigured()) {
            rollCall.greetedWithData(peer, address);
        }
    }

    /** Returns whether a node with data is known, but is no present member. Any thread. */
    boolean missesNodeWithData() {
        return !rollCall.absentWithData().isEmpty();
    }

    @Override
    public SeedAnswers answers() {
        return rollCall.answers();
    }

    @Override
    public boolean areConfigured() {
        return !resolver.hasRegistry() && !resolver.isEmpty();
    }

    @Override
    public boolean areHolders() {
        return resolver.listsHolders();
    }

    @Override
    public boolean hasContact() {
        return members.records().stream().anyMatch(MemberRecord::isPresentInThisRun);
    }

    @Override
    public ReadyNodes readyNodes() {
        if (resolver.readyName().isEmpty()) {
            return ReadyNodes.NOT_CONFIGURED;
        } else if (!joining) {
            return ReadyNodes.NONE; // the wait is over, and so are the lookups
        } else if (!isKnown()) {
            return ReadyNodes.UNKNOWN;
        }
        List<InetSocketAddress> ready = ready();
        if (!ready.isEmpty()) {
            return ready.stream().anyMatch(connectivity::isRefusedBy) ? ReadyNodes.REFUSING : ReadyNodes.SOME;
        }
        boolean confirmed = sawNone && (refusers.isEmpty() || context.loop().now() - newRefuserAt >= WAIT_FOR_REFUSER);
        if (!confirmed && unreached().findAny().isPresent()) {
            return ReadyNodes.NONE_UNCONFIRMED;
        }
        return found.addresses().stream().allMatch(this::isOwn)
                        && members.records().stream().noneMatch(MemberRecord::isPresentInThisRun)
                ? ReadyNodes.ALONE
                : ReadyNodes.NONE;
    }

    /** Returns the listed nodes that have not answered. A database that has been in service only waits for its former members. */
    private Stream<InetSocketAddress> unreached() {
        Set<InetSocketAddress> reached = addresses(members.records().stream().filter(MemberRecord::isPresentInThisRun));
        return found.addresses().stream()
                .filter(address -> !isOwn(address) && !reached.contains(address))
                .filter(address -> formerMembers == null || formerMembers.contains(address));
    }

    private boolean isKnown() {
        return !found.ready().isEmpty() || emptyLookups >= EMPTY_LOOKUPS;
    }

    private List<InetSocketAddress> ready() {
        return found.ready().stream()
                .filter(address -> !isOwn(address) && !isOfOtherCluster(address))
                .toList();
    }

    private boolean isOwn(InetSocketAddress address) {
        return address.equals(context.transport().address()) || formerAddress.contains(address);
    }

    /**
     * A node with a wrong secret may become ready while no other is, and must not keep the others from starting. So a database that
     * has been in service only heeds the refusal of a former member, and a new one only that of a cluster which was ready before it.
     */
    private boolean isOfOtherCluster(InetSocketAddress address) {
        return connectivity.isRefusedBy(address)
                && (formerMembers == null ? sawNone : !formerMembers.contains(address));
    }

    @Override
    public boolean isListedAsReady(ActorId id) {
        MemberRecord member = members.find(id);
        return member != null && found.ready().contains(member.address());
    }

    @Override
    public boolean isRefused() {
        return resolver.readyName().isEmpty() && connectivity.isRefused();
    }

    @Override
    public boolean mayRun() {
        return connectivity.seedMayRun();
    }

    @Override
    public boolean areAllPresent() {
        return !missesNodeWithData() && resolver.areAmong(context.transport().address(), members.records());
    }

    @Override
    public SyncStateMachine.Others others() {
        return resolver.others(connectivity.hasOtherSeeds() || missesNodeWithData());
    }

    @Override
    public Optional<String> preparing() {
        return resolver.preparing();
    }
}
