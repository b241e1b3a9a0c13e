package dev.corrosion.node.members;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.IpNetwork;
import dev.corrosion.Member;
import dev.corrosion.internal.HostAndPort;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.runtime.NameLookup;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sync.SyncStateMachine.Others;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the seed nodes: all A and AAAA records of every name, again each time, since names move. One lookup at a
 * time.
 */
public final class SeedResolver implements AutoCloseable {

    private static final QueuedLog log = new QueuedLog(SeedResolver.class);

    static final String READY_NODES = "corrosion.readiness.ready-nodes";

    /** Addresses tried per round. */
    private static final int MAX_ADDRESSES = 64;

    /** Some resolvers cut an answer at 512 bytes, which hold about this many IPv6 addresses. */
    private static final int UNCUT_ANSWER = 15;

    /**
     * Result of the last lookup.
     *
     * @param addresses the seed nodes and some of the ready ones
     * @param byName the addresses of each seed node that could be resolved
     * @param unknown names of seed nodes that could not be resolved
     * @param dnsAnswers whether a name of seed nodes was resolved after that of the ready nodes, or there is none
     */
    record Found(
            List<InetSocketAddress> addresses,
            List<List<InetSocketAddress>> byName,
            List<String> unknown,
            List<InetSocketAddress> ready,
            boolean dnsAnswers) {
        static final Found NOTHING = new Found(List.of(), List.of(), List.of(), List.of(), false);
    }

    private final List<HostAndPort> seeds;
    private final Optional<HostAndPort> readyNodes;
    private final NameLookup names;
    private final @Nullable SeedRegistry registry;
    private final AtomicBoolean running = new AtomicBoolean();
    private final ExecutorService executor;
    private final Set<InetSocketAddress> configured = ConcurrentHashMap.newKeySet();
    private volatile Found found = Found.NOTHING;
    private volatile boolean includesReadyNodes = true;
    private volatile boolean lookedUp;

    /**
     * Parses the configured addresses.
     *
     * @param readyNodes name that lists only the ready nodes; null if there is none
     * @param registry replaces the configured addresses, unless it is null; closed with this resolver
     * @param executor runs the lookups, which block; closed with this resolver
     * @throws CorrosionException if an entry is not {@code host}, {@code host:port} or {@code [ipv6]:port}
     */
    public SeedResolver(
            List<String> bootstrap,
            @Nullable String readyNodes,
            @Nullable SeedRegistry registry,
            NameLookup names,
            ExecutorService executor) {
        this.names = names;
        this.executor = executor;
        this.registry = registry;
        this.seeds = registry == null ? parse(bootstrap) : List.of();
        this.readyNodes = parseReady(readyNodes);
    }

    private static Optional<HostAndPort> parseReady(@Nullable String name) {
        return Optional.ofNullable(name).map(entry -> HostAndPort.parse(entry, READY_NODES));
    }

    private static List<HostAndPort> parse(List<String> bootstrap) {
        return bootstrap.stream()
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .map(entry -> HostAndPort.parse(entry, "corrosion.cluster.bootstrap"))
                .toList();
    }

    /**
     * Returns the name that lists all nodes, if the platform keeps it, as it does that of the ready nodes. It is the only name of seed
     * nodes, or the others are names of single pods below it.
     */
    private static Optional<String> service(List<HostAndPort> seeds, Optional<HostAndPort> readyNodes) {
        return seeds.stream()
                .map(HostAndPort::host)
                .filter(name -> readyNodes.isPresent() && !isFixed(name))
                .filter(name -> seeds.stream()
                        .allMatch(
                                seed -> seed.host().equals(name) || seed.host().endsWith("." + name)))
                .findFirst();
    }

    /** Returns a lookup for each seed node. */
    static List<Supplier<List<InetSocketAddress>>> lookUps(
            List<String> bootstrap, @Nullable String readyNodes, NameLookup names) {
        List<HostAndPort> seeds = parse(bootstrap);
        Optional<String> service = service(seeds, parseReady(readyNodes));
        return seeds.stream()
                .<Supplier<List<InetSocketAddress>>>map(seed -> () -> lookUp(names, seed, service))
                .toList();
    }

