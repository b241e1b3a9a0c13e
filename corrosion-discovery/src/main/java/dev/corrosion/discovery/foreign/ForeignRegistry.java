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
import java.util.Random;
import java.util.concurrent.TimeUnit;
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
 * <p>Changes are made through {@link #local()}, and do not wait for their rows. If a write fails, the change stays, and is written later.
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

    /** @param writes not disposed by this registry */
    ForeignRegistry(Corrosion corrosion, RunningChecks checks, Scheduler writes, Clock clock) {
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

    /** Returns the registrations. */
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
