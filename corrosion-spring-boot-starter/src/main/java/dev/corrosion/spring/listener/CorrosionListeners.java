package dev.corrosion.spring.listener;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Internal;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.SyncState;
import dev.corrosion.delivery.CorrosionDeliveryNode;
import dev.corrosion.delivery.DeliveryOptions;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.delivery.OldRowsException;
import dev.corrosion.delivery.OneTimeRun;
import dev.corrosion.delivery.QueryKey;
import dev.corrosion.internal.BackOff;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.Threads;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.internal.NodeFollower;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs {@link CorrosionListener} methods while the application context is running. It starts among the last beans,
 * after the web server, and stops among the first, while all beans that the methods use are still available. The stop
 * waits for running calls for up to {@code spring.lifecycle.timeout-per-shutdown-phase}, unless the disk of the node has stalled.
 */
@Internal
public final class CorrosionListeners implements NodeFollower, AutoCloseable {

    /** Maximum number of threads. Additional listeners share them. */
    private static final int MAX_THREADS = Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE;

    /** Maximum number of queued tasks. Each listener has at most one. */
    private static final int MAX_QUEUED_TASKS_PER_THREAD = Schedulers.DEFAULT_BOUNDED_ELASTIC_QUEUESIZE;

    private static final int IDLE_SECONDS = 60;

    private static final QueuedLog log = new QueuedLog(CorrosionListeners.class);
    private static final Duration FIRST_RESULT = Duration.ofSeconds(10);
    private static final Duration FIRST_DEPLOYMENT = Duration.ofMinutes(3);

    /** Time that a node without data gets before the start goes on without knowing whether a listener has old rows. */
    private static final Duration WITHOUT_DATA = Duration.ofSeconds(2);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final CorrosionTemplate template;
    private final BackOff backOff;
    private final int maxAttempts;
    private final Duration joinTimeout;
    private final BooleanSupplier isUndecided;

    private final Scheduler workers = Schedulers.newBoundedElastic(
            MAX_THREADS, MAX_QUEUED_TASKS_PER_THREAD, Threads.lasting("corrosion-listener"), IDLE_SECONDS);

    private final List<Listener> listeners = new ArrayList<>();
    private final List<Running> running = new ArrayList<>();

    /** Those of the last stop. Their calls may have outlasted the time that the caller has given them. */
    private List<Running> ending = List.of();

    private final SharedCalls calls = new SharedCalls();
    private final OneTimeRuns oneTimeRuns = new OneTimeRuns(this::corrosion);

    /** The methods of listeners, jobs and runners by their names. */
    private final Map<String, String> names = new HashMap<>();

    private @Nullable Scheduler decisions;
    private boolean started;

    /**
     * Creates an instance without listeners.
     *
     * @param firstRetry delay before a failed method is called again
     * @param lastRetry maximum delay
     * @param maxAttempts number of failures after which a change of a shared listener is given up
     * @param joinTimeout how long shared listeners wait for the data of other nodes at the start; zero if there are none
     * @param isUndecided whether this instance is not registered, and nobody has said whether it is to take shared work
     */
    public CorrosionListeners(
            CorrosionTemplate template,
            Duration firstRetry,
            Duration lastRetry,
            int maxAttempts,
            Duration joinTimeout,
            BooleanSupplier isUndecided) {
        this.template = template;
        this.backOff = new BackOff(firstRetry, lastRetry);
        this.maxAttempts = maxAttempts;
        this.joinTimeout = joinTimeout;
        this.isUndecided = isUndecided;
    }

    /**
     * @param columns columns of the result
     * @param key columns that identify a row; empty unless the listener is shared
     * @param template see {@link DeliveryOptions#template}
     */
    private record Listener(
            ListenerMethod method,
            ListenerSettings settings,
            List<String> columns,
            List<String> key,
            String template) {}

    /**
     * Adds a listener and starts it if this instance is running.
     *
     * @throws InvalidListenerException if the query cannot be subscribed to or its columns cannot be mapped
     */
    synchronized void add(ListenerMethod method, ListenerSettings settings) {
        settings.check(method);
        requireUnique(method.name(), settings.name());
        Listener listener;
        try {
            requireNode(settings.name());
            Statement query = template.convertParameters(settings.query());
            SubscriptionPlan plan = corrosion().explain(query);
            template.requireMappable(method.rowType(), plan.columns());
            listener = new Listener(
                    method,
                    settings.withQuery(query),
                    plan.columns(),
                    key(settings, plan),
                    DeliveryOptions.template(settings.query()));
        } catch (CorrosionException | IllegalArgumentException e) {
            throw new InvalidListenerException(method.name(), String.valueOf(e.getMessage()), e);
        }
        if (settings.delivery() == Delivery.ONE_INSTANCE) {
            requireConsent(method.name());
        }
        names.put(settings.name(), method.name());
        listeners.add(listener);
        if (started) {
            run(listener);
        }
    }

