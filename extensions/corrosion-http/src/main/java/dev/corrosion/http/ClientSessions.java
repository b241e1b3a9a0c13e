package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.client.protocol.AgentMessage;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Sessions of all clients for which this node is the agent. */
final class ClientSessions implements AutoCloseable {

    /** Maximum number of operations that wait for the database. Many clients may connect at the same time. */
    private static final int MAX_WAITING = 16_384;

    private static final int CLEANUP_ATTEMPTS = 8;
    private static final Duration CLEANUP_DELAY = Duration.ofMillis(100);

    private static final Logger log = LoggerFactory.getLogger(ClientSessions.class);

    private final Corrosion corrosion;
    private final Workers workers = new Workers(MAX_WAITING / 2);

    /** Threads that wait for the writer, so that reads and greetings do not. */
    private final Workers writers = new Workers(MAX_WAITING / 2);

    /** Transactions with priority, such as registrations, do not wait behind others. */
    private final Workers priorityWriters = new Workers(MAX_WAITING / 2);

    private final SessionOperations operations;
    private final Map<UUID, ClientSession> sessions = new ConcurrentHashMap<>();
    private final Semaphore waitingCleanups = new Semaphore(MAX_WAITING);
    private volatile boolean closed;

    ClientSessions(Corrosion corrosion, ReadAccess reading, List<ApiExtension> extensions) {
        this.corrosion = corrosion;
        Flux<Operation.PortList> refusedPorts = Flux.defer(() -> extensions.stream()
                .flatMap(extension -> extension.refusedPorts().stream())
                .findFirst()
                .orElse(Flux.just(Operation.PortList.NONE).concatWith(Flux.never())));
        this.operations = new SessionOperations(corrosion, reading, workers, this::writersFor, refusedPorts);
    }

    private Workers writersFor(List<Statement> statements) {
        return NodeInternals.of(corrosion).hasPriority(statements) ? priorityWriters : writers;
    }

    ClientSession open(Caller caller, ClientSession.Output output) {
        return new ClientSession(this, caller, output);
    }

    /**
     * Registers a client and introduces this node. An earlier session of the same client ends: its connection was lost, but the
     * client was not.
     */
    void greet(UUID client, ClientSession session) {
        ClientSession earlier = sessions.put(client, session);
        if (earlier != null && !earlier.equals(session)) {
            earlier.output().close();
        }
        workers.call(corrosion::status)
                .subscribe(
                        status -> session.send(
                                new AgentMessage.Welcome(status.actorId(), status.startedAt(), status.software())),
                        e -> session.output().close());
    }

    /** Removes a session and returns whether it was the last one of its client. */
    boolean end(UUID client, ClientSession session) {
        return sessions.remove(client, session);
    }

    Flux<?> execute(Caller caller, Operation operation) {
        return operations.execute(caller, operation);
    }

    /** Executes what a client has left unless it has returned by then, and tries again if the database is busy or cannot be written. */
    void executeLeft(UUID client, Caller caller, Duration delay, List<Statement> statements) {
        Statement[] marked = ApplicationWrites.mark(caller, statements).toArray(Statement[]::new);
        Mono<?> write = Mono.defer(() -> sessions.containsKey(client)
                        ? Mono.empty()
                        : writersFor(statements).call(() -> ModuleSql.write(corrosion, marked)))
                .retryWhen(Retry.backoff(CLEANUP_ATTEMPTS, CLEANUP_DELAY)
                        .filter(e -> !(e.getCause() instanceof RefusedException))
                        .doBeforeRetryAsync(retry -> whenWritable()));
        (delay.isZero() ? write : Mono.delay(delay).filter(tick -> !closed).flatMap(tick -> write))
                .subscribe(done -> {}, e -> log.warn("Failed to clean up after a client that is gone", e));
    }

    /** A full disk may outlast all attempts, so they wait for it. */
    private Mono<Void> whenWritable() {
        if (!waitingCleanups.tryAcquire()) {
            return Mono.empty();
        }
        return corrosion
                .syncStates()
                .any(state -> state.may(SyncState.Permission.WRITE))
                .doFinally(signal -> waitingCleanups.release())
                .then();
    }

    @Override
    public void close() {
        closed = true;
        writers.close();
        priorityWriters.close();
        workers.close();
    }
}
