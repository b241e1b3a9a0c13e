package dev.corrosion.node;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Member;
import dev.corrosion.NodeMetric;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.SchemaPlan;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SubscriptionPlan;
import dev.corrosion.SyncState;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.CallOrigin;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.node.runtime.ClusterBinding;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.Host;
import dev.corrosion.node.runtime.Incidents;
import dev.corrosion.node.runtime.NameLookup;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.Database;
import dev.corrosion.store.ThreadActivity;
import dev.corrosion.transport.Transport;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Complete production node on a simulated machine. */
public final class SimulatedNode {

    /** Simulated machine of a node. Everything runs on the one thread of the simulation. */
    public interface Machine {

        Clock clock();

        /** Returns monotonic nanoseconds. */
        long nanos();

        default boolean isPaused() {
            return false;
        }

        Random newRandom();

        ActorId newActorId();

        /** Creates a thread of the machine, which runs its tasks in order, some time later. */
        Executor newThread();

        /** Returns the thread of the event loop, which the transport may share. */
        Executor loopThread();

        void schedule(Duration delay, Runnable task);

        Database openDatabase(Path file, ConnectionSetup setup);

        /** Opens the journal of subscriptions beside the database. */
        Database openJournal(Path file, ConnectionSetup setup);

        Transport openTransport(ActorId self);

        NameLookup names();

        /** Returns whether the start of a node can wait for the answers of other nodes. */
        boolean waitsAtStart();

        /** Lets the time pass until the result is there, but not more than the timeout. */
        void await(Future<?> result, Duration timeout);
    }

    /** Bytes by which a peer's database must be larger for a snapshot, in production. */
    public static final long SNAPSHOT_BYTES = SnapshotPolicy.DEFAULT.moreBytes();

    public static final String HANDED_OVER = "handed over";

    private final CorrosionNode node;
    private String handOver = "";

    private SimulatedNode(CorrosionNode node) {
        this.node = node;
    }

    /**
     * Starts a node.
     *
     * @param snapshotVersions number of missing versions from which the node fetches a snapshot
     * @param snapshotBytes number of additional bytes from which it also does, if the peer's database is twice as large
     * @param skippedVersions number of missing versions of each actor that do not count
     * @param registry holders of a named database; null for the global one
     */
    public static SimulatedNode start(
            CorrosionOptions options,
            long snapshotVersions,
            long snapshotBytes,
            long skippedVersions,
            Machine machine,
            @Nullable SeedRegistry registry) {
        SnapshotPolicy policy = new SnapshotPolicy(snapshotVersions, snapshotBytes, snapshotVersions, skippedVersions);
        return new SimulatedNode(CorrosionNode.open(
                options, policy, new MachineHost(machine, new Incidents(machine.clock())), registry));
    }

    /** Returns the node for production code that calls no method which waits. */
    public Corrosion corrosion() {
        return node;
    }

    public ActorId actorId() {
        return node.actorId();
    }

    public CompletableFuture<WriteResult> write(List<Statement> statements) {
        return node.queue(CallOrigin.APPLICATION, statements);
    }

    /** Returns the last version that this node has committed, even if it is not on disk. */
    public long ownVersion() {
        return node.parts().context().replica().own().version();
    }

    /** Reloads the schema, and allows destructive steps. */
    public CompletableFuture<SchemaPlan> migrate(String schema) {
        SchemaReload reload = node.reload();
        return reload.submit(List.of(new CorrosionOptions.SchemaSource("reloaded", schema)), true)
                .thenApply(reload::finish);
    }

    public List<Row> query(String sql) {
        return query(Statement.of(sql));
    }

    public List<Row> query(Statement statement) {
        return ModuleSql.query(node, statement); // a wait for the data would stop the simulation
    }

    public Flux<SubscriptionEvent> subscribe(String sql) {
        return ModuleSql.subscribe(node, Statement.of(sql), SubscriptionOptions.DEFAULT);
    }

    public Flux<SubscriptionEvent> subscribe(Statement statement, SubscriptionOptions options) {
        return node.subscribe(statement, options);
    }

    public Flux<List<Row>> live(Statement statement) {
        return node.live(statement);
    }

    public SubscriptionPlan explain(Statement statement) {
        return node.explain(statement);
    }

    /** Completes when a version is applied here. */
    public CompletableFuture<Void> await(ActorId actor, long version, Duration timeout) {
        return node.awaited(actor, version, timeout);
    }

    /** Emits the other members now and after every change. */
    public CompletableFuture<AcknowledgedWrite> acknowledged(WriteResult write, Acknowledgement wanted) {
        return node.acknowledged(write, wanted);
    }

    public Flux<List<Member>> memberChanges() {
        return node.members();
    }

    public SyncState syncState() {
        return node.syncState();
    }

    public Flux<SyncState> syncStates() {
        return node.syncStates();
    }

    /** Returns the other members, as this node sees them. */
    public List<Member> members() {
        return node.parts().membership().view();
    }

    /** Exchanges a ping with each member, as a repair would. */
    public void pingAll() {
        members().forEach(member -> node.parts().membership().tellOtherRuns(member.id()));
    }