    /**
     * Checks a runner with {@link OncePerCluster}. A scope may create its bean again.
     *
     * @throws InvalidListenerException if it cannot run
     */
    synchronized void addRunner(String method, String name) {
        if (method.equals(names.get(name))) {
            return;
        }
        ListenerSettings.checkName(method, name);
        requireUnique(method, name);
        if (!NodeInternals.of(corrosion()).isLocal()) {
            throw new InvalidListenerException(
                    method,
                    "@OncePerCluster needs a node in the application: remove corrosion.agent to run one, or set"
                            + " corrosion.listener.enabled=false to leave the runner to instances that have one",
                    null);
        }
        if (!hasTables()) {
            throw new InvalidListenerException(
                    method,
                    "the class of its bean was not known when the node was opened: declare it as the return type of the @Bean"
                            + " method, or move @OncePerCluster to that method",
                    null);
        }
        requireConsent(method);
        names.put(name, method);
    }

    private void requireUnique(String method, String name) {
        if (!name.isEmpty() && names.containsKey(name)) {
            throw new InvalidListenerException(
                    method, "its name '" + name + "' is also that of " + names.get(name), null);
        }
    }

    private void requireConsent(String method) {
        if (isUndecided.getAsBoolean()) {
            throw new InvalidListenerException(
                    method,
                    "it would take a share of the cluster's work, although corrosion.discovery.register is false, as on a laptop: set"
                            + " corrosion.listener.enabled=false to leave listeners and jobs to the other instances, or"
                            + " corrosion.listener.enabled=true to take part",
                    null);
        }
    }

    private void requireNode(String name) {
        if (!name.isEmpty() && NodeInternals.of(corrosion()).agent().isPresent()) {
            throw new CorrosionException("a listener with a name needs a node in the application, which uses an agent"
                    + " (corrosion.agent): remove the name, or remove corrosion.agent to run a node");
        }
    }

    private List<String> key(ListenerSettings settings, SubscriptionPlan plan) {
        if (settings.delivery() == Delivery.EVERY_INSTANCE) {
            return List.of();
        }
        if (!hasTables()) {
            throw new CorrosionException(
                    "the tables for delivery = ONE_INSTANCE are missing, since the class of its bean was"
                            + " not known when the node was opened: declare the class as the return type of the @Bean method");
        }
        return QueryKey.of(corrosion(), plan, settings.key());
    }

    private boolean hasTables() {
        return corrosion().status().tables().contains(DeliveryTables.FAILED);
    }

    private void run(Listener listener) {
        ListenerMethod method = listener.method();
        ListenerSettings settings = listener.settings();
        if (settings.delivery() == Delivery.ONE_INSTANCE) {
            running.add(shared(listener));
            return;
        }
        PositionFile file = settings.name().isEmpty()
                ? null
                : new PositionFile(corrosion().status().database(), settings.name());
        running.add(new RunningListener<>(
                        method,
                        settings.query(),
                        corrosion(),
                        template.mapper(method.rowType()),
                        workers,
                        backOff,
                        file)
                .start());
    }

    private Running shared(Listener listener) {
        Scheduler thread = decisions;
        if (thread == null) {
            thread = Schedulers.newSingle(Threads.lasting("corrosion-delivery"));
            decisions = thread;
        }
        ListenerSettings settings = listener.settings();
        return new SharedListener<>(
                listener.method(),
                new DeliveryOptions(
                        settings.name(),
                        settings.query(),
                        listener.key(),
                        settings.concurrency(),
                        listener.method().isScheduled() ? 1 : maxAttempts,
                        backOff.first(),
                        backOff.last(),
                        joinTimeout,
                        settings.group(),
                        settings.kind(listener.method()),
                        listener.template()),
                listener.columns(),
                // Not on the threads of the methods, which may all be busy for long.
                new CorrosionDeliveryNode(corrosion(), Pool.elastic(), thread),
                template,
                listener.method().rowType(),
                workers,
                calls,
                Mono.defer(() -> oneTimeRuns.abandon(settings.name())));
    }

    /** Returns what can be measured of the listeners with {@link Delivery#ONE_INSTANCE}. */
    public SharedCalls sharedCalls() {
        return calls;
    }

    /** Returns what the runners and one-time jobs of this instance wait for. */
    public List<OneTimeRun.Delay> delays() {
        return oneTimeRuns.delays();
    }

    OneTimeRuns oneTimeRuns() {
        return oneTimeRuns;
    }

