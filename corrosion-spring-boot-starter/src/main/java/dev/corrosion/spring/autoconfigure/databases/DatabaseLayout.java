package dev.corrosion.spring.autoconfigure.databases;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.spring.autoconfigure.settings.SchemaFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.springframework.core.io.support.ResourcePatternResolver;

/** Derives the options of the global node and of the named ones from those of the application. */
public final class DatabaseLayout {

    /** Schema sources that stay in the global database. */
    private static final Set<String> GLOBAL_SOURCES = Set.of("corrosion-discovery", "corrosion-config");

    private final DatabaseProperties properties;
    private final List<String> locations;
    private final SchemaFiles files;

    public DatabaseLayout(DatabaseProperties properties, List<String> locations, ResourcePatternResolver resources) {
        this.properties = properties;
        this.locations = locations;
        this.files = new SchemaFiles(resources);
    }

    /** Returns the options of the global node, which are those of the application if it has no named databases. */
    public CorrosionOptions global(CorrosionOptions application) {
        if (properties.all().isEmpty()) {
            return application;
        }
        boolean hasOwn = properties.own() != null;
        CorrosionOptions.Builder options = like(application);
        application.schema().stream()
                .filter(source -> !hasOwn || GLOBAL_SOURCES.contains(source.name()))
                .forEach(options::schema);
        if (hasOwn) {
            folder(DatabaseNames.GLOBAL).forEach(options::schema);
            // A node that was never in a cluster would delete the tables that are still to be moved.
            options.allowDestructiveSchema(application.allowDestructiveSchema()
                    && !application.cluster().bootstrap().isEmpty());
        }
        return options.schema("corrosion-databases", Holders.SCHEMA).build();
    }

    /** Returns the options of a named node, without seed nodes. Its security is that of the cluster. */
    public CorrosionOptions.Builder named(CorrosionOptions application, String name) {
        CorrosionOptions.Builder options = like(application)
                .database(file(application, name))
                .clusterId(clusterId(application.cluster().id(), name))
                .bootstrap(List.of());
        schema(application, name).forEach(options::schema);
        return options;
    }

    static Path file(CorrosionOptions application, String name) {
        return application.database().resolveSibling("databases").resolve(name).resolve(DatabaseNames.FILE);
    }

    /** Returns what this node declares in a named database. */
    public List<CorrosionOptions.SchemaSource> schema(CorrosionOptions application, String name) {
        List<CorrosionOptions.SchemaSource> schema =
                new ArrayList<>(name.equals(properties.own()) ? application.schema() : folder(name));
        schema.removeIf(source -> GLOBAL_SOURCES.contains(source.name()));
        schema.add(TableMove.SCHEMA);
        return schema;
    }

    private static String clusterId(String global, String name) {
        String cluster = UUID.nameUUIDFromBytes(global.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
        return "database " + name + (global.isEmpty() ? "" : " of " + cluster);
    }

    /** Reads the files in a folder beside the schema files: {@code schema/name/*.sql} for {@code schema/*.sql}. */
    private List<CorrosionOptions.SchemaSource> folder(String name) {
        List<String> inFolder = new ArrayList<>();
        for (String location : locations) {
            int file = Math.max(location.lastIndexOf('/'), location.indexOf(':')) + 1;
            if (location.indexOf('*', file) >= 0 && !location.contains("**")) {
                inFolder.add(location.substring(0, file) + name + "/" + location.substring(file));
            }
        }
        return files.read(inFolder);
    }

    /** Copies everything but the schema. */
    private static CorrosionOptions.Builder like(CorrosionOptions options) {
        CorrosionOptions.Cluster cluster = options.cluster();
        return CorrosionOptions.builder()
                .database(options.database())
                .allowDestructiveSchema(options.allowDestructiveSchema())
                .name(options.name())
                .application(options.application())
                .region(options.region())
                .clusterId(cluster.id())
                .host(cluster.host())
                .port(cluster.port())
                .advertisedHost(cluster.advertisedHost())
                .bootstrap(cluster.bootstrap())
                .networks(cluster.networks())
                .secret(options.secret())
                .acceptedSecrets(options.acceptedSecrets())
                .certificates(options.certificates())
                .revoked(options.revoked())
                .revokedFile(options.revokedFile())
                .writeRules(options.writeRules())
                .waitForSync(options.waitForSync())
                .syncInterval(options.syncInterval())
                .keepIdentity(options.keepIdentity())
                .synchronous(options.synchronous())
                .writeTimeout(options.writeTimeout())
                .queryTimeout(options.queryTimeout())
                .tombstoneRetention(options.tombstoneRetention())
                .verifyInterval(options.verifyInterval())
                .membership(options.membership())
                .maxBytesPerSecond(options.maxBytesPerSecond())
                .subscriptions(options.subscriptions());
    }
}
