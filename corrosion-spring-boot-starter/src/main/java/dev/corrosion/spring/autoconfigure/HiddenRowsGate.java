package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.SyncState;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.lifecycle.RestartableCorrosion;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/**
 * Keeps an application from accepting traffic while one of its nodes is {@link SyncState.Phase#UNFIT}, which stops a rollout. As the
 * runner after the {@link ReadinessGate} it waits for the end of that state. An application that has not waited for its data gets
 * such rows later; then its readiness is withdrawn for as long.
 */
final class HiddenRowsGate implements ApplicationRunner, ApplicationListener<ContextClosedEvent>, Ordered {

    private static final Logger log = LoggerFactory.getLogger(HiddenRowsGate.class);

    /** Spring Boot declares the application ready after the last runner, without asking. */
    private static final Duration RECHECK = Duration.ofMillis(100);

    private final CorrosionDatabases databases;
    private final ApplicationContext context;
    private final Disposable.Swap following = Disposables.swap();

    /** Whether this gate has withdrawn the readiness. Guarded by this. */
    private boolean refusing;

    HiddenRowsGate(CorrosionDatabases databases, ApplicationContext context) {
        this.databases = databases;
        this.context = context;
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
        Flux<Boolean> fits = Flux.combineLatest(
                        nodes.stream()
                                .map(node -> node.syncStates().map(state -> state.phase() != SyncState.Phase.UNFIT))
                                .toList(),
                        each -> !List.of(each).contains(false))
                .distinctUntilChanged();
        if (nodes.stream().anyMatch(node -> node.syncState().phase() == SyncState.Phase.UNFIT)) {
            SyncWaits.await(fits.filter(fit -> fit));
        }
        following.update(fits.skipWhile(fit -> fit)
                .switchMap(fit -> fit
                        ? Flux.just(true).publishOn(Pool.elastic())
                        : Flux.interval(Duration.ZERO, RECHECK, Pool.elastic())
                                .onBackpressureDrop()
                                .map(tick -> false))
                .subscribe(this::follow, e -> log.debug("The state of the node has ended", e)));
    }

    private synchronized void follow(boolean fit) {
        ApplicationAvailability availability =
                context.getBeanProvider(ApplicationAvailability.class).getIfUnique();
        boolean accepting =
                availability == null ? !refusing : availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
        if (!following.isDisposed() && (fit ? refusing : accepting)) {
            refusing = !fit;
            try {
                AvailabilityChangeEvent.publish(
                        context, fit ? ReadinessState.ACCEPTING_TRAFFIC : ReadinessState.REFUSING_TRAFFIC);
            } catch (RuntimeException e) { // it would end the subscription, and with it all later changes
                log.warn("A listener failed to handle a change of readiness", e);
            }
        }
    }

    @Override
    public synchronized void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            following.dispose();
        }
    }
}
