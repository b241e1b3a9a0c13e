package dev.corrosion.named;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.HostAndPort;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Derives the options of the global node and of the named ones from those of the application. */
public final class DatabaseLayout {

    /** Schema sources that stay in the global database. */
    private static final Set<String> GLOBAL_SOURCES = Set.of(BuiltInSchemas.DISCOVERY, BuiltInSchemas.CONFIG);

    private final @Nullable String own;
    private final boolean isUsed;
    private final Function<String, List<CorrosionOptions.SchemaSource>> folders;

    /**
     * @param own name of the application's database; null for the global one
     * @param isUsed whether the process holds any named database
     * @param folders reads the schema files in the folder of a database
     */
    public DatabaseLayout(
            @Nullable String own, boolean isUsed, Function<String, List<CorrosionOptions.SchemaSource>> folders) {
        this.own = own;
        this.isUsed = isUsed;
        this.folders = folders;
    }

    /** Returns the options of the global node, which are those of the application if it has no named databases. */
    public CorrosionOptions global(CorrosionOptions application) {
        if (!isUsed) {
            return application;
        }
        boolean hasOwn = own != null;
        CorrosionOptions.Builder options = application.withoutSchema();
        application.schema().stream()
                .filter(source -> !hasOwn || GLOBAL_SOURCES.contains(source.name()))
                .forEach(options::schema);
        if (hasOwn) {
            folders.apply(DatabaseNames.GLOBAL).forEach(options::schema);
            // A node that was never in a cluster would delete the tables that are still to be moved.
            options.allowDestructiveSchema(application.allowDestructiveSchema()
                    && !application.cluster().bootstrap().isEmpty());
        }
        return options.schema("corrosion-databases", Holders.SCHEMA).build();
    }

    /** Returns the options of a named node, without seed nodes. Its security is that of the cluster. */
    public CorrosionOptions.Builder named(CorrosionOptions application, String name) {
        CorrosionOptions.Builder options = application
                .withoutSchema()
                .database(DatabaseNames.directory(application.database().resolveSibling(""), name)
                        .resolve(DatabaseNames.FILE))
                .clusterId(clusterId(application.cluster().id(), name))
                .bootstrap(List.of());
        String advertised = application.cluster().advertisedHost();
        if (advertised != null) { // a port in it is that of the global node
            options.advertisedHost(HostAndPort.advertised(advertised).host());
        }
        schema(application, name).forEach(options::schema);
        return options;
    }

    /** Returns what this node declares in a named database. */
    public List<CorrosionOptions.SchemaSource> schema(CorrosionOptions application, String name) {
        List<CorrosionOptions.SchemaSource> schema =
                new ArrayList<>(name.equals(own) ? application.schema() : folders.apply(name));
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
}
