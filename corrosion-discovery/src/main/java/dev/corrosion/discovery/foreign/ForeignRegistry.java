package dev.corrosion.discovery.foreign;

import dev.corrosion.Corrosion;
import dev.corrosion.WriteResult;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.SteadyClock;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.spring.internal.NodeFollower;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Registers instances on behalf of processes that are not nodes, such as services that do not run on the JVM, and runs
 * their checks. Writes only changes of a status or of the reason of a failure, not every result. Registrations and checks are stored beside the database,
 * so they survive a restart of the node, and their rows are restored if anything else changes them.
 *
 * <p>Methods that change something return when the rows are written. If that fails, they throw a {@link dev.corrosion.CorrosionException};
 * the change stays, and is written later. Those of {@link #local()} do not wait.
 *
 * <p>Thread-safe.
 */
public final class ForeignRegistry implements NodeFollower {

    /** Maximum number of instances registered with one node. */
    public static final int MAX_SERVICES = 1000;

    private final Corrosion corrosion;
    private final ForeignServiceTable table;
    private final Scheduler writes;
    private final RowPublisher publisher;
    private final LocalServices local;
    private Disposable orphans = Disposables.disposed();
    private volatile boolean running;

    /** Creates a registry with threads of its own, so that checks never queue behind a write. */
    public ForeignRegistry(Corrosion corrosion) {
        this(
                corrosion,
                new RunningChecks(
                        new CheckExecutor(),
                        Pool.scheduler("corrosion-check-timer", 1),
                        SteadyClock.start(),
                        new Random()),
                Pool.scheduler("corrosion-registrations", 1),
                Clock.systemUTC());
    }

    /** @param scheduler runs timers and writes; not disposed by this registry */
    public ForeignRegistry(Corrosion corrosion, Scheduler scheduler, Clock clock, RandomGenerator random) {
        this(corrosion, new CheckExecutor(), scheduler, clock, random);
    }

    ForeignRegistry(
            Corrosion corrosion, CheckExecutor executor, Scheduler scheduler, Clock clock, RandomGenerator random) {
        this(corrosion, new RunningChecks(executor, scheduler, clock, random), scheduler, clock);
    }

    private ForeignRegistry(Corrosion corrosion, RunningChecks checks, Scheduler writes, Clock clock) {
        this.corrosion = corrosion;
        this.table = new ForeignServiceTable(corrosion, CatalogTables.API, clock);
        this.writes = writes;
        this.publisher = new RowPublisher(corrosion, table, checks, writes);
        this.local = publisher.local();
    }

    /**
     * State of a check.
     *
     * @param serviceId ID of the service to which the check belongs
     */
    public record CheckState(String serviceId, ServiceCheck check, CheckStatus status, String output) {}

    /** Returns the registrations, for callers that must not wait for the database. */
    public LocalServices local() {
        return local;
    }

    /** Completes when the changes that were made so far are in the tables, or fails with the next attempt to write them. */
    public Mono<Void> published() {
        return publisher.published();
    }

    /** Returns the last transaction that has changed the rows, or null if there is none. */
    public @Nullable WriteResult lastWrite() {
        return table.lastWrite();
    }

    /**
     * Registers an instance or replaces it, with all of its checks. Registering an unchanged instance again has no effect
     * except that it restarts its TTLs, since clients may do so every few seconds. Checks keep their status, and a
     * maintenance mode stays on.
     *
     * @throws IllegalStateException if there are too many instances, or the ID of a check is used by another instance
     */
    public void register(ForeignService service) {
        local.register(LocalService.of(service), true, /* keepMaintenance= */ true);
        awaitRows(true);
    }

    /** Adds a check to an instance, or replaces it. Returns false if there is no such instance. */
    public boolean addCheck(String serviceId, ServiceCheck check) {
        return awaitRows(local.addCheck(serviceId, check));
    }

    /** Removes a check. Returns false if there is no such check. */
    public boolean removeCheck(String checkId) {
        return awaitRows(local.removeCheck(checkId));
    }

    /** Removes an instance. Returns false if there is no such instance. */
    public boolean deregister(String id) {
        return awaitRows(local.deregister(id));
    }

    /**
     * Switches the maintenance mode of an instance on or off; in maintenance, it is not returned to callers. Returns
     * false if there is no such instance.
     */
    public boolean maintenance(String id, boolean wanted) {
        return awaitRows(local.maintenance(id, wanted, ""));
    }

    /**
     * Reports the status of a TTL check. Returns false if there is no such check. Waits only for the row of a new status, and
     * does not fail with its write.
     *
     * @throws IllegalStateException if the check is not a TTL check
     */
    public boolean report(String checkId, CheckStatus status, String output) {
        boolean changes =
                local.check(checkId).filter(check -> check.status() != status).isPresent();
        boolean found = local.report(checkId, status, output);
        if (changes) {
            published().onErrorComplete().toFuture().join();
        }
        return found;
    }

    /** Joins a future, since Reactor refuses to block on some threads from which applications call. */
    private boolean awaitRows(boolean changed) {
        try {
            if (changed) {
                published().toFuture().join();
            }
            return changed;
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    public List<ForeignService> services() {
        return local.all().stream().map(LocalService::service).toList();
    }

    /** Returns the state of all checks, in the order of their services. */
    public List<CheckState> checks() {
        return services().stream()
                .flatMap(service -> service.checks().stream())
                .flatMap(check -> local.check(check.id()).stream())
                .toList();
    }

    @Override
    public synchronized void start() {
        if (!running) {
            String formerId = local.start(corrosion.status(), NodeInternals.of(corrosion));
            publisher.start();
            // The first lookups should find the rows of this run.
            published().onErrorComplete().take(Duration.ofSeconds(5)).toFuture().join();
            orphans = writes.schedulePeriodically(
                    new OrphanedRows(corrosion, table, formerId),
                    0,
                    OrphanedRows.INTERVAL.toMillis(),
                    TimeUnit.MILLISECONDS);
            running = true;
        }
    }

    @Override
    public synchronized void stop() {
        running = false;
        orphans.dispose();
        publisher.stop();
        NodeInternals.of(corrosion).unlessDiskStalls(DiskWait.STOP, local::stop);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Starts before the web servers and stops after them, or they would deny that anything is registered. */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE - 4096;
    }
}
