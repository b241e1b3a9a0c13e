package dev.corrosion.client;

import dev.corrosion.SyncState;
import dev.corrosion.SyncState.Permission;
import dev.corrosion.internal.Pool;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Chooses the agents of a client in turn. It leaves one that cannot write, but only for one that has shown that it can: an agent
 * with a bad disk still answers, and keeps the client's registrations. Thread-safe.
 */
final class AgentChoice {

    private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(5);

    /** Time for the running calls before a move. Writes to a stalled disk never end. */
    private static final Duration LAST_CALLS = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(AgentChoice.class);

    private final ClientOptions options;
    private final List<URI> agents;
    private final boolean mayMove;
    private int next;
    private boolean isMoving;

    /** @param diagnostics whether the client is there to see the faults of an agent, and so stays with it */
    AgentChoice(ClientOptions options, boolean diagnostics) {
        this.options = options;
        this.agents = options.agents();
        this.mayMove = !diagnostics && agents.size() > 1;
    }

    synchronized URI next() {
        URI agent = agents.get(next);
        next = (next + 1) % agents.size();
        return agent;
    }

    /** Returns whether the last connection was ended for the sake of another agent. */
    synchronized boolean isMoving() {
        return isMoving;
    }

    private synchronized boolean endMove() {
        boolean wasMoving = isMoving;
        isMoving = false;
        return wasMoving;
    }

    /** Returns whether to use a new connection. It never rejects two in a row, so the client does not go round in circles. Blocks. */
    boolean accepts(AgentConnection connection) {
        if (endMove()
                || !mayMove
                || connection.readState().map(AgentChoice::canWrite).orElse(true)) {
            return true;
        }
        URI other = findOther(connection.agent());
        if (other != null) {
            move(connection, other);
        }
        return other == null;
    }

    /** Ends a connection when its agent cannot write and another one can. */
    Disposable watch(AgentConnection connection, Runnable beforeMove) {
        if (!mayMove) {
            return Disposables.disposed();
        }
        Mono<URI> search = Mono.<URI>fromCallable(() -> findOther(connection.agent()))
                .subscribeOn(Pool.elastic())
                .repeatWhen(rounds -> rounds.delayElements(SEARCH_INTERVAL, Pool.elastic()))
                .next();
        return connection
                .states()
                .map(AgentChoice::canWrite)
                .distinctUntilChanged()
                .switchMap(canWrite -> canWrite ? Mono.<URI>empty() : search)
                .next()
                .doOnNext(other -> beforeMove.run())
                .doOnNext(other -> move(connection, other))
                .delayElement(LAST_CALLS, Pool.elastic())
                .subscribe(other -> connection.close());
    }

    private static boolean canWrite(SyncState state) {
        return state.may(Permission.WRITE);
    }

    private void move(AgentConnection from, URI to) {
        log.warn("Agent {} cannot write its database, so this client moves to agent {}", from.agent(), to);
        synchronized (this) {
            next = agents.indexOf(to);
            isMoving = true;
        }
        from.retire();
    }

    private @Nullable URI findOther(URI present) {
        return agents.stream()
                .filter(agent -> !agent.equals(present) && isFit(agent))
                .findFirst()
                .orElse(null);
    }

    /** Asks under another ID. Two addresses may lead to one agent, which would end the session in use. */
    private boolean isFit(URI agent) {
        try (AgentConnection probe = AgentConnection.open(agent, options, UUID.randomUUID(), false)) {
            return probe.readState()
                    .filter(state -> state.isReady() && state.may(Permission.REPORT_ABSENCE))
                    .isPresent();
        } catch (IOException | RuntimeException e) {
            log.debug("Cannot move to agent {}: {}", agent, e.toString());
            return false;
        }
    }
}
