package dev.corrosion.discovery.foreign;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.TableUpdate;
import dev.corrosion.discovery.foreign.ForeignRegistry.CheckState;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.discovery.writer.Reconciler;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.internal.DeliveryScheduler;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.sql.ModuleQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Keeps the rows of this node's instances equal to its {@link LocalServices}, whichever of the two has changed. It tells
 * a {@link Reconciler} about both, and writes each batch in one transaction.
 */
final class RowPublisher {

    /** Limits the rate of writes if something keeps changing the rows. */
    private static final Duration RESTORE_DELAY = Duration.ofMillis(50);

    /** Time between two comparisons of failing checks, whose output may change; of all rows, while changes are not reported. */
    private static final Duration COMPARE_INTERVAL = Duration.ofSeconds(10);

    /** All rows are compared at least once in this many intervals. */
    private static final int INTERVALS_FOR_ALL = 60;

    private static final int MAX_OWN_WRITES = 1000;

    private static final Logger log = LoggerFactory.getLogger(RowPublisher.class);

    private final Corrosion corrosion;
    private final ForeignServiceTable table;
    private final LocalServices local;
    private final Scheduler scheduler;

    private final Reconciler<Change> reconciler;
    private final Disposable.Swap tasks = Disposables.swap();

    /** Start of this run of the node. */
    private volatile @Nullable Instant started;

    /** Recent transactions that have left all of their rows as they should be. Used by the running batch. */
    private final Set<WriteId> ownWrites = Collections.newSetFromMap(BoundedMap.fifo(MAX_OWN_WRITES));

    /** Instances whose rows have been written or compared. Used by the running batch. */
    private final Set<String> known = new HashSet<>();

    private record WriteId(@Nullable ActorId actor, long version) {}

    /** @param write the transaction that has written a row of the instance, if that is the reason for the comparison */
    private record Change(String id, @Nullable WriteId write) {}

    RowPublisher(Corrosion corrosion, ForeignServiceTable table, RunningChecks checks, Scheduler scheduler) {
        this.corrosion = corrosion;
        this.table = table;
        this.scheduler = scheduler;
        this.reconciler = new Reconciler<>("registrations of Consul's API", scheduler, this::write);
        this.local = new LocalServices(table, checks, id -> reconciler.changed(new Change(id, null)));
    }

    LocalServices local() {
        return local;
    }

    void start() {
        reconciler.resume();
        reconciler.changed(null);
        tasks.update(Disposables.composite(
                reconciler.watch(this::events, COMPARE_INTERVAL, this::observed),
                Flux.interval(COMPARE_INTERVAL, scheduler).subscribe(this::comparePeriodically)));
    }

    void stop() {
        tasks.update(null);
        reconciler.stop();
    }

    Mono<Void> published() {
        return reconciler.published();
    }

    private void comparePeriodically(long tick) {
        if ((tick + 1) % INTERVALS_FOR_ALL == 0) {
            reconciler.compareLater(null, Duration.ZERO);
        } else {
            local.failing().forEach(id -> reconciler.compareLater(new Change(id, null), RESTORE_DELAY));
        }
    }

    /** Emits the changes of the tables and of the address of the node. */
    private Flux<Object> events() {
        Statement address = ModuleQuery.of(
                "SELECT host FROM corrosion_members WHERE id = ?1",
                corrosion.actorId().toString());
        return Flux.<Object>merge(
                        corrosion.updates("services"), corrosion.updates("checks"), ModuleSql.live(corrosion, address))
                .contextWrite(DeliveryScheduler.context(Schedulers.immediate())); // most updates are of other nodes
    }

    private void observed(Object event) {
        if (event instanceof TableUpdate update && !update.key().isEmpty()) {
            table.id(String.valueOf(update.key().get(0)))
                    .map(id -> new Change(id, new WriteId(update.actor(), update.version())))
                    .ifPresent(change -> reconciler.compareLater(change, RESTORE_DELAY));
        } else {
            reconciler.compareLater(null, RESTORE_DELAY);
        }
    }

    private void write(Set<Change> changes, boolean all, boolean requested) {
        Instant run = started;
        if (all || run == null) {
            NodeStatus node = corrosion.status();
            local.follow(node);
            run = node.startedAt();
            started = run;
        }
        Set<String> ids = new HashSet<>();
        if (all) {
            ids.addAll(table.ids());
            local.all().forEach(service -> ids.add(service.id()));
        }
        changes.stream().filter(change -> !ownWrites.contains(change.write())).forEach(change -> ids.add(change.id()));
        CatalogWrite write = new CatalogWrite();
        int outputs = 0;
        for (String id : ids) {
            Optional<ServiceColumns> wanted = local.checkpoint(id);
            if (wanted.isEmpty()) {
                known.remove(id);
                table.remove(write, id);
            } else {
                outputs += table.put(write, id, wanted.get(), run, known.add(id) && !all, this::output);
            }
        }
        table.commit(write).ifPresent(result -> ownWrites.add(new WriteId(result.actorId(), result.version())));
        if (!requested && write.size() > outputs) {
            log.info(
                    "Corrected {} rows that differed from what is registered with this node through Consul's API",
                    write.size() - outputs);
        }
    }

    private String output(String checkId) {
        return local.check(checkId).map(CheckState::output).orElse("");
    }
}
