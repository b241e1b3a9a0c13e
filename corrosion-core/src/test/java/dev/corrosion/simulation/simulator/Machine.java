package dev.corrosion.simulation.simulator;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.feature.Software;
import dev.corrosion.internal.SeedRegistry;
import dev.corrosion.named.ExistingTables;
import dev.corrosion.node.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Machine with a disk, on which a node may run. */
public final class Machine {

    private static final int FIRST_PORT = 10_000;

    public final int number;
    public final InetSocketAddress address;

    /** Address of the node of its named database. */
    public final InetSocketAddress namedAddress;

    /** Time by which its clock is ahead of the true time. */
    public Duration skew = Duration.ZERO;

    /** Virtual time until which its processor is paused. */
    public long pausedUntil;

    /** Time that passes whenever its clock is read, so that work between two readings seems to take time. */
    public Duration clockReadTime = Duration.ZERO;

    /** Cores that pay for the {@link LinkCosts} of its node; null for cores of its own. */
    @Nullable Processor processor;

    public Duration flushTime = Duration.ofMillis(2);

    /** Time for which each transaction occupies the writer thread. */
    public Duration commitTime = Duration.ZERO;

    public boolean diskFull;

    /** If false, writes on a full disk fail as for a cause that the node does not know. */
    public boolean reportsDiskErrors = true;

    /** Schema with which its node starts. */
    public String schema = World.SCHEMA;

    /** Name of that schema, by which a node tells whether it serves only discovery. */
    public String schemaName = "schema";

    public boolean allowDestructive;

    /** Name of its application. */
    public String application = "";

    /** Whether {@link #start} asks the cluster about the schema, as in production. Time passes meanwhile, so no task may call it. */
    public boolean waitsAtStart;

    public @Nullable Duration waitForSync;

    /** With {@link World#linkCosts}, nodes with different IDs refuse each other, as with different secrets. */
    public String clusterId = "";

    /** Seed nodes of its node; null for the first machines of the world. */
    public @Nullable List<String> seeds;

    /** Name that lists the ready nodes. */
    public @Nullable String readyNodes;

    /** Software that its node announces. */
    public Software software = Software.current();

    public SubscriptionLimits subscriptions = SubscriptionLimits.DEFAULT;

    /** Name of its node, which the instances of an application share; null for one of its own. */
    public @Nullable String name;

    /** Named database that has its schema; null for the global one. The following fields are its settings. */
    public @Nullable String database;

    public ExistingTables existingTables = ExistingTables.REFUSE;
    public List<String> forget = List.of();
    public Duration patience = Duration.ofSeconds(30);
    public boolean failsAlone;

    /** Whether it gets the data in the background, as an agent does. */
    public boolean isHeld;

    private final World world;
    private final Path directory;
    private @Nullable NodeRun process;
    private @Nullable NamedRun named;
    private boolean isLeaving;
    private int starts;
    private boolean writesWait;
    private boolean flushesWait;
    private final List<Runnable> waitingForDisk = new ArrayList<>();

