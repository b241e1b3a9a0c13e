package dev.corrosion.config;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.SyncState;
import dev.corrosion.config.ConfigTable.Entry;
import dev.corrosion.config.ConfigUpdates.Events;
import dev.corrosion.internal.BackOff;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.NodeFollower;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Applies changes of the imported rows, from when the application is ready until it stops.
 *
 * <p>The application always has rows that the table had at one moment. While it rejects the table, later changes wait too: they may
 * depend on the rejected one, and instances that met them in another order would differ.
 */
final class ConfigRefresher implements NodeFollower {

    private static final BackOff RETRY = new BackOff(Duration.ofMillis(200), Duration.ofSeconds(10));

    private static final Logger log = LoggerFactory.getLogger(ConfigRefresher.class);

    private final Corrosion corrosion;
    private final ConfigurableApplicationContext context;
    private final ConfigurationPropertiesRebinder rebinder;
    private final List<ConfigSelection> selections;
    private final boolean followsTable;
    private final RejectionReport report;

    /** Held during an update, which {@link #stop} must not wait for. Guards the next two fields. */
    private final Object updating = new Object();

    /** The rows that the application has, by namespace. */
    private Map<String, List<Entry>> accepted;

    /** The rows that were last accepted or rejected. */
    private Map<String, List<Entry>> tried;

    /** Whether the node may lack the rows, because the start has read them elsewhere. */
    private volatile boolean lacksRows;

    private volatile @Nullable Rejection rejection;
    private volatile @Nullable ConfigUpdates updates;
    private @Nullable Disposable subscription;

    /** @param followsTable false if only a requested refresh reads the table */
    ConfigRefresher(
            Corrosion corrosion,
            ConfigurableApplicationContext context,
            ConfigurationPropertiesRebinder rebinder,
            LoadedConfig loaded,
            boolean followsTable) {
        this.corrosion = corrosion;
        this.context = context;
        this.rebinder = rebinder;
        this.selections = List.copyOf(loaded.selections);
        this.followsTable = followsTable;
        this.report = new RejectionReport(
                corrosion, context.getEnvironment().getProperty("spring.application.name", "application"));
        this.accepted = Map.copyOf(loaded.rows);
        this.tried = accepted;
        this.lacksRows = loaded.isFromPeer;
    }

    /** Starts to follow changes. Before this event, the environment is still being used to create beans. */
    @EventListener
    public synchronized void onReady(ApplicationReadyEvent event) {
        if (context.equals(event.getApplicationContext())) {
            updates = new ConfigUpdates(event, rebinder);
            start();
        }
    }

    @Override
    public synchronized void start() {
        if (updates != null && subscription == null) {
            Scheduler thread = Pool.scheduler("corrosion-config", 1);
            Disposable.Composite all = Disposables.composite();
            // The first renewal must precede the first change, or it would retry a rejected change at once.
            all.add(thread.schedulePeriodically(this::renew, 0, RejectionReport.RENEWAL.toSeconds(), TimeUnit.SECONDS));
            if (followsTable) {
                selections.forEach(selection -> all.add(follow(selection, thread)));
            }
            all.add(thread);
            subscription = all;
        }
    }

    @Override
    public synchronized void stop() {
        if (subscription != null) {
            subscription.dispose();
            subscription = null;
            NodeInternals.of(corrosion).unlessDiskStalls(DiskWait.STOP, () -> report.publish(null));
        }
    }

    @Override
    public synchronized boolean isRunning() {
        return subscription != null;
    }

    /**
     * Loads all sources again. If the rows of the table are rejected, the other sources are applied without them.
     *
     * @return the changed keys; empty if the application is not ready yet
     */
    Optional<Set<String>> refresh(Events events) {
        ConfigUpdates target = updates;
        if (target == null) {
            return Optional.empty();
        }
        synchronized (updating) {
            Map<String, List<Entry>> rows = latest();
            Optional<Set<String>> keys = rows.equals(accepted) ? Optional.empty() : update(rows, events);
            if (keys.isEmpty()) {
                keys = Optional.of(target.apply(accepted, events));
            }
            if (rows.equals(accepted)) {
                tried = rows;
                setRejection(null);
            }
            return keys;
        }
    }

