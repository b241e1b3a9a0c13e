package dev.corrosion.client;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.WriteResult;
import dev.corrosion.client.protocol.Operation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Versions that this client has written, which another agent must have before it answers. Those that do not arrive are reported and given up, since their agent may be gone for good. */
final class OwnWrites {
    private static final int MAX_AGENTS = 16;
    private static final Logger log = LoggerFactory.getLogger(OwnWrites.class);

    private final Map<ActorId, Long> versions = new LinkedHashMap<>();
    private @Nullable AgentConnection checked;
    private Mono<Void> check = Mono.empty();

    synchronized void add(WriteResult result) {
        if (result.version() > 0) {
            versions.merge(result.actorId(), result.version(), Math::max);
        }
        if (versions.size() > MAX_AGENTS) {
            versions.remove(versions.keySet().iterator().next());
        }
    }

    /** Completes when the agent has the versions. Fails, somewhat before the timeout of a request, if it has not. */
    synchronized Mono<Void> visibleAt(AgentConnection connection, Duration timeout) {
        if (!connection.equals(checked)) {
            checked = connection;
            Duration wait = timeout.minus(timeout.dividedBy(10));
            check = Flux.fromIterable(Map.copyOf(versions).entrySet())
                    .filter(own -> !own.getKey().equals(connection.welcome().actorId()))
                    .map(own -> new Operation.Await(own.getKey(), own.getValue(), wait))
                    .flatMap(own -> ResultStream.of(connection, own, Object.class)
                            .onErrorMap(e -> !(e instanceof DisconnectedException), e -> giveUp(connection, own, e)))
                    .then()
                    .cache();
        }
        return check;
    }

    private synchronized CorrosionException giveUp(AgentConnection connection, Operation.Await own, Throwable cause) {
        versions.remove(own.actorId(), own.version());
        checked = null;
        String message = "agent " + connection.agent() + " does not confirm what this client wrote to node "
                + own.actorId().shortId() + "; further results may lack it until that node is back: "
                + cause.getMessage();
        log.warn("The {}", message);
        return new CorrosionException(message, cause);
    }
}
