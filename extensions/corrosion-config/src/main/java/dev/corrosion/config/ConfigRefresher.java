package dev.corrosion.config;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.SyncState;
import dev.corrosion.config.ConfigTable.Entry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.ContextRefreshedWithApplicationEvent;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.refresh.LegacyContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * Refreshes the environment through Spring Cloud when the imported rows have changed: {@code @ConfigurationProperties}
 * are rebound, and beans in {@code @RefreshScope} are created again. Active from when the application is ready until it
 * stops.
 *
 * <p>If a change cannot be applied because a document is malformed or a value is invalid, the environment remains
 * unchanged until the next change.
 */
final class ConfigRefresher implements SmartLifecycle {

    private static final Duration FIRST_RETRY = Duration.ofMillis(200);
    private static final Duration LAST_RETRY = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(ConfigRefresher.class);

    private final Corrosion corrosion;
    private final boolean isFromPeer;
    private final Map<ConfigSelection, List<Entry>> applied;

    /** All rows by namespace, as far as they have been received. */
    private final Map<String, List<Entry>> received = new ConcurrentHashMap<>();

    private volatile ContextRefresher refresher;
    private boolean ready;
    private @Nullable Disposable subscription;

    /** @param loaded imported rows of the current environment */
    ConfigRefresher(Corrosion corrosion, ContextRefresher refresher, LoadedConfig loaded) {
        this.corrosion = corrosion;
        this.refresher = refresher;
        this.isFromPeer = loaded.isFromPeer;
        this.applied = new HashMap<>(loaded.imports());
    }

    /** Starts to follow changes. Before this event, the environment is still being used to create beans. */
    @EventListener
    public synchronized void onReady(ApplicationReadyEvent event) {
        ConfigurableApplicationContext context = event.getApplicationContext();
        if (refresher
                instanceof LegacyContextRefresher) { // of spring-cloud-starter-bootstrap; it does not load imports
            ConfigDataContextRefresher ofImports = new ConfigDataContextRefresher(
                    context,
                    context.getBean(RefreshScope.class),
                    context.getBean(RefreshAutoConfiguration.RefreshProperties.class));
            ofImports.onApplicationEvent(
                    new ContextRefreshedWithApplicationEvent(event.getSpringApplication(), event.getArgs(), context));
            refresher = ofImports;
        }
        ready = true;
        start();
    }

    @Override
    public synchronized void start() {
        if (ready && subscription == null) {
            Scheduler thread = Schedulers.newSingle("corrosion-config", true);
            Disposable.Composite all = Disposables.composite();
            applied.keySet().forEach(selection -> all.add(follow(selection, thread)));
            all.add(thread);
            subscription = all;
        }
    }

    @Override
    public synchronized void stop() {
        if (subscription != null) {
            subscription.dispose();
            subscription = null;
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return subscription != null;
    }

    private Disposable follow(ConfigSelection selection, Scheduler thread) {
        AtomicBoolean interrupted = new AtomicBoolean();
        return corrosion
                .live(ConfigTable.query(selection.namespace()))
                .delaySubscription(isFromPeer ? caughtUp(selection) : Flux.empty())
                .onBackpressureLatest()
                .publishOn(thread, 1)
                .doOnNext(rows -> {
                    if (interrupted.getAndSet(false)) {
                        log.info("Following changes of {} again", selection);
                    }
                    apply(selection, rows);
                })
                .retryWhen(Retry.backoff(Long.MAX_VALUE, FIRST_RETRY)
                        .maxBackoff(LAST_RETRY)
                        .transientErrors(true)
                        .doBeforeRetry(retry -> {
                            if (!interrupted.getAndSet(true)) {
                                log.warn("Failed to follow changes of {}; retrying", selection, retry.failure());
                            }
                        }))
                .onErrorResume(e -> Flux.empty()) // only if disposed of during a retry
                .subscribe();
    }

    /** Emits when the node has the rows of its peers, or has given up on them and is written to. */
    private Flux<?> caughtUp(ConfigSelection selection) {
        return Flux.merge(
                corrosion.syncStates().filter(SyncState::synced),
                corrosion.live(ConfigTable.query(selection.namespace())).skip(1).filter(rows -> corrosion
                        .unavailable()
                        .isEmpty()));
    }

    private void apply(ConfigSelection selection, List<Row> rows) {
        List<Entry> all = rows.stream().map(Entry::of).toList();
        received.put(selection.namespace(), all);
        List<Entry> entries = all.stream().filter(selection::concerns).toList();
        if (entries.equals(applied.put(selection, entries))) {
            return;
        }
        try {
            Set<String> keys = RowsOfRefresh.during(received, refresher::refresh);
            log.info("Applied configuration changes: {}", keys);
        } catch (RuntimeException e) {
            log.error(
                    "Failed to apply configuration changes; the configuration remains unchanged until the next change",
                    e);
        }
    }
}
