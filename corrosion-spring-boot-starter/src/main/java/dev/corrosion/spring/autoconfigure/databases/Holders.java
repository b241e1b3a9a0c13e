package dev.corrosion.spring.autoconfigure.databases;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.internal.AddressText;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.SeedRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * The holders of a named database, which find each other in a table of the global one.
 *
 * <p>An entry outlasts its node, so that a new node knows that the database exists while no holder runs. Entries never change. Each
 * transaction that deletes one with data also adds one, under a new key, so concurrent deletions cannot remove the last of them.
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

    /** Interval in which the entries of absent holders are removed, and the only copy is reported. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final int MAX_ENTRIES = 20_000;

    /** Entries that one transaction removes. */
    private static final int MAX_REMOVED = 1000;

    /** Numeric address; anything else would cause a DNS lookup. */
    private static final Pattern LITERAL = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:.]*");

    /**
     * A holder.
     *
     * @param node actor ID of its global node
     * @param hasData false until its first copy is complete
     */
    record Entry(String id, String node, String name, String host, int port, boolean hasData) {

        private static Entry of(Row row) {
            return new Entry(
                    String.valueOf(row.get("id")),
                    String.valueOf(row.get("node")),
                    String.valueOf(row.get("node_name")),
                    String.valueOf(row.get("host")),
                    row.get("port") instanceof Long port && port > 0 && port <= 0xffff ? port.intValue() : 1,
                    !Long.valueOf(0).equals(row.get("has_data")));
        }

        String address() {
            return AddressText.bracketed(host) + ":" + port;
        }

        @Override
        public String toString() {
            return name + " at " + address() + " (ID " + id + ")";
        }
    }

    private final String database;
    private final Corrosion global;
    private final String self;
    private final List<String> forgotten;
    private final Supplier<List<String>> otherWarnings;
    private final BooleanSupplier filling;
    private final Disposable.Composite subscriptions = Disposables.composite();
    private volatile List<InetSocketAddress> running = List.of();
    private volatile Set<String> present = Set.of();
    private volatile @Nullable Entry own;
    private volatile boolean isAlone = true;
    private volatile boolean hasWarned;

    /** @param forgotten IDs of entries that do not count */
    Holders(
            String database,
            Corrosion global,
            List<String> forgotten,
            Supplier<List<String>> otherWarnings,
            BooleanSupplier filling) {
        this.database = database;
        this.global = global;
        this.self = global.actorId().toString();
        this.forgotten = forgotten;
        this.otherWarnings = otherWarnings;
        this.filling = filling;
    }

    private Statement select() {
        return Statement.of(
                "SELECT id, node, node_name, host, port, has_data FROM " + DatabaseNames.HOLDERS
                        + " WHERE name = ? ORDER BY has_data DESC, id LIMIT " + MAX_ENTRIES,
                database);
    }

    /** Returns all entries, including those of earlier runs of this node. */
    List<Entry> all() {
        return global.query(select()).stream().map(Entry::of).toList();
    }

    /** Returns the holders that have the data, whether or not they are running. */
    List<Entry> withData() {
        return all().stream()
                .filter(entry -> entry.hasData() && !forgotten.contains(entry.id()))
                .toList();
    }

    boolean isOther(Entry entry) {
        return !entry.node().equals(self);
    }

    boolean isRunning(Entry entry) {
        return present.contains(entry.node());
    }

    /** Lists a node, and keeps it joined with the other holders until it is closed. */
    void follow(Corrosion node, boolean hasData) {
        NodeStatus status = node.status();
        String host = status.address().getAddress().getHostAddress().replaceFirst("%.*", "");
        announce(new Entry("", self, status.name(), host, status.address().getPort(), hasData), List.of());
        subscriptions.add(node.members()
                .subscribe(
                        members -> isAlone = members.stream().noneMatch(Member::isPresent), e -> close(), this::close));
        subscriptions.add(Flux.combineLatest(global.live(select()), global.members(), (rows, members) -> {
                    present = members.stream()
                            .filter(Member::isPresent)
                            .map(member -> member.id().toString())
                            .collect(Collectors.toSet());
                    return addresses(rows);
                })
                .distinctUntilChanged()
                .doOnNext(addresses -> {
                    running = addresses;
                    node.operations().rejoin();
                })
                .doOnError(e -> log.debug("Failed to follow the holders of database {}", database, e))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofSeconds(1)))
                .subscribe());
        // Another holder removes the entry of one that it cannot reach.
        subscriptions.add(global.live(select())
                .onBackpressureLatest()
                .publishOn(Schedulers.boundedElastic(), 1)
                .subscribe(rows -> maintain(false), e -> log.debug("Failed to follow the own entry", e)));
        subscriptions.add(Flux.interval(INTERVAL, Schedulers.boundedElastic())
                .onBackpressureDrop()
                .subscribe(tick -> {
                    maintain(true);
                    logOnlyCopy();
                }));
    }

    private List<InetSocketAddress> addresses(List<Row> rows) {
        return rows.stream()
                .map(Entry::of)
                .filter(entry ->
                        isRunning(entry) && LITERAL.matcher(entry.host()).matches())
                .map(entry -> new InetSocketAddress(entry.host(), entry.port()))
                .filter(address -> !address.isUnresolved())
                .toList();
    }

    /** Records that this node has the data now. */
    synchronized void hasData() {
        Entry entry = own;
        if (entry != null && !entry.hasData()) {
            announce(new Entry("", self, entry.name(), entry.host(), entry.port(), true), List.of());
        }
    }

    /** Adds an entry for this node, in place of its earlier ones and of those given. */
    private synchronized void announce(Entry entry, List<Entry> removed) {
        String id = UUID.randomUUID().toString().replace("-", "").substring(0, 12);
        List<Statement> statements = new ArrayList<>();
        statements.add(delete("node = ? AND (has_data = 0 OR " + entry.hasData() + ")", self));
        removed.forEach(other -> statements.add(delete("id = ?", other.id())));
        statements.add(Statement.of(
                "INSERT INTO " + DatabaseNames.HOLDERS
                        + " (name, id, node, node_name, host, port, has_data) VALUES (?, ?, ?, ?, ?, ?, ?)",
                database,
                id,
                self,
                entry.name(),
                entry.host(),
                entry.port(),
                entry.hasData()));
        global.write(statements.toArray(Statement[]::new));
        own = new Entry(id, self, entry.name(), entry.host(), entry.port(), entry.hasData());
    }

    private Statement delete(String condition, String value) {
        return Statement.of(
                "DELETE FROM " + DatabaseNames.HOLDERS + " WHERE name = ? AND " + condition, database, value);
    }

    /** Restores the entry of this node, and with {@code prune} removes those of absent holders, if no other node does that. */
    synchronized void maintain(boolean prune) {
        Entry entry = own;
        if (entry == null) {
            return;
        }
        try {
            List<Entry> all = all();
            boolean prunes = prune
                    && entry.hasData()
                    && all.stream()
                            .noneMatch(other -> other.hasData()
                                    && isRunning(other)
                                    && other.node().compareTo(self) < 0);
            List<Entry> absent = all.stream()
                    .filter(other -> prunes && isOther(other) && !isRunning(other))
                    .limit(MAX_REMOVED)
                    .toList();
            if (!absent.isEmpty() || (!all.contains(entry) && all.size() < MAX_ENTRIES)) {
                announce(entry, absent);
            }
        } catch (CorrosionException e) {
            log.warn("Failed to update the holders of database {}; trying again later: {}", database, e.getMessage());
        }
    }

    private void logOnlyCopy() {
        Optional<String> warning = onlyCopy();
        if (!hasWarned) {
            warning.ifPresent(text -> log.warn("Risk of data loss: {}", text));
        }
        hasWarned = warning.isPresent();
    }

    private Optional<String> onlyCopy() {
        Entry entry = own;
        return isAlone && entry != null && entry.hasData()
                ? Optional.of("this node has the only running copy of the database " + database
                        + ": start a second instance, let an agent hold it (corrosion.database.held), or make backups")
                : Optional.empty();
    }

    @Override
    public List<String> warnings() {
        return Stream.concat(onlyCopy().stream(), otherWarnings.get().stream()).toList();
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
    public boolean isFilling() {
        return filling.getAsBoolean();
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
            try {
                global.write(delete("id = ?", entry.id()));
            } catch (CorrosionException e) {
                log.debug("Failed to remove the entry of this node; another holder does it", e);
            }
        }
    }
}
