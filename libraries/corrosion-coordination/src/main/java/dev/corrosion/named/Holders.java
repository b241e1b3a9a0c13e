package dev.corrosion.named;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.IpNetwork;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.SeedRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The holders of a named database, which find each other in a table of the global one.
 *
 * <p>An entry outlasts its node, so that a new node knows that the database exists while no holder runs. Entries never change. Each
 * transaction that deletes one with data also adds one, under a new key, so concurrent deletions cannot remove the last of them.
 *
 * <p>The entry of another holder is also what keeps this node from expiring rows on its own, so only a current node deletes one.
 */
final class Holders implements SeedRegistry {

    static final String SCHEMA = """
            CREATE TABLE named_database_holders (
                name TEXT NOT NULL,
                id TEXT NOT NULL,
                node TEXT NOT NULL DEFAULT '',
                node_name TEXT NOT NULL DEFAULT '',
                host TEXT NOT NULL DEFAULT '',
                port INTEGER NOT NULL DEFAULT 0,
                has_data INTEGER NOT NULL DEFAULT 0,
                PRIMARY KEY (name, id)
            ) WITHOUT ROWID;
            """;

    private static final Logger log = LoggerFactory.getLogger(Holders.class);

    /** An entry is removed at the second tick, so that both nodes have noticed by then whom they reach. */
    private static final Duration TICK = Duration.ofSeconds(30);

    private static final int ID_DIGITS = 12;

    private static final int MAX_ENTRIES = 20_000;

    /** Entries that one transaction removes. */
    private static final int MAX_REMOVED = 1000;

    /**
     * A holder.
     *
     * @param node actor ID of its global node
     * @param hasData false until its first copy is complete
     */
    record Entry(String id, String node, String name, String host, int port, boolean hasData) {

        static Entry of(Row row) {
            return new Entry(
                    String.valueOf(row.get("id")),
                    String.valueOf(row.get("node")),
                    String.valueOf(row.get("node_name")),
                    String.valueOf(row.get("host")),
                    row.get("port") instanceof Long port && port > 0 && port <= 0xffff ? port.intValue() : 1,
                    !Long.valueOf(0).equals(row.get("has_data")));
        }

        boolean counts(List<String> forgotten) {
            return hasData && !forgotten.contains(id);
        }

        String address() {
            return AddressText.bracketed(host) + ":" + port;
        }

        @Override
        public String toString() {
            return name + " at " + address() + " (ID " + id + ")";
        }
    }

    private final NamedDatabase database;
    private final Corrosion global;
    private final String self;
    private final Disposable.Composite subscriptions = Disposables.composite();
    private final Map<String, String> warnings = new ConcurrentSkipListMap<>();
    private final AtomicLong ticks = new AtomicLong();
    private volatile List<InetSocketAddress> running = List.of();
    private volatile OtherHolders others = OtherHolders.POSSIBLE;
    private volatile Optional<String> preparing;
    private volatile boolean isAlone = true;
    private volatile @Nullable Corrosion node;
    private volatile @Nullable Entry own;

    /** Members of the global node by actor ID. This and the following fields are confined to {@link #update}. */
    private Map<String, Member> members = Map.of();

    /** For each entry that may be removed, the tick since which that is so. */
    private Map<String, Long> removable = Map.of();

    /** IDs of the holders with which this node is current, or was until their node left in order. */
    private Set<String> caughtUp = Set.of();

    /** Address of the global node with which the named one was configured, or to which it was last moved. */
    private Optional<InetAddress> globalHost;

    private boolean hasWarned;

    Holders(NamedDatabase database) {
        this.database = database;
        this.global = database.global();
        this.self = global.actorId().toString();
        this.globalHost = NodeInternals.of(global).facts().advertisedHost();
        this.preparing = Optional.of("the database " + database.name() + " is not synced yet on this node");
    }

    private Statement select() {
        return select(database.name());
    }

    static Statement select(String database) {
        return Statement.of(
                "SELECT id, node, node_name, host, port, has_data FROM " + DatabaseNames.HOLDERS
                        + " WHERE name = ? ORDER BY has_data DESC, id LIMIT " + MAX_ENTRIES,
                database);
    }