    Machine(World world, int number, Path directory) {
        this.world = world;
        this.number = number;
        this.directory = directory;
        this.address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FIRST_PORT + number);
        this.namedAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2 * FIRST_PORT + number);
    }

    /** Returns the node that runs on it, or null. */
    public @Nullable NodeRun running() {
        return process;
    }

    public NodeRun process() {
        return Objects.requireNonNull(process);
    }

    public Path file() {
        return directory.resolve("corrosion.db");
    }

    /** Lets all writes and flushes wait, as on a frozen file system. Reads go on. */
    public void stallDisk() {
        writesWait = true;
        flushesWait = true;
    }

    /** Lets flushes wait, as on a device that does not answer. Writes reach the page cache. */
    public void hangDisk() {
        flushesWait = true;
    }

    /** Ends a stall or a hang. */
    public void resumeDisk() {
        writesWait = false;
        flushesWait = false;
        List<Runnable> waiting = List.copyOf(waitingForDisk);
        waitingForDisk.clear();
        waiting.forEach(Runnable::run);
    }

    boolean writesWait() {
        return writesWait;
    }

    void whenDiskAnswers(Runnable task) {
        if (flushesWait) {
            waitingForDisk.add(task);
        } else {
            task.run();
        }
    }

    public void start() {
        if (isLeaving) {
            crash(1); // its hand-over takes too long
        }
        if (process != null) {
            return;
        }
        NodeRun starting = new NodeRun(world, this, address);
        world.log.note(this + " starts");
        CorrosionOptions application = world.options(this);
        open(NamedRun.layout(this).global(application), starting, null);
        process = starting;
        named = database == null ? null : new NamedRun(world, this);
        starts++;
        world.started(starting);
        if (named != null) {
            named.start(starting, application);
        }
    }

    SimulatedNode open(CorrosionOptions options, NodeRun starting, @Nullable SeedRegistry registry) {
        try {
            SimulatedNode node = SimulatedNode.start(
                    options,
                    world.settings().snapshotVersions(),
                    world.settings().snapshotBytes(),
                    world.settings().skippedVersions(),
                    starting,
                    registry);
            starting.started(node);
            return node;
        } catch (CorrosionException e) {
            throw new AssertionError(this + " does not start", e);
        }
    }

    /** Returns the named database of the last start. */
    public NamedRun named() {
        return Objects.requireNonNull(named);
    }

    /** Returns the node of the named database, or null if none is open. */
    public @Nullable NodeRun runningNamed() {
        return named == null ? null : named.running();
    }

    /** Returns the file of a named database. */
    public Path file(String name) {
        return directory.resolve("databases").resolve(name).resolve("corrosion.db");
    }

    CorrosionOptions.Builder options() {
        return CorrosionOptions.builder()
                .database(file())
                .name(Objects.requireNonNullElse(name, "node" + number))
                .application(application)
                .host("127.0.0.1")
                .clusterId(clusterId)
                .port(address.getPort())
                .waitForSync(waitForSync)
                .subscriptions(subscriptions);
    }

    /** Leaves the cluster and stops. */
    public void leave() {
        NodeRun leaving = process;
        if (leaving != null) {
            world.log.note(this + " leaves");
            isLeaving = true;
            if (named == null) {
                leave(leaving);
            } else {
                named.leave(() -> leave(leaving));
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // leaving does not fail
    private void leave(NodeRun leaving) {
        leaving.leave().thenRun(() -> {
            if (process == leaving) {
                world.stopping(leaving);
                leaving.stop();
                process = null;
                isLeaving = false;
                world.stopped(leaving);
            }
        });
    }

    /**
     * Ends the process at once, if one runs.
     *
     * @param kept share of the unflushed data that survives: 1 if only the process dies, less after a power failure
     */
    public void crash(double kept) {
        NodeRun dying = process;
        if (dying != null) {
            world.log.note(this + " crashes");
            if (named != null) {
                named.crash(kept);
            }
            world.stopping(dying);
            process = null;
            isLeaving = false;
            dying.crash(kept);
            world.stopped(dying);
        }
    }

    /** Returns the number of snapshots that the running node has installed. */
    public long snapshotsInstalled() {
        return process().node().status().counters().getOrDefault("corrosion.snapshots.installed", 0L);
    }

    /** Replaces its disk by an empty one. The node must not be running. */
    public void wipe() {
        wipe(directory);
    }

    /** Deletes all that a directory contains. */
    public static void wipe(Path emptied) {
        try (Stream<Path> files = Files.walk(emptied)) {
            for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns copies of the files of the database. The node must not be running. */
    public List<Backup> backUp() {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Backup> copies = new ArrayList<>();
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                copies.add(new Backup(file, Files.readAllBytes(file)));
            }
            return copies;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces all files by older copies. The node must not be running. */
    public void restore(List<Backup> copies) {
        wipe();
        try {
            for (Backup copy : copies) {
                Files.createDirectories(copy.file().getParent());
                Files.write(copy.file(), copy.content());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets the disk back as the snapshot of a volume does: the files keep their inodes. The node must not be running. */
    public void rollBack(List<Backup> copies) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (copies.stream().noneMatch(copy -> copy.file().equals(file))) {
                    Files.delete(file);
                }
            }
            for (Backup copy : copies) {
                Files.createDirectories(copy.file().getParent());
                Files.write(copy.file(), copy.content());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // written back, never compared
    public record Backup(Path file, byte[] content) {}

    public boolean isLeaving() {
        return isLeaving;
    }

    public int starts() {
        return starts;
    }

    @Override
    public String toString() {
        return "node" + number;
    }
}
