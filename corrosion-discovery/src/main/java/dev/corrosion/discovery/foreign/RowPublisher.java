package dev.corrosion.discovery.foreign;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.foreign.ForeignRegistry.CheckState;
import dev.corrosion.sql.FixedQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * Keeps the rows of this node's instances equal to its {@link LocalServices}, whichever of the two has changed. Only this
 * class waits for the writer: on one thread, without a lock, and with all changes that have come up meanwhile in one
 * transaction.
 */
final class RowPublisher {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** Longest wait of a change for others. A single caller does not wait. */
    private static final Duration LINGER = Duration.ofMillis(5);

    /** Limits the rate of writes if something keeps changing the rows. */
    private static final Duration RESTORE_DELAY = Duration.ofMillis(50);

    /** Time between two comparisons of failing checks, whose output may change; of all rows, while changes are not reported. */
    private static final Duration COMPARE_INTERVAL = Duration.ofSeconds(10);

    /** All rows are compared at least once in this many intervals. */
    private static final int INTERVALS_FOR_ALL = 60;

    private static final int MAX_REPORTS = 1000;

    private static final Logger log = LoggerFactory.getLogger(RowPublisher.class);

    private final Corrosion corrosion;
    private final ForeignServiceTable table;
    private final LocalServices local;
    private final Scheduler scheduler;

    /** Guarded by this, like the fields below. */
    private Batch next = new Batch();

    private @Nullable Batch current;

    /** Callers that overlapped in the last transaction are likely to be back soon, and then share the next one. */
    private int expectedChanges = 1;

    private boolean stopped;
    private boolean failing;
    private Disposable watch = Disposables.disposed();
    private Disposable comparisons = Disposables.disposed();

    /** Start of this run of the node. */
    private volatile @Nullable Instant started;

    /** Recent transactions that have left all of their rows as they should be. Used by the running batch. */
    private final Set<WriteId> ownWrites = new LinkedHashSet<>();

    /** Instances whose rows have been written or compared. Used by the running batch. */
    private final Set<String> known = new HashSet<>();

    private record WriteId(@Nullable ActorId actor, long version) {}

    /** The report that a transaction has written a row of an instance. */
    private record Report(String id, WriteId write) {}

    /** Instances whose rows are to be compared. */
    private static final class Batch {

        private final Set<String> ids = new HashSet<>();
        private final Set<Report> reports = new HashSet<>();
        private final Sinks.Empty<Void> done = Sinks.empty();
        private boolean all;
        private long delayMillis = Long.MAX_VALUE;

        /** Number of changes of this node, for which callers may wait. */
        private int changes;

        void add(@Nullable String id) {
            if (id == null || ids.size() >= ForeignRegistry.MAX_SERVICES) {
                all = true;
            } else {
                ids.add(id);
            }
        }
    }

    RowPublisher(Corrosion corrosion, ForeignServiceTable table, RunningChecks checks, Scheduler scheduler) {
        this.corrosion = corrosion;
        this.table = table;
        this.scheduler = scheduler;
        this.local = new LocalServices(table, checks, this::changed);
    }

    LocalServices local() {
        return local;
    }

