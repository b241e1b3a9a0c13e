package dev.corrosion.client;

import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.BackOff;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NoAgentException;
import dev.corrosion.internal.PositionSupport;
import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps a connection to one of the agents. When it ends, the next agent is tried at once, and all of them again after a delay
 * that grows up to a second. One thread connects and receives.
 */
final class AgentLink implements PositionSupport, AutoCloseable {

    private static final BackOff RETRY = new BackOff(Duration.ofMillis(25), Duration.ofSeconds(1));

    private static final Logger log = LoggerFactory.getLogger(AgentLink.class);

    // Created in advance, for a full heap.
    private static final Consumer<AgentLink> AFTER_ERROR = AgentLink::pauseLongest;
    private final Consumer<AgentConnection> ending = this::disconnected;

    private final ClientOptions options;
    private final boolean diagnostics;
    private final AgentChoice choice;
    private final KnownVersions written;
    private final KnownVersions seen;
    private final UUID client = UUID.randomUUID();
    private final Sinks.Many<AgentConnection> connections =
            Sinks.many().replay().latest();
    private final Thread thread = Threads.daemon("corrosion-client", this::run);

    /** Complete when the first connection is there, or has been refused. */
    private final CompletableFuture<Void> first = new CompletableFuture<>();

    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile Observer observer = Observer.NONE;

    /** Null while there is no connection. */
    private volatile @Nullable ConfirmedVersions confirmed;

    /** This and the following fields are guarded by this object's monitor. */
    private final Map<String, List<Statement>> onDisconnect = new LinkedHashMap<>();

    /** Keys of the statements that an agent also executes when this client moves to another. */
    private final Set<String> ofOneAgent = new HashSet<>();

    private @Nullable AgentConnection withdrawnFrom;
    private final Map<URI, String> reasons = new LinkedHashMap<>();
    private @Nullable AgentConnection current;
    private @Nullable Exception failure;
    private long lostNanos = System.nanoTime();
    private boolean closed;

    AgentLink(ClientOptions options, boolean diagnostics) {
        this.diagnostics = diagnostics;
        this.options = options;
        this.choice = new AgentChoice(options, diagnostics);
        this.written = new KnownVersions("what this client wrote or awaited", options.requestTimeout());
        this.seen = new KnownVersions("what subscribers have received", options.requestTimeout());
    }

