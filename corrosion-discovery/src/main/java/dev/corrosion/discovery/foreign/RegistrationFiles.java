package dev.corrosion.discovery.foreign;

import dev.corrosion.CorrosionException;
import dev.corrosion.discovery.foreign.ServiceColumns.Values;
import dev.corrosion.internal.FileMode;
import dev.corrosion.spring.StandardJsonParser;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.json.JsonWriter;

/**
 * Keeps the registrations of a node beside its database, where neither other nodes nor a snapshot change them, and where
 * writing does not wait for a transaction. Each instance has a file, which is replaced atomically. Not thread-safe.
 */
final class RegistrationFiles {

    /** Keeps nothing. */
    static final RegistrationFiles NONE = new RegistrationFiles(null);

    private static final String NODE = "node.json";
    private static final String SERVICE = "service-";

    /** One that a failure has left behind is overwritten by the next change. */
    private static final String TEMPORARY = "new.tmp";

    private static final Logger log = LoggerFactory.getLogger(RegistrationFiles.class);

    private final @Nullable Path directory;

    /**
     * The run of the node that used the files last.
     *
     * @param maintenance reason of the maintenance of the node, or null if there is none
     */
    record Owner(String nodeId, long started, @Nullable String maintenance) {}

    private RegistrationFiles(@Nullable Path directory) {
        this.directory = directory;
    }

    static RegistrationFiles beside(Path database) {
        return Files.isRegularFile(database) ? new RegistrationFiles(Path.of(database + "-registrations")) : NONE;
    }

    Optional<Owner> owner() {
        return read(
                        NODE,
                        json -> new Owner(json.text("nodeId"), Long.parseLong(json.text("started")), (String)
                                json.get("maintenance")))
                .stream()
                .findFirst();
    }

    List<LocalService> services() {
        return read(SERVICE, json -> {
            List<?> checks = (List<?>) Objects.requireNonNull(json.get("checks"), "checks");
            return ServiceColumns.read(
                    json.text("id"),
                    Boolean.parseBoolean(json.text("followsNode")),
                    json,
                    checks.stream()
                            .<Values>map(check -> ((Map<?, ?>) check)::get)
                            .toList());
        });
    }

    /** Returns whether an instance has a file, be it damaged. */
    boolean has(String id) {
        return directory != null && Files.exists(directory.resolve(name(id)));
    }

    void save(Owner owner) {
        Map<String, Object> json = new TreeMap<>(Map.of("nodeId", owner.nodeId(), "started", owner.started()));
        if (owner.maintenance() != null) {
            json.put("maintenance", owner.maintenance());
        }
        replace(NODE, json);
    }

    void save(LocalService service) {
        ServiceColumns columns = ServiceColumns.of(service, null);
        Map<String, Object> json = new TreeMap<>(columns.service());
        json.put("id", service.id());
        json.put("followsNode", service.followsNode());
        json.put("checks", columns.checks());
        replace(name(service.id()), json);
    }

    void delete(String id) {
        replace(name(id), null);
    }

    private static String name(String id) {
        return SERVICE + UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)) + ".json";
    }

    private <T> List<T> read(String prefix, Function<Values, T> reader) {
        List<T> found = new ArrayList<>();
        if (directory == null || !Files.isDirectory(directory)) {
            return found;
        }
        try (var files = Files.newDirectoryStream(directory, prefix + "*")) {
            for (Path file : files) {
                String json = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
                try {
                    found.add(reader.apply(StandardJsonParser.INSTANCE.parseMap(json)::get));
                } catch (RuntimeException e) {
                    log.warn(
                            "The file {} is damaged ({}); using the rows of the catalogue in its place. Check that"
                                    + " /v1/agent/services and the maintenance of the node are as you want them",
                            file,
                            e.toString());
                }
            }
        } catch (IOException e) {
            throw new CorrosionException(
                    "Cannot read the registrations in " + directory + "; check its permissions: " + e, e);
        }
        return found;
    }

    /** @param json new content, or null to delete the file */
    private void replace(String name, @Nullable Map<String, Object> json) {
        if (directory == null) {
            return;
        }
        try {
            if (json == null) {
                Files.deleteIfExists(directory.resolve(name));
            } else {
                FileMode.createPrivateDirectory(directory);
                Path temporary = directory.resolve(TEMPORARY);
                FileMode.createPrivate(temporary); // headers of checks may be secret
                try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
                    out.write(JsonWriter.standard().writeToString(json).getBytes(StandardCharsets.UTF_8));
                    out.getFD().sync();
                }
                Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw new CorrosionException(
                    "Cannot write the registrations in " + directory + "; check its permissions and the free space: "
                            + e,
                    e);
        }
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        } catch (IOException e) {
            log.debug("Cannot flush the directory {}, as on Windows", directory, e);
        }
    }
}
