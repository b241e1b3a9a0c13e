package dev.corrosion.client;

import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.NodeStatus;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.BoundedMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Versions that the next agent must have before it is used, with all earlier ones of their actors. Those that do not arrive in time are
 * reported and given up, since the only node that had them may be gone for good.
 */
final class KnownVersions {
    private static final int MAX_ACTORS = 4096;

    /** Age of its last version from which an actor that an agent does not know counts as forgotten by the cluster. */
    private static final Duration FORGOTTEN = Duration.ofHours(1);

    private static final Logger log = LoggerFactory.getLogger(KnownVersions.class);

    private record Version(ActorId actor, long number, long notedNanos) {
        boolean isRecent() {
            return System.nanoTime() - notedNanos < FORGOTTEN.toNanos();
        }
    }

    private final String subject;
    private final Duration patience;
    private final Map<ActorId, Version> versions = BoundedMap.fifo(MAX_ACTORS);
    private @Nullable AgentConnection checked;
    private Mono<String> check = Mono.empty();
    private @Nullable String unreported;

    KnownVersions(String subject, Duration requestTimeout) {
        this.subject = subject;
        this.patience = requestTimeout.minus(requestTimeout.dividedBy(10));
    }

    synchronized void add(@Nullable ActorId actor, long number) {
        Version known = versions.get(actor);
        if (actor != null && number > (known == null ? 0 : known.number())) {
            versions.remove(actor);
            versions.put(actor, new Version(actor, number, System.nanoTime()));
        }
    }

    /** Completes when the agent has the versions, or they have been given up. */
    Mono<Void> await(AgentConnection connection) {
        return check(connection).then();
    }

    /** Like {@link #await}, but if versions are given up, all who wait here fail. If nobody does, the next caller fails. */
    synchronized Mono<Void> require(AgentConnection connection) {
        return (unreported == null ? check(connection) : Mono.just(unreported))
                .flatMap(loss -> Mono.error(report(loss)));
    }

    private synchronized AwaitTimeoutException report(String loss) {
        unreported = null;
        return new AwaitTimeoutException(loss + ". This call was not executed; further ones are");
    }

    /** Emits what has been given up, if anything. */
    private synchronized Mono<String> check(AgentConnection connection) {
        if (!connection.equals(checked)) {
            checked = connection;
            List<Version> wanted = versions.values().stream()
                    .filter(version ->
                            !version.actor().equals(connection.welcome().actorId()))
                    .toList();
            check = wanted.isEmpty()
                    ? Mono.empty()
                    : catchUp(connection, wanted)
                            .timeout(patience)
                            .then(Mono.<String>empty())
                            .onErrorResume(
                                    e -> !(e instanceof DisconnectedException),
                                    e -> Mono.just(giveUp(connection, wanted, e)))
                            .cache();
        }
        return check;
    }

    private Mono<Void> catchUp(AgentConnection connection, List<Version> wanted) {
        // A token that is restricted to some tables gets no status, and so cannot see gaps.
        Mono<NodeStatus> withoutStatus = Flux.fromIterable(wanted)
                .filter(Version::isRecent)
                .concatMap(version -> arrival(connection, version.actor(), version.number()))
                .then(Mono.empty());
        return ResultStream.of(connection, new Operation.Status(), NodeStatus.class)
                .singleOrEmpty()
                .onErrorResume(e -> !(e instanceof DisconnectedException), e -> withoutStatus)
                .flatMap(status -> {
                    for (Version version : wanted) {
                        long missing = lastMissing(version, status.versions().get(version.actor()));
                        if (missing > 0) {
                            return arrival(connection, version.actor(), missing).thenReturn(false);
                        }
                    }
                    return Mono.empty();
                })
                .defaultIfEmpty(true)
                .repeat()
                .takeUntil(complete -> complete)
                .then();
    }

    private static long lastMissing(Version wanted, NodeStatus.@Nullable Versions held) {
        if (held == null) {
            return wanted.isRecent() ? wanted.number() : 0;
        }
        return held.head() < wanted.number()
                ? wanted.number()
                : held.gaps().stream()
                        .filter(gap -> gap.first() <= wanted.number())
                        .mapToLong(gap -> Math.min(gap.last(), wanted.number()))
                        .max()
                        .orElse(0);
    }

    private Mono<Void> arrival(AgentConnection connection, ActorId actor, long number) {
        return ResultStream.of(connection, new Operation.Await(actor, number, patience), Object.class)
                .then();
    }

    private synchronized String giveUp(AgentConnection connection, List<Version> wanted, Throwable cause) {
        wanted.forEach(version -> versions.remove(version.actor(), version));
        if (connection.equals(checked)) {
            check = Mono.empty();
        }
        unreported = "agent " + connection.agent() + " does not confirm " + subject + " ("
                + (cause instanceof TimeoutException ? "waited " + patience.toMillis() + " ms" : cause.getMessage())
                + "): results may lack it until the previous agent is back in the cluster";
        log.warn("The {}", unreported);
        return unreported;
    }
}
