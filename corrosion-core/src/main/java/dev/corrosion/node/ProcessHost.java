package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Threads;
import dev.corrosion.internal.Ticks;
import dev.corrosion.node.members.UncachedLookup;
import dev.corrosion.node.runtime.ClusterBinding;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.Incidents;
import dev.corrosion.node.runtime.NameLookup;
import dev.corrosion.node.runtime.ThreadEventLoop;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportFactory;
import dev.corrosion.transport.quic.QuicTransport;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/** Clock, threads, files and sockets of this process. */
public final class ProcessHost implements Host {

    private final SecureRandom seeds = new SecureRandom();

    private final Incidents incidents = new Incidents(clock());

    private final Pool subscriberThreads =
            Pool.growing("corrosion-subscribers", failure -> report("subscribers", failure));
    private final Scheduler subscribers = subscriberThreads.asScheduler();

    private volatile @Nullable Throwable error;

    /** Null for QUIC. */
    private final @Nullable TransportFactory transports;

    /** Creates a host whose nodes communicate over QUIC. */
    public ProcessHost() {
        this.transports = null;
    }

    /** Creates a host whose nodes use another transport. */
    ProcessHost(TransportFactory transports) {
        this.transports = transports;
    }

    @Override
    public Clock clock() {
        return Clock.systemUTC();
    }

    @Override
    public EventLoop newLoop(Transport transport) {
        if (transport instanceof QuicTransport quic) {
            quic.reportErrorsTo(reporter("quic"));
            return new ThreadEventLoop(quic.thread(), reporter("quic"));
        }
        return new ThreadEventLoop("node", reporter("node"));
    }

    @Override
    public Random newRandom() {
        return new Random(seeds.nextLong());
    }

    @Override
    public ActorId newActorId() {
        return new ActorId(UUID.randomUUID());
    }

    @Override
    public ExecutorService newExecutor(String name, int threads, int queued) {
        return pool(name, threads, queued);
    }

    private Pool pool(String name, int threads, int queued) {
        return new Pool("corrosion-" + name, threads, queued, reporter(name));
    }

    private Consumer<Throwable> reporter(String name) {
        return failure -> {
            // The depth of the stack depends on the input, so opening the node again would not help.
            if (error == null && failure instanceof Error && !(failure instanceof StackOverflowError)) {
                error = failure;
            }
            report(name, failure);
        };
    }

    @Override
    public Optional<Throwable> error() {
        return Optional.ofNullable(error);
    }

    private void report(String name, Throwable failure) {
        incidents.report(
                name,
                "a task of corrosion-" + name + " failed with "
                        + failure.getClass().getName()
                        + ": see the stack trace in the log, and restart the node if it does not catch up");
    }

    @Override
    public Incidents incidents() {
        return incidents;
    }

    @Override
    public Runnable every(String name, Duration interval, Runnable task) {
        Pool pool = pool(name, 1, 1);
        Disposable ticks = Ticks.every(pool, interval, task);
        return () -> {
            ticks.dispose();
            pool.shutdownNow();
            Threads.awaitOrInterrupt(pool, 5);
        };
    }

    @Override
    public void pause(Duration duration) {
        LockSupport.parkNanos(duration.toNanos());
    }

    @Override
    public void await(Future<?> result, Duration timeout) {
        if (result.isDone()) {
            return;
        }
        try {
            result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | CancellationException | TimeoutException e) {
            return; // the caller goes on without the result
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Scheduler subscribers() {
        return subscribers;
    }

    @Override
    public List<String> warnings() {
        return Stream.of(subscriberThreads.warnings(), Pool.elasticWarnings())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public Database openDatabase(CorrosionOptions options, ConnectionSetup setup) {
        return Database.open(options.database(), DatabaseOptions.of(options), setup);
    }

    @Override
    public Database openJournal(Path file, ConnectionSetup setup) {
        return Database.open(file, DatabaseOptions.DEFAULTS, setup);
    }

    @Override
    public NameLookup names() {
        return UncachedLookup.SYSTEM;
    }

    @Override
    public void preload(CorrosionOptions options) {
        if (transports == null) {
            ClusterTransport.preload(options, newActorId(), clock());
        }
    }

    @Override
    public Transport openTransport(CorrosionOptions options, ClusterBinding binding, ActorId self) {
        return transports == null
                ? ClusterTransport.open(options, binding, self, clock())
                : transports.open(options, self);
    }

    /**
     * Opens a transport for questions to the cluster. It has neither the port nor the advertised address of the options: a node
     * may be running there, and peers would close their links to it.
     */
    Transport openVisitor(CorrosionOptions options) {
        CorrosionOptions visitor =
                options.withoutSchema().port(0).advertisedHost(null).build();
        ClusterBinding binding =
                ClusterBinding.of(visitor, () -> ClusterTransport.seeds(visitor).get());
        return transports == null
                ? ClusterTransport.openVisitor(visitor, binding, newActorId(), clock())
                : transports.open(visitor, newActorId());
    }
}
