package dev.corrosion.discovery;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import dev.corrosion.Operations;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.SyncState;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.catalog.CatalogTables;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * Simulated nodes that share one in-memory database, so that writes are visible to all of them immediately. Tests
 * control membership.
 */
public final class FakeCluster implements AutoCloseable {

    /** The author of all writes. */
    static final ActorId WRITER = new ActorId(new UUID(0, 0));

    private final Connection connection;
    private final Map<ActorId, Member> members = new LinkedHashMap<>();
    private final Map<ActorId, String> hosts = new ConcurrentHashMap<>();
    private final Sinks.Many<Long> changed = Sinks.many().replay().latestOrDefault(0L);
    private volatile Path database = Path.of("none");
    private volatile long version;
    private Instant time = Instant.EPOCH;
    private boolean deferred;
    private volatile boolean stopped;
    private volatile Sinks.Empty<Void> end = Sinks.empty();
    private @Nullable CorrosionException feedFailure;

    public FakeCluster() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        write(Statement.of("CREATE TABLE corrosion_members (id TEXT PRIMARY KEY, name TEXT, region TEXT, host TEXT,"
                + " port INTEGER, state TEXT, incarnation INTEGER, started_at INTEGER, since INTEGER)"));
        for (String statement : CatalogTables.SCHEMA.sql().split(";", -1)) {
            if (!statement.isBlank()) {
                write(Statement.of(statement));
            }
        }
    }

    /** Adds a node whose ID is derived from a number. Adding it again simulates a restart. */
    public Corrosion join(int number, Instant startedAt) {
        ActorId id = new ActorId(new UUID(number, 0));
        member(id, Member.State.ALIVE, startedAt);
        return new Node(id, startedAt);
    }

    /** Changes the membership state of a node at the time set by {@link #setTime}. */
    public void state(Corrosion node, Member.State state) {
        member(node.actorId(), state, node.status().startedAt());
    }

    /** Sets the file that nodes report as their database. */
    public void setDatabase(Path file) {
        database = file;
    }

    /** Changes the address of a node. */
    public void changeHost(Corrosion node, String host) {
        hosts.put(node.actorId(), host);
        write(Statement.of(
                "UPDATE corrosion_members SET host = ? WHERE id = ?",
                host,
                node.actorId().toString()));
    }

    public void removeMember(Corrosion node) {
        synchronized (this) {
            members.remove(node.actorId());
            write(Statement.of(
                    "DELETE FROM corrosion_members WHERE id = ?", node.actorId().toString()));
        }
    }

    /** Sets the time of the next changes of membership. */
    public void setTime(Instant newTime) {
        time = newTime;
    }

    /** Runs changes that subscribers receive as a single step. */
    public void atomically(Runnable changes) {
        synchronized (this) {
            deferred = true;
            try {
                changes.run();
            } finally {
                deferred = false;
            }
            notifySubscribers();
        }
    }

    /** Makes all live queries fail, or work again if the argument is null. */
    public void failFeeds(@Nullable CorrosionException failure) {
        feedFailure = failure;
        notifySubscribers();
    }

    /** Stops all nodes, like a stopped context: subscriptions complete, live queries emit nothing. */
    public void stop() {
        stopped = true;
        end.tryEmitEmpty().orThrow();
    }

    /** Starts the nodes again on the same database. */
    public void start() {
        end = Sinks.empty();
        stopped = false;
        notifySubscribers();
    }

    public synchronized WriteResult write(Statement... statements) {
        List<Long> affected = new ArrayList<>();
        for (Statement statement : statements) {
            try (PreparedStatement prepared = prepare(statement)) {
                affected.add((long) prepared.executeUpdate());
            } catch (SQLException e) {
                throw new CorrosionException(statement.sql(), e);
            }
        }
        version++;
        notifySubscribers();
        return new WriteResult(WRITER, version, affected);
    }

    public synchronized List<Row> query(Statement statement) {
        List<Row> rows = new ArrayList<>();
        try (PreparedStatement prepared = prepare(statement);
                ResultSet result = prepared.executeQuery()) {
            int count = result.getMetaData().getColumnCount();
            List<String> columns = new ArrayList<>();
            for (int i = 1; i <= count; i++) {
                columns.add(result.getMetaData().getColumnLabel(i));
            }
            while (result.next()) {
                @Nullable Object[] values = new Object[count];
                for (int i = 0; i < count; i++) {
                    Object value = result.getObject(i + 1);
                    values[i] = value instanceof Integer n ? Long.valueOf(n) : value;
                }
                rows.add(Row.of(columns, values));
            }
            return rows;
        } catch (SQLException e) {
            throw new CorrosionException(statement.sql(), e);
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }

    private PreparedStatement prepare(Statement statement) throws SQLException {
        PreparedStatement prepared = connection.prepareStatement(statement.sql());
        // SQLite numbers named parameters in the order of their first use.
        List<@Nullable Object> values = new ArrayList<>(statement.parameters());
        statement.named().keySet().stream()
                .sorted(Comparator.comparingInt(name -> statement.sql().indexOf(":" + name)))
                .forEach(name -> values.add(statement.named().get(name)));
        for (int i = 0; i < values.size(); i++) {
            prepared.setObject(i + 1, values.get(i));
        }
        return prepared;
    }

    private void member(ActorId id, Member.State state, Instant startedAt) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        synchronized (this) {
            members.put(id, new Member(id, "node", "", address, state, 0, startedAt, null));
            write(Statement.of(
                    "INSERT INTO corrosion_members VALUES (?, 'node', '', '127.0.0.1', 1, ?, 0, ?, ?)"
                            + " ON CONFLICT DO UPDATE SET state = excluded.state, started_at = excluded.started_at,"
                            + " since = iif(state = excluded.state, since, excluded.since)",
                    id.toString(),
                    state.name(),
                    startedAt.toEpochMilli(),
                    time.toEpochMilli()));
        }
    }

    private synchronized void notifySubscribers() {
        if (!deferred) {
            changed.tryEmitNext(version).orThrow();
        }
    }

    private synchronized List<Member> others(ActorId id) {
        return members.values().stream().filter(m -> !m.id().equals(id)).toList();
    }

    private final class Node implements Corrosion {

        private final ActorId id;
        private final Instant startedAt;

        Node(ActorId id, Instant startedAt) {
            this.id = id;
            this.startedAt = startedAt;
        }

        @Override
        public ActorId actorId() {
            return id;
        }

        @Override
        public WriteResult write(Statement... statements) {
            return FakeCluster.this.write(statements);
        }

        @Override
        public AcknowledgedWrite write(Acknowledgement wanted, Statement... statements) {
            return new AcknowledgedWrite(write(statements), wanted.nodes() == 0, List.of(), List.of());
        }

        @Override
        public void await(ActorId actorId, long version, Duration timeout) {}

        @Override
        public List<Row> query(Statement statement) {
            return FakeCluster.this.query(statement);
        }

        @Override
        public Flux<SubscriptionEvent> subscribe(Statement statement, SubscriptionOptions options) {
            return Flux.defer(() -> {
                FakeSubscription subscription = new FakeSubscription(() -> version);
                return stopped
                        ? Flux.error(new CorrosionException("The node is closed"))
                        : live(statement)
                                .concatMapIterable(subscription::events)
                                .takeUntilOther(end.asMono());
            });
        }

        @Override
        public Flux<TableUpdate> updates(String table) {
            return Flux.error(new UnsupportedOperationException());
        }

        @Override
        public Optional<Statement> subscription(UUID subscription) {
            return Optional.empty();
        }

        @Override
        public SubscriptionPlan explain(Statement statement) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Flux<List<Row>> live(Statement statement) {
            return changed.asFlux()
                    .filter(version -> !stopped)
                    .map(version -> {
                        if (feedFailure != null) {
                            throw feedFailure;
                        }
                        return query(statement);
                    })
                    .distinctUntilChanged();
        }

        @Override
        public Flux<List<Member>> members() {
            return changed.asFlux().map(version -> others(id)).distinctUntilChanged();
        }

        @Override
        public DataSource dataSource(DataSourceOptions options) {
            throw new UnsupportedOperationException("Simulated nodes share one connection");
        }

        @Override
        public Operations operations() {
            return new NoOperations();
        }

        @Override
        public NodeStatus status() {
            return new NodeStatus(
                    id,
                    "node",
                    new InetSocketAddress(hosts.getOrDefault(id, "127.0.0.1"), 1),
                    startedAt,
                    database,
                    0,
                    "development",
                    others(id),
                    List.of(),
                    Map.of(),
                    List.of(),
                    Map.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    NodeActivity.NONE,
                    NodeStatus.Certificates.NONE,
                    NodeStatus.UNKNOWN_SOFTWARE);
        }

        @Override
        public void close() {}

        @Override
        public SyncState syncState() {
            return others(id).isEmpty()
                    ? new SyncState(SyncState.Phase.STANDALONE, false, false, "", false, false, false)
                    : new SyncState(
                            SyncState.Phase.STALE,
                            false,
                            false,
                            "this node has not caught up with another one",
                            false,
                            false,
                            false);
        }

        @Override
        public Flux<SyncState> syncStates() {
            return members().map(list -> syncState()).distinctUntilChanged();
        }
    }
}