    /**
     * Connects to the first agent that answers.
     *
     * @throws CorrosionException if none does in time, or one refuses this client
     */
    void start() {
        thread.start();
        try {
            first.get(options.connectTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            close();
            throw unreachable();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
            throw new CorrosionException("interrupted while connecting to an agent", e);
        }
    }

    /** Returns whether {@link #start} has not been called. */
    boolean isUnused() {
        return thread.getState() == Thread.State.NEW;
    }

    private synchronized CorrosionException unreachable() {
        return failure instanceof Handshake.RefusedException refused
                ? refused
                : new NoAgentException("no agent answers at " + options.agents() + " (" + reason() + ")", failure);
    }

    private String reason() {
        return failure == null ? "no answer" : String.join("; ", reasons.values());
    }

    private void run() {
        while (!isClosed()) {
            try {
                connectInTurn();
            } catch (Error e) {
                Errors.survive(e);
                Errors.insist(AFTER_ERROR, this);
            }
        }
    }

    private void connectInTurn() {
        long failedRounds = 0;
        int failures = 0;
        while (!isClosed()) {
            URI agent = choice.next();
            try (AgentConnection connection = AgentConnection.open(agent, options, client, diagnostics)) {
                failures = 0;
                failedRounds = 0;
                try {
                    if (choice.accepts(connection) && connected(connection)) {
                        receive(connection);
                    }
                } finally {
                    Errors.insist(ending, connection);
                }
            } catch (IOException | RuntimeException e) {
                failed(agent, e);
                failures++;
            }
            if (failures >= options.agents().size()) {
                pause(RETRY.after(failedRounds++).toMillis());
                failures = 0;
            }
        }
    }

    private void receive(AgentConnection connection) {
        Disposable watch = choice.watch(connection, () -> withdrawStatements(connection));
        try {
            connection.receive();
        } finally {
            watch.dispose();
        }
    }

    /** The agent would take the move for the end of this process, and execute the statements whenever its disk recovers. */
    private synchronized void withdrawStatements(AgentConnection connection) {
        withdrawnFrom = connection;
        onDisconnect.keySet().stream()
                .filter(key -> !ofOneAgent.contains(key))
                .forEach(key -> send(connection, key, List.of()));
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private boolean connected(AgentConnection connection) {
        synchronized (this) {
            if (closed) {
                return false;
            }
            onDisconnect.forEach((key, statements) -> send(connection, key, statements));
            current = connection;
            confirmed = new ConfirmedVersions(connection);
            failure = null;
            reasons.clear();
        }

        log.info(
                "Connected to agent {} (node {})",
                connection.agent(),
                connection.welcome().actorId().shortId());
        connections.tryEmitNext(connection).orThrow();
        first.complete(null);
        return true;
    }

    private void disconnected(AgentConnection connection) {
        connection.close();
        boolean expected;
        synchronized (this) {
            current = null;
            confirmed = null;
            lostNanos = System.nanoTime();
            expected = closed;
        }
        if (!expected && !choice.isMoving()) {
            log.warn("Lost the connection to agent {}; connecting again", connection.agent());
        }
        connection.failCalls(); // last, since they may be repeated at once
    }

    private synchronized void failed(URI agent, Exception e) {
        boolean isFirst = failure == null;
        failure = e;
        reasons.put(agent, String.valueOf(e.getMessage()));
        if (e instanceof Handshake.RefusedException) {
            first.completeExceptionally(e);
        }
        if (isFirst && !closed) {
            log.warn("Cannot connect to agent {}, trying again: {}", agent, e.getMessage());
        }
    }

    private void pauseLongest() {
        pause(RETRY.last().toMillis());
    }

    private void pause(long millis) {
        try {
            closing.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            close();
        }
    }

    /** Returns the present connection, or waits for the next one. Empty if the client is closed. */
    Mono<AgentConnection> connection() {
        return connections().next();
    }

    /** Returns the present connection, or waits for the next one. Fails if the client is closed. */
    Mono<AgentConnection> requireConnection() {
        return connection().switchIfEmpty(Mono.error(() -> new CorrosionException("the client is closed")));
    }

    private synchronized boolean isCurrent(AgentConnection connection) {
        return connection.equals(current) && connection.isUsable();
    }

    /** Emits each connection, beginning with the present one. */
    Flux<AgentConnection> connections() {
        return connections.asFlux().filter(this::isCurrent);
    }

    KnownVersions written() {
        return written;
    }

    /** @throws CorrosionException if there is no connection */
    @Override
    public CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout) {
        ConfirmedVersions ofConnection = confirmed;
        if (ofConnection == null) {
            throw unreachable();
        }
        return ofConnection.awaited(actor, version, timeout);
    }

    /** @throws CorrosionException if there is no connection */
    @Override
    public CompletableFuture<Map<ActorId, Long>> unapplied() {
        ConfirmedVersions ofConnection = confirmed;
        if (ofConnection == null) {
            throw unreachable();
        }
        return ofConnection.unapplied();
    }

    @Override
    public void observe(Observer observer) {
        this.observer = observer;
    }

    Observer observer() {
        return observer;
    }

    KnownVersions seen() {
        return seen;
    }

    /** Like {@link #requireConnection}, to an agent that has the writes of this client. */
    Mono<AgentConnection> withOwnWrites(CallOrigin origin) {
        return requireConnection().flatMap(after(origin, written::require)).retryWhen(Retries.whenDisconnected());
    }

    /** Like {@link #connection}, to an agent that has what this client has written and its subscribers have received. */
    Mono<AgentConnection> caughtUp(CallOrigin origin) {
        return connection().flatMap(after(origin, open -> Mono.whenDelayError(written.await(open), seen.await(open))
                .onErrorComplete())); // the connection is lost, which the caller notices
    }

    /**
     * Waits for versions. A module must follow the cluster, so it only waits until the agent has {@linkplain
     * AgentConnection#settled settled}. It still counts as waiting, so that a loss fails no call of the application long afterwards.
     */
    private Function<AgentConnection, Mono<AgentConnection>> after(
            CallOrigin origin, Function<AgentConnection, Mono<Void>> arrival) {
        return origin != CallOrigin.MODULE
                ? open -> arrival.apply(open)
                        .then(Mono.fromFuture(observer::beforeSql, true))
                        .thenReturn(open)
                : open -> arrival.apply(open)
                        .onErrorComplete(AwaitTimeoutException.class)
                        .cache()
                        .or(open.settled())
                        .thenReturn(open);
    }

    UUID client() {
        return client;
    }

    synchronized Optional<InetAddress> localAddress() {
        return Optional.ofNullable(current).map(AgentConnection::localAddress);
    }

    synchronized CorrosionClient.Connection state() {
        AgentConnection open = current;
        return open == null
                ? new CorrosionClient.Connection(
                        Optional.empty(),
                        Duration.ofNanos(System.nanoTime() - lostNanos),
                        Optional.of(String.valueOf(unreachable().getMessage())))
                : new CorrosionClient.Connection(Optional.of(open.agent()), Duration.ZERO, Optional.empty());
    }

    Duration requestTimeout() {
        return options.requestTimeout();
    }

    /** Sets what the agent does when this client is gone; see {@link Operation.OnDisconnect}. */
    synchronized void onDisconnect(String key, List<Statement> statements, boolean alsoOnMove) {
        if (alsoOnMove) {
            ofOneAgent.add(key);
        } else {
            ofOneAgent.remove(key);
        }
        if (statements.isEmpty()) {
            onDisconnect.remove(key);
        } else {
            onDisconnect.put(key, statements);
        }
        if (current != null && (alsoOnMove || statements.isEmpty() || !current.equals(withdrawnFrom))) {
            send(current, key, statements);
        }
    }

    private static void send(AgentConnection connection, String key, List<Statement> statements) {
        connection.call(new Operation.OnDisconnect(key, statements), 0, error -> {
            if (!(error instanceof DisconnectedException)) {
                log.warn("The agent will not clean up if this process is killed: {}", error.getMessage());
            }
        });
    }

    @Override
    public void close() {
        AgentConnection open;
        synchronized (this) {
            closed = true;
            open = current;
        }
        closing.countDown();
        if (open != null) {
            open.outbox().flush();
            open.close();
        }
        connections.tryEmitComplete();
    }
}