    synchronized void start() {
        stopped = false;
        changed(null);
        AtomicInteger intervals = new AtomicInteger();
        comparisons = scheduler.schedulePeriodically(
                () -> {
                    if (watch() || intervals.incrementAndGet() % INTERVALS_FOR_ALL == 0) {
                        compareLater(null, Duration.ZERO);
                    } else {
                        local.failing().forEach(id -> compareLater(id, RESTORE_DELAY));
                    }
                },
                0,
                COMPARE_INTERVAL.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    synchronized void stop() {
        stopped = true;
        comparisons.dispose();
        watch.dispose();
        next.done.tryEmitEmpty();
        next = new Batch();
    }

    /** Completes when the changes that were made so far are in the tables, or fails with the next attempt to write them. */
    synchronized Mono<Void> published() {
        Batch last = next.changes > 0 ? next : current;
        return last != null && last.changes > 0 && !stopped ? last.done.asMono() : Mono.empty();
    }

    /** Subscribes to the tables and to the address of the node, unless that subscription is still there. Returns whether it did. */
    private boolean watch() {
        Disposable.Swap subscription = Disposables.swap();
        synchronized (this) {
            if (stopped || !watch.isDisposed()) {
                return false;
            }
            watch = subscription;
        }
        Statement address = FixedQuery.select("host", "corrosion_members")
                .whereEqual("id")
                .statement(corrosion.actorId().toString());
        subscription.update(Flux.defer(() ->
                        Flux.merge(corrosion.updates("services"), corrosion.updates("checks"), corrosion.live(address)))
                .contextWrite(Context.of(Scheduler.class, Schedulers.immediate())) // most updates are of other nodes
                .doFinally(signal -> subscription.dispose())
                .subscribe(this::observed, e -> log.debug("Watching the rows again within {}", COMPARE_INTERVAL, e)));
        return true;
    }

    private void observed(Object event) {
        if (event instanceof TableUpdate update && !update.key().isEmpty()) {
            table.id(String.valueOf(update.key().get(0)))
                    .ifPresent(id -> reported(new Report(id, new WriteId(update.actor(), update.version()))));
        } else {
            compareLater(null, RESTORE_DELAY);
        }
    }

    private synchronized void reported(Report report) {
        if (next.reports.size() < MAX_REPORTS) {
            next.reports.add(report);
        } else {
            next.all = true;
        }
        runAfter(RESTORE_DELAY);
    }

    /** @param id ID of an instance, or null for all */
    private synchronized void changed(@Nullable String id) {
        next.add(id);
        next.changes++;
        runWhenFull();
    }

    private synchronized void runWhenFull() {
        runAfter(next.changes >= expectedChanges ? Duration.ZERO : LINGER);
    }

    private synchronized void compareLater(@Nullable String id, Duration delay) {
        next.add(id);
        runAfter(delay);
    }

    /** Plans the next batch, unless it is planned with a shorter delay, or the running one will do that when it ends. */
    private synchronized void runAfter(Duration delay) {
        Batch batch = next;
        if (current == null && !stopped && delay.toMillis() < batch.delayMillis) {
            batch.delayMillis = delay.toMillis();
            scheduler.schedule(() -> run(batch), batch.delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void run(Batch batch) {
        synchronized (this) {
            if (batch != next) {
                return; // it has run, or was dropped by a stop
            }
            current = batch;
            next = new Batch();
        }
        try {
            write(batch);
            finish(batch, null);
            batch.done.tryEmitEmpty();
        } catch (RuntimeException | Error e) {
            finish(batch, e);
            batch.done.tryEmitError(e);
        }
    }

    private synchronized void finish(Batch batch, @Nullable Throwable failure) {
        current = null;
        if (failure != null && !failing && !stopped) {
            log.warn(
                    "Failed to write the registrations of Consul's API to the catalogue; retrying every {}",
                    RETRY_DELAY,
                    failure);
        } else if (failure == null && failing) {
            log.info("The registrations of Consul's API are in the catalogue again");
        }
        failing = failure != null;
        next.all |= failing;
        if (batch.changes > 0) {
            expectedChanges = batch.changes + next.changes;
        }
        if (next.changes > 0) {
            runWhenFull();
        } else if (next.all || !next.ids.isEmpty() || !next.reports.isEmpty()) {
            runAfter(failing ? RETRY_DELAY : RESTORE_DELAY);
        }
    }

    private void write(Batch batch) {
        Instant run = started;
        if (batch.all || run == null) {
            NodeStatus node = corrosion.status();
            local.follow(node);
            run = node.startedAt();
            started = run;
        }
        if (batch.all) {
            batch.ids.addAll(table.ids());
            local.all().forEach(service -> batch.ids.add(service.id()));
        }
        batch.reports.stream()
                .filter(report -> !ownWrites.contains(report.write()))
                .forEach(report -> batch.ids.add(report.id()));
        List<Statement> statements = new ArrayList<>();
        for (String id : batch.ids) {
            Optional<ServiceColumns> wanted = local.checkpoint(id);
            if (wanted.isEmpty()) {
                known.remove(id);
                statements.addAll(table.toRemove(id));
            } else {
                statements.addAll(table.toPut(id, wanted.get(), run, known.add(id) && !batch.all, this::output));
            }
        }
        Optional<WriteResult> written = table.write(statements);
        if (!statements.removeIf(ForeignServiceTable::setsOutput)) {
            written.ifPresent(this::remember);
        }
        if (batch.changes == 0 && !statements.isEmpty()) {
            log.info(
                    "Corrected {} rows that differed from what is registered with this node through Consul's API",
                    statements.size());
        }
    }

    private void remember(WriteResult write) {
        ownWrites.add(new WriteId(write.actorId(), write.version()));
        if (ownWrites.size() > MAX_REPORTS) {
            ownWrites.remove(ownWrites.iterator().next());
        }
    }

    private String output(String checkId) {
        return local.check(checkId).map(CheckState::output).orElse("");
    }
}