    /** Returns all entries, including those of earlier runs of this node. */
    List<Entry> all() {
        return ModuleSql.query(global, select()).stream().map(Entry::of).toList();
    }

    /** Returns no entries if damage of the global database makes them unreadable. An empty result is therefore no evidence. */
    List<Entry> allUnlessDamaged() {
        try {
            return all();
        } catch (CorrosionException e) {
            if (!global.syncState().damaged()) {
                throw e;
            }
            return List.of();
        }
    }

    /** Returns whether a holder has the data, whether or not it is running. */
    boolean counts(Entry entry) {
        return entry.counts(database.forgotten());
    }

    boolean isOther(Entry entry) {
        return !entry.node().equals(self);
    }

    static Map<String, Member> byId(List<Member> members) {
        return members.stream().collect(Collectors.toMap(member -> member.id().toString(), member -> member));
    }

    static boolean isRunning(Entry entry, Map<String, Member> members) {
        Member member = members.get(entry.node());
        return member != null && member.isPresent();
    }

    static String forget(List<Entry> entries) {
        return "corrosion.database.forget=" + entries.stream().map(Entry::id).collect(Collectors.joining(","));
    }

    /** Lists a node, and keeps it joined with the other holders until it is closed. */
    Mono<Void> follow(Corrosion followed, boolean hasData) {
        node = followed;
        NodeStatus status = followed.status();
        own = new Entry(
                "",
                self,
                status.name(),
                host(status.address()),
                status.address().getPort(),
                hasData);
        subscriptions.add(followed.members()
                .subscribe(now -> isAlone = now.stream().noneMatch(Member::isPresent), e -> close(), this::close));
        Flux<?> changes = Flux.merge(
                ModuleSql.live(global, select()),
                global.syncStates(),
                followed.syncStates(),
                followed.members(),
                Flux.interval(TICK, database.scheduler()).map(tick -> ticks.incrementAndGet()));
        Flux<Void> updates = Flux.combineLatest(global.members(), changes, (now, change) -> now)
                .onBackpressureLatest()
                .publishOn(database.scheduler(), 1)
                .concatMap(now -> update(followed, byId(now)))
                .doOnError(e -> {
                    log.debug("Failed to follow the holders of database {}", database.name(), e);
                    warn("update", "the list of the holders of the database cannot be updated: " + e.getMessage());
                    publish(running, OtherHolders.POSSIBLE);
                })
                .retryWhen(database.forEver());
        return announce(hasData, List.of())
                // The updates try again, so a damaged global database does not keep an intact one from being read.
                .onErrorComplete(e -> hasData && global.syncState().damaged())
                .then(Mono.fromRunnable(() -> subscriptions.add(updates.subscribe())));
    }

    private Mono<Void> update(Corrosion followed, Map<String, Member> now) {
        members = now;
        followGlobalAddress(followed);
        // In this order, since the entries are evidence only if the node was current before.
        SyncState cluster = global.syncState();
        List<Entry> all = all();
        List<Entry> holding = all.stream().filter(e -> isOther(e) && counts(e)).toList();
        OtherHolders known = cluster.phase() == SyncState.Phase.CURRENT ? OtherHolders.NONE : OtherHolders.NONE_KNOWN;
        publish(addresses(all, now), cluster.isCurrent() && holding.isEmpty() ? known : OtherHolders.POSSIBLE);
        SyncState state = followed.syncState();
        report(state, holding);
        noteCaughtUp(followed, state, holding);
        // Of several running holders, the one with the lowest ID removes entries.
        boolean removes = cluster.isCurrent()
                && hasData()
                && holding.stream().noneMatch(e -> isRunning(e, now) && e.node().compareTo(self) < 0);
        List<Entry> removed = obsolete(removes ? all : List.of(), state);
        // Another holder removes the entry of one that it cannot reach.
        boolean isMissing = !all.contains(own) && all.size() < MAX_ENTRIES;
        return (isMissing || !removed.isEmpty() ? announce(null, removed) : Mono.<Void>empty())
                .doOnSuccess(done -> warn("update", null));
    }

