package dev.corrosion.spring.autoconfigure.readiness;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.SyncState;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.autoconfigure.lifecycle.NotReadyException;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties.Readiness.WaitFor;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;

/**
 * Delays the readiness of the application until the node has joined the cluster or caught up. Unless the node requires
 * the data, the wait also ends when the timeout expires while no data arrives.
 * It is the first application runner, and Spring Boot accepts traffic only after all runners have completed. Until then
 * the readiness probe fails, the service is not registered, and no other runner reads outdated data.
 */
public final class ReadinessGate implements ApplicationRunner, Ordered {

    private static final Logger log = LoggerFactory.getLogger(ReadinessGate.class);

    private final Corrosion corrosion;
    private final List<String> bootstrap;
    private final CorrosionProperties.Readiness readiness;

    public ReadinessGate(Corrosion corrosion, List<String> bootstrap, CorrosionProperties.Readiness readiness) {
        this.corrosion = corrosion;
        this.bootstrap = bootstrap;
        this.readiness = readiness;
    }

    /** Returns the condition that applies. By default it follows from the options of the node. */
    public static WaitFor condition(CorrosionProperties.Readiness readiness, Corrosion node) {
        WaitFor explicit = readiness.waitFor();
        if (explicit != null) {
            return explicit;
        }
        return NodeInternals.of(node).facts().requiresData() ? WaitFor.SYNCED : WaitFor.NOTHING;
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    /** @throws NotReadyException if the timeout expires and the node {@linkplain #failOrWait must fail} then */
    @Override
    public void run(ApplicationArguments arguments) {
        if (condition(readiness, corrosion) == WaitFor.NOTHING) {
            return;
        }
        log.info(
                "Waiting for the cluster before accepting traffic (corrosion.readiness.wait-for); seed nodes: {}",
                bootstrap);
        if (bootstrap.isEmpty()) {
            // Others come to this node, so it must not fail without them. It waits briefly for those of its last run.
            awaitAvailable();
        } else if (readiness.waitFor() != WaitFor.JOINED
                && NodeInternals.of(corrosion).facts().requiresData()) {
            awaitRequiredData();
        } else if (!(readiness.waitFor() == WaitFor.JOINED
                ? SyncWaits.await(joined().take(readiness.timeout(), Pool.elastic()))
                : awaitData())) {
            timedOut();
        }
    }

    private Flux<Boolean> joined() {
        return corrosion
                .members()
                .map(members -> members.stream().anyMatch(Member::isPresent))
                .filter(joined -> joined);
    }

    private boolean awaitData() {
        if (!SyncWaits.await(corrosion, ReadinessGate::isSynced, readiness.timeout()) && !needsPeer()) {
            awaitAvailable();
        }
        return isSynced(corrosion.syncState());
    }

    private static boolean isSynced(SyncState state) {
        return state.may(SyncState.Permission.STOP_WAITING);
    }

    /** The node itself decides when it may serve. Only a start that must fail also insists on a member, if the node has an old copy. */
    private void awaitRequiredData() {
        Predicate<SyncState> isOver =
                state -> isSynced(state) || (state.may(SyncState.Permission.ANSWER) && !needsPeer());
        if (!SyncWaits.await(corrosion, isOver, readiness.timeout()) && !isOver.test(corrosion.syncState())) {
            failOrWait(reached(isOver));
        }
    }

    private void awaitAvailable() {
        SyncWaits.await(reached(state -> state.unavailable().isEmpty()));
    }

    private Flux<Boolean> reached(Predicate<SyncState> wanted) {
        return corrosion.syncStates().map(SyncState::unlessRejected).any(wanted).flux();
    }

    /** The first node of a cluster, or the first one after a stop of all, has nobody to reach. */
    private boolean needsPeer() {
        return readiness.failOnTimeout() && !NodeInternals.of(corrosion).facts().isOnlySeed();
    }

    private void timedOut() {
        if (needsPeer()) {
            failOrWait(readiness.waitFor() == WaitFor.JOINED ? joined() : reached(ReadinessGate::isSynced));
        } else {
            log.warn(
                    corrosion.syncState().stopsRollout() ? "{}" : "{}; accepting traffic with the data of this node",
                    describe(corrosion.status()));
        }
    }

    /** A new seed node does not fail, since the other seed nodes of a first deployment could never all meet it then. */
    private void failOrWait(Flux<Boolean> ended) {
        String state = describe(corrosion.status());
        if (needsPeer() && !NodeInternals.of(corrosion).facts().awaitsSeeds()) {
            throw new NotReadyException(state);
        }
        log.warn("{}. The application stays unready until the node has the data", state);
        if (!SyncWaits.await(ended)) {
            throw new NotReadyException("The Corrosion node was closed before it had the data of its cluster");
        }
    }

    private String describe(NodeStatus status) {
        long present = status.members().stream().filter(Member::isPresent).count();
        StringBuilder text = new StringBuilder("The Corrosion node has not ")
                .append(readiness.waitFor() == WaitFor.JOINED ? "joined the cluster" : "received the data of a peer");
        text.append(" within ").append(readiness.timeout().toMillis()).append(" ms: ");
        text.append(present).append(" other members, seed nodes ").append(bootstrap);
        text.append(", ").append(status.missingVersions()).append(" missing versions");
        long refused = status.counters().getOrDefault("corrosion.links.refused", 0L);
        if (refused > 0) {
            text.append(", ")
                    .append(refused)
                    .append(" refused connections (the log contains the reasons: a different"
                            + " corrosion.cluster.id or corrosion.security.secret, or an expired certificate)");
        }
        Stream.concat(status.problems().stream(), status.warnings().stream())
                .distinct()
                .forEach(finding -> text.append("; ").append(finding));
        return text.toString();
    }
}
