package dev.corrosion.spring.autoconfigure.opening;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.OwnDirectory;
import dev.corrosion.internal.SeedRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registry of the nodes in development mode on this machine. Each keeps a file locked while it runs, so the entry of a killed
 * process is recognized. The name of the file has the group and the port, its content is the path of the database.
 *
 * <p>POSIX drops a lock when its process closes any handle of the file, and other WARs in this process have their own copy of this
 * class. So a second such file, the gate, is read first: the JVM knows the lock on it even when the system has dropped it.
 */
final class LocalNodes implements SeedRegistry {

    private static final Logger log = LoggerFactory.getLogger(LocalNodes.class);
    private static final Pattern NAME = Pattern.compile("(?<group>[-\\w]{36})\\.(?<port>\\d{1,5})\\.[-\\w]{36}\\.node");

    /** Beyond the content, since Windows lets nobody else read locked bytes. */
    private static final long LOCKED_BYTE = 1 << 20;

    /** Guards all instances in this process, so that none takes the test of a lock for a node. Class loaders share literals. */
    private static final Object PROCESS = "dev.corrosion.spring.autoconfigure.LocalNodes";

    record Node(InetSocketAddress address, Path database) {}

    private record Entry(Path file, List<FileChannel> locks, InetSocketAddress address) {}

    private final Path directory;
    private final OwnDirectory ownership;
    private final String group;
    private final Path database;
    private final StartTurn turn;
    private @Nullable Entry entry;

    /**
     * @param group any text; only nodes with the same one see each other
     * @throws CorrosionException if the directory belongs to another user
     */
    LocalNodes(Path directory, String group, Path database) {
        this.directory = directory.toAbsolutePath();
        this.group =
                UUID.nameUUIDFromBytes(group.getBytes(StandardCharsets.UTF_8)).toString();
        this.database = database.toAbsolutePath().normalize();
        this.turn = new StartTurn(this.directory.resolve(this.group + ".turn"));
        this.ownership = new OwnDirectory(directory);
        try {
            ownership.claim();
        } catch (OwnDirectory.TakenException e) {
            throw new CorrosionException(
                    "Development mode cannot use its temporary directory: " + e.getMessage()
                            + ", who could make this application join their nodes and take their configuration. Have "
                            + directory
                            + " deleted, or give all your applications a directory of yours with -Djava.io.tmpdir, or set "
                            + DevelopmentMode.PROPERTY + "=false to run alone",
                    e);
        } catch (IOException e) {
            log.debug("Failed to create {}, which the registration reports: {}", directory, e.toString());
        }
    }

    @Override
    public void register(InetSocketAddress address) {
        String name = group + "." + address.getPort() + "." + UUID.randomUUID();
        Path file = directory.resolve(name + ".node");
        synchronized (PROCESS) {
            try {
                entry = new Entry(file, new ArrayList<>(), address);
                for (Path target : List.of(gate(file), file)) {
                    // Others delete entries that are not locked, so the file gets its name last.
                    Path draft = Files.writeString(ownership.claim().resolve(name), database.toString());
                    FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE);
                    entry.locks().add(channel);
                    channel.lock(LOCKED_BYTE, 1, false);
                    Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
                }
            } catch (IOException e) {
                close();
                log.warn(
                        "Other applications on this machine cannot find this one, because {} is not writable ({}). Change java.io.tmpdir, or set corrosion.cluster.bootstrap",
                        directory,
                        e.toString());
            }
        }
    }

    @Override
    public void awaitTurn() {
        turn.await();
    }

    @Override
    public void endTurn() {
        turn.end();
    }

    @Override
    public List<InetSocketAddress> addresses() {
        synchronized (PROCESS) {
            Entry own = entry;
            // Systems delete old temporary files.
            if (own != null && !(Files.exists(own.file()) && Files.exists(gate(own.file())))) {
                close();
                register(own.address());
            }
        }
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (Node other : others()) {
            try {
                DataDirectories.markShared(other.database());
                DataDirectories.markShared(database);
                addresses.add(other.address());
            } catch (IOException e) {
                log.debug("Ignoring {}, since a directory is not writable: {}", other, e.toString());
            }
        }
        return addresses;
    }

    /** Returns the other running nodes of the group, and deletes the entries of killed ones. */
    List<Node> others() {
        List<Node> nodes = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(ownership.claim())) {
            for (Path file : files) {
                Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                Path other = name.matches() ? databaseIfRunning(file) : null;
                if (other != null
                        && !other.equals(database)
                        && name.group("group").equals(group)) {
                    int port = Integer.parseInt(name.group("port"));
                    nodes.add(new Node(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), other));
                }
            }
        } catch (IOException e) {
            log.debug("Failed to list the nodes in {}: {}", directory, e.toString());
        }
        return nodes;
    }

    private @Nullable Path databaseIfRunning(Path file) {
        synchronized (PROCESS) {
            try {
                ownership.requireOwn(file);
                Path other = databaseIfLocked(gate(file));
                other = other != null ? other : databaseIfLocked(file);
                if (other == null) {
                    delete(file);
                }
                return other;
            } catch (IOException e) {
                log.debug("Ignoring the entry {}: {}", file, e.toString());
                return null;
            }
        }
    }

    private @Nullable Path databaseIfLocked(Path file) throws IOException {
        ownership.requireOwn(file);
        try (FileChannel channel = FileChannel.open(file)) {
            if (channel.tryLock(LOCKED_BYTE, 1, true) != null) {
                return null;
            }
        } catch (OverlappingFileLockException ofThisProcess) {
            // the node runs
        }
        return Path.of(Files.readString(file));
    }

    private static Path gate(Path file) {
        return file.resolveSibling(file.getFileName() + ".gate");
    }

    private static void delete(Path file) throws IOException {
        Files.deleteIfExists(gate(file));
        Files.deleteIfExists(file);
    }

    @Override
    public void close() {
        synchronized (PROCESS) {
            Entry own = entry;
            entry = null;
            if (own != null) {
                try {
                    for (FileChannel lock : own.locks()) {
                        lock.close();
                    }
                    delete(own.file());
                } catch (IOException e) {
                    log.debug("Failed to delete {}: {}", own.file(), e.toString());
                }
            }
        }
    }
}