    /** Applies the table unless it is rejected, and then runs a refresh that cannot be checked. Returns the keys of both. */
    Set<String> withAcceptedRows(Supplier<Set<String>> refresh) {
        synchronized (updating) {
            Set<String> keys = new TreeSet<>();
            Map<String, List<Entry>> rows = latest();
            if (updates != null && !rows.equals(tried)) {
                update(rows, Events.IF_CHANGED).ifPresent(keys::addAll);
            }
            keys.addAll(RowsOfRefresh.during(accepted, refresh));
            return keys;
        }
    }

    private Map<String, List<Entry>> latest() {
        try {
            return lacksRows ? tried : read();
        } catch (CorrosionException e) {
            log.warn("Refreshing with the last known rows of the table config: {}", e.getMessage());
            return tried;
        }
    }

    private Disposable follow(ConfigSelection selection, Scheduler thread) {
        FailureLog failures = new FailureLog(log);
        return ModuleSql.live(corrosion, ConfigTable.watchQuery(selection.namespace()))
                .delaySubscription(lacksRows ? caughtUp(selection) : Flux.empty())
                .onBackpressureLatest()
                .publishOn(thread, 1)
                .doOnNext(rows -> {
                    failures.succeeded("Following changes of {} again", selection);
                    lacksRows = false;
                    applyTable();
                })
                .retryWhen(RETRY.forever()
                        .doBeforeRetry(retry -> failures.failed(
                                "Failed to follow changes of {}; retrying", selection, retry.failure())))
                .onErrorResume(e -> Flux.empty()) // only if disposed of during a retry
                .subscribe();
    }

    /** Emits when the node has the rows of its peers, or has given up on them and is written to. */
    private Flux<?> caughtUp(ConfigSelection selection) {
        return Flux.merge(
                corrosion.syncStates().filter(SyncState::synced),
                ModuleSql.live(corrosion, ConfigTable.watchQuery(selection.namespace()))
                        .skip(1)
                        .filter(rows -> corrosion.unavailable().isEmpty()));
    }

    /** Reads the rows itself: those of an event may be older than those that a requested refresh has applied. */
    private void applyTable() {
        synchronized (updating) {
            Map<String, List<Entry>> rows = read();
            if (!rows.equals(tried)) {
                update(rows, Events.IF_CHANGED);
            }
        }
    }

    private Map<String, List<Entry>> read() {
        Map<String, List<Entry>> rows = new HashMap<>();
        for (ConfigSelection selection : selections) {
            rows.put(
                    selection.namespace(),
                    ModuleSql.query(corrosion, ConfigTable.query(selection.namespace())).stream()
                            .map(Entry::of)
                            .filter(selection::concerns)
                            .toList());
        }
        return rows;
    }

    /** Returns the changed keys, unless the rows were rejected. */
    private Optional<Set<String>> update(Map<String, List<Entry>> rows, Events events) {
        tried = rows;
        Map<ConfigurationPropertyName, Boolean> needRestart =
                rebinder instanceof SelectiveRebinder own ? own.needRestart : new HashMap<>();
        needRestart.clear();
        try {
            Set<String> keys = Objects.requireNonNull(updates).apply(rows, events);
            log.info("Applied configuration changes: {}{}", keys, except(needRestart.keySet()));
            accepted = rows;
            setRejection(null);
            return Optional.of(keys);
        } catch (RuntimeException e) {
            Rejection rejected = Rejection.find(e, Rejection.class)
                    .orElseGet(
                            () -> Rejection.of(e, changedKeys(rows), "").temporary(" while the sources were loaded"));
            needRestart.values().removeIf(wasSet -> !wasSet);
            log.error(
                    "{}. This instance keeps its configuration{}, and applies no other change until this is corrected",
                    rejected.getMessage(),
                    except(needRestart.keySet()));
            setRejection(rejected);
            return Optional.empty();
        }
    }

    private static String except(Set<ConfigurationPropertyName> keys) {
        return keys.isEmpty() ? "" : ", except for " + keys + ", for which it needs a restart";
    }

    private Set<String> changedKeys(Map<String, List<Entry>> rows) {
        Set<Entry> now = rows.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        Set<Entry> before = accepted.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        return Stream.concat(now.stream(), before.stream())
                .filter(row -> now.contains(row) != before.contains(row))
                .map(Entry::key)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void renew() {
        synchronized (updating) {
            if (rejection != null && rejection.isTemporary) {
                update(tried, Events.IF_CHANGED);
            } else {
                setRejection(rejection);
            }
        }
    }

    private synchronized void setRejection(@Nullable Rejection latest) {
        rejection = latest;
        if (subscription != null) {
            report.publish(latest);
        }
    }
}
