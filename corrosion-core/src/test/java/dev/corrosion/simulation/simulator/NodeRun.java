package dev.corrosion.simulation.simulator;

import dev.corrosion.ActorId;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.node.runtime.NameLookup;
import dev.corrosion.store.ConnectionSetup;
import dev.corrosion.store.Database;
import dev.corrosion.store.SimulatedDatabase;
import dev.corrosion.transport.Credentials;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** One run of a node on a machine. Its scheduled tasks are dropped once it is dead. */
public final class NodeRun implements SimulatedNode.Machine, SimulatedDatabase.Host {

    /** Maximum time until a thread starts a waiting task. */
    private static final int MAX_STEP_NANOS = 20_000;

    private final World world;
    private final Machine machine;
    private final InetSocketAddress address;
    private final String schema;
    private Duration skew;
    private final Clock clock;
    private final WorkerThread writer = new WorkerThread(true);
    private final WorkerThread loop = new WorkerThread(false);
    private @Nullable LinkedTransport transport;
    private @Nullable SimulatedDatabase database;
    private @Nullable SimulatedDatabase journal;
    private @Nullable SimulatedNode node;
    private boolean starting = true;
    private boolean hasLoop;
    private boolean dead;
    private long clockReadNanos;

    /** Tasks that a thread was given by another one, the network, a timer or the disk. */
    public long handOvers;

    /** Transactions of the database and of the journal. */
    public long transactions;

    public long flushes;

    private long ownVersion;
    private long versionOfLastCommit;

    NodeRun(World world, Machine machine, InetSocketAddress address) {
        this.address = address;
        this.world = world;
        this.machine = machine;
        this.schema = machine.schema;
        this.skew = machine.skew;
        this.clock = world.time.clock(() -> skew);
    }

    void started(SimulatedNode node) {
        this.node = node;
        starting = false;
        ownVersion = node.ownVersion();
    }

    /** Returns the version that the last commit has created, or 0. */
    long versionOfLastCommit() {
        return versionOfLastCommit;
    }

    public SimulatedNode node() {
        return Objects.requireNonNull(node);
    }

    public SimulatedDatabase database() {
        return Objects.requireNonNull(database);
    }

    /** Returns the transport in a world with links. */
    public LinkedTransport transport() {
        return Objects.requireNonNull(transport);
    }

    public Machine machine() {
        return machine;
    }

    /** Returns whether it is the node of a named database. */
    public boolean isNamed() {
        return !address.equals(machine.address);
    }

    /** Returns whether it was started with this schema. */
    public boolean isOf(String wanted) {
        return schema.equals(wanted);
    }

    /** Sets the clock of the running process to that of its machine. */
    public void adjustClock() {
        skew = machine.skew;
        NodeRun named = machine.runningNamed();
        if (named != null) {
            named.followClockOf(this);
        }
    }

    /** Sets the clock to that of another node of the same process. */
    void followClockOf(NodeRun other) {
        skew = other.skew;
    }

    /** Keeps the writer of its database from its next task for some time. */
    public void occupyWriter(Duration duration) {
        writer.busy(duration.toNanos());
    }

    public boolean isDead() {
        return dead;
    }

    CompletableFuture<Void> leave() {
        // A real database completes its queued writes when it is closed.
        return node().handOverAndLeave().thenRunAsync(() -> {}, this::later);
    }

    /** Stops the process normally. */
    void stop() {
        node().stop();
        dead = true;
    }