    /** Moves the node along with the global one. Its entry is then missing, and is announced anew. */
    private synchronized void followGlobalAddress(Corrosion followed) {
        Optional<InetAddress> now = NodeInternals.of(global).facts().advertisedHost();
        Entry last = own;
        if (last != null && now.isPresent() && !now.equals(globalHost)) {
            globalHost = now;
            NodeInternals.of(followed).moveTo(now.get());
            String host = host(new InetSocketAddress(now.get(), last.port()));
            own = new Entry(last.id(), self, last.name(), host, last.port(), last.hasData());
        }
    }

    private void noteCaughtUp(Corrosion followed, SyncState state, List<Entry> holding) {
        Predicate<Entry> isCaughtUp = entry -> isRunning(entry, members) || caughtUp.contains(entry.id());
        if (state.phase() != SyncState.Phase.CURRENT) {
            List<Member> peers =
                    caughtUp.isEmpty() ? List.of() : followed.status().members();
            isCaughtUp = entry -> caughtUp.contains(entry.id()) && hasLeft(entry, peers);
        }
        caughtUp = holding.stream().filter(isCaughtUp).map(Entry::id).collect(Collectors.toSet());
    }

    private static boolean hasLeft(Entry entry, List<Member> peers) {
        return peers.stream()
                .filter(peer -> peer.address().getPort() == entry.port()
                        && host(peer.address()).equals(entry.host()))
                .max(Comparator.comparing(Member::startedAt))
                .filter(peer -> peer.state() == Member.State.LEFT)
                .isPresent();
    }

    private static String host(InetSocketAddress address) {
        return address.getAddress().getHostAddress().replaceFirst("%.*", "");
    }

    /** Returns the entries of absent holders that have no writes which this node could still get or has to wait for. */
    private List<Entry> obsolete(List<Entry> all, SyncState state) {
        long tick = ticks.get();
        Map<String, Long> since = new HashMap<>();
        List<Entry> obsolete = new ArrayList<>();
        for (Entry entry : all) {
            Member member = members.get(entry.node());
            if (isOther(entry)
                    && !isRunning(entry, members)
                    && (state.phase() == SyncState.Phase.CURRENT || member == null || !counts(entry))) {
                since.put(entry.id(), removable.getOrDefault(entry.id(), tick));
            }
            // At once, or this node would go on waiting for a holder that is gone for good.
            boolean hasLeft = member != null && member.state() == Member.State.LEFT && caughtUp.contains(entry.id());
            if ((hasLeft || tick - since.getOrDefault(entry.id(), tick) >= 2) && obsolete.size() < MAX_REMOVED) {
                obsolete.add(entry);
            }
        }
        removable = since;
        return obsolete;
    }

    private static List<InetSocketAddress> addresses(List<Entry> all, Map<String, Member> members) {
        return all.stream()
                .filter(entry -> isRunning(entry, members) && IpNetwork.isLiteral(entry.host()))
                .map(entry -> new InetSocketAddress(entry.host(), entry.port()))
                .filter(address -> !address.isUnresolved())
                .toList();
    }

    private void report(SyncState state, List<Entry> holding) {
        boolean waitsForAbsent = isAlone
                && !state.isCurrent()
                && state.unavailable().isEmpty()
                && !holding.isEmpty()
                && holding.stream().noneMatch(entry -> isRunning(entry, members));
        warn(
                "absent",
                waitsForAbsent
                        ? "stopped holders of the database " + database.name()
                                + " may have newer writes, so its rows do"
                                + " not expire: start one. If all are lost for good, set " + forget(holding)
                        : null);
        Optional<String> onlyCopy = onlyCopy();
        if (onlyCopy.isPresent() && !hasWarned && ticks.get() > 1) {
            log.warn("Risk of data loss: {}", onlyCopy.get());
            hasWarned = true;
        }
        hasWarned &= onlyCopy.isPresent();
    }

