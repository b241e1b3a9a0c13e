package dev.corrosion.client;

import dev.corrosion.CorrosionException;
import dev.corrosion.client.protocol.AgentMessage;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Repeats one request on the next connections, unless it may be what ends the agents. */
final class Retries {
    private static final int MAX_SUSPECTED = 2;
    private static final int MAX_LOSSES = 10;

    /** Runs of agents that were lost before they answered, and have not been seen again. */
    private final Set<AgentMessage.Welcome> suspected = new HashSet<>();

    private int losses;
    private boolean answered;

    /** Runs the request on each connection until it ends for another reason than the loss of that. */
    <T> Flux<T> run(Mono<AgentConnection> connection, Function<AgentConnection, Flux<T>> request) {
        return connection
                .flatMapMany(open -> {
                    begin(open);
                    return request.apply(open).doOnError(DisconnectedException.class, e -> lost(open, e));
                })
                .retryWhen(whenDisconnected());
    }

    static Retry whenDisconnected() {
        return Retry.indefinitely().filter(DisconnectedException.class::isInstance);
    }

    /** Notes that the present agent has survived an endless request. */
    synchronized void answered() {
        answered = true;
        losses = 0;
        suspected.clear();
    }

    private synchronized void begin(AgentConnection connection) {
        answered = false;
        suspected.remove(connection.welcome());
        if (suspected.size() >= MAX_SUSPECTED || losses >= MAX_LOSSES) {
            throw new CorrosionException("lost the connection to an agent " + losses
                    + " times during this request. It is not sent again: see the logs of the agents");
        }
    }

    private synchronized void lost(AgentConnection connection, DisconnectedException loss) {
        if (loss.wasSent() && !answered && !connection.isStopping()) {
            losses++;
            suspected.add(connection.welcome());
        }
    }
}
