package dev.corrosion.discovery.catalog;

import dev.corrosion.Corrosion;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.RefusedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the {@link Refusals} beside the database, since another program may have their ports after a restart. Thread-safe. */
public final class RefusalFile {

    private static final Pattern LINE = Pattern.compile("(?<host>\\S+) (?<port>\\d{1,5}) (?<node>.*)");

    private static final Logger log = LoggerFactory.getLogger(RefusalFile.class);

    /** Null for the client of an agent, which has no files. */
    private final @Nullable Path file;

    private final FailureLog failures = new FailureLog(log);
    private final AtomicBoolean writing = new AtomicBoolean();
    private volatile Set<Port> stored = Set.of();

    /** @param namespace the only one of the catalogue, or null; a node may have several catalogues */
    RefusalFile(Corrosion corrosion, @Nullable String namespace) {
        this(NodeInternals.of(corrosion).isLocal() ? path(corrosion.status().database(), namespace) : null);
    }

    private RefusalFile(@Nullable Path file) {
        this.file = file;
    }

    private static Path path(Path database, @Nullable String namespace) {
        return Path.of(
                database + "-refused" + (namespace == null ? "" : "-" + Integer.toHexString(namespace.hashCode())));
    }

    /** Returns what any catalogue of a namespace has stored beside a database, for lookups before its node is open. */
    public static Operation.PortList read(Path database, String namespace) {
        return new Operation.PortList(Stream.of(path(database, null), path(database, namespace))
                .flatMap(path -> new RefusalFile(path).read().stream())
                .map(port -> new RefusedPort(port.nodeId(), port.host(), port.number()))
                .toList());
    }

    Set<Port> read() {
        if (file != null && Files.exists(file)) {
            try {
                stored = Files.readAllLines(file).stream()
                        .map(LINE::matcher)
                        .filter(Matcher::matches)
                        .map(line ->
                                new Port(line.group("node"), line.group("host"), Integer.parseInt(line.group("port"))))
                        .collect(Collectors.toUnmodifiableSet());
            } catch (IOException e) {
                log.warn("Cannot read {}, so the ports of lost nodes are checked anew: {}", file, e.toString());
            }
        }
        return stored;
    }

    /** Returns whether the file has these ports. If not, writes them in the background, since the disk may have stalled. */
    boolean update(Set<Port> ports) {
        if (file == null || (!writing.get() && ports.equals(stored))) {
            return true;
        }
        if (writing.compareAndSet(false, true)) {
            Path target = file;
            Pool.elastic().schedule(() -> write(target, ports));
        }
        return false;
    }

    private void write(Path target, Set<Port> ports) {
        try {
            if (ports.isEmpty()) {
                Files.deleteIfExists(target);
            } else {
                Path temporary = Path.of(target + ".tmp");
                FileMode.createPrivate(temporary);
                Files.write(
                        temporary,
                        ports.stream()
                                .map(port -> port.host() + " " + port.number() + " " + port.nodeId())
                                .toList());
                Directories.replace(temporary, target);
            }
            stored = ports;
            failures.succeeded("{} is written again", target);
        } catch (IOException e) {
            failures.failed("Failed to write {}; trying again: {}", target, e.toString());
        } finally {
            writing.set(false);
        }
    }
}
