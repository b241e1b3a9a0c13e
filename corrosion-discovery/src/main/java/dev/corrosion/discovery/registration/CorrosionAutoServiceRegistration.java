package dev.corrosion.discovery.registration;

import static dev.corrosion.discovery.registration.RegistrationCallbacks.safely;

import dev.corrosion.Internal;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.registration.ApplicationRows.DeregistrationResult;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.autoconfigure.TestIsolation;
import dev.corrosion.spring.autoconfigure.readiness.NodeReadiness;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/**
 * Registers this application as soon as it is ready for traffic, and deregisters it at the start of the shutdown,
 * before the web server drains: callers must stop using the instance while the server still serves requests in
 * progress.
 *
 * <p>A paused context is deregistered. An application that refuses traffic for a while is {@code OUT_OF_SERVICE}, so that monitoring
 * still finds it.
 *
 * <p>In a context hierarchy, a parent without a web server and each child with one may have such a bean. The parent's
 * registration is withdrawn when a child registers.
 */
public final class CorrosionAutoServiceRegistration implements AutoServiceRegistration, SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(CorrosionAutoServiceRegistration.class);

    /**
     * Status of a web application whose port is unknown, as in an external servlet container or in a test with a mock
     * server.
     */
    private static final HealthReport NO_PORT = new HealthReport(
            ServiceStatus.DOWN, "the port of this web application is unknown; set corrosion.discovery.port");

    private static final String SERVLET_CONTEXT = "org.springframework.web.context.WebApplicationContext";
    private static final String REACTIVE_CONTEXT =
            "org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext";

    private final ApplicationContext context;
    private final CorrosionServiceRegistry registry;
    private final CorrosionRegistration registration;
    private final Supplier<Optional<CorrosionRegistration>> management;
    private final RegistrationCallbacks callbacks;
    private final RegistrationRules rules;
    private final @Nullable HealthMonitor health;
    private boolean running;
    private volatile boolean acceptsTraffic;

    /** Whether a child context with a web server has registered instead. */
    private boolean replaced;

    private List<CorrosionRegistration> registered = List.of();

    /** Whether the application and its management server are registered. */
    private boolean complete;

    private final FailureLog failures = new FailureLog(log);

    private Mono<Long> shutdownDelay = Mono.empty();

    /**
     * Creates the bean; nothing is registered before the context starts.
     *
     * @param management returns the registration of the management server, if there is one; called when the application
     *     is ready
     * @param callbacks called before and after each registration and deregistration
     * @param health source of the registered status, or null to register as UP
     */
    @Internal
    public CorrosionAutoServiceRegistration(
            ApplicationContext context,
            CorrosionServiceRegistry registry,
            CorrosionRegistration registration,
            Supplier<Optional<CorrosionRegistration>> management,
            RegistrationCallbacks callbacks,
            RegistrationRules rules,
            @Nullable HealthSource health) {
        this.context = context;
        this.registry = registry;
        this.registration = registration;
        this.management = management;
        this.callbacks = callbacks;
        this.rules = rules;
        this.health = health == null
                ? null
                : health.monitor(report -> registry.health(
                        registration, acceptsTraffic ? published(report) : WantedInstance.REFUSES_TRAFFIC));
    }

    /** Follows the readiness of this application, ignoring events of child contexts. */
    @EventListener
    public void onAvailability(AvailabilityChangeEvent<?> event) {
        boolean ofOtherContext = event.getSource() instanceof ApplicationContext other && other != context;
        if (ofOtherContext) {
            return;
        }
        if (event.getState() instanceof ReadinessState state) {
            readiness(state);
        } else if (health != null && event.getState() instanceof LivenessState state) {
            health.liveness(state == LivenessState.CORRECT);
        } else if (health != null) {
            health.requestCheck();
        }
    }

    private synchronized void readiness(ReadinessState state) {
        boolean accepted = acceptsTraffic;
        acceptsTraffic = state == ReadinessState.ACCEPTING_TRAFFIC && !isReadinessWithheld();
        if (!complete || (context instanceof ConfigurableApplicationContext own && own.isClosed())) {
            update();
        } else if (accepted != acceptsTraffic) {
            registry.health(registration, acceptsTraffic ? startHealthChecks() : WantedInstance.REFUSES_TRAFFIC);
        }
    }

    private boolean isReadinessWithheld() {
        NodeReadiness node = context.getBeanProvider(NodeReadiness.class).getIfAvailable();
        return node != null && node.isWithheld();
    }

    @Override
    public synchronized void start() {
        running = true;
        update();
    }

    @Override
    public synchronized void stop() {
        running = false;
        update();
        if (health != null) {
            health.stop(); // also if a registration failed after the health checks were started
        }
    }

    @Override
    public void stop(Runnable callback) {
        stop();
        shutdownDelay().doFinally(signal -> callback.run()).subscribe();
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }

    @Override
    public boolean isAutoStartup() {
        return rules.automatic();
    }

    /** Starts last and stops first. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE;
    }

    private synchronized Mono<Long> shutdownDelay() {
        return shutdownDelay;
    }

    private synchronized void update() {
        boolean shouldBeRegistered = running && acceptsTraffic && !replaced;
        if (shouldBeRegistered && !complete) {
            register();
        } else if (!shouldBeRegistered && !registered.isEmpty()) {
            deregister(rules.deregisterDelay());
        }
    }

    /**
     * Withdraws the registration of a parent context without a web server. It cannot have been called, so there is no
     * delay.
     */
    private synchronized void replace() {
        replaced = true;
        if (!registered.isEmpty()) {
            deregister(Duration.ZERO);
        }
    }

    private void register() {
        try {
            registerAll();
            failures.succeeded();
        } catch (RuntimeException e) {
            if (rules.failFast()) {
                throw e;
            }
            retry("register", e, this::update);
        }
    }

    private void registerAll() {
        if (registration.getPort() == 0 && !isWebApplication()) {
            log.info(
                    "Not registering {}, since it has no web or gRPC server. If it listens on another port, set"
                            + " corrosion.discovery.port",
                    registration.getServiceId());
            // Spring Cloud's health of discovery waits for this event.
            context.publishEvent(new InstanceRegisteredEvent<>(this, registration));
            return;
        }
        ApplicationContext parent = context.getParent();
        if (parent != null) {
            parent.getBeanProvider(CorrosionAutoServiceRegistration.class)
                    .ifAvailable(CorrosionAutoServiceRegistration::replace);
        }
        context.publishEvent(new InstancePreRegisteredEvent(this, registration));
        callbacks.ofService(bean -> bean.postProcessBeforeStartRegister(registration));
        registry.registerAtStart(registration, startHealthChecks());
        registered = List.of(registration);
        callbacks.ofService(bean -> bean.postProcessAfterStartRegister(registration));
        management.get().ifPresent(extra -> {
            callbacks.ofManagement(bean -> bean.postProcessBeforeStartRegisterManagement(extra));
            registry.registerAtStart(extra, HealthReport.UP);
            registered = List.of(registration, extra);
            callbacks.ofManagement(bean -> bean.postProcessAfterStartRegisterManagement(extra));
        });
        complete = true;
        context.publishEvent(new InstanceRegisteredEvent<>(this, registration));
    }

    /** Starts the health checks, which run only while the application is registered, and returns the current health. */
    private HealthReport startHealthChecks() {
        if (registration.getPort() == 0) {
            if (TestIsolation.of(context.getEnvironment()).isPresent()) {
                log.info(
                        "This test has no web server. To call {} by its name, set webEnvironment = RANDOM_PORT",
                        registration.getServiceId());
            } else {
                log.warn("Registering {} as DOWN: {}", registration.getServiceId(), NO_PORT.detail());
            }
            return NO_PORT;
        }
        if (health == null) {
            return HealthReport.UP;
        }
        health.start();
        return published(health.check());
    }

    private boolean isWebApplication() {
        ClassLoader loader = context.getClassLoader();
        return Stream.of(SERVLET_CONTEXT, REACTIVE_CONTEXT)
                .anyMatch(type -> ClassUtils.isPresent(type, loader)
                        && ClassUtils.resolveClassName(type, loader).isInstance(context));
    }

    /**
     * Marks a failure that comes from a health indicator. A shared dependency can fail the indicators of all instances
     * at once, so callers still use a marked instance as a last resort.
     */
    private static HealthReport published(HealthReport report) {
        return report.status() == ServiceStatus.DOWN && !report.equals(HealthMonitor.NOT_LIVE)
                ? new HealthReport(ServiceStatus.DOWN, CatalogTables.UNHEALTHY + report.detail())
                : report;
    }

    /**
     * Never throws, since a failing database or callback must not prevent the shutdown. A failure is retried while
     * the context runs, and when the registry is closed.
     */
    private void deregister(Duration timeout) {
        List<CorrosionRegistration> extras = registered.subList(1, registered.size());
        complete = false;
        if (health != null) {
            health.stop();
        }
        callbacks.ofService(safely(bean -> bean.postProcessBeforeStopRegister(registration)));
        extras.forEach(
                extra -> callbacks.ofManagement(safely(bean -> bean.postProcessBeforeStopRegisterManagement(extra))));
        removeRows(timeout);
        callbacks.ofService(safely(bean -> bean.postProcessAfterStopRegister(registration)));
        extras.forEach(
                extra -> callbacks.ofManagement(safely(bean -> bean.postProcessAfterStopRegisterManagement(extra))));
    }

    private void removeRows(Duration timeout) {
        try {
            long startNanos = System.nanoTime();
            DeregistrationResult result = registry.deregisterAll(registered, !rules.deregister() && !replaced, timeout);
            registered = List.of();
            failures.succeeded();
            shutdownDelay = startDelay(rules.remainingDelay(result, Duration.ofNanos(System.nanoTime() - startNanos)));
        } catch (RuntimeException e) {
            retry("deregister", e, () -> removeRowsAgain(timeout));
        }
    }

    private void retry(String verb, RuntimeException failure, Runnable again) {
        failures.failed(
                "Failed to {} {}; retrying every {}", verb, registration, RegistrationRules.RETRY_DELAY, failure);
        Mono.delay(RegistrationRules.RETRY_DELAY, Pool.elastic()).subscribe(tick -> again.run());
    }

    private synchronized void removeRowsAgain(Duration timeout) {
        if (running && (!acceptsTraffic || replaced) && !registered.isEmpty()) {
            removeRows(timeout);
        }
    }

    /** Returns a delay that starts now, not on subscription. */
    private static Mono<Long> startDelay(Duration delay) {
        if (delay.isZero()) {
            return Mono.empty();
        }
        Mono<Long> started = Mono.delay(delay).cache();
        started.subscribe();
        return started;
    }
}