    /**
     * Kills the process.
     *
     * @param kept share of the unflushed data that survives, from 0 to 1
     */
    void crash(double kept) {
        dead = true;
        world.network.unplug(address);
        if (transport != null) {
            transport.unplug();
        }
        database().crash(kept);
        if (journal != null) {
            journal.crash(kept);
        }
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public long nanos() {
        clockReadNanos += machine.clockReadTime.toNanos();
        return world.time.now() + clockReadNanos;
    }

    @Override
    public Random newRandom() {
        return new Random(world.random.nextLong());
    }

    @Override
    public ActorId newActorId() {
        return new ActorId(new UUID(world.random.nextLong(), world.random.nextLong()));
    }

    @Override
    public Executor newThread() {
        return new WorkerThread(false);
    }

    @Override
    public Executor loopThread() {
        hasLoop = true;
        return world.linkCosts == null ? newThread() : loop;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        world.time.in(delay, () -> {
            if (!dead) {
                task.run();
            }
        });
    }

    @Override
    public long seed() {
        return ((long) address.hashCode() << Integer.SIZE) + machine.starts();
    }

    @Override
    public Database openDatabase(Path file, ConnectionSetup setup) {
        database = SimulatedDatabase.open(file, this, setup);
        return database;
    }

    @Override
    public Database openJournal(Path file, ConnectionSetup setup) {
        journal = SimulatedDatabase.open(file, new JournalDisk(), setup);
        return journal;
    }

    @Override
    public NameLookup names() {
        return world.names;
    }

    @Override
    public boolean waitsAtStart() {
        return machine.waitsAtStart && !hasLoop;
    }

    @Override
    public void await(Future<?> result, Duration timeout) {
        world.runUntil(result::isDone, timeout);
    }

    @Override
    public Transport openTransport(ActorId self) {
        LinkCosts costs = world.linkCosts;
        if (costs == null) {
            if (machine.waitsAtStart) {
                world.network.waitsForSilence.add(address);
            }
            return world.network.open(self, address, machine.software, newThread());
        }
        Peer peer = new Peer(self, address, Credentials.of(self), machine.software);
        transport = new LinkedTransport(world, peer, costs, new NetworkThread(world.time, loop));
        return transport;
    }

    @Override
    public void later(Runnable task) {
        if (starting) {
            task.run(); // the caller that starts a node waits for it
        } else {
            writer.execute(task);
        }
    }

    @Override
    public void whenFlushed(Runnable task) {
        flushes++;
        whenProbed(() -> writer.execute(task));
    }

    @Override
    public void whenProbed(Runnable task) {
        world.time.in(machine.flushTime, () -> machine.whenDiskAnswers(task));
    }

    @Override
    public boolean isPaused() {
        return machine.pausedUntil > world.time.now();
    }

    @Override
    public boolean isDiskFull() {
        return machine.diskFull && !starting;
    }

    @Override
    public boolean reportsDiskErrors() {
        return machine.reportsDiskErrors;
    }

    @Override
    public void committed() {
        transactions++;
        if (!starting) {
            long before = ownVersion;
            ownVersion = node().ownVersion();
            versionOfLastCommit = ownVersion == before ? 0 : ownVersion;
            if (world.settings().rowNanos() > 0) {
                writer.busy(world.settings().rowNanos() * database().changedRows());
            } else if (!machine.commitTime.isZero()) {
                writer.busy(machine.commitTime.toNanos());
            }
            world.committed(this);
        }
    }

    /** Disk of the machine, to which a separate thread writes the journal. */
    private final class JournalDisk implements SimulatedDatabase.Host {

        private final WorkerThread thread = new WorkerThread(true);

        @Override
        public void later(Runnable task) {
            thread.execute(task);
        }

        @Override
        public void whenFlushed(Runnable task) {
            flushes++;
            NodeRun.this.whenProbed(() -> thread.execute(task));
        }

        @Override
        public boolean isDiskFull() {
            return NodeRun.this.isDiskFull();
        }

        @Override
        public void committed() {
            transactions++;
        }
    }

    /** Runs its tasks in order, and pauses with the machine. */
    final class WorkerThread implements Executor {

        private record Task(long cpuNanos, Runnable action) {}

        private final ArrayDeque<Task> tasks = new ArrayDeque<>();
        private final boolean writes;
        private boolean planned;
        private boolean running;
        private long busyUntil;
        private long owedNanos;

        WorkerThread(boolean writes) {
            this.writes = writes;
        }

        /** Spends this CPU time after the task that is running. */
        void charge(long cpuNanos) {
            owedNanos += cpuNanos;
        }

        /** Lets the task that has just run take this time. */
        void busy(long nanos) {
            busyUntil = world.time.now() + nanos;
        }

        @Override
        public void execute(Runnable task) {
            execute(0, task);
        }

        /** Runs a task after the thread has spent this CPU time on it. */
        void execute(long cpuNanos, Runnable task) {
            handOvers += running ? 0 : 1;
            tasks.add(new Task(cpuNanos, task));
            plan();
        }

        private void plan() {
            if (planned || (tasks.isEmpty() && owedNanos == 0)) {
                return;
            }
            planned = true;
            if (tasks.isEmpty()) {
                tasks.add(new Task(0, () -> {}));
            }
            long cpuNanos = owedNanos + tasks.element().cpuNanos();
            if (cpuNanos > 0 && !dead && machine.pausedUntil <= world.time.now()) {
                owedNanos = 0;
                spend(cpuNanos);
            } else {
                long step = 1L + world.random.nextInt(MAX_STEP_NANOS);
                long remainingPause = Math.max(0, Math.max(busyUntil, machine.pausedUntil) - world.time.now());
                world.time.in(Duration.ofNanos(remainingPause + step), this::run);
            }
        }

        private void spend(long cpuNanos) {
            if (machine.processor == null) {
                world.time.in(Duration.ofNanos(cpuNanos), this::run);
            } else {
                machine.processor.spend(cpuNanos, this::run);
            }
        }

        private void run() {
            planned = false;
            if (dead) {
                tasks.clear();
                return;
            }
            if (writes && machine.writesWait()) {
                planned = true;
                machine.whenDiskAnswers(() -> {
                    planned = false;
                    plan();
                });
                return;
            }
            if (machine.pausedUntil <= world.time.now()) {
                Runnable task = tasks.remove().action();
                running = true;
                try {
                    task.run();
                } catch (RuntimeException e) {
                    world.failed(machine, e);
                } finally {
                    running = false;
                }
            }
            plan();
        }
    }
}
