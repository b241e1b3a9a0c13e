package dev.corrosion.discovery.foreign;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.corrosion.CorrosionException;
import dev.corrosion.discovery.foreign.ServiceColumns.Values;
import dev.corrosion.internal.Directories;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.SlicedIo;
import dev.corrosion.spring.StandardJsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.json.JsonWriter;

/**
 * Keeps the registrations of a node beside its database, where neither other nodes nor a snapshot change them, and where
 * writing does not wait for a transaction. A change is one line of a log: a checksum and JSON. It overwrites zeros, so that its flush
 * needs no change of the file's metadata. When these are used up, a log with the current state replaces the file.
 *
 * <p>Releases up to 3269f15c leave a file for the node and one for each instance when they stop. The first change after a start
 * deletes them. Not thread-safe.
 */
final class RegistrationFiles {

    private static final String LOG = "log";
    private static final String NODE = "node.json";
    private static final String SERVICE = "service-";

    /** One that a failure has left behind is overwritten by the next change. */
    private static final String TEMPORARY = "new.tmp";

    private static final int MIN_ROOM = 256 << 10;

    private static final Logger log = LoggerFactory.getLogger(RegistrationFiles.class);

    private final @Nullable Path directory;
    private final Collection<LocalService> services;
    private @Nullable Owner owner;

    /** Position of the next line; 0 if the log has to be replaced first. */
    private long end;

    private boolean closed;

    /**
     * The run of the node that used the files last.
     *
     * @param maintenance reason of the maintenance of the node, or null if there is none
     */
    record Owner(String nodeId, long started, @Nullable String maintenance) {}

    /** What the last run has left. */
    static final class Stored {
        final Map<String, LocalService> services = new HashMap<>();

        @Nullable Owner owner;

        boolean damaged;

        /** When the log was last written or {@linkplain #touch touched}; null if the other files were read. */
        @Nullable Instant modified;

        private void apply(String text) {
            Values json = StandardJsonParser.INSTANCE.parseMap(text)::get;
            if (json.get("nodeId") != null) {
                String maintenance = (String) json.get("maintenance");
                owner = new Owner(json.text("nodeId"), Long.parseLong(json.text("started")), maintenance);
            } else if (json.get("checks") instanceof List<?> checks) {
                List<Values> rows = checks.stream()
                        .<Values>map(check -> ((Map<?, ?>) check)::get)
                        .toList();
                boolean followsNode = Boolean.parseBoolean(json.text("followsNode"));
                services.put(json.text("id"), ServiceColumns.read(json.text("id"), followsNode, json, rows));
            } else {
                services.remove(json.text("deregistered"));
            }
        }

        private void read(Path file, String text) {
            try {
                apply(text);
            } catch (RuntimeException e) {
                damaged = true;
                log.warn(
                        "The file {} is damaged ({}); using the other files or the rows of the catalogue in its place. Check that"
                                + " /v1/agent/services and the maintenance of the node are as you want them",
                        file,
                        e.toString());
            }
        }
    }

    /**
     * @param database null to keep nothing
     * @param services view of the instances, which the caller changes after it has saved the change
     */
    RegistrationFiles(@Nullable Path database, Collection<LocalService> services) {
        this.directory =
                database != null && Files.isRegularFile(database) ? Path.of(database + "-registrations") : null;
        this.services = services;
    }

    /** Reads the log, or the files of a release that had no log, if that has run since. */
    Stored read() {
        Stored logged = new Stored();
        Stored filed = new Stored();
        if (directory == null || !Files.isDirectory(directory)) {
            return logged;
        }
        try (var files = Files.newDirectoryStream(directory, SERVICE + "*")) {
            if (Files.exists(directory.resolve(LOG))) {
                String text = text(directory.resolve(LOG));
                logged.modified =
                        Files.getLastModifiedTime(directory.resolve(LOG)).toInstant();
                if (!text.endsWith("\0")) { // a line never takes the last zero
                    logged.read(directory.resolve(LOG), "truncated");
                }
                String[] lines = text.trim().split("\n", -1); // without the zeros
                for (int i = 0; i < lines.length; i++) {
                    String json = lines[i].substring(lines[i].indexOf(' ') + 1);
                    boolean intact = lines[i].equals(checksum(json) + " " + json);
                    // A power failure may tear the last line, whose change nobody was told of. The first owner ends the
                    // atomic part.
                    if (intact || i < lines.length - 1 || logged.owner == null) {
                        logged.read(directory.resolve(LOG), intact ? json : "wrong checksum");
                    }
                }
            }
            if (Files.exists(directory.resolve(NODE))) {
                filed.read(directory.resolve(NODE), text(directory.resolve(NODE)));
            }
            if (logged.owner != null
                    && (filed.owner == null || (filed.owner.equals(logged.owner) && !logged.damaged))) {
                return logged;
            }
            for (Path file : files) {
                filed.read(file, text(file));
            }
            filed.damaged |= filed.owner == null; // neither kind of file has been read whole
            return filed;
        } catch (IOException e) {
            throw new CorrosionException(
                    "Cannot read the registrations in " + directory + "; check its permissions: " + e, e);
        }
    }