    /** Returns whether the node knows of collected tombstones, but lacks some of the versions before them. */
    public boolean lacksVersionsBelowItsHorizon() {
        NodeParts parts = node.parts();
        return !parts.horizons().horizon().isHeldBy(parts.context().committedVersions());
    }

    /** Does what a backup does before it copies the database. */
    public void backingUp() {
        node.parts().horizons().backingUp();
    }

    public NodeStatus status() {
        return node.status();
    }

    public List<NodeMetric> metrics() {
        return node.operations().metrics();
    }

    /** Hands over and leaves the cluster. When the future completes, call {@link #stop}. */
    public CompletableFuture<Void> handOverAndLeave() {
        return node.handOver().start().thenCompose(unconfirmed -> {
            handOver = unconfirmed
                    .map(result -> result.failure() + " " + result.transactions())
                    .orElse(HANDED_OVER);
            return node.leave();
        });
    }

    public CompletableFuture<Void> leave() {
        return node.leave();
    }

    /** Returns {@link #HANDED_OVER}, or why the hand-over has failed and for how many transactions; empty before its end. */
    public String handOver() {
        return handOver;
    }

    public void stop() {
        node.release();
    }

    private record MachineHost(Machine machine, Incidents incidents) implements Host {

        @Override
        public Clock clock() {
            return machine.clock();
        }

        @Override
        public EventLoop newLoop(Transport transport) {
            return new Loop(machine, machine.loopThread(), incidents);
        }

        @Override
        public NameLookup names() {
            return machine.names();
        }

        @Override
        public Random newRandom() {
            return machine.newRandom();
        }

        @Override
        public ActorId newActorId() {
            return machine.newActorId();
        }

        @Override
        public ExecutorService newExecutor(String name, int threads, int queued) {
            return new Threads(machine.newThread(), queued);
        }

        @Override
        public Runnable every(String name, Duration interval, Runnable task) {
            AtomicBoolean stopped = new AtomicBoolean();
            // Other tasks watch real threads or files.
            if (name.equals("disk")) {
                repeat(interval, task, stopped);
            }
            return () -> stopped.set(true);
        }

        private void repeat(Duration interval, Runnable task, AtomicBoolean stopped) {
            machine.schedule(interval, () -> {
                if (!stopped.get()) {
                    if (!machine.isPaused()) {
                        task.run();
                    }
                    repeat(interval, task, stopped);
                }
            });
        }

        @Override
        public void pause(Duration duration) {} // short pauses have no effect in virtual time

        @Override
        public void await(Future<?> result, Duration timeout) {
            if (canAwait()) {
                machine.await(result, timeout);
            }
        }

        @Override
        public boolean canAwait() {
            return machine.waitsAtStart();
        }

        @Override
        public Scheduler subscribers() {
            return Schedulers.fromExecutor(machine.newThread());
        }

        @Override
        public Database openDatabase(CorrosionOptions options, ConnectionSetup setup) {
            return machine.openDatabase(options.database(), setup);
        }

        @Override
        public Database openJournal(Path file, ConnectionSetup setup) {
            return machine.openJournal(file, setup);
        }

        @Override
        public Transport openTransport(CorrosionOptions options, ClusterBinding binding, ActorId self) {
            return machine.openTransport(self);
        }
    }

    private static final class Loop implements EventLoop {

        private final Machine machine;
        private final Executor thread;
        private final Incidents incidents;
        private final ThreadActivity occupation = new ThreadActivity();
        private boolean closed;

        Loop(Machine machine, Executor thread, Incidents incidents) {
            this.incidents = incidents;
            this.machine = machine;
            this.thread = thread;
        }

        @Override
        public long now() {
            return machine.nanos();
        }

        @Override
        public void execute(Runnable task) {
            thread.execute(() -> {
                if (!closed) {
                    occupation.begin();
                    task.run();
                    occupation.end();
                    requireNoUnplannedFailure();
                }
            });
        }

        /** The node would go on by another way, so no other check would notice. */
        private void requireNoUnplannedFailure() {
            for (String incident : incidents.warnings()) {
                if (incident.contains("failed to install a snapshot")) {
                    throw new IllegalStateException(incident);
                }
            }
        }

        @Override
        public ThreadActivity occupation() {
            return occupation;
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            machine.schedule(delay, () -> execute(task));
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /** Executor with one thread, whatever number was requested. */
    private static final class Threads extends AbstractExecutorService {

        private final Executor thread;
        private final int capacity;
        private int waiting;
        private boolean closed;

        Threads(Executor thread, int capacity) {
            this.thread = thread;
            this.capacity = capacity;
        }

        @Override
        public void execute(Runnable task) {
            if (closed || waiting > capacity) {
                throw new RejectedExecutionException("closed or full");
            }
            waiting++;
            thread.execute(() -> {
                waiting--;
                if (!closed) {
                    task.run();
                }
            });
        }

        @Override
        public void shutdown() {
            closed = true;
        }

        @Override
        public List<Runnable> shutdownNow() {
            closed = true;
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return closed;
        }

        @Override
        public boolean isTerminated() {
            return closed;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }

    public Optional<String> unavailable() {
        return node.unavailable();
    }
}