    /** Returns the name under which the cluster knows a shared listener; null while it is not running. */
    synchronized @Nullable String storedName(ListenerMethod method) {
        String name = started ? name(method) : null;
        return name == null ? null : calls.storedName(name);
    }

    /** Returns whether a change of a shared listener waits or is being handled, on any instance. */
    boolean isBusy(ListenerMethod method) {
        String name = name(method);
        return name != null && calls.waiting(name) > 0;
    }

    private synchronized @Nullable String name(ListenerMethod method) {
        return listeners.stream()
                .filter(listener -> listener.method().equals(method))
                .map(listener -> listener.settings().name())
                .findFirst()
                .orElse(null);
    }

    CorrosionTemplate template() {
        return template;
    }

    private Corrosion corrosion() {
        return template.corrosion();
    }

    /**
     * Waits for the first deployment of queries whose old rows are not delivered, so that they get all that a started application
     * writes.
     *
     * @throws InvalidListenerException if a listener has old rows, and does not say what to do with them
     */
    @Override
    public void start() {
        try {
            startAll().toFuture().join();
        } catch (CompletionException e) {
            stop(); // Spring does not stop a bean that has failed to start, and other listeners may have begun calls
            throw e.getCause() instanceof InvalidListenerException refusal ? refusal : e;
        }
    }

    private synchronized Mono<Void> startAll() {
        if (!started) {
            started = true;
            ending.forEach(Running::dispose);
            listeners.forEach(this::run);
        }
        return Mono.when(listeners.stream()
                .filter(listener -> listener.settings().delivery() == Delivery.ONE_INSTANCE)
                .map(listener -> watching(listener.settings().name()).and(deployed(listener)))
                .toList());
    }

    private Mono<Void> deployed(Listener listener) {
        String name = listener.settings().name();
        return switch (listener.settings().kind(listener.method())) {
            case ALL_ROWS, RUNS -> Mono.empty();
            case NEW_ROWS -> begun(name);
            case UNDECIDED ->
                checked(name)
                        .onErrorMap(
                                OldRowsException.class,
                                e -> new InvalidListenerException(
                                        listener.method().name(), String.valueOf(e.getMessage()), e));
        };
    }

    /** Does not hold up an application that is meant to start without data. A later refusal shows in its health. */
    private Mono<Void> checked(String name) {
        Mono<Void> withoutData = Mono.delay(WITHOUT_DATA)
                .thenMany(Flux.defer(() -> corrosion().syncStates()))
                .filter(state -> state.phase() == SyncState.Phase.UNCONNECTED || !state.isReady())
                .next()
                .onErrorComplete()
                .then();
        return calls.begun(name).or(withoutData).timeout(joinTimeout.plus(FIRST_DEPLOYMENT), Mono.empty());
    }

    private Mono<Void> watching(String name) {
        return calls.watching(name)
                .timeout(
                        FIRST_RESULT,
                        Mono.fromRunnable(() -> log.warn(
                                "Listener {} has not read its result yet, and misses rows that leave it until then: see whether this node is"
                                        + " synced and the query has an index",
                                name)));
    }

    private Mono<Void> begun(String name) {
        return calls.begun(name)
                .timeout(
                        joinTimeout.plus(FIRST_DEPLOYMENT),
                        Mono.fromRunnable(() -> log.warn(
                                "Listener {} has not begun yet, and will skip the rows that are written until it does: see whether this node is"
                                        + " synced and can write",
                                name)));
    }

    @Override
    public void stop() {
        stopped().take(STOP_TIMEOUT).onErrorComplete().block();
    }

    @Override
    public void stop(Runnable callback) {
        Mono<Void> stopped = stopped().cache();
        Runnable await = () -> NodeInternals.of(corrosion())
                .unlessDiskStalls(DiskWait.CLOSE, stopped.onErrorComplete()::block)
                .ifPresent(stall -> log.warn(
                        "The stop goes on without waiting for the listeners, because the disk does not answer"));
        stopped.or(Mono.<Void>fromRunnable(await).subscribeOn(Pool.elastic()))
                .doFinally(signal -> callback.run())
                .subscribe();
    }

    private synchronized Mono<Void> stopped() {
        started = false;
        List<Running> stopping = List.copyOf(running);
        ending = stopping;
        running.clear();
        return Mono.whenDelayError(stopping.stream().map(Running::stop).toList())
                .doFinally(signal -> stopping.forEach(Running::dispose));
    }

    @Override
    public synchronized boolean isRunning() {
        return started;
    }

    /** Interrupts running calls and releases the threads. */
    @Override
    public synchronized void close() {
        started = false;
        running.forEach(Running::dispose);
        running.clear();
        oneTimeRuns.close();
        workers.dispose();
        if (decisions != null) {
            decisions.dispose();
        }
    }
}
