package dev.corrosion.spring.autoconfigure.readiness;

import dev.corrosion.Corrosion;
import dev.corrosion.SyncState;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/**
 * Keeps an application from accepting traffic while one of its nodes lacks {@link SyncState.Permission#APPLICATION_READY}, which
 * stops a rollout. As the runner after the {@link ReadinessGate}, it first waits for {@link SyncState.Permission#RUN_APPLICATION}.
 */
public final class NodeReadiness implements ApplicationRunner, Ordered {

    private static final Logger log = LoggerFactory.getLogger(NodeReadiness.class);

    /** Spring Boot declares the application ready after the last runner, without asking. */
    private static final Duration RECHECK = Duration.ofMillis(100);

    /** Time for the seed nodes to answer a new node, so that an application that starts fast is not ready before it is refused. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(1);

    private final CorrosionDatabases databases;
    private final ApplicationContext context;
    private final Disposable.Swap following = Disposables.swap();

    private volatile boolean withheld;

    /** Whether the last event of others has said that the application accepts traffic. */
    private volatile boolean wanted;

    /** Whether the last event of all has said so. */
    private volatile boolean announced;

    private volatile @Nullable AvailabilityChangeEvent<ReadinessState> ownEvent;

    public NodeReadiness(CorrosionDatabases databases, ApplicationContext context) {
        this.databases = databases;
        this.context = context;
    }

    /** Returns whether the application must get no traffic, whatever an event says. Another event follows when that ends. */
    public boolean isWithheld() {
        return withheld;
    }

    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 1;
    }

    @Override
    public void run(ApplicationArguments arguments) {
        // Not the clients of an agent, and not the mocks of a test.
        List<Corrosion> nodes = Stream.concat(Stream.of(databases.global()), databases.named().values().stream())
                .filter(node -> node instanceof RestartableCorrosion own && own.isRunning())
                .toList();
        await(nodes, NodeReadiness::hasAnswer, FIRST_ANSWER);
        await(nodes, state -> state.unlessRejected().may(SyncState.Permission.RUN_APPLICATION), null);
        context.getBeanProvider(GatedAvailability.class).ifAvailable(bean -> bean.refuseWhile(this::isWithheld));
        withheld = !holds(nodes, NodeReadiness::mayServe);
        following.update(changes(nodes, NodeReadiness::mayServe)
                .switchMap(may -> may
                        ? Flux.just(true).publishOn(Pool.elastic())
                        : Flux.interval(Duration.ZERO, RECHECK, Pool.elastic())
                                .onBackpressureDrop()
                                .map(tick -> false))
                .subscribe(this::follow, e -> log.debug("The state of the node has ended", e)));
    }

    private static boolean hasAnswer(SyncState state) {
        return state.may(SyncState.Permission.ANSWER) || state.copying() || state.stopsRollout();
    }

    private static boolean mayServe(SyncState state) {
        return state.may(SyncState.Permission.APPLICATION_READY);
    }

    private static void await(List<Corrosion> nodes, Predicate<SyncState> condition, @Nullable Duration limit) {
        if (!holds(nodes, condition)) {
            Flux<Boolean> met = changes(nodes, condition).filter(holds -> holds);
            SyncWaits.await(limit == null ? met : met.take(limit, Pool.elastic()));
        }
    }

    private static boolean holds(List<Corrosion> nodes, Predicate<SyncState> condition) {
        return nodes.stream().map(Corrosion::syncState).allMatch(condition);
    }

    private static Flux<Boolean> changes(List<Corrosion> nodes, Predicate<SyncState> condition) {
        return Flux.combineLatest(
                        nodes.stream()
                                .map(node -> node.syncStates().map(condition::test))
                                .toList(),
                        each -> !List.of(each).contains(false))
                .distinctUntilChanged();
    }

    private synchronized void follow(boolean mayServe) {
        boolean wasWithheld = withheld;
        withheld = !mayServe;
        if (!following.isDisposed() && (mayServe ? wasWithheld && wanted : announced)) {
            AvailabilityChangeEvent<ReadinessState> event = new AvailabilityChangeEvent<>(
                    context, mayServe ? ReadinessState.ACCEPTING_TRAFFIC : ReadinessState.REFUSING_TRAFFIC);
            ownEvent = event;
            try {
                context.publishEvent(event);
            } catch (Throwable e) { // it would end the subscription, and with it all later changes
                log.warn("A listener failed to handle a change of readiness", e);
            }
        }
    }

    /** Runs before the listeners that call {@link #isWithheld}, so that none of them misses the end. */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    @SuppressWarnings("ReferenceEquality")
    void onReadiness(AvailabilityChangeEvent<ReadinessState> event) {
        if (!(event.getSource() instanceof ApplicationContext other && other != context)) {
            announced = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
            if (event != ownEvent) {
                wanted = announced;
            }
        }
    }

    @EventListener
    synchronized void onClose(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            following.dispose();
        }
    }
}