    private void publish(List<InetSocketAddress> addresses, OtherHolders known) {
        if (!addresses.equals(running) || known != others) {
            running = addresses;
            others = known;
            tellNode();
        }
    }

    private void tellNode() {
        try {
            Objects.requireNonNull(node).operations().rejoin();
        } catch (CorrosionException e) {
            log.debug("The node of database {} is closed", database.name(), e);
        }
    }

    /** Sets why clients are refused; null if they are not. */
    void preparing(@Nullable String reason) {
        preparing = Optional.ofNullable(reason);
        tellNode();
    }

    /** Shows a warning in the status of the node, in place of an earlier one on this subject; null for none. */
    void warn(String subject, @Nullable String warning) {
        warnings.compute(subject, (key, earlier) -> warning);
    }

    private boolean hasData() {
        Entry entry = own;
        return entry != null && entry.hasData();
    }

    /** Lists this node as one that serves the data, or as one that does not yet. The latter keeps its earlier entries with data. */
    Mono<Void> serves(boolean serves) {
        return Mono.defer(() -> serves == hasData() ? Mono.empty() : announce(serves, List.of()));
    }

    /**
     * Adds an entry for this node, in place of its earlier ones and of those given.
     *
     * @param hasData null if that has not changed
     */
    private synchronized Mono<Void> announce(@Nullable Boolean hasData, List<Entry> removed) {
        Entry last = own;
        if (last == null) {
            return Mono.empty();
        }
        String id = HexFormat.of().toHexDigits(database.random().nextLong(), ID_DIGITS);
        Entry entry = new Entry(
                id, self, last.name(), last.host(), last.port(), Objects.requireNonNullElse(hasData, last.hasData()));
        List<Statement> statements = new ArrayList<>();
        statements.add(delete("node = ? AND (has_data = 0 OR " + entry.hasData() + ")", self));
        removed.forEach(other -> statements.add(delete("id = ?", other.id())));
        statements.add(Statement.of(
                "INSERT INTO " + DatabaseNames.HOLDERS
                        + " (name, id, node, node_name, host, port, has_data) VALUES (?, ?, ?, ?, ?, ?, ?)",
                database.name(),
                id,
                self,
                entry.name(),
                entry.host(),
                entry.port(),
                entry.hasData()));
        own = entry;
        return database.write(global, statements);
    }

    private Statement delete(String condition, String value) {
        return Statement.of(
                "DELETE FROM " + DatabaseNames.HOLDERS + " WHERE name = ? AND " + condition, database.name(), value);
    }

    private Optional<String> onlyCopy() {
        return isAlone && hasData()
                ? Optional.of("this node has the only running copy of the database " + database.name()
                        + ": start a second instance, let an agent hold it (corrosion.database.held), or make backups")
                : Optional.empty();
    }

    @Override
    public List<String> warnings() {
        List<String> all = new ArrayList<>(onlyCopy().stream().toList());
        all.addAll(warnings.values());
        return all;
    }

    /** Ends a subscription together with the node. */
    void closeWithNode(Disposable subscription) {
        subscriptions.add(subscription);
    }

    @Override
    public void register(InetSocketAddress address) {
        // follow() does it, and knows whether the node has the data
    }

    @Override
    public List<InetSocketAddress> addresses() {
        return running;
    }

    @Override
    public List<InetSocketAddress> lookUp() {
        return node == null ? addresses(allUnlessDamaged(), byId(global.status().members())) : running;
    }

    @Override
    public OtherHolders otherHolders() {
        return others;
    }

    @Override
    public Optional<String> preparing() {
        return preparing;
    }

    @Override
    public boolean mayStopLast() {
        return NodeInternals.of(global).facts().mayStopLast();
    }

    @Override
    public boolean listsHolders() {
        return true;
    }

    @Override
    public synchronized void close() {
        subscriptions.dispose();
        Entry entry = own;
        own = null;
        if (entry != null && !entry.hasData()) {
            Mono.defer(() -> database.write(global, List.of(delete("id = ?", entry.id()))))
                    .subscribe(null, e -> log.debug("Failed to remove this node's entry; another holder does it", e));
        }
    }
}