    /** Resolves all seed nodes and passes the addresses on; names that cannot be resolved are left out. Returns whether it does. */
    public boolean resolve(Consumer<List<InetSocketAddress>> consumer) {
        if ((seeds.isEmpty() && registry == null) || !running.compareAndSet(false, true)) {
            return false;
        }
        try {
            executor.execute(() -> {
                try {
                    consumer.accept(lookUp());
                } finally {
                    running.set(false);
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            log.debug("Skipped the lookup of seed nodes, because the node is closing");
            return false;
        }
    }

    /** Returns the result of the last lookup; empty before the first one. */
    Found found() {
        return found;
    }

    /** Returns the addresses of the last lookup. */
    public List<InetSocketAddress> addresses() {
        return found.addresses();
    }

    /** Returns whether a seed node is configured with this address, and not with a name that may move. */
    boolean isConfigured(InetSocketAddress address) {
        return configured.contains(address);
    }

    static boolean isFixed(String host) {
        return IpNetwork.isLiteral(host) || host.equalsIgnoreCase("localhost");
    }

    /** Returns whether a lookup may have another result than the last. */
    public boolean hasNames() {
        return readyNodes.isPresent() || seeds.stream().anyMatch(seed -> !isFixed(seed.host()));
    }

    Optional<String> readyName() {
        return readyNodes.map(HostAndPort::host);
    }

    void includeReadyNodes(boolean included) {
        includesReadyNodes = included;
    }

    /** Returns whether the last lookup has all nodes: the platform keeps a name for them, and the answer was not cut. */
    boolean listsAllNodes() {
        return service(seeds, readyNodes)
                        .filter(name -> !found.unknown().contains(name))
                        .isPresent()
                && found.addresses().size() < UNCUT_ANSWER;
    }

    public boolean isFirstLookupPending() {
        return !lookedUp && running.get();
    }

    public boolean hasUnresolvedNames() {
        return isFirstLookupPending() || !found.unknown().isEmpty();
    }

    /** See {@link SeedRegistry#mayStopLast}; empty without a registry. */
    public Optional<Boolean> mayStopLast() {
        return Optional.ofNullable(registry).map(SeedRegistry::mayStopLast);
    }

    /** Returns whether all names are resolved, and each address is this node's or that of a present member. */
    boolean areAmong(InetSocketAddress self, List<MemberRecord> members) {
        if (listsHolders()) {
            return false; // a new node at the address of a lost holder must not begin the database anew
        }
        Found last = found;
        Set<InetSocketAddress> others = new LinkedHashSet<>(last.addresses());
        others.remove(self);
        members.stream()
                .filter(MemberRecord::isPresent)
                .map(MemberRecord::address)
                .forEach(others::remove);
        return others.isEmpty() && !last.addresses().isEmpty() && last.unknown().isEmpty();
    }

    /** Returns the members of the last run; with a registry, those that are not listed have left. Not on the event loop. */
    List<MemberRecord> update(List<MemberRecord> remembered) {
        if (registry == null || listsHolders()) {
            return remembered;
        }
        List<InetSocketAddress> running = lookUp();
        // Incarnation 0 is overridden by any other statement.
        return remembered.stream()
                .map(member -> member.state() == Member.State.LEFT || running.contains(member.address())
                        ? member
                        : member.with(Member.State.LEFT, 0))
                .toList();
    }

    /** Returns whether this node may look for members at an address at which none is present. */
    public boolean mayContact(InetSocketAddress address) {
        return registry == null || listsHolders() || found.addresses().contains(address);
    }

    /** Returns whether no seed nodes are configured. */
    public boolean isEmpty() {
        if (registry != null && registry.listsHolders()) {
            return registry.addresses().isEmpty();
        }
        return seeds.isEmpty();
    }

    /** Returns whether a registry takes the place of configured seed nodes, as in development mode and for named databases. */
    boolean hasRegistry() {
        return registry != null;
    }

    /** Returns whether the seed nodes are the holders of a named database. */
    public boolean listsHolders() {
        return registry != null && registry.listsHolders();
    }

    /** @param hasOtherSeeds whether there are seed nodes that are not known to be this node */
    Others others(boolean hasOtherSeeds) {
        if (registry == null) {
            return hasOtherSeeds ? Others.SEEDS : Others.UNKNOWN;
        } else if (!registry.listsHolders()) {
            return Others.NONE; // the running ones are members, see update()
        }
        return switch (registry.otherHolders()) {
            case POSSIBLE -> Others.HOLDERS;
            case NONE_KNOWN -> Others.UNKNOWN;
            case NONE -> Others.NONE;
        };
    }

    Optional<String> preparing() {
        return registry == null ? Optional.empty() : registry.preparing();
    }

    /** Returns the warnings of the registry. */
    List<String> warnings() {
        return registry == null ? List.of() : registry.warnings();
    }

    @Override
    public void close() {
        executor.shutdownNow();
        if (registry != null) {
            registry.close();
        }
    }

    private List<InetSocketAddress> lookUp() {
        Set<InetSocketAddress> addresses = new LinkedHashSet<>(registry == null ? List.of() : registry.lookUp());
        List<String> unknown = new ArrayList<>();
        List<InetSocketAddress> ready = readyNodes
                .filter(name -> includesReadyNodes)
                .map(name -> lookUp(names, name, Optional.of(name.host())))
                .orElse(List.of());
        ready.stream().limit(MAX_ADDRESSES / 2).forEach(addresses::add);
        List<List<InetSocketAddress>> byName = new ArrayList<>();
        boolean nameResolved = false;
        for (HostAndPort seed : seeds) {
            List<InetSocketAddress> resolved = lookUp(names, seed, service(seeds, readyNodes));
            addresses.addAll(resolved);
            byName.add(resolved);
            if (resolved.isEmpty()) {
                unknown.add(seed.host());
            } else if (isFixed(seed.host())) {
                configured.addAll(resolved);
            } else {
                nameResolved = true;
            }
        }
        List<String> before = found.unknown();
        unknown.stream()
                .filter(name -> !before.contains(name))
                .forEach(name -> log.warn("Bootstrap name {} cannot be resolved; retrying until it can", name));
        before.stream()
                .filter(name -> !unknown.contains(name))
                .forEach(name -> log.info("Resolved: bootstrap name {}", name));
        found = new Found(
                addresses.stream().limit(MAX_ADDRESSES).toList(),
                byName.stream().filter(resolved -> !resolved.isEmpty()).toList(),
                List.copyOf(unknown),
                ready,
                nameResolved || unknown.isEmpty());
        lookedUp = true;
        return found.addresses();
    }

    private static List<InetSocketAddress> lookUp(NameLookup names, HostAndPort name, Optional<String> service) {
        String host = name.host();
        int port = name.port().orElse(CorrosionOptions.DEFAULT_PORT);
        try {
            if (service.isEmpty()) {
                return names.resolve(host, port);
            }
            int podLength = host.length() - service.get().length() - 1;
            return podLength < 0
                    ? names.resolveService(host, port)
                    : names.resolvePod(host.substring(0, podLength), service.get(), port);
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
