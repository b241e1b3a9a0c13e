package dev.corrosion.simulation;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.feature.Software;
import dev.corrosion.node.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Machine with a disk, on which a node may run. */
final class Machine {

    private static final int FIRST_PORT = 10_000;

    final int number;
    final InetSocketAddress address;

    /** Time by which its clock is ahead of the true time. */
    Duration skew = Duration.ZERO;

    /** Virtual time until which its processor is paused. */
    long pausedUntil;

    /** Time that passes whenever its clock is read, so that work between two readings seems to take time. */
    Duration clockReadTime = Duration.ZERO;

    Duration flushTime = Duration.ofMillis(2);
    boolean diskFull;

    /** Schema with which its node starts. */
    String schema = World.SCHEMA;

    boolean allowDestructive;

    @Nullable Duration waitForSync;

    /** Seed nodes of its node; null for the first machines of the world. */
    @Nullable List<String> seeds;

    /** Software that its node announces. */
    Software software = Software.current();

    SubscriptionLimits subscriptions = SubscriptionLimits.DEFAULT;

    private final World world;
    private final Path directory;
    private @Nullable NodeRun process;
    private boolean isLeaving;
    private int starts;

    Machine(World world, int number, Path directory) {
        this.world = world;
        this.number = number;
        this.directory = directory;
        this.address = new InetSocketAddress(InetAddress.getLoopbackAddress(), FIRST_PORT + number);
    }

    /** Returns the node that runs on it, or null. */
    @Nullable NodeRun running() {
        return process;
    }

    NodeRun process() {
        return Objects.requireNonNull(process);
    }

    Path file() {
        return directory.resolve("corrosion.db");
    }

    void start() {
        if (process != null) {
            return;
        }
        NodeRun starting = new NodeRun(world, this);
        world.log.note(this + " starts");
        try {
            SimulatedNode node = SimulatedNode.start(
                    world.options(this),
                    world.settings().snapshotVersions(),
                    world.settings().snapshotBytes(),
                    world.settings().skippedVersions(),
                    starting);
            starting.started(node);
            process = starting;
            starts++;
            world.started(starting);
        } catch (CorrosionException e) {
            throw new AssertionError(this + " does not start", e);
        }
    }

    CorrosionOptions.Builder options() {
        return CorrosionOptions.builder()
                .database(file())
                .name("node" + number)
                .host("127.0.0.1")
                .port(address.getPort())
                .waitForSync(waitForSync)
                .subscriptions(subscriptions);
    }

    /** Leaves the cluster and stops. */
    @SuppressWarnings("FutureReturnValueIgnored") // leaving does not fail
    void leave() {
        NodeRun leaving = process;
        if (leaving != null) {
            world.log.note(this + " leaves");
            isLeaving = true;
            leaving.node().leave().thenRun(() -> {
                if (process == leaving) {
                    world.stopping(leaving);
                    leaving.stop();
                    process = null;
                    isLeaving = false;
                    world.stopped(leaving);
                }
            });
        }
    }

    /** @param kept share of the unflushed data that survives: 1 if only the process dies, less after a power failure */
    void crash(double kept) {
        NodeRun dying = process;
        if (dying != null) {
            world.log.note(this + " crashes");
            world.stopping(dying);
            process = null;
            isLeaving = false;
            dying.crash(kept);
            world.stopped(dying);
        }
    }

    /** Replaces its disk by an empty one. The node must not be running. */
    void wipe() {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns copies of the files of the database. The node must not be running. */
    List<Backup> backUp() {
        try (Stream<Path> files = Files.list(directory)) {
            List<Backup> copies = new ArrayList<>();
            for (Path file : files.sorted().toList()) {
                copies.add(new Backup(file, Files.readAllBytes(file)));
            }
            return copies;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces all files by older copies. The node must not be running. */
    void restore(List<Backup> copies) {
        wipe();
        try {
            for (Backup copy : copies) {
                Files.write(copy.file(), copy.content());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // written back, never compared
    record Backup(Path file, byte[] content) {}

    boolean isLeaving() {
        return isLeaving;
    }

    int starts() {
        return starts;
    }

    @Override
    public String toString() {
        return "node" + number;
    }
}