    private static String text(Path file) throws IOException {
        return new String(SlicedIo.readAll(file), UTF_8);
    }

    /** Begins a run with the current instances. If this fails, the next change makes up for it. */
    void begin(Owner run) {
        owner = run;
        save(run);
    }

    void save(Owner now) {
        append(json(now));
        owner = now;
    }

    void save(LocalService service) {
        append(json(service));
    }

    void delete(String id) {
        append(JsonWriter.standard().writeToString(Map.of("deregistered", id)));
    }

    /** Notes when a TTL began anew, which is not worth a line and its flush. May be called by any thread. */
    void touch(Instant now) {
        if (directory != null && !directory.resolve(LOG).toFile().setLastModified(now.toEpochMilli())) {
            log.debug(
                    "Cannot set the time of the log in {}; after a crash, TTL checks are critical until their next report",
                    directory);
        }
    }

    /** Adds a line, so that damage of the last change is not taken for a torn line. */
    void close() {
        if (!closed && owner != null) {
            save(owner);
            closed = true;
        }
    }

    private void append(String json) {
        byte[] line = line(json);
        long known = end;
        closed = false;
        end = 0;
        if (directory == null) {
            return;
        }
        Path file = directory.resolve(LOG);
        try {
            long at =
                    known > 0 && known + line.length < file.toFile().length() ? known : compact(directory, line.length);
            write(file, at, line);
            end = at + line.length;
        } catch (IOException e) {
            throw new CorrosionException(
                    "Cannot write the registrations in " + directory + "; check its permissions and the free space: "
                            + e,
                    e);
        }
    }

    /** Replaces the log and deletes the files for the node and the instances. Returns the position of the next line. */
    private long compact(Path folder, int room) throws IOException {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        services.forEach(service -> lines.writeBytes(line(json(service))));
        lines.writeBytes(line(json(Objects.requireNonNull(owner))));
        FileMode.createPrivateDirectory(folder);
        replaceLog(folder, Arrays.copyOf(lines.toByteArray(), 2 * lines.size() + room + MIN_ROOM));
        if (Files.deleteIfExists(folder.resolve(NODE))) {
            Directories.flush(folder); // it would vouch for files that are gone
        }
        try (var files = Files.newDirectoryStream(folder, SERVICE + "*")) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        return lines.size();
    }

    private static String json(Owner owner) {
        Map<String, Object> json = new TreeMap<>(Map.of("nodeId", owner.nodeId(), "started", owner.started()));
        if (owner.maintenance() != null) {
            json.put("maintenance", owner.maintenance());
        }
        return JsonWriter.standard().writeToString(json);
    }

    private static String json(LocalService service) {
        ServiceColumns columns = ServiceColumns.of(service, null);
        Map<String, Object> json = new TreeMap<>(columns.service());
        json.put("id", service.id());
        json.put("followsNode", service.followsNode());
        json.put("checks", columns.checks());
        return JsonWriter.standard().writeToString(json);
    }

    private static byte[] line(String json) {
        return (checksum(json) + " " + json + "\n").getBytes(UTF_8);
    }

    private static long checksum(String json) {
        CRC32 sum = new CRC32();
        sum.update(json.getBytes(UTF_8));
        return sum.getValue();
    }

    /** Returns when the bytes are on disk. An interrupt would close a channel. */
    private static void write(Path file, long position, byte[] bytes) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rwd")) {
            out.seek(position);
            out.write(bytes);
        }
    }

    private static void replaceLog(Path folder, byte[] content) throws IOException {
        Path temporary = folder.resolve(TEMPORARY);
        Files.deleteIfExists(temporary);
        FileMode.createPrivate(temporary); // headers of checks may be secret
        write(temporary, 0, content);
        Directories.move(temporary, folder.resolve(LOG), StandardCopyOption.ATOMIC_MOVE);
    }
}
